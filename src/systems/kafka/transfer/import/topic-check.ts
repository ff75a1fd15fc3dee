import type { ValuePreview } from "../../../../core/contract/edit";
import { asRoutine, inheritRoutine } from "../../../../core/edits/routine";
import { isFailure, orFailure } from "../../../../core/failure";
import { SPRING_ATTEMPT_HEADER } from "../../../../core/frameworks/spring-kafka";
import { duration, plural, size, type Text, text } from "../../../../core/text";
import { headerValue } from "../../../../decoders/schemas/wire-format";
import { UNDECODED } from "../../../kit/decoded-value";
import { readBack, type WrittenBytes } from "../../../kit/read-back";
import type { KafkaEditContext } from "../../edits/context";
import { KeyTally } from "../../edits/produce/compaction";
import { keyPlacer } from "../../edits/produce/key-placement";
import { areKeyed, compareWithNeighbors } from "../../edits/produce/neighbors";
import { LABELS } from "../../edits/produce/part-labels";
import { MAX_RECORD_BYTES } from "../../edits/produce/produce";
import { compressBatch, estimateSize, writeBatch } from "../../edits/produce/record-batch";
import { checkSchemaRules, checkUnframedPart } from "../../edits/produce/schema-rules";
import { describeRepeatedIds, type RecordContent } from "../../edits/produce/usual-headers";
import { recordValueSource } from "../../records/record-decoder";
import type { RecordFile } from "../files/record-file";
import type { FileRecord } from "../lines";
import { ROLES } from "../schema-use";
import { readOrigin } from "./dead-letters";
import { KeyOrder } from "./key-order";
import { RetentionCheck } from "./retention-check";
import type { Destination, RoutedRecord, Router } from "./router";
import { TombstoneCheck } from "./tombstone-check";
import { isExpired } from "./topic-limits";

/**
 * The first records of a topic that are compared with its newest ones.
 * @limit Edits | Keys of an import that are compared with the topic's newest keys | those of the first {count} records
 */
const MAX_EXAMPLES = 200;
const MAX_EXAMPLE_BYTES = 1024 * 1024;

interface Example extends RecordContent {
  /** true: the topic's consumers have seen its like */
  readonly isReturned: boolean;
  readonly isOwn: boolean;
  readonly keptPartition: number | undefined;
}

/** Refuses the records that a topic would refuse, and collects what the plan says about the others. */
export class TopicCheck {
  readonly keys = new KeyTally();
  readonly name: string;
  readonly retention: RetentionCheck;
  private readonly hasRule: boolean;
  private readonly examples: Example[] = [];
  private readonly placements = new Set<RoutedRecord["by"]>();
  private readonly tombstones: TombstoneCheck | undefined;
  private bytes = 0;
  private keyless = 0;
  /** records that fit the topic only if the broker's codec compresses them well enough */
  private recompressed = 0;
  private keyOrder: KeyOrder | undefined;
  private isRepartitioned = false;
  private hasAttempts = false;

  constructor(
    private readonly context: KafkaEditContext,
    private readonly router: Router,
    readonly destination: Destination,
    { hasTypedTombstones }: RecordFile,
  ) {
    // The first attempt has checked them, and has since changed the newest records.
    if (hasTypedTombstones && router.options.resumeAt === undefined) this.tombstones = new TombstoneCheck(destination);
    this.name = destination.topic.name;
    this.retention = new RetentionCheck(destination);
    this.hasRule = ROLES.some((role) => context.decoder.hasRule({ name: this.name, role }));
  }

  /** Undefined if there is nothing to wait for. */
  add(original: FileRecord, { record, lane, by }: RoutedRecord): Promise<void> | undefined {
    const { router, name } = this;
    const { isCompacted, maxBatchBytes } = this.destination.limits;
    if (!record.key && isCompacted)
      throw router.refuse(record, text("{0} is compacted and rejects records without a key.", name));
    if (!record.key) this.keyless++;
    const misplaced = by === "key" && this.tombstones?.add(record);
    if (misplaced) throw router.refuse(record, misplaced);
    if (isCompacted !== false) this.keys.add(record);
    if (isCompacted !== false && by !== "kept") {
      this.keyOrder ??= new KeyOrder();
      this.keyOrder.add(record, lane.partition);
    }
    if (record.timestamp !== undefined && router.options.newTimestamps !== true)
      this.checkTime(record, Number(record.timestamp));
    if (router.options.sendAgain) this.hasAttempts ||= headerValue(record.headers, SPRING_ATTEMPT_HEADER) !== undefined;
    this.placements.add(by);
    this.isRepartitioned ||=
      by !== "kept" && by !== "user" && record.partition !== undefined && record.key === original.key;
    const isOwn = router.isLocal && record.topic === name;
    if (this.examples.length < MAX_EXAMPLES && this.bytes < MAX_EXAMPLE_BYTES) {
      const isReturned = isOwn || (router.isLocal && readOrigin(original).topic === name);
      this.examples.push({
        ...copyContent(record),
        isOwn,
        isReturned,
        keptPartition: by === "kept" ? lane.partition : undefined,
      });
    }
    const bytes = estimateSize(record);
    this.bytes += bytes;
    this.retention.addBytes(lane.partition, bytes);
    if (bytes > MAX_RECORD_BYTES)
      throw router.refuse(record, text("A record of {0} is too large to be sent.", size(bytes)));
    const [isLarge, isRuled] = [bytes > maxBatchBytes, this.hasRule && !isOwn];
    return isLarge || isRuled ? this.checkContent(record, isLarge, isRuled) : undefined;
  }

  /** @param isEncoded as in `RecordFile` */
  async describe(isEncoded: boolean): Promise<readonly Text[]> {
    const schemas = isEncoded ? [] : [...this.destination.schemas.values()];
    const warnings = [
      ...this.retention.describe(),
      ...this.describeKeyOrder(),
      ...schemas.flatMap((map) => map.describe(this.router.isLocal)),
      ...(await this.describeDifferences(isEncoded)),
      ...describeRepeatedIds(this.examples.filter(({ isOwn }) => isOwn)),
      ...this.describePlacement(),
    ];
    if (this.recompressed)
      warnings.push(
        plural(
          this.recompressed,
          "1 record fits max.message.bytes only with gzip, but the broker converts it to {1} (compression.type). If it is too large then, sending stops there.",
          "{0} records fit max.message.bytes only with gzip, but the broker converts them to {1} (compression.type). If one is too large then, sending stops there.",
          this.destination.limits.compression,
        ),
      );
    if (this.hasAttempts)
      warnings.push(
        text(
          "Records keep the header {0}, so Spring does not retry those that have used up their attempts. Send them as a first attempt to remove it.",
          SPRING_ATTEMPT_HEADER,
        ),
      );
    return warnings.map((warning) => inheritRoutine(text("{0}: {1}", this.name, warning), warning));
  }

  /** The first record. If its own topic's rule cannot read it, it is shown as bytes. */
  buildPreviews(): Promise<readonly ValuePreview[]> {
    const { decoder, signal } = this.context;
    return Promise.all(
      this.listParts(this.examples[0]).map(async (part) => {
        const preview = await readBack(part, decoder, signal).catch(orFailure(signal));
        return isFailure(preview) ? readBack(part, UNDECODED, signal) : preview;
      }),
    );
  }

  private checkTime(record: FileRecord, time: number): void {
    const { retention, router } = this;
    const { limits } = this.destination;
    const { usesAppendTime, maxAgeMs, maxAheadMs } = limits;
    if (router.renews(limits, time)) return void retention.renewed++;
    const age = router.plannedAt - time;
    retention.addAge(age);
    if (usesAppendTime || time === -1) return;
    if (isExpired(limits, time, router.plannedAt)) retention.expired++;
    const limit = age < 0 ? maxAheadMs : maxAgeMs;
    if (Math.abs(age) <= limit) return;
    this.router.options.onRejectedTimestamp?.();
    throw this.router.refuse(
      record,
      text(
        "Its timestamp is more than {0} from now, which {1} rejects. Import with new timestamps.",
        duration(limit),
        this.name,
      ),
    );
  }

  private async checkContent(record: FileRecord, isLarge: boolean, isRuled: boolean): Promise<void> {
    const { decoder, signal } = this.context;
    if (isLarge) await this.checkSize(record);
    for (const part of isRuled ? this.listParts(record) : [])
      if (decoder.hasRule(part.source))
        await readBack(
          { ...part, label: text("{0} ({1})", part.label, this.router.nameRecord(record)) },
          decoder,
          signal,
        );
  }

  /** The broker checks the size twice: as the batch arrives, and after converting it to the topic's codec. */
  private async checkSize(record: FileRecord): Promise<void> {
    const { maxBatchBytes, compression } = this.destination.limits;
    const batch = writeBatch([{ ...record, timestamp: 0n }]);
    if (batch.length <= maxBatchBytes) return;
    const limit = [this.name, size(maxBatchBytes)];
    if (compression === "uncompressed")
      throw this.router.refuse(
        record,
        text("It exceeds max.message.bytes of {0}, which is {1}, and compression.type is uncompressed.", ...limit),
      );
    if ((await compressBatch(batch)).length > maxBatchBytes)
      throw this.router.refuse(
        record,
        text("Even compressed, it exceeds max.message.bytes of {0}, which is {1}.", ...limit),
      );
    if (compression !== "producer" && compression !== "gzip") this.recompressed++;
  }

  private *describeKeyOrder(): Generator<Text> {
    if (this.keyOrder?.outdated)
      yield plural(
        this.keyOrder.outdated,
        "1 key ends with an older value, which compaction keeps: its newest record comes earlier, from another partition. A target with as many partitions as the source keeps them apart.",
        "{0} keys end with an older value, which compaction keeps: their newest records come earlier, from other partitions. A target with as many partitions as the source keeps them apart.",
      );
    if (this.keyOrder?.isPartial)
      yield text(
        "There are too many keys to check all. One that is in several partitions may end with an older value.",
      );
  }

  private *describePlacement(): Generator<Text> {
    const { lanes, keyRule, sample } = this.destination;
    const { placements } = this;
    if (lanes.length === 1) return;
    if (this.isRepartitioned && !this.router.options.sendAgain)
      yield text("Partitions are not kept, because the source is not known to have {0} as well.", lanes.length);
    if (placements.has("key") && keyRule.why)
      yield inheritRoutine(text("Partitions are chosen by key. {0}", keyRule.why), keyRule.why);
    if (placements.has("together")) yield text("Records without a key that share a partition stay together.");
    if (placements.has("turn"))
      yield asRoutine(
        text("Records without a key go to the partitions in turn. To keep their order, import into one partition."),
      );
    const place = keyPlacer(lanes.length, sample);
    const isMisplaced = ({ key, keptPartition, isReturned }: Example) => {
      const usual = key && !isReturned && keptPartition !== undefined && place(key);
      return usual && usual.basis === "observed" && usual.partition !== keptPartition;
    };
    if (this.examples.some(isMisplaced))
      yield text("Records keep their partitions, but the topic's producers put some of these keys into others.");
  }

  /** How records that are new to the topic differ from what its consumers expect. */
  private async describeDifferences(isEncoded: boolean): Promise<readonly Text[]> {
    const { context, name: topic } = this;
    const { sample = [] } = this.destination;
    const records = this.examples.filter(({ isReturned }) => !isReturned);
    if (!records.length) return [];
    const differences = [...(await compareWithNeighbors(context, { topic, sample, records }))];
    if (this.keyless && areKeyed(sample))
      differences.push(
        plural(
          this.keyless,
          "1 record has no key, unlike the newest ones there.",
          "{0} records have no key, unlike the newest ones there.",
        ),
      );
    // The rules of the target's subjects are the same for all records, so one is enough.
    for (const part of this.listParts(records.find(({ value }) => value))) {
      differences.push(...(await checkSchemaRules(context, { ...part, isVerbatim: !isEncoded })));
      if (isEncoded) differences.push(...(await checkUnframedPart(context, part, sample)));
    }
    return differences;
  }

  private listParts(record: RecordContent | undefined): readonly WrittenBytes[] {
    return ROLES.flatMap((role) => {
      const bytes = record?.[role];
      return bytes ? [{ label: LABELS[role], bytes, source: recordValueSource(this.name, record, role) }] : [];
    });
  }
}

/** The next page of the file may overwrite a record's content. */
const copyContent = ({ key, value, headers }: RecordContent): RecordContent => ({
  key: key && Buffer.from(key),
  value: value && Buffer.from(value),
  headers: headers.map((header) => ({
    key: Buffer.from(header.key),
    value: header.value && Buffer.from(header.value),
  })),
});
