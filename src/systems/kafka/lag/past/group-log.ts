import { toDataView } from "../../../../core/bytes";
import type { GroupSample } from "../../../../core/contract/lag";
import { DecodeError } from "../../../../decoders/budget";
import { endOfTransaction, type RecordBatch } from "../../client/records/batch";
import { RecordCursor } from "../../client/records/record-cursor";
import { MEMBER_TYPES, readMemberRecord } from "../member-records";
import { CommitTrack } from "./commit-track";
import { KeyIndex } from "./key-index";
import { MemberTrack } from "./member-track";

/** Keys of the types 0 and 1 are commits. Up to this version, their value begins with the offset. */
const MAX_COMMIT_TYPE = 1;
const MAX_COMMIT_VERSION = 4;
/** The batches whose first group is checked for belonging in this partition. */
const MAX_PLACEMENT_CHECKS = 32;

export interface GroupTracks {
  readonly sample: GroupSample;
  readonly members: MemberTrack;
  /** In the order of the sample's partitions. */
  readonly commits: readonly (CommitTrack | undefined)[];
}

/**
 * Sorts the batches of one partition of `__consumer_offsets` into the tracks of some groups. It takes the newest first,
 * so it knows how a transaction ended before it meets its commits.
 */
export class GroupLog {
  readonly groups = new Map<string, GroupTracks>();
  /** The broker's times of the batches that were read. */
  newestAt = Number.NEGATIVE_INFINITY;
  oldestAt = Number.POSITIVE_INFINITY;
  /** The time before which compaction has removed records. */
  compactedAt?: number;
  /** True: the server places groups otherwise than Kafka, so the absence of a commit here proves nothing. */
  isForeign = false;
  /** By their keys without the type, as binary text. A commit is thus found without decoding it. */
  private readonly commits = new KeyIndex<CommitTrack>();
  /** By producer: when the transaction that is being read was committed. */
  private readonly committedAt = new Map<bigint, number>();
  private readonly cursor = new RecordCursor();
  private checks = 0;

  /** @param next the end of the log, and then the first offset of the last batch taken */
  constructor(
    private next: bigint,
    private readonly belongsHere: (group: string) => boolean,
    private readonly isMembersOnly = false,
  ) {}

  addGroup(sample: GroupSample): void {
    // The positions of a share group are in another log.
    const rows = this.isMembersOnly || sample.type === "share" ? [] : sample.partitions;
    const commits = rows.map((row) => {
      if (row.committed === undefined) return undefined;
      const track = new CommitTrack(row);
      this.commits.set(toCommitKey(sample.id, row.topic, row.partition), track);
      return track;
    });
    this.groups.set(sample.id, { sample, commits, members: new MemberTrack() });
  }

  /** Takes the batch before the last one, with its decompressed records. Throws a `MalformedError` if it is damaged. */
  addBatch(batch: RecordBatch, records: Uint8Array): void {
    const { cursor } = this;
    const bytes = Buffer.from(records.buffer, records.byteOffset, records.length);
    const starts: number[] = [];
    for (let left = batch.count, at = 0; left > 0; left--, at = cursor.read(bytes, at).end) starts.push(at);
    if (batch.lastOffset + 1n !== this.next || batch.count <= batch.lastOffsetDelta) this.noteHole();
    this.next = batch.firstOffset;
    if (!starts.length || batch.maxTimestamp < 0n) return;
    this.oldestAt = Math.min(this.oldestAt, Number(batch.maxTimestamp));
    this.newestAt = Math.max(this.newestAt, this.oldestAt);
    if (batch.control) {
      const isCommit = endOfTransaction(cursor.toRecord(batch)) === "commit";
      if (isCommit) this.committedAt.set(batch.producerId, this.oldestAt);
      else this.committedAt.delete(batch.producerId);
      return;
    }
    const at = batch.transactional ? this.committedAt.get(batch.producerId) : this.oldestAt;
    if (at === undefined) return;
    const view = toDataView(bytes);
    for (const start of starts.reverse()) {
      if (cursor.read(bytes, start).keyLength < 4) continue;
      const type = view.getUint16(cursor.keyAt);
      if (type <= MAX_COMMIT_TYPE) {
        if (!start && this.checks++ < MAX_PLACEMENT_CHECKS) this.isForeign ||= !this.belongsHere(this.readGroup(bytes));
        if (!this.isMembersOnly) this.addCommit(at, bytes, view);
      } else if (MEMBER_TYPES.has(type)) this.addMembers(at, bytes, batch);
    }
  }

  /** Notes that the log has no older batch. */
  finish(): void {
    if (this.next > 0n) this.noteHole();
    for (const { commits, members } of this.groups.values()) {
      for (const track of commits) track?.close(this.compactedAt === undefined ? "whole" : "broken");
      members.finish();
    }
  }

  /** Whether older batches may add to what is known from `since` on. */
  needsEarlier(since: number): boolean {
    if (this.isForeign) return false;
    if (this.oldestAt > since) return true;
    // Only the log tells the members before a rebalance, and since when a group has been empty.
    const wantsLast = ({ phase, isSimple }: GroupSample) =>
      phase === "rebalancing" || (phase === "empty" && !isSimple && !this.isMembersOnly);
    return [...this.groups.values()].some(
      ({ sample, commits, members }) =>
        members.needsEarlier(since, wantsLast(sample)) || commits.some((track) => track?.needsEarlier(since)),
    );
  }

  /**
   * The cleaner removes the oldest records of a key first. So the newest one before a hole has held from the hole on, and
   * from its own time if the key has no later record. Any older ones are ignored.
   */
  private noteHole(): void {
    if (this.compactedAt !== undefined) return;
    this.compactedAt = this.oldestAt;
    for (const { members } of this.groups.values()) members.interrupt(this.oldestAt, true);
  }

  private addCommit(at: number, bytes: Buffer, view: DataView): void {
    const { keyAt, keyLength, valueAt, valueLength } = this.cursor;
    const track = this.commits.find(bytes, keyAt + 2, keyAt + keyLength);
    if (!track) return;
    const isReadable = valueLength >= 10 && view.getUint16(valueAt) <= MAX_COMMIT_VERSION;
    const offset = isReadable ? view.getBigInt64(valueAt + 2) : -1n;
    if (offset >= 0n) track.add(track.isEmpty ? at : Math.max(at, this.compactedAt ?? at), offset);
    // A tombstone is written when the offset expires, or when it, its group or its topic is deleted.
    if (valueLength < 0) track.close("whole");
    else if (offset < 0n || this.compactedAt !== undefined) track.close("broken");
  }

  private addMembers(at: number, bytes: Buffer, batch: RecordBatch): void {
    const track = this.groups.get(this.readGroup(bytes))?.members;
    if (!track) return;
    try {
      const record = readMemberRecord(this.cursor.toRecord(batch));
      if (record) track.add(at, record);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      track.interrupt(at, false);
    }
  }

  /** Every key has the ID of its group after its type. */
  private readGroup(bytes: Buffer): string {
    const start = this.cursor.keyAt + 4;
    return bytes.toString("utf8", start, start + bytes.readUInt16BE(start - 2));
  }
}

const encodeInt16 = (value: number): string => String.fromCharCode((value >> 8) & 0xff, value & 0xff);
const encodeString = (name: string): string =>
  encodeInt16(Buffer.byteLength(name)) + Buffer.from(name).toString("latin1");
const toCommitKey = (group: string, topic: string, partition: number): string =>
  [encodeString(group), encodeString(topic), encodeInt16(partition >> 16), encodeInt16(partition)].join("");
