import { utf8 } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/fact";
import type { Node } from "../../../core/contract/system";
import { TimeSlice } from "../../../core/deadline";
import { shortAge, size, type Text, text, time, verbatim } from "../../../core/text";
import { addressIn, type CallContext } from "../call-context";
import type { PartitionName } from "../client/metadata";
import type { Entry, RecordEntry } from "../client/records/log";
import type { LogRecord } from "../client/records/record-cursor";
import { listSchemas } from "../documents/records";
import { findEntry } from "../records/find-entry";
import { AS_WRITTEN, type Meanings } from "../records/record-decoder";
import {
  beginning,
  excerptText,
  headersLine,
  keyLabel,
  keyNotes,
  meaningFacts,
  wholeText,
} from "../records/record-texts";

/** milliseconds that new rows wait for schemas, so that a slow registry does not delay them */
const TIMEOUT_MS = 1_000;
/** largest key and value in bytes that are decoded for a row */
const MAX_ROW_BYTES = 64 * 1024;

/**
 * The decoded records, as far as decoding finishes in time.
 * @param timeoutMs milliseconds
 */
export async function decodeEntries(
  { cluster: { signal }, decoder }: CallContext,
  { topic }: PartitionName,
  entries: readonly Entry[],
  timeoutMs = TIMEOUT_MS,
): Promise<{ readonly meanings: ReadonlyMap<Entry, Meanings>; readonly areAll: boolean }> {
  const found = new Map<Entry, Meanings>();
  const slice = new TimeSlice();
  const decoding: Promise<unknown>[] = [];
  for (const entry of entries) {
    if (slice.isOver) await slice.next(signal);
    if (entry.is !== "record" || recordSize(entry) > MAX_ROW_BYTES || !decoder.mayBeEncoded(topic, entry.record))
      continue;
    const decoded = decoder.meanings(topic, entry.record, signal).then((meanings) => found.set(entry, meanings));
    // A failure is handled when all are awaited.
    decoded.catch(() => {});
    decoding.push(decoded);
  }
  if (decoding.length === 0) return { meanings: found, areAll: true };
  let timer: NodeJS.Timeout | undefined;
  const over = new Promise((resolve) => {
    timer = setTimeout(resolve, timeoutMs);
  });
  await Promise.race([Promise.all(decoding), over]).finally(() => clearTimeout(timer));
  return { meanings: new Map(found), areAll: found.size === decoding.length };
}

const recordSize = ({ record: { key, value } }: RecordEntry): number => (key?.length ?? 0) + (value?.length ?? 0);

/** number of characters of a key in a row */
const MAX_KEY_LENGTH = 40;

export function entryNode(
  call: CallContext,
  { topic, partition }: PartitionName,
  entry: Entry,
  meanings: Meanings = AS_WRITTEN,
): Node {
  const digits = entry.offset.toString();
  const common = {
    address: addressIn(call, "topics", topic, String(partition), digits),
    kind: "kafka.record",
    expandable: false,
    readable: true,
  };
  const offset = `@${digits}`;
  if (entry.is === "mark") {
    return { ...common, label: offset, detail: [markText(entry.end)], icon: "milestone", tone: "muted", role: MARK };
  }
  if (entry.is === "unreadable") {
    const range = entry.last > entry.offset ? `${offset}–${entry.last}` : offset;
    return { ...common, label: range, detail: [entry.failure.what], icon: "warning", tone: "warning", role: RECORD };
  }
  const aborted = entry.outcome === "aborted";
  const { key, value } = entry.record;
  const name = wholeText(meanings.key) ?? (key?.length ? utf8(key) : undefined);
  return {
    ...common,
    // The search of the tree only compares labels, and developers know records by their keys.
    label: key === null ? offset : keyLabel(key, MAX_KEY_LENGTH, meanings.key),
    ...(name === undefined ? {} : { name }),
    detail: [...keyNotes(meanings.key), ...recordTexts(entry, meanings), ...(key === null ? [] : [verbatim(offset)])],
    icon: value === null ? "circle-slash" : "note",
    ...(value === null ? {} : { copyable: true }),
    ...(listSchemas(meanings).length ? { hasSchema: true } : {}),
    ...(aborted ? { tone: "muted" } : {}),
    role: aborted ? text("aborted record") : RECORD,
  };
}

const RECORD = text("record");
const MARK = text("transaction marker");

function markText(end: "commit" | "abort" | undefined): Text {
  if (end === "commit") return text("transaction committed");
  return end === "abort" ? text("transaction aborted") : text("control record");
}

function recordTexts({ record, outcome }: RecordEntry, meanings: Meanings): Text[] {
  const { value, timestamp } = record;
  return [
    ...outcomeTexts(outcome),
    ...(timestamp < 0n ? [] : [shortAge(Number(timestamp))]),
    value === null ? text("tombstone") : excerptText(value, meanings.value),
    ...(value?.length ? [size(value.length)] : []),
  ];
}

function outcomeTexts(outcome: RecordEntry["outcome"]): Text[] {
  if (outcome === "aborted") return [text("aborted")];
  return outcome === "unstable" ? [text("held back by an open transaction")] : [];
}

export async function recordFacts(call: CallContext, name: PartitionName, offset: bigint): Promise<readonly Fact[]> {
  const entry = await findEntry(call, name, offset);
  const target = { label: text("Record"), value: verbatim(`${name.topic}/${name.partition}@${offset}`) };
  if (!entry) return [target, { label: text("State"), value: text("no record at this offset") }];
  if (entry.is === "mark") return [target, { label: text("State"), value: markText(entry.end) }];
  if (entry.is === "unreadable") return [target, { label: text("State"), value: entry.failure.what }];
  const { record, outcome, codec } = entry;
  const { key, value } = record;
  const meanings = await call.decoder.meanings(name.topic, record, call.cluster.signal);
  return [
    ...outcomeTexts(outcome).map((value) => ({ label: text("Transaction"), value })),
    value
      ? {
          label: text("Value"),
          value: size(value.length),
          ...(value.length ? { content: beginning(value, meanings.value) } : {}),
        }
      : { label: text("Value"), value: text("tombstone") },
    ...meaningFacts(meanings.value),
    ...timeFacts(record),
    target,
    { label: text("Key"), value: key ? excerptText(key, meanings.key) : text("none") },
    { label: text("Headers"), value: verbatim(headersLine(record.headers, meanings.headers)) },
    { label: text("Compression"), value: verbatim(codec) },
  ];
}

function timeFacts({ timestamp, timestampType }: LogRecord): Fact[] {
  if (timestamp < 0n) return [{ label: text("Time"), value: text("none") }];
  const label = timestampType === "CreateTime" ? text("Created") : text("Appended");
  return [{ label, value: time(Number(timestamp)) }];
}
