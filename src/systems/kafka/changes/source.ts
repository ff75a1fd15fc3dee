import { getOrCreate } from "../../../core/collections/group-by";
import type { LogRange, LogSource } from "../../../core/contract/log-changes";
import type { RunCall } from "../call-context";
import type { ReadAhead } from "../client/records/read-ahead";
import { planPages, readPage } from "../records/read-page";
import { listTopics } from "./list-topics";

export function kafkaChanges(run: RunCall): LogSource {
  const plans = new WeakMap<readonly LogRange[], Promise<ReadAhead>>();
  return {
    kind: "log",
    listTopics: (address, withOthers, signal) => run(signal, (call) => listTopics(call, address, withOthers)),
    read: (range, signal, planned) =>
      run(signal, async ({ cluster }) =>
        readPage(cluster, range, planned && (await getOrCreate(plans, planned, () => planPages(cluster, planned)))),
      ),
  };
}
