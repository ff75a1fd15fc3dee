import { toDataView, utf8 } from "../../core/bytes";
import type { ValueSource } from "../../core/contract/decoding";
import { isChangelog, isOuterJoinStore, isRepartition } from "../../core/frameworks/kafka-streams";
import type { Decoded } from "../../core/values/decoded";
import { isoTime } from "../times";
import { type Frame, type ReadFrame, record, repeat, sizedBytes } from "./frame";
import { guessScalar } from "./kafka-client";

/** One of 6 million random 64-bit numbers lies between these. */
const MIN_TIME = Date.UTC(2000, 0);
const MAX_TIME = Date.UTC(2100, 0);

/** The plausible timestamp at an offset. */
function timeAt(bytes: Uint8Array, at: number): number | undefined {
  if (bytes[at] !== 0 || at + 8 > bytes.length) return undefined;
  const time = Number(toDataView(bytes).getBigInt64(at));
  return time >= MIN_TIME && time < MAX_TIME ? time : undefined;
}

const iso = (time: number | bigint): string => isoTime(time, 3);

const keyFrame = (format: string, key: Uint8Array, fields: Readonly<Record<string, Decoded>>): Frame => ({
  format,
  parts: [key],
  evidence: "likely",
  assemble: ([decoded]) => record({ key: decoded, ...fields }),
});

/**
 * A key followed by the start of its window, by the end and the start of its session, or, in the changelog of a window
 * store, by the start and a sequence number. The end of a time window is not written.
 */
export const windowFrame: ReadFrame = ({ bytes }, { name, role }) => {
  if (role !== "key") return undefined;
  const fromEnd = (length: number) => (bytes.length > length ? timeAt(bytes, bytes.length - length) : undefined);
  const stored = isChangelog(name) ? fromEnd(12) : undefined;
  if (stored) {
    const sequence = toDataView(bytes).getInt32(bytes.length - 4);
    return keyFrame("streams-window", bytes.subarray(0, -12), { start: iso(stored), sequence });
  }
  const [start, end] = [fromEnd(8), fromEnd(16)];
  if (!start) return undefined;
  return end && end >= start
    ? keyFrame("streams-session", bytes.subarray(0, -16), { start: iso(start), end: iso(end) })
    : keyFrame("streams-window", bytes.subarray(0, -8), { start: iso(start) });
};

/** A small Long before a window begins like Apicurio's 64-bit ID, and each key would cost a request to the registry. */
export const isWindowedLong = (bytes: Uint8Array, { role }: ValueSource): boolean =>
  role === "key" &&
  [16, 20, 24].includes(bytes.length) &&
  bytes.subarray(0, 5).every((byte) => byte === 0) &&
  timeAt(bytes, 8) !== undefined;

const SIDES = ["right", "left"] as const;

/** Records of a left or outer join that wait for a partner. Keys, and each item of a value, name their side. */
export const joinFrame: ReadFrame = (reader, { name, role }) => {
  if (role === "header" || !isOuterJoinStore(name)) return undefined;
  if (role === "key") {
    const [time, side] = [iso(reader.int64()), SIDES[reader.uint8()]];
    return side && keyFrame("streams-join", reader.take(reader.left), { time, side });
  }
  if (reader.uint8() !== 1) return undefined;
  const count = reader.int32();
  if (count > reader.left) return undefined;
  const items = repeat(reader, count, () => reader.take(reader.int32()));
  const sides = items.map(([side = -1]) => SIDES[side]);
  if (reader.left > 0 || sides.includes(undefined)) return undefined;
  return {
    format: "streams-join",
    parts: items.map((item) => item.subarray(1)),
    evidence: "likely",
    assemble: (values) => values.map((value, at) => record({ side: sides[at], value })),
  };
};

/** An update of a regrouped table. The last byte tells whether it has the old value, the new one, or both. */
export const changeFrame: ReadFrame = (reader, { name, role }) => {
  const flag = reader.bytes.at(-1) ?? 0;
  if (role !== "value" || !isRepartition(name) || flag > 2 || reader.left < 2) return undefined;
  // Repartitioned streams have no flag, and their numbers may end with the same bytes.
  if ((reader.bytes[0] ?? 0) <= 1 && guessScalar(reader.bytes, role)) return undefined;
  const first = flag === 2 ? reader.take(reader.size(reader.zigzag())) : null;
  const rest = reader.take(reader.left - 1);
  return {
    format: "streams-change",
    parts: flag === 1 ? [rest, null] : [first, rest],
    evidence: "weak",
    assemble: ([added, removed]) => record({ new: added, old: removed }),
  };
};

/** in place of the old value's length */
const SAME_AS_PRIOR = -2;

/** An update that `suppress` holds back, behind the record that caused it. */
export const bufferFrame: ReadFrame = (reader, { name, role }) => {
  if (role !== "value" || !isChangelog(name) || reader.left < 48 || !timeAt(reader.bytes, 0)) return undefined;
  const readText = () => {
    const bytes = sizedBytes(reader);
    return bytes && (utf8(bytes) ?? bytes);
  };
  const origin = { time: iso(reader.int64()), offset: reader.int64(), topic: readText(), partition: reader.int32() };
  const count = reader.int32();
  if (count > reader.left) return undefined;
  const headers = count === -1 ? null : repeat(reader, count, () => [readText(), readText()]);
  const priorBytes = sizedBytes(reader);
  const length = reader.int32();
  const oldBytes = length === SAME_AS_PRIOR ? priorBytes : length === -1 ? null : reader.take(length);
  const parts = [sizedBytes(reader), oldBytes, priorBytes];
  const buffered = iso(reader.int64());
  reader.end();
  return {
    format: "streams-buffer",
    parts,
    evidence: "certain",
    assemble: ([added, old, prior]) =>
      record({ new: added, old, prior, buffered, source: record({ ...origin, headers }) }),
  };
};
