import type { LogSource } from "../../../core/contract/log-changes";
import type { RunCall } from "../call-context";
import { readPage } from "../records/read-page";
import { listTopics } from "./list-topics";

export const kafkaChanges = (run: RunCall): LogSource => ({
  kind: "log",
  listTopics: (address, withOthers, signal) => run(signal, (call) => listTopics(call, address, withOthers)),
  read: (range, signal) => run(signal, ({ cluster }) => readPage(cluster, range)),
});
