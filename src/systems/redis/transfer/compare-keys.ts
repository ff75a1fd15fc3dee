import { child } from "../../../core/address";
import type { RestoreInput } from "../../../core/contract/restore";
import {
  Differences,
  type DifferingItem,
  type RestoreAction,
  type RestoreGroup,
} from "../../../core/edits/restore-groups";
import { isIdentifier } from "../../../core/names/name-patterns";
import { text } from "../../../core/text";
import { NumberList } from "../../kit/transfer/number-list";
import type { RedisEditContext } from "../keys/edit-context";
import { showName } from "../values/byte-text";
import { fromLatin1 } from "../values/entries";
import { findExisting } from "./existing-keys";
import type { KeyLine } from "./key-line";
import { type KeyState, type SavedState, SavedStates, TTL_TOLERANCE_MS, visitKeyStates } from "./key-states";
import { PlannedKeys } from "./planned-keys";
import { readKeyLines } from "./read-key-lines";
import { FeatureNeeds, isTimeSeries } from "./target-features";

const [MAY_BE_NEW, UNREADABLE] = [text("may be new"), text("cannot be read now")];

/** What a restore does with a key. */
const KEY_ACTIONS = [undefined, "add", "replace", "expire", "delete"] as const;
type KeyAction = (typeof KEY_ACTIONS)[number];

/** An action for each key of a file, in one byte. */
export class KeyActions {
  private readonly codes = new NumberList(Uint8Array);

  at(index: number): KeyAction {
    return KEY_ACTIONS[this.codes.get(index)];
  }

  set(index: number, action: KeyAction): void {
    this.codes.set(index, KEY_ACTIONS.indexOf(action));
  }

  has(...actions: readonly NonNullable<KeyAction>[]): boolean {
    return actions.some((action) => this.codes.includes(KEY_ACTIONS.indexOf(action)));
  }
}

export interface KeyComparison {
  readonly differences: Differences;
  /** For the saved keys, and for the current ones. */
  readonly actions: KeyActions;
  readonly deletions: KeyActions;
  /** The current keys that are replaced or deleted. */
  readonly planned: PlannedKeys;
  readonly needs: FeatureNeeds;
  readonly databases: ReadonlySet<number>;
  /** The number of keys that would be deleted if the checkpoint were complete. */
  readonly kept: number;
  /** The time series that are deleted, and so lose their compaction rules. */
  readonly deletedSeries: number;
  /** About the bytes of the keys that are deleted. */
  readonly deletedBytes: number;
}

/** Decides on each key in three passes: it indexes the saved keys, looks up the current ones, and finds the missing. */
export async function compareKeys(context: RedisEditContext, input: RestoreInput): Promise<KeyComparison> {
  const comparer = new KeyComparer(context, input);
  await comparer.compareCurrent();
  await comparer.findMissing();
  const { differences, actions, deletions, planned, needs, databases, kept, deletedSeries, deletedBytes } = comparer;
  return { differences, actions, deletions, planned, needs, databases, kept, deletedSeries, deletedBytes };
}

class KeyComparer {
  readonly differences = new Differences();
  readonly actions = new KeyActions();
  readonly deletions = new KeyActions();
  readonly planned = new PlannedKeys();
  readonly needs = new FeatureNeeds();
  readonly databases = new Set<number>();
  kept = 0;
  deletedSeries = 0;
  deletedBytes = 0;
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
    const { actions, deletions, input } = this;
    const saved = new SavedStates();
    await visitKeyStates(input.saved, this.context.signal, (state) => {
      saved.add(state, this.findDatabase(state.line));
      if (!this.mayHaveExpired(state.ttlMs ?? findShortest(state.fieldTtls))) actions.set(state.index, "add");
    });
    await visitKeyStates(input.current, this.context.signal, (state) => {
      const db = this.findDatabase(state.line);
      const old = saved.find(state.line.key, db);
      const action = old ? this.decideOnBoth(old, state) : this.decideOnNew(state) ? "delete" : undefined;
      if (old) actions.set(old.index, action);
      else if (action) deletions.set(state.index, action);
      if (action === "replace" || action === "delete")
        this.planned.addState(db, state.line.key, state, input.current.summary?.exportedAt ?? 0);
    });
    saved.release();
  }

  /** The keys that are still marked "add" are not in the present state. */
  async findMissing(): Promise<void> {
    const { actions, needs, input, context } = this;
    if (!actions.has("add", "replace")) return;
    let index = -1;
    for await (const lines of readKeyLines(input.saved, context.signal)) {
      const numbered = lines.map((line) => ({ line, index: line.isFirst ? ++index : index }));
      const missing = numbered.filter((one) => one.line.isFirst && actions.at(one.index) === "add");
      const unreadable = input.current.summary?.complete ? undefined : await this.selectExisting(missing);
      for (const one of missing) {
        const isUnreadable = unreadable?.has(one.line);
        const isIncluded = isUnreadable
          ? this.note(one.line, "keep", { detail: UNREADABLE })
          : this.note(one.line, "add");
        if (isUnreadable || !isIncluded) actions.set(one.index, undefined);
      }
      for (const one of numbered) if ((actions.at(one.index) ?? "expire") !== "expire") needs.add(one.line);
    }
  }

  /** Returns whether the key is to be deleted. */
  private decideOnNew({ line, digest }: KeyState): boolean {
    if (!this.input.saved.summary?.complete) {
      if (this.note(line, "keep", { detail: MAY_BE_NEW })) this.kept++;
      return false;
    }
    if (!this.note(line, "delete", { version: digest })) return false;
    if (isTimeSeries(line)) this.deletedSeries++;
    this.deletedBytes += line.bytes.length;
    return true;
  }

  private decideOnBoth(old: SavedState, now: KeyState): KeyAction {
    const { line } = now;
    // A module may write the same value in another order once it has loaded it.
    const isOpaque =
      this.maxAge !== undefined && (line.type === "dump" || this.mayHaveExpired(findShortest(old.fieldTtls)));
    if (!isOpaque && old.digest !== now.digest)
      return this.note(line, "replace", { version: now.digest }) ? "replace" : undefined;
    // One command sets the TTL of a key. Those of its fields are set by writing it again.
    const hasOtherFields = !isOpaque && old.fieldTtls?.some((ttl, at) => !this.isSameTtl(ttl, now.fieldTtls?.[at]));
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
    for (const [db, own] of Map.groupBy(missing, ({ line }) => this.findDatabase(line))) {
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
  private note(line: KeyLine, action: RestoreAction, facts?: Omit<DifferingItem, "name">): boolean {
    const db = this.findDatabase(line);
    const describe = () => ({ name: showName(line.key) || '""', ...facts });
    const isIncluded = this.differences.add(this.findGroup(db, line.key), action, "keys", describe);
    if (isIncluded && action !== "keep") this.databases.add(db);
    return isIncluded;
  }

  /** A key's group is its first level, unless that is an ID. Deeper ones often are. */
  private findGroup(db: number, key: string): RestoreGroup {
    const { delimiter, input } = this;
    const end = delimiter ? key.indexOf(delimiter) : -1;
    const name = end < 0 || isIdentifier(key.slice(0, end)) ? "" : `${showName(key.slice(0, end + delimiter.length))}*`;
    return input.groups.find(`db${db}`, name, () =>
      input.places.slice(0, 1).map((place) => child({ ...place, path: [] }, `${db}`, fromLatin1(key))),
    );
  }

  private findDatabase(line: KeyLine): number {
    return line.db ?? this.context.opened.home;
  }
}

const findShortest = (ttls: KeyState["fieldTtls"]): number | undefined =>
  ttls?.reduce((shortest, ttl) => Math.min(shortest, ttl));
