import type { SideLoss } from "../../../../core/contract/side-loss";
import { advise, duration, joinSentences, plural, size, type Text, text } from "../../../../core/text";
import { needPartition } from "../../client/metadata";
import { replicaSizes } from "../../client/storage";
import type { KafkaEditContext } from "../../edits/context";
import { optionalRead } from "../../edits/produce/topic-sample";
import type { Destination } from "./router";
import { USUAL_RETENTION_MS } from "./topic-limits";

/** Clocks may differ by this much. Kafka 4 accepts as much by default. */
const MAX_CLOCK_SKEW_MS = 3_600_000;
/** A full partition gives up old records for all new ones. Below this share of its limit, that is its usual turnover. */
const USUAL_TURNOVER = 0.01;

const USE_NEW_TIMESTAMPS = advise(text("New timestamps prevent that."), { outside: "--new-timestamps prevents that." });

/** Predicts what the retention of one topic makes of an import. */
export class RetentionCheck {
  /** The records that are older than the retention, and keep their timestamps. */
  expired = 0;
  /** Those that get new ones instead. */
  renewed = 0;
  private timed = 0;
  private future = 0;
  private readonly bytesByPartition = new Map<number, number>();

  constructor(private readonly destination: Destination) {}

  addBytes(partition: number, bytes: number): void {
    this.bytesByPartition.set(partition, (this.bytesByPartition.get(partition) ?? 0) + bytes);
  }

  /** Counts a record that keeps its timestamp. */
  addAge(ageMs: number): void {
    this.timed++;
    if (-ageMs > MAX_CLOCK_SKEW_MS) this.future++;
  }

  async predictLosses(context: KafkaEditContext): Promise<readonly SideLoss[]> {
    const { name } = this.destination.topic;
    return [this.describeExpired(), await this.describeExcess(context)].flatMap((what) =>
      what ? { kind: "expiry", what: text("{0}: {1}", name, what) } : [],
    );
  }

  *describe(): Generator<Text> {
    const { isCompacted, usesAppendTime, retentionMs } = this.destination.limits;
    if (this.renewed)
      yield plural(
        this.renewed,
        "1 record gets the time of the import, so that it does not expire. Any others keep their timestamps.",
        "{0} records get the time of the import, so that they do not expire. Any others keep their timestamps.",
      );
    if (this.future && !usesAppendTime && (Number.isFinite(retentionMs) || isCompacted === undefined))
      yield joinSentences(
        plural(
          this.future,
          "1 record has a timestamp in the future. Until that time, retention.ms deletes neither it nor any later record of its partition.",
          "{0} records have timestamps in the future. Until then, retention.ms deletes neither them nor any later record of their partitions.",
        ),
        USE_NEW_TIMESTAMPS,
      );
    if (this.timed && isCompacted === undefined && !this.expired)
      yield text("Its retention could not be read. Kafka may soon delete records with old timestamps.");
    if (this.timed && usesAppendTime) yield text("The broker replaces the timestamps (LogAppendTime).");
  }

  private describeExpired(): Text | undefined {
    const { isCompacted, retentionMs } = this.destination.limits;
    if (!this.expired) return undefined;
    return isCompacted === undefined
      ? plural(
          this.expired,
          "Its retention could not be read. 1 record is older than the usual {1}, so Kafka may delete it within minutes.",
          "Its retention could not be read. {0} records are older than the usual {1}, so Kafka may delete them within minutes.",
          duration(USUAL_RETENTION_MS),
        )
      : plural(
          this.expired,
          "1 record is older than the retention of {1}, so Kafka may delete it within minutes.",
          "{0} records are older than the retention of {1}, so Kafka may delete them within minutes.",
          duration(retentionMs),
        );
  }

  /** A partition whose size cannot be read counts as full. */
  private async describeExcess(context: KafkaEditContext): Promise<Text | undefined> {
    const { topic, limits } = this.destination;
    const limit = limits.retentionBytes;
    const large = [...this.bytesByPartition].filter(([, added]) => added > limit * USUAL_TURNOVER);
    if (!large.length) return undefined;
    const sizes = await optionalRead(context, topic.name, (cluster) => replicaSizes(cluster, topic));
    let excess = 0;
    for (const [partition, added] of large) {
      const { leader } = needPartition(topic, partition);
      const room = limit - Number(sizes?.get(`${leader}/${partition}`) ?? limit);
      excess += Math.max(0, added - Math.max(0, room));
    }
    if (!excess) return undefined;
    return text(
      "A partition keeps only {0} (retention.bytes), so Kafka may delete up to {1} of the oldest records to make room.",
      size(limit),
      size(excess),
    );
  }
}
