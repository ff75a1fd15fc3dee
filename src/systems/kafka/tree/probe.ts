import { hash } from "node:crypto";
import { getOrCreate } from "../../../core/collections/group-by";
import type { LevelSignal, ProbeLevels } from "../../../core/contract/system";
import type { CallContext, RunCall } from "../call-context";
import type { PartitionName, Topic } from "../client/metadata";
import { maxRecordCount } from "../client/offsets";
import { getLogId, getWindowKey } from "../live/record-window";
import type { Round } from "../live/round";
import { isSchemaTarget, parseTarget } from "../target";
import { brokerNodes } from "./cluster-nodes";
import { rootNodes } from "./list-nodes";
import { type KafkaLevel, RoundReader } from "./round-reader";
import { sliceTopics } from "./topic-nodes";

/** The average rate at which the polls of a session download records. */
const MAX_BYTES_PER_SECOND = 128 * 1024;
/** The largest page that is downloaded again to see what compaction has removed. */
const MAX_COMPACTED_BYTES = 1024 * 1024;
/** A registry has no signal, so each level costs requests. */
const MAX_SCHEMA_LEVELS = 10;
const MAX_SUBJECTS = 5_000;

export function kafkaProbe(run: RunCall): ProbeLevels {
  const reader = new RoundReader();
  return (shown, signal) =>
    run(signal, async (call) => {
      const levels = shown.map((level) => ({ ...level, target: parseTarget(level.parent) }));
      call.caches.round.clear();
      const round = await reader.read(call, levels);
      call.caches.round.set("", round);
      const signals = new Signals(call, round, levels);
      return levels.map((level) => signals.get(level));
    });
}

const digest = (state: unknown): string => hash("sha256", JSON.stringify(state), "base64");
const toRevision = (...state: readonly unknown[]): LevelSignal => ({ revision: digest(state) });

/** A topic whose metadata is unchanged is the same object in the next round. */
const topicDigests = new WeakMap<Topic, string>();
const digestTopic = (topic: Topic): string => getOrCreate(topicDigests, topic, () => digest(topic));

const GONE: LevelSignal = { revision: "gone" };

/** Derives the signal of each level from a round, without requests. */
class Signals {
  /** the number of expanded partitions that have records to fetch, and share the download rate */
  private readonly outdated: number;
  private schemaLevels = 0;

  constructor(
    private readonly call: CallContext,
    private readonly round: Round,
    levels: readonly KafkaLevel[],
  ) {
    this.outdated = levels.filter(({ target }) => target?.is === "partition" && this.isOutdated(target)).length;
  }

  get(level: KafkaLevel): LevelSignal {
    const { call, round } = this;
    const { groups, registered, brokers } = round;
    const { target } = level;
    if (target && isSchemaTarget(target))
      return this.ofSchemas(target.is === "schemas" && target.ofTopic === undefined);
    switch (target?.is) {
      case "root":
        return registered && groups ? toRevision(rootNodes(call, registered, groups)) : "never";
      case "topics":
        return this.ofTopics(level);
      case "topic":
        return this.ofPartitions(target.topic);
      case "partition":
        return this.ofRecords(target);
      case "groups":
        return groups ? toRevision(groups.groups, [...groups.failures.keys()].sort()) : "never";
      case "group":
        return this.ofMembers(target.group);
      case "brokers":
        return brokers ? toRevision(brokerNodes(call, brokers)) : "never";
      default:
        return GONE;
    }
  }

  private ofTopics(level: KafkaLevel): LevelSignal {
    const { metadata, topics, extents } = this.round;
    if (!metadata) return "never";
    const { items, left, total } = sliceTopics(this.call, metadata.topics, level);
    const rows: string[] = [];
    for (const { name, partitions } of items) {
      const topic = topics.get(name);
      if (!topic) return "never";
      const maxRecords = maxRecordCount(partitions.map(({ index }) => extents.extent(name, index)));
      rows.push(`${digestTopic(topic)}${maxRecords}`);
    }
    return toRevision(rows, left, total);
  }

  private ofPartitions(name: string): LevelSignal {
    const topic = this.round.topics.get(name);
    if (!topic) return this.ofUnread(name);
    const extents = topic.partitions.map(({ index }) => this.formatExtent(name, index));
    return { revision: `${digestTopic(topic)}${extents.join()}` };
  }

  /** The end of a transaction needs no signal of its own, since its marker moves the end of the log. */
  private ofRecords(name: PartitionName): LevelSignal {
    const topic = this.round.topics.get(name.topic);
    if (!topic) return this.ofUnread(name.topic);
    const partition = topic.partitions.find(({ index }) => index === name.partition);
    if (!partition) return GONE;
    const { bytes = 0, lastPoll } = this.call.caches.windows.get(getWindowKey(name)) ?? {};
    const compactedAt = this.round.compactedAt.get(name.topic);
    if (compactedAt !== undefined && bytes > MAX_COMPACTED_BYTES) return "never";
    const pauseMs = ((lastPoll?.bytes ?? 0) * this.outdated * 1_000) / MAX_BYTES_PER_SECOND;
    // A shorter pause is over before the next probe.
    const isPaused = lastPoll && pauseMs > 1_000 && performance.now() < lastPoll.at + pauseMs;
    if ((isPaused || this.call.cluster.getThrottle(partition.leader).waitMs > 0) && this.isOutdated(name))
      return "never";
    return {
      revision: `${getLogId(topic, partition)} ${this.formatExtent(name.topic, name.partition)} ${compactedAt}`,
    };
  }

  /** A topic that the round lacks is gone, denied, or beyond the limit of partitions. */
  private ofUnread(name: string): LevelSignal {
    return this.round.metadata?.topics.every((topic) => topic.name !== name) ? GONE : "never";
  }

  private ofMembers(id: string): LevelSignal {
    const { groups, described } = this.round;
    if (!groups) return "never";
    const found = described.get(id);
    if (found && !("failure" in found)) return toRevision(found);
    return groups.failures.size || groups.groups.some((group) => group.id === id) ? "list" : GONE;
  }

  private ofSchemas(isAll: boolean): LevelSignal {
    if (isAll && (this.call.subjects?.lastCount ?? 0) > MAX_SUBJECTS) return "never";
    return ++this.schemaLevels > MAX_SCHEMA_LEVELS ? "never" : "list";
  }

  private isOutdated(name: PartitionName): boolean {
    const window = this.call.caches.windows.get(getWindowKey(name));
    const { end } = this.round.extents.extent(name.topic, name.partition);
    return !window || window.end !== end || window.readAt < (this.round.compactedAt.get(name.topic) ?? 0);
  }

  private formatExtent(topic: string, partition: number): string {
    const { start, end } = this.round.extents.extent(topic, partition);
    return `${start}-${end}`;
  }
}
