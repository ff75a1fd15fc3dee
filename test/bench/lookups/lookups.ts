// Lookups that an index or a partition key answers, on an open session, against the system's driver.
import { type BenchOptions, runParts } from "../options";
import { buildObserver } from "../processes";
import { measureCassandra } from "./cassandra";
import { measureMongodb } from "./mongodb";

export async function run(options: BenchOptions): Promise<object> {
  await buildObserver(options.smoke);
  return runParts(options, { mongodb: () => measureMongodb(options), cassandra: () => measureCassandra(options) });
}
