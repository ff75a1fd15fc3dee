import { shown } from "../../../../core/bytes";
import { getOrCreate } from "../../../../core/collections/group-by";
import { Failure } from "../../../../core/failure";
import { advise, type Text, text } from "../../../../core/text";
import { abbreviateNames } from "../../../../core/wording/abbreviate-names";
import { DigestMap } from "../../../kit/transfer/digest-map";
import type { Cluster } from "../../client/cluster";
import { type Topic, withLeader } from "../../client/metadata";
import { LATEST, listOffsets, partitionText } from "../../client/offsets";
import { ErrorCode, responseFailure } from "../../client/protocol/errors";
import { readPage } from "../../records/read-page";
import type { KafkaEditContext } from "../context";
import { readTogether } from "./topic-sample";
import { nothingWritten } from "./write-record";

const MAX_SHOWN_KEY_BYTES = 100;

/** The states of a key that another client has written. */
const [WRITTEN, REPORTED] = [1, 2];

/** Another client has written keys since the plan. */
export class KeysWritten extends Failure {
  /** For the plan that writes these keys anyway. */
  readonly warning: Text;

  constructor(what: Text, names: Text | string) {
    super({
      code: "changed",
      what,
      why: text(
        "Another client has written these keys in the meantime, and compaction would discard its values: {0}.",
        names,
      ),
      fix: advise(text("“Continue…” writes them anyway."), { outside: "Start again to see a new plan." }),
    });
    this.warning = text("Compaction also discards what another client writes to these keys until then: {0}.", names);
  }
}

/** In a compacted topic, a record destroys its key's value. This finds the keys that others have written since a plan. */
export class KeyWatch {
  private readonly written = new DigestMap();
  /** By partition, the ends of our own batches that lie ahead, by their first offsets. */
  private readonly own = new Map<number, Map<bigint, bigint>>();

  /** @param positions by partition, the first offset that has not been read */
  private constructor(
    private readonly topic: Topic,
    private readonly positions: Map<number, bigint>,
  ) {}

  /** A watch for each topic, or undefined if its ends cannot be read. */
  static async start(context: KafkaEditContext, topics: readonly Topic[]): Promise<readonly (KeyWatch | undefined)[]> {
    const ends = await readTogether(context, topics, (cluster, some) => listOffsets(cluster, some, LATEST, 0));
    return topics.map((topic, at) => {
      const positions = new Map<number, bigint>();
      for (const [partition, { offset }] of ends[at]?.found.get(topic.name) ?? [])
        if (offset !== undefined) positions.set(partition, offset);
      return ends[at] && new KeyWatch(topic, positions);
    });
  }

  /** Whether `assertUnwritten` would have nothing to read or report, if this is the present end of the partition. */
  isQuiet(partition: number, end: bigint, keys: readonly Buffer[]): boolean {
    this.skipOwn(partition, end);
    return this.positions.get(partition) === end && !keys.some((key) => this.written.get(key, partition) === WRITTEN);
  }

  /** Rejects if another client has written one of these keys. It does so once for each key, so that the user can go on. */
  async assertUnwritten(context: KafkaEditContext, partition: number, keys: readonly Buffer[]): Promise<void> {
    await this.catchUp(context, partition);
    const contested = keys.filter(
      (key) => this.written.get(key, partition) === WRITTEN && this.written.set(key, REPORTED, partition),
    );
    if (!contested.length) return;
    const names = abbreviateNames(contested.map((key) => shown(key.subarray(0, MAX_SHOWN_KEY_BYTES))));
    throw new KeysWritten(nothingWritten(this.topic.name, partition), names);
  }

  noteOwn(partition: number, first: bigint, count: number): void {
    getOrCreate(this.own, partition, () => new Map()).set(first, first + BigInt(count));
  }

  /** Leaves out what the partition has now, as after a batch that may or may not have arrived. */
  forgetPosition(partition: number): void {
    this.positions.delete(partition);
  }

  private async catchUp(context: KafkaEditContext, partition: number): Promise<void> {
    const { name: topic, id: topicId } = this.topic;
    const end = await context.look((cluster) => this.fetchEnd(cluster, partition));
    for (let from = this.skipOwn(partition, end); from < end; from = this.skipOwn(partition, end)) {
      const to = [...(this.own.get(partition)?.keys() ?? [])].find((first) => first > from && first < end) ?? end;
      const page = await context.look((cluster) => readPage(cluster, { topic, topicId, partition, from, to }));
      for (const { key } of page.records) if (key) this.written.add(Buffer.from(key), WRITTEN, partition);
      this.positions.set(partition, page.next);
    }
  }

  /** Moves the position past our own batches, and returns it. Without a position, it begins at `end`. */
  private skipOwn(partition: number, end: bigint): bigint {
    const own = this.own.get(partition);
    let position = this.positions.get(partition) ?? end;
    for (let next = own?.get(position); next !== undefined && position < end; next = own?.get(position)) {
      own?.delete(position);
      position = next;
    }
    this.positions.set(partition, position);
    return position;
  }

  private fetchEnd(cluster: Cluster, partition: number): Promise<bigint> {
    const name = { topic: this.topic.name, partition };
    return withLeader(cluster, name, async (leader) => {
      const wanted = { name: name.topic, partitions: [{ index: partition, leader }] };
      const { found, failures } = await listOffsets(cluster, [wanted], LATEST, 0);
      const { offset, error = ErrorCode.UNKNOWN_SERVER_ERROR } = found.get(name.topic)?.get(partition) ?? {};
      if (offset !== undefined) return offset;
      throw failures.get(leader) ?? responseFailure(error, partitionText(name));
    });
  }
}
