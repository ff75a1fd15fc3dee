// What to do about a failed connector. A sink's task converts and writes a whole poll, by default up to 500 records,
// and commits none of them if one fails. Its committed offset is then the start of that batch, not the bad record.
import { shown } from "../../../core/bytes";
import { type Text, text } from "../../../core/text";
import type { Connector } from "./connector";
import { explainConnectorFailure } from "./nodes";

const POLL_SIZE = "consumer.override.max.poll.records";

const readsOneRecord = (connector: Connector): boolean => connector.readConfig()[POLL_SIZE]?.trim() === "1";

const ISOLATE_RECORD = text(
  "Before you skip a record, set {0} in the connector and restart it, so that it delivers the good records before the bad one. Or set {1} and {2}, which moves records that cannot be converted to that topic.",
  `${POLL_SIZE}=1`,
  "errors.tolerance=all",
  "errors.deadletterqueue.topic.name",
);

/** The next step for a connector that has failed again. */
export function adviseOnFailure(connector: Connector): Text {
  const fix = text("Fix the cause, and then restart the failed tasks.");
  // Only the task of a sink reads records.
  if (connector.group === undefined || connector.instance.state === "FAILED") return fix;
  return readsOneRecord(connector)
    ? text("Fix the cause, or skip the record that the error is about. Then restart the failed tasks.")
    : text("{0} {1}", fix, ISOLATE_RECORD);
}

/** Why the next record of a sink need not be the bad one, and how to find out. */
export function warnOfSinkSkip(connector: Connector): readonly Text[] {
  const name = shown(connector.name);
  const cause = explainConnectorFailure(connector) ?? [];
  if (!readsOneRecord(connector)) return [warnOfBatch(name), ISOLATE_RECORD, cause].flat();
  const doubt = text(
    "Check that the error is about this record. The connector {0} reads one record at a time, but it can fail in another partition, or on a later record if it buffers its writes.",
    name,
  );
  return [doubt, cause].flat();
}

/** The same for a sink whose settings are unknown. */
export const warnOfUnknownSinkSkip = (name: string): readonly Text[] => [warnOfBatch(shown(name)), ISOLATE_RECORD];

const warnOfBatch = (name: string): Text =>
  text(
    "This may be a good record. By default, a sink connector such as {0} fails on a whole batch, so the bad record can be a later one, or in another partition.",
    name,
  );
