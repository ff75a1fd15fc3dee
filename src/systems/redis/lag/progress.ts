// What a mark needs of stream groups beyond their lag: the pending entries, and who could still acknowledge them.

import { shown } from "../../../core/bytes";
import type { PendingEntry, StreamClient, StreamGroup } from "../../../core/contract/queue-progress";
import { listClients } from "../client/client-list";
import type { Opened } from "../client/connect";
import type { KeyCommand } from "../client/deployment";
import type { Permissions } from "../client/refusals";
import { arrayIn, numberIn, type Reply, textIn } from "../client/replies";
import { entryIdIn } from "../values/stream-ids";
import type { Backlog } from "./count";

/** Pending entries that are listed for one group, and for all groups of a database. */
const [MAX_PENDING, MAX_TOTAL_PENDING] = [1_000, 50_000];

/** @param groups the number of groups that have pending entries */
export const listPending = ({ stream: { key }, group }: Backlog, groups: number): KeyCommand => ({
  key,
  command: ["XPENDING", key, group.name, "-", "+", `${Math.min(MAX_PENDING, Math.ceil(MAX_TOTAL_PENDING / groups))}`],
});

export const pendingIn = (reply: Reply): readonly PendingEntry[] =>
  arrayIn(reply).map((entry) => {
    const [id, , idle, deliveries] = arrayIn(entry);
    return { id: entryIdIn(id), label: textIn(id), idle: numberIn(idle), deliveries: numberIn(deliveries) };
  });

export const toStreamGroup = (
  { info, group, undelivered }: Backlog,
  entries: readonly PendingEntry[] = [],
): StreamGroup => ({
  name: shown(group.name),
  consumers: group.consumers,
  lastDelivered: group.lastDelivered,
  // Redis 7 starts its counter at the first read. After a deletion, it may lack one in spite of reads.
  isPlaced: group.read === undefined && info.added === info.length,
  undelivered: undelivered.entries,
  isExact: undelivered.isExact,
  pending: group.pending,
  entries,
});

/** The clients of `listClients` by database. */
export async function readClients(
  opened: Opened,
  permissions: Permissions,
  signal: AbortSignal,
): Promise<ReadonlyMap<number, readonly StreamClient[]> | undefined> {
  const clients = (await listClients(opened, permissions, signal))?.map((fields) => ({
    db: Number(fields.get("db") ?? 0),
    age: Number(fields.get("age") ?? 0) * 1_000,
    isReader: fields.get("cmd") === "xreadgroup",
    isBlocked: fields.get("flags")?.includes("b") === true,
  }));
  return clients && Map.groupBy(clients, ({ db }) => db);
}
