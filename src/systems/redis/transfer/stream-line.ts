// The parts of a line that only a stream has.
import { text } from "../../../core/text";
import { pairsIn } from "../client/replies";
import { formatBytes, showName } from "../values/byte-text";
import { type EntryId, formatEntryId } from "../values/stream-ids";
import { LineError, refuseField, requireBytes, requireFields, requireInteger, requireList } from "./line-fields";

export const STREAM_FIELDS = ["lastId", "entriesAdded", "maxDeletedId", "groups"];
const FIELDS_EXAMPLE = '[["name","Ada"]]';

export interface StreamState {
  readonly lastId: EntryId;
  /** Since Redis 7, like `maxDeletedId` and `entriesRead`. */
  readonly entriesAdded?: bigint;
  readonly maxDeletedId: EntryId;
  readonly groups: readonly StreamGroup[];
}

export interface StreamGroup {
  readonly name: string;
  readonly lastDeliveredId: EntryId;
  readonly entriesRead?: bigint;
  readonly consumers: readonly string[];
}

/** An entry has its own deliveries, so that a stream is written in one pass, and removing an entry leaves nothing behind. */
export interface StreamEntry {
  readonly id: EntryId;
  /** Names and values in turn; null: it is deleted, but still pending. */
  readonly fields: readonly string[] | null;
  readonly pending: readonly Delivery[];
}

export interface Delivery {
  readonly group: string;
  /** null: released by XNACK */
  readonly consumer: string | null;
  readonly deliveries: bigint;
  /** milliseconds since 1970 */
  readonly deliveredAt: number;
}

const formatCounter = (name: string, value: bigint | undefined): string =>
  value === undefined ? "" : `,"${name}":${value > Number.MAX_SAFE_INTEGER ? `"${value}"` : value}`;

function parseCounter(value: unknown, name: string): bigint | undefined {
  if (value === undefined) return undefined;
  const isDigits = typeof value === "string" && /^\d{1,19}$/.test(value) && BigInt(value) < 2n ** 63n;
  return BigInt(isDigits ? value : requireInteger(value, name, 0, "3"));
}

function parseId(value: unknown, name: string): EntryId {
  const [, time, sequence] = (typeof value === "string" && /^(\d{1,20})-(\d{1,20})$/.exec(value)) || [];
  const [high, low] = [BigInt(time ?? -1), BigInt(sequence ?? -1)];
  return (high | low) >> 64n ? refuseField(name, '"1767225600000-0"') : (high << 64n) | low;
}

/** The fields that follow the value in the first line. */
export function formatStreamState({ lastId, entriesAdded, maxDeletedId, groups }: StreamState): string {
  const deleted = maxDeletedId ? `,"maxDeletedId":"${formatEntryId(maxDeletedId)}"` : "";
  const listed = groups.length ? `,"groups":[${groups.map(formatGroup)}]` : "";
  return `,"lastId":"${formatEntryId(lastId)}"${formatCounter("entriesAdded", entriesAdded)}${deleted}${listed}`;
}

export function parseStreamState(fields: Readonly<Record<string, unknown>>): StreamState {
  const groups = requireList(fields.groups ?? [], "groups", '[{"name":"mail","lastDeliveredId":"0-0"}]').map(
    parseGroup,
  );
  if (new Set(groups.map(({ name }) => name)).size < groups.length)
    throw new LineError(text("Two groups have the same name."));
  return {
    lastId: parseId(fields.lastId ?? "0-0", "lastId"),
    entriesAdded: parseCounter(fields.entriesAdded, "entriesAdded"),
    maxDeletedId: parseId(fields.maxDeletedId ?? "0-0", "maxDeletedId"),
    groups,
  };
}

const formatGroup = ({ name, lastDeliveredId, entriesRead, consumers }: StreamGroup): string =>
  `{"name":${formatBytes(name)},"lastDeliveredId":"${formatEntryId(lastDeliveredId)}"` +
  `${formatCounter("entriesRead", entriesRead)},"consumers":[${consumers.map(formatBytes)}]}`;

function parseGroup(value: unknown): StreamGroup {
  const group = requireFields(value, "groups", ["name", "lastDeliveredId", "entriesRead", "consumers"]);
  return {
    name: requireBytes(group.name, "name"),
    lastDeliveredId: parseId(group.lastDeliveredId, "lastDeliveredId"),
    entriesRead: parseCounter(group.entriesRead, "entriesRead"),
    consumers: requireList(group.consumers ?? [], "consumers", '["worker-1"]').map((name) =>
      requireBytes(name, "consumers"),
    ),
  };
}

export function formatStreamEntry({ id, fields, pending }: StreamEntry): string {
  const pairs = fields && `[${pairsIn(fields).map(([name, value]) => `[${formatBytes(name)},${formatBytes(value)}]`)}]`;
  return `{"id":"${formatEntryId(id)}","fields":${pairs}${pending.length ? `,"pending":[${pending.map(formatDelivery)}]` : ""}}`;
}

export function parseStreamEntry(value: unknown): StreamEntry {
  const entry = requireFields(value, "value", ["id", "fields", "pending"]);
  return {
    id: parseId(entry.id, "id"),
    fields: entry.fields === null ? null : parsePairs(entry.fields),
    pending: requireList(entry.pending ?? [], "pending", '[{"group":"mail","consumer":"worker-1"}]').map(parseDelivery),
  };
}

function parsePairs(value: unknown): readonly string[] {
  const fields: string[] = [];
  for (const pair of requireList(value, "fields", FIELDS_EXAMPLE, 1))
    for (const part of requireList(pair, "fields", FIELDS_EXAMPLE, 2, 2))
      fields.push(requireBytes(part, "fields", FIELDS_EXAMPLE));
  return fields;
}

const formatDelivery = ({ group, consumer, deliveries, deliveredAt }: Delivery): string =>
  `{"group":${formatBytes(group)},"consumer":${consumer === null ? null : formatBytes(consumer)}` +
  `${formatCounter("deliveries", deliveries)},"deliveredAt":${deliveredAt}}`;

function parseDelivery(value: unknown): Delivery {
  const delivery = requireFields(value, "pending", ["group", "consumer", "deliveries", "deliveredAt"]);
  return {
    group: requireBytes(delivery.group, "group"),
    consumer: delivery.consumer === null ? null : requireBytes(delivery.consumer, "consumer"),
    deliveries: parseCounter(delivery.deliveries, "deliveries") ?? 1n,
    deliveredAt: requireInteger(delivery.deliveredAt ?? Date.now(), "deliveredAt", 0, "1767225600000"),
  };
}

/** Returns the check for the entries of one stream, in their order. */
export function createEntryCheck({ groups }: StreamState): (entry: StreamEntry) => void {
  const names = new Set(groups.map(({ name }) => name));
  let previous = 0n;
  return ({ id, pending }) => {
    if (id <= previous)
      throw new LineError(
        text("The entry ID {0} must be greater than {1}.", formatEntryId(id), formatEntryId(previous)),
      );
    previous = id;
    const stray = pending.find(({ group }) => !names.has(group));
    if (stray) throw new LineError(text("The group {0} of a pending entry is not in “groups”.", showName(stray.group)));
  };
}
