import type { Address } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { ItemName, ItemState } from "../../../core/contract/changes";
import type { LoggedRecord, LogRange, RecordContent } from "../../../core/contract/log-changes";
import { type Text, text } from "../../../core/text";
import type { Change, ChangeKind, RecordFacts } from "../change";
import { KEY_HEAD_BYTES, type RecordStore } from "./record-store";

/** What the records of one partition share. */
export interface RecordOrigin {
  readonly store: RecordStore;
  readonly topicAddress: Address;
  /** The range that they were read from. */
  readonly range: LogRange;
}

const COMMITTED_SINCE = text("It was written before the mark, and its transaction has committed since.");
const UNCOMMITTED = text("Its transaction is still open, and may be aborted.");
const HELD_BACK = text("An open transaction holds it back from consumers that read only committed records.");
const MAX_KEY_LENGTH = KEY_HEAD_BYTES / 4;

/** A new record that reads its members from a store. As plain objects, they would take a kilobyte. */
export class RecordChange implements Change, RecordFacts {
  note: Text | undefined;
  private readonly index: number;

  /** @param isOld true: it was written before the mark */
  constructor(
    readonly origin: RecordOrigin,
    record: LoggedRecord,
    isOld: boolean,
  ) {
    this.index = origin.store.add(origin.range.topic, record);
    if (isOld) this.note = COMMITTED_SINCE;
    else if (record.isHeldBack) this.note = record.producer === undefined ? HELD_BACK : UNCOMMITTED;
  }

  /** Notes that its own transaction has committed. */
  commit(): void {
    if (this.isUncommitted) this.note = HELD_BACK;
  }

  get address(): Address {
    const { profile, connection, path } = this.origin.topicAddress;
    return { profile, connection, path: [...path, `${this.partition}`, this.origin.store.formatOffset(this.index)] };
  }

  get name(): ItemName {
    const { range, store } = this.origin;
    return { path: range.topic, member: `${range.partition}@${store.formatOffset(this.index)}` };
  }

  get kind(): ChangeKind {
    return "added";
  }

  get after(): ItemState {
    const { store } = this.origin;
    const value = store.readValue(this.index);
    return { type: "record", value, size: value?.length ?? Math.max(0, store.readSize(this.index)) };
  }

  get record(): RecordFacts {
    return this;
  }

  /** Undefined beyond the budget. */
  get content(): RecordContent | undefined {
    return this.origin.store.readContent(this.index);
  }

  get topic(): string {
    return this.origin.range.topic;
  }

  get partition(): number {
    return this.origin.range.partition;
  }

  get offset(): bigint {
    return this.origin.store.readOffset(this.index);
  }

  get timestamp(): number | undefined {
    return this.origin.store.readTimestamp(this.index);
  }

  get key(): string | undefined {
    const key = this.origin.store.readKeyHead(this.index);
    return key
      ? clip(shown(key.length > KEY_HEAD_BYTES ? key.subarray(0, KEY_HEAD_BYTES) : key), MAX_KEY_LENGTH)
      : undefined;
  }

  get fingerprint(): number | undefined {
    return this.origin.store.readFingerprint(this.index);
  }

  get attempt(): string | undefined {
    return this.origin.store.readAttempt(this.index);
  }

  get isTombstone(): boolean {
    return this.origin.store.readSize(this.index) < 0;
  }

  get isUncommitted(): boolean {
    return this.note === UNCOMMITTED;
  }
}
