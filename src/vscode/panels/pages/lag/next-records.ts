import { BoundedMap } from "../../../../core/collections/bounded-map";
import type { NextRecord, Position } from "../../../../core/contract/lag";
import { asFailure, type Failure } from "../../../../core/failure";

/** The outcome of reading a record; `record` is absent if none is left. */
export type RecordState =
  | { readonly is: "loading" }
  | { readonly is: "read"; readonly record?: NextRecord }
  | { readonly is: "failed"; readonly failure: Failure };

const MAX_RECORDS = 20;
/** Milliseconds after which a read is repeated if it gave no record, or one whose schema was not available. */
const RETRY_AFTER = 30_000;

interface Entry {
  readonly state: RecordState;
  readonly expiresAt: number;
}

/** The records that the details of one connection's groups show. Each is read once, when it is first shown. */
export class NextRecords {
  private readonly entries = new BoundedMap<string, Entry>(MAX_RECORDS);

  /** @param changed called when a read has ended */
  constructor(
    private readonly read: (position: Position) => Promise<NextRecord | undefined>,
    private readonly changed: () => void,
    private readonly now: () => number = Date.now,
  ) {}

  /** @param version distinguishes records at the same position, as in a topic that was created again */
  get(position: Position, version = ""): RecordState {
    const key = `${position.topic}/${position.partition}@${position.offset} ${version}`;
    const known = this.entries.get(key);
    if (known && known.expiresAt > this.now()) return known.state;
    const state = known?.state ?? { is: "loading" };
    this.keep(key, state, true);
    this.read(position).then(
      (record) => this.finish(key, { is: "read", record }, record?.obstacles.length === 0),
      (error: unknown) => this.finish(key, { is: "failed", failure: asFailure(error) }, false),
    );
    return state;
  }

  private finish(key: string, state: RecordState, isFinal: boolean): void {
    this.keep(key, state, isFinal);
    this.changed();
  }

  private keep(key: string, state: RecordState, isFinal: boolean): void {
    this.entries.set(key, { state, expiresAt: isFinal ? Number.POSITIVE_INFINITY : this.now() + RETRY_AFTER });
  }
}
