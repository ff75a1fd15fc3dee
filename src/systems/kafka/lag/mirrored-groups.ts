// With `sync.group.offsets.enabled`, MirrorMaker commits for the source's groups on the target. No consumer joins such a
// group there, and each commit is an offset that MirrorMaker has also written to its topic of checkpoints.
import { BoundedMap } from "../../../core/collections/bounded-map";
import type { GroupSample } from "../../../core/contract/lag";
import { withDeadline } from "../../../core/deadline";
import { hasCode, orFailure } from "../../../core/failure";
import { CHECKPOINTS_TOPIC, parseCheckpoint } from "../../../core/frameworks/mirror-maker";
import { text } from "../../../core/text";
import { RecentCache } from "../../kit/recent-cache";
import type { Cluster } from "../client/cluster";
import { fetchMetadata, type Topic } from "../client/metadata";
import { fetchExtents, greater } from "../client/offsets";
import { readPage } from "../records/read-page";

/** The newest offsets of a partition that are read, and the checkpoints that are kept. */
const MAX_CHECKPOINTS = 100_000;
/** Milliseconds for which the list of topics is kept. A topic that may not be read is left out for that long. */
const TOPICS_TTL_MS = 60_000;
/** Milliseconds of silence after which a sample does without more checkpoints. The next one continues from there. */
const MAX_SILENCE_MS = 3_000;
const SERVICE = text("MirrorMaker");

const toKey = (group: string, topic: string, partition: number, offset: bigint | undefined): string =>
  `${topic} ${partition} ${offset} ${group}`;

/** Recognizes the groups whose offsets MirrorMaker copies from another cluster. Without proof, a group is an ordinary one. */
export class MirroredGroups {
  private readonly checkpoints = new BoundedMap<string, true>(MAX_CHECKPOINTS);
  /** The next offset to read, by the topic's ID, its name and the partition. */
  private readonly positions = new Map<string, bigint>();
  private readonly topics = new RecentCache<Set<Topic>>(TOPICS_TTL_MS);

  /** Sets `isMirrored`. It sends nothing unless a group has commits, and has never had a member. */
  async mark(cluster: Cluster, groups: readonly GroupSample[]): Promise<readonly GroupSample[]> {
    const candidates = groups.filter(
      ({ isSimple, phase, partitions }) => isSimple && phase === "empty" && partitions.length > 0,
    );
    if (!candidates.every((group) => this.isMirrored(group))) {
      const timeout = Math.min(MAX_SILENCE_MS, cluster.timeout / 4);
      await withDeadline(SERVICE, timeout, cluster.signal, (inner) => this.read(cluster.with(inner))).catch(
        orFailure(cluster.signal),
      );
    }
    const mirrored = new Set(candidates.filter((group) => this.isMirrored(group)));
    return mirrored.size
      ? groups.map((group) => (mirrored.has(group) ? { ...group, isMirrored: true } : group))
      : groups;
  }

  /** The checkpoint of a partition without lag may be too old to be read, and decides nothing. */
  private isMirrored({ id, partitions }: GroupSample): boolean {
    if (this.checkpoints.size === 0) return false;
    const isCopied = ({ topic, partition, committed }: GroupSample["partitions"][number]) =>
      this.checkpoints.has(toKey(id, topic, partition, committed));
    return partitions.some(isCopied) && partitions.every((row) => row.lag === 0n || isCopied(row));
  }

  private async read(cluster: Cluster): Promise<void> {
    const topics = await this.topics.load("", cluster.signal, async () => {
      const all = await fetchMetadata(cluster, "all");
      return new Set(all.topics.filter(({ name }) => CHECKPOINTS_TOPIC.test(name)));
    });
    for (const topic of topics) {
      const failure = await this.readTopic(cluster, topic).catch(orFailure(cluster.signal));
      // A broker logs each denied request.
      if (hasCode(failure, "denied")) topics.delete(topic);
    }
  }

  private async readTopic(cluster: Cluster, topic: Topic): Promise<void> {
    const { name, id, partitions } = topic;
    const extents = await fetchExtents(cluster, [topic]);
    for (const { index: partition } of partitions) {
      const { start, end } = extents.extent(name, partition);
      if (start === undefined || end === undefined) continue;
      const place = `${id} ${name} ${partition}`;
      const known = this.positions.get(place) ?? start;
      let from = greater(greater(start, end - BigInt(MAX_CHECKPOINTS)), known > end ? start : known);
      while (from < end) {
        const { records, next } = await readPage(cluster, { topic: name, partition, from, to: end });
        for (const { key, value } of records) {
          const found = parseCheckpoint(key, value);
          if (found) this.checkpoints.set(toKey(found.group, found.topic, found.partition, found.offset), true);
        }
        from = next;
        this.positions.set(place, from);
      }
    }
  }
}
