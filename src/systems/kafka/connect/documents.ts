import { type Failure, isFailure } from "../../../core/failure";
import { inEnglish } from "../../../core/text";
import type { JsonObject } from "../records/json";
import type { Connector, UnitStatus } from "./connector";
import { NO_STATUS } from "./nodes";

export const buildUnitDocument = ({ task, state, cause, worker, trace }: UnitStatus): JsonObject => ({
  error: cause,
  id: task,
  state,
  worker,
  trace: trace?.trimEnd().replaceAll("\t", "  ").split(/\r?\n/),
});

/** The root cause comes first, and the long stack traces last. */
export const buildConnectorDocument = (connector: Connector, topics: readonly string[] | Failure): JsonObject => ({
  error: connector.failed[0]?.cause,
  name: connector.name,
  state: connector.state,
  type: connector.type,
  group: connector.type === "sink" ? connector.group : undefined,
  topics: isFailure(topics) ? { unknown: inEnglish(topics.why ?? topics.what) } : topics,
  configuration: connector.readConfig(),
  connector: buildUnitDocument(connector.instance),
  tasks: connector.hasStatus ? connector.tasks.map(buildUnitDocument) : { unknown: inEnglish(NO_STATUS) },
});
