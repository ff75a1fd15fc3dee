import { measureDistinct } from "./count/distinct";
import { compareWithKcat, countDistinctKeys } from "./count/kafka";
import { run as runMatrix } from "./matrix/matrix";
import { type BenchOptions, runParts } from "./options";

export function run(options: BenchOptions): Promise<object> {
  const { smoke } = options;
  return runParts(options, {
    distinct: () => measureDistinct(smoke),
    kafka: () => compareWithKcat(smoke),
    // These need kcat and a MongoDB server.
    ...(!smoke && { keys: countDistinctKeys, mongodb: () => runMatrix({ smoke, parts: ["mongodb.count"] }) }),
  });
}
