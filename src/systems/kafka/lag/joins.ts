// A consumer that joins and leaves without a commit shows only in the log that the coordinators keep of their groups.
import type { Join, Joins, JoinsMark, Missing } from "../../../core/contract/lag";
import type { LoggedRecord } from "../../../core/contract/log-changes";
import { hasCode, isFailure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { DecodeError } from "../../../decoders/budget";
import type { Cluster } from "../client/cluster";
import { findGroupPartition } from "../client/coordinators";
import { findTopic, GROUPS_TOPIC } from "../client/metadata";
import { LATEST, listOffsets } from "../client/offsets";
import { readPage } from "../records/read-page";
import { listMembers, readMemberRecord } from "./member-records";

/** Pages that are read beyond the first of each partition. Commits fill the same log. */
const MAX_FURTHER_PAGES = 16;
const UNKNOWN_END = -1n;
const JOINS = text("Consumers that left without a commit");

export async function markJoins(cluster: Cluster): Promise<JoinsMark | undefined> {
  const topic = await findTopic(cluster, GROUPS_TOPIC).catch(orFailure(cluster.signal));
  if (hasCode(topic, "denied")) return undefined;
  if (isFailure(topic)) throw topic;
  if (!topic) return new Map();
  const ends = (await listOffsets(cluster, [topic], LATEST, 0)).found.get(GROUPS_TOPIC);
  return new Map(topic.partitions.map(({ index }) => [index, ends?.get(index)?.offset ?? UNKNOWN_END]));
}

export async function readJoins(cluster: Cluster, ids: readonly string[], since: JoinsMark): Promise<Joins> {
  const groups = new Map<string, Join>();
  const ends = await markJoins(cluster);
  if (!ends?.size) return { groups, missing: [] };
  const wanted = new Set(ids);
  let missing: readonly Missing[] = [];
  const partial = [{ what: JOINS, why: text("Only a part of {0} was read.", GROUPS_TOPIC) }];
  let pagesLeft = MAX_FURTHER_PAGES;
  for (const partition of new Set(ids.map((id) => findGroupPartition(id, ends.size)))) {
    const [start = 0n, to = UNKNOWN_END] = [since.get(partition), ends.get(partition)];
    let from = start;
    while (from !== UNKNOWN_END && from < to && (from === start || pagesLeft-- > 0)) {
      const page = await readPage(cluster, { topic: GROUPS_TOPIC, partition, from, to }).catch(
        orFailure(cluster.signal),
      );
      if (isFailure(page)) return { groups, missing: [{ what: JOINS, why: page.what }] };
      for (const record of page.records) if (!addJoin(groups, wanted, record)) missing = partial;
      from = page.next;
    }
    if (from < to || to === UNKNOWN_END) missing = partial;
  }
  return { groups, missing };
}

/** Returns false if the record has an unknown format. */
function addJoin(groups: Map<string, Join>, wanted: ReadonlySet<string>, record: LoggedRecord): boolean {
  try {
    const found = readMemberRecord(record);
    if (!found || !wanted.has(found.group) || found.is === "assignment") return true;
    const id = found.group;
    const topics = [...(groups.get(id)?.topics ?? []), ...listMembers(found).flatMap((member) => member.topics)];
    if (topics.length) groups.set(id, { topics: [...new Set(topics)], changedAt: record.timestamp });
    return true;
  } catch (error) {
    if (error instanceof DecodeError) return false;
    throw error;
  }
}
