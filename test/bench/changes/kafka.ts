import { MAX_CHANGES } from "../../../src/features/changes/change";
import { Tools } from "../../systems/kafka/tools";
import { withBroker } from "../broker";
import { measureGrowth } from "../growth";
import { PARTITIONS, prepareRun, type Shape } from "../matrix/changes/new-records";

/** The command line with as many new records as a comparison lists. */
export const measureRecordLimit = (): Promise<object> =>
  withBroker({ name: "changes", heap: "512m", smoke: false }, async (server) => {
    const tools = new Tools(server);
    const measure = (shape: Shape) =>
      measureGrowth(MAX_CHANGES, async (records) => {
        const { address, command } = await prepareRun(tools, shape, records / PARTITIONS);
        return ["changes", address, "--jsonl", "--", ...command];
      });
    try {
      return { tiny: await measure("tiny"), json: await measure("json") };
    } finally {
      await tools.cleanUp();
    }
  });
