// Parses the responses of XINFO. Fields that Redis 7 added are undefined on older servers.

import { segment } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { MemberSample } from "../../../core/contract/lag";
import { arrayIn, bigIn, bytesIn, numberIn, type Reply } from "../client/replies";
import type { EntryId } from "./stream-ids";
import { entryIdIn } from "./stream-ids";

export interface StreamInfo {
  readonly length: bigint;
  /** all entries that were ever added */
  readonly added?: bigint;
  /** undefined if the stream is empty */
  readonly first?: EntryId;
  readonly lastGenerated: EntryId;
  /** the highest id that XDEL removed; trimming does not change it */
  readonly maxDeleted?: EntryId;
  /** the size of the first or the last entry, whichever is larger */
  readonly entryBytes: number;
}

export interface GroupInfo {
  readonly name: Buffer;
  readonly consumers: number;
  readonly pending: bigint;
  readonly lastDelivered: EntryId;
  readonly read?: bigint;
  readonly lag?: bigint;
}

export function streamIn(reply: Reply): StreamInfo {
  const [first, last] = [field(reply, "first-entry"), field(reply, "last-entry")];
  return {
    length: bigIn(field(reply, "length")),
    added: optional(field(reply, "entries-added"), bigIn),
    first: optional(first, (entry) => entryIdIn(arrayIn(entry)[0])),
    lastGenerated: entryIdIn(field(reply, "last-generated-id")),
    maxDeleted: optional(field(reply, "max-deleted-entry-id"), entryIdIn),
    entryBytes: Math.max(measureReply(first), measureReply(last)),
  };
}

export const groupsIn = (reply: Reply): readonly GroupInfo[] =>
  arrayIn(reply).map((group) => {
    return {
      // A copy, since a view would keep the whole response in memory.
      name: Buffer.from(bytesIn(field(group, "name"))),
      consumers: numberIn(field(group, "consumers")),
      pending: bigIn(field(group, "pending")),
      lastDelivered: entryIdIn(field(group, "last-delivered-id")),
      read: optional(field(group, "entries-read"), bigIn),
      lag: optional(field(group, "lag"), bigIn),
    };
  });

export const consumersIn = (reply: Reply): readonly MemberSample[] =>
  arrayIn(reply).map((consumer) => {
    const name = bytesIn(field(consumer, "name"));
    const [pending, idle] = [bigIn(field(consumer, "pending")), numberIn(field(consumer, "idle"))];
    return { id: segment(name), clientId: shown(name), host: "", pending, idle };
  });

export function measureReply(reply: Reply | undefined): number {
  if (typeof reply === "string" || Buffer.isBuffer(reply)) return reply.length;
  return reply?.reduce<number>((sum, item) => sum + measureReply(item), 0) ?? 0;
}

const optional = <T>(reply: Reply | undefined, read: (reply: Reply) => T): T | undefined =>
  reply === undefined || reply === null ? undefined : read(reply);

/** Looks up a field without decoding the names, which is slow for thousands of groups. */
function field(reply: Reply, name: string): Reply | undefined {
  const items = arrayIn(reply);
  for (let at = 0; at < items.length; at += 2) if (isNamed(bytesIn(items[at]), name)) return items[at + 1];
  return undefined;
}

function isNamed(bytes: Buffer, name: string): boolean {
  if (bytes.length !== name.length) return false;
  for (let at = 0; at < name.length; at++) if (bytes[at] !== name.charCodeAt(at)) return false;
  return true;
}
