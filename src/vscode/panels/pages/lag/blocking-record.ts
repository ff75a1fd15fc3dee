import { clip } from "../../../../core/bytes";
import type { NextRecord, Position } from "../../../../core/contract/lag";
import { formatReason } from "../../../../core/failure";
import { plural, type Text, text, timestamp, verbatim } from "../../../../core/text";
import { listHeldUp } from "../../../../features/lag/held-up";
import { nextReadableOffset } from "../../../../features/lag/sample";
import type { GroupLag, PartitionLag } from "../../../../features/lag/snapshot";
import type { Section, Sentence } from "../../../../webview/panel/protocol/sections";
import type { TableWriter } from "../../frame/table-writer";
import type { RecordState } from "./next-records";
import { PARTITION_ACTIONS, partitionRowId } from "./partition-table";

/** Returns the record at a position, and starts reading it if necessary. See `NextRecords.get`. */
export type GetRecord = (position: Position, version: string) => RecordState;

/** Max characters of a key, and of a value. The record's document has all. */
const MAX_KEY_LENGTH = 300;
const MAX_VALUE_LENGTH = 20_000;

export function readNext({ sample, verdict }: PartitionLag, getRecord: GetRecord): RecordState | undefined {
  const { topic, partition } = sample;
  const offset = nextReadableOffset(sample);
  return offset === undefined
    ? undefined
    : getRecord({ topic, partition, offset }, String(verdict.inputs.nextRecordAt ?? ""));
}

/** The first partition that is held up at a malformed record, and that record. */
export function findMalformed(group: GroupLag, getRecord: GetRecord) {
  for (const partition of listHeldUp(group)) {
    const state = readNext(partition, getRecord);
    if (state?.is === "read" && state.record?.faults.length) return { sample: partition.sample, record: state.record };
  }
  return undefined;
}

/** The records that a stalled, silent or stopped group reads next. */
export function blockingRecords(group: GroupLag, write: TableWriter, getRecord: GetRecord): readonly Section[] {
  const held = listHeldUp(group);
  return held.flatMap((own, index) => {
    const { sample, verdict } = own;
    const { topic, partition, member } = sample;
    // A consumer that hangs on one record stops reading all its partitions.
    // In a crash loop, the owners come and go.
    const isLoop = group.verdict.rejoins !== undefined;
    const first = held
      .slice(0, index)
      .find((other) => isLoop || (member !== undefined && other.sample.member === member));
    const behind = first && warnOfOther(`${first.sample.topic}/${first.sample.partition}`, isLoop);
    const state = readNext(own, getRecord);
    if (!state) return [];
    const record = state.is === "read" ? state.record : undefined;
    // When a whole group stands still, most of its next records are not the cause.
    const isFirstOfTopic = held.findIndex((other) => other.sample.topic === topic) === index;
    if (!isFirstOfTopic && verdict.state !== "STALLED" && !record?.faults.length) return [];
    const row = partitionRowId(group.sample.id, sample);
    const name = `${topic}/${partition}@${record?.offset ?? nextReadableOffset(sample)}`;
    const title = text("Next Record {0}", name);
    const id = `record ${topic} ${partition}`;
    const isSuspect = index === 0 && (verdict.state === "STALLED" || verdict.state === "SILENT");
    if (record) return recordSections(record, { id, title, row, behind, isSuspect }, write);
    if (state.is === "read") return [];
    const message = state.is === "failed" ? text("Not read: {0}", formatReason(state.failure)) : text("Loading…");
    return [
      write.sentences(id, title, [{ text: write.say(message), tone: state.is === "failed" ? "warning" : "muted" }]),
    ];
  });
}

const warnOfOther = (partition: string, isLoop: boolean): Text =>
  isLoop
    ? text(
        "The group is also stalled in {0}, so this record may only be waiting. Skip at most one record, and then check again.",
        partition,
      )
    : text(
        "The same consumer is stalled in {0}, so this record may only be waiting. Skip at most one record, and then check again.",
        partition,
      );

const MAY_BE_GOOD = text("This may be a good record: a consumer that commits in batches can fail on a later one.");

interface RecordPlace {
  readonly id: string;
  readonly title: Text;
  readonly row: string;
  /** Names another partition in which its consumer may be held up. */
  readonly behind?: Text;
  /** True: it is the first record shown of a running consumer, which readers take for the cause. */
  readonly isSuspect: boolean;
}

function recordSections(
  record: NextRecord,
  { id, title, row, behind, isSuspect }: RecordPlace,
  write: TableWriter,
): readonly Section[] {
  const { faults, obstacles, aborted, key, value, headers, format } = record;
  const line = (message: Text, tone: Sentence["tone"]): Sentence => ({ text: write.say(message), tone });
  const link = (action: string, label: Text): Sentence => ({
    text: "",
    link: { label: write.say(label), action, row },
  });
  return [
    write.sentences(id, title, [
      ...faults.map((fault) => line(text("Malformed: {0}", fault), "error")),
      ...obstacles.map((obstacle) => line(text("Not decoded: {0}", obstacle), "warning")),
      ...(behind ? [line(behind, "warning")] : []),
      ...(aborted
        ? [line(plural(aborted, "1 aborted record comes before it.", "{0} aborted records come before it."), "info")]
        : []),
      ...(isSuspect && !faults.length ? [line(MAY_BE_GOOD, "muted")] : []),
      link(PARTITION_ACTIONS.open.id, PARTITION_ACTIONS.open.label),
    ]),
    write.facts(`${id} facts`, [
      [text("Time"), record.timestamp === undefined ? undefined : timestamp(record.timestamp)],
      [text("Key"), key === undefined ? undefined : verbatim(clip(key.replace(/\n\s*/g, " "), MAX_KEY_LENGTH))],
      [text("Headers"), headers === undefined ? undefined : verbatim(headers)],
      [text("Format"), format],
      [text("Value"), value === undefined ? verbatim("null") : value === "" ? text("empty") : undefined],
    ]),
    ...(value ? [write.code(`${id} value`, text("Value"), clip(value, MAX_VALUE_LENGTH))] : []),
  ];
}
