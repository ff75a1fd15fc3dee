import { child } from "../../../core/address";
import type { RestoreInput } from "../../../core/contract/restore";
import { groupBy } from "../../../core/group-by";
import { Differences, type RestoreAction, type RestoreGroup } from "../../../core/restore-groups";
import { type Text, text } from "../../../core/text";
import { DigestMap } from "../../kit/transfer/digest-map";
import type { RedisEditContext } from "../keys/edit-context";
import { showName } from "../values/byte-text";
import { fromLatin1 } from "../values/entries";
import { findExisting } from "./existing-keys";
import type { KeyLine } from "./key-line";
import { type KeyState, readKeyStates } from "./key-states";
import { readKeyLines } from "./read-key-lines";
import { FeatureNeeds, isTimeSeries } from "./target-features";

/** TTLs that differ by less are equal. An export reads each at another moment, and the clocks may drift. */
const TTL_TOLERANCE_MS = 1_000;

const [MAY_BE_NEW, UNREADABLE] = [text("may be new"), text("cannot be read now")];

/** What a restore writes for a saved key; undefined: nothing. */
type SavedAction = "add" | "replace" | "expire" | undefined;

export interface KeyComparison {
  readonly differences: Differences;
  /** For each saved key, in the order of the file. */
  readonly actions: SavedAction[];
  /** For each current key: true if it is to be deleted. */
  readonly isDeleted: readonly boolean[];
  readonly needs: FeatureNeeds;
  readonly databases: ReadonlySet<number>;
  /** The number of keys that would be deleted if the checkpoint were complete. */
  readonly kept: number;
  /** The time series that are deleted, and so lose their compaction rules. */
  readonly deletedSeries: number;
}

/** Decides on each key in three passes: it indexes the saved keys, looks up the current ones, and finds the missing. */
export async function compareKeys(context: RedisEditContext, input: RestoreInput): Promise<KeyComparison> {
  const comparer = new KeyComparer(context, input);
  await comparer.compareCurrent();
  await comparer.findMissing();
  const { differences, actions, isDeleted, needs, databases, kept, deletedSeries } = comparer;
  return { differences, actions, isDeleted, needs, databases, kept, deletedSeries };
}

class KeyComparer {
  readonly differences = new Differences();
  readonly actions: SavedAction[] = [];
  readonly isDeleted: boolean[] = [];
  readonly needs = new FeatureNeeds();
  readonly databases = new Set<number>();
  kept = 0;
  deletedSeries = 0;
  private readonly delimiter: string;
  /** How long the restored keys may have aged when they are checked; undefined before the restore. */
  private readonly maxAge: number | undefined;

  constructor(
    private readonly context: RedisEditContext,
    private readonly input: RestoreInput,
  ) {
    this.delimiter = Buffer.from(context.delimiter).toString("latin1");
    this.maxAge = input.restoredAt === undefined ? undefined : Date.now() - input.restoredAt;
  }

  async compareCurrent(): Promise<void> {
    const { actions, isDeleted, input } = this;
    const saved = new SavedStates();
    for await (const states of readKeyStates(input.saved, this.context.signal))
      for (const state of states) {
        saved.add(state, this.findDatabase(state.line));
        while (actions.length < state.index) actions.push(undefined);
        actions.push(this.mayHaveExpired(state.ttlMs ?? state.fieldTtls?.min) ? undefined : "add");
      }
    for await (const states of readKeyStates(input.current, this.context.signal))
      for (const state of states) {
        const old = saved.find(state.line.key, this.findDatabase(state.line));
        while (isDeleted.length < state.index) isDeleted.push(false);
        isDeleted.push(!old && this.decideOnNew(state.line));
        if (old) actions[old.index] = this.decideOnBoth(old, state);
      }
    saved.release();
  }

  /** The keys that are still marked "add" are not in the present state. */
  async findMissing(): Promise<void> {
    const { actions, needs, input, context } = this;
    if (!actions.some(Boolean)) return;
    let index = -1;
    for await (const lines of readKeyLines(input.saved, context.signal)) {
      const numbered = lines.map((line) => ({ line, index: line.isFirst ? ++index : index }));
      const missing = numbered.filter((one) => one.line.isFirst && actions[one.index] === "add");
      const unreadable = input.current.summary?.complete ? undefined : await this.selectExisting(missing);
      for (const one of missing) {
        const isUnreadable = unreadable?.has(one.line);
        const isIncluded = isUnreadable ? this.note(one.line, "keep", UNREADABLE) : this.note(one.line, "add");
        if (isUnreadable || !isIncluded) actions[one.index] = undefined;
      }
      for (const one of numbered) if (actions[one.index] && actions[one.index] !== "expire") needs.add(one.line);
    }
  }

  /** Returns whether the key is to be deleted. */
  private decideOnNew(line: KeyLine): boolean {
    if (!this.input.saved.summary?.complete) {
      if (this.note(line, "keep", MAY_BE_NEW)) this.kept++;
      return false;
    }
    const isDeleted = this.note(line, "delete");
    if (isDeleted && isTimeSeries(line)) this.deletedSeries++;
    return isDeleted;
  }

  private decideOnBoth(old: SavedState, now: KeyState): SavedAction {
    const { line } = now;
    // A module may write the same value in another order once it has loaded it.
    const isOpaque = this.maxAge !== undefined && (line.type === "dump" || this.mayHaveExpired(old.fieldTtls?.min));
    if (!isOpaque && old.digest !== now.digest) return this.note(line, "replace") ? "replace" : undefined;
    // One command sets the TTL of a key. Those of its fields are set by writing it again.
    const hasOtherFields = !isOpaque && !this.isSameTtl(old.fieldTtls?.mean, now.fieldTtls?.mean);
    if (!hasOtherFields && this.isSameTtl(old.ttlMs, now.ttlMs)) return undefined;
    return this.note(line, "expire") ? (hasOtherFields ? "replace" : "expire") : undefined;
  }

  private isSameTtl(saved: number | undefined, current: number | undefined): boolean {
    if (saved === undefined || current === undefined) return saved === current;
    return current <= saved + TTL_TOLERANCE_MS && current >= saved - (this.maxAge ?? 0) - TTL_TOLERANCE_MS;
  }

  private mayHaveExpired(ttlMs: number | undefined): boolean {
    return ttlMs !== undefined && this.maxAge !== undefined && ttlMs <= this.maxAge + TTL_TOLERANCE_MS;
  }

  /** The keys that exist although the export lacks them, or that the user may not access. */
  private async selectExisting(missing: readonly { readonly line: KeyLine }[]): Promise<ReadonlySet<KeyLine>> {
    const existing = new Set<KeyLine>();
    for (const [db, own] of groupBy(missing, ({ line }) => this.findDatabase(line))) {
      const found = await findExisting(
        this.context,
        db,
        own.map(({ line }) => line.key),
      );
      for (const [at, { line }] of own.entries()) if (found[at]) existing.add(line);
    }
    return existing;
  }

  /** Returns false if the key's group is left out. */
  private note(line: KeyLine, action: RestoreAction, detail?: Text): boolean {
    const db = this.findDatabase(line);
    const describe = () => ({ name: showName(line.key), detail });
    const isIncluded = this.differences.add(this.findGroup(db, line.key), action, "keys", describe);
    if (isIncluded && action !== "keep") this.databases.add(db);
    return isIncluded;
  }

  /** A key's group is its first level, since deeper ones are often IDs. */
  private findGroup(db: number, key: string): RestoreGroup {
    const { delimiter, input } = this;
    const end = delimiter ? key.indexOf(delimiter) : -1;
    const name = end < 0 ? "" : `${showName(key.slice(0, end + delimiter.length))}*`;
    return input.groups.find(`db${db}`, name, () =>
      input.places.slice(0, 1).map((place) => child({ ...place, path: [] }, `${db}`, fromLatin1(key))),
    );
  }

  private findDatabase(line: KeyLine): number {
    return line.db ?? this.context.opened.home;
  }
}

type SavedState = Omit<KeyState, "line">;

/** The states of a million keys in about 50 MB. */
class SavedStates {
  private readonly indexes = new DigestMap();
  private readonly digests: number[] = [];
  /** NaN: no TTL */
  private readonly ttls: number[] = [];
  private readonly fieldTtls = new Map<number, KeyState["fieldTtls"]>();

  add({ index, line, digest, ttlMs, fieldTtls }: KeyState, db: number): void {
    this.indexes.set(line.key, index, db);
    this.digests[index] = digest;
    this.ttls[index] = ttlMs ?? Number.NaN;
    if (fieldTtls) this.fieldTtls.set(index, fieldTtls);
  }

  find(key: string, db: number): SavedState | undefined {
    const index = this.indexes.get(key, db);
    if (index === undefined) return undefined;
    const ttlMs = this.ttls[index] || undefined;
    return { index, digest: this.digests[index] as number, ttlMs, fieldTtls: this.fieldTtls.get(index) };
  }

  release(): void {
    this.indexes.release();
  }
}
