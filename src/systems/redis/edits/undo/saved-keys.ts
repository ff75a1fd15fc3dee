// Saves whole keys as an export, and tells later whether they still are what was saved.

import type { EditStep } from "../../../../core/contract/edit";
import type { ExportPage, ImportInput } from "../../../../core/contract/transfer";
import type { UndoCopy, UndoNeed } from "../../../../core/contract/undo";
import { CopyFailure, undoFromValues, withCaveat } from "../../../../core/edits/undo";
import { type FailureParts, isFailure } from "../../../../core/failure";
import { count, plural, text, verbatim } from "../../../../core/text";
import { Meter } from "../../../kit/edits";
import { changedMeanwhile, gone } from "../../../kit/keys/edited-key";
import { numberIn } from "../../client/replies";
import { askEach } from "../../keys/ask-each";
import type { RedisEditContext } from "../../keys/edit-context";
import { MEASURE_MEMORY } from "../../keys/summaries";
import type { NamedKey } from "../../keys/target";
import { KeyReads } from "../../transfer/key-reads";
import { isSameTime, type KeyState, type SavedState, SavedStates, visitKeyStates } from "../../transfer/key-states";
import { findKeyCaveat, type KeyReturn } from "./permissions";

/** Of more keys, an even sample is measured. The limit of the copy is checked again when it is written. */
const MAX_MEASURED_KEYS = 2_000;

const PLAIN_TYPES: ReadonlySet<string> = new Set(["string", "hash", "list", "set", "zset"]);

/** About the size of a copy of these keys, and whether this user can bring them back. That is no use of the keys. */
export async function measureKeys(
  context: RedisEditContext,
  keys: readonly NamedKey[],
  how: KeyReturn = "added",
): Promise<UndoNeed> {
  const step = Math.ceil(keys.length / MAX_MEASURED_KEYS);
  const sample = keys.filter((_, at) => at % step === 0);
  const outcomes = await askEach(context, MEASURE_MEMORY, sample);
  const sizes = outcomes.map((size) => (size === null || isFailure(size) ? 0 : numberIn(size)));
  const bytes = sizes.reduce((sum, size) => sum + size, 0);
  const caveat = await findKeyCaveat(context, keys, how, new Map(sample.map((key, at) => [key, sizes[at] ?? 0])));
  return withCaveat(undoFromValues(Math.round((bytes * keys.length) / Math.max(1, sample.length))), caveat);
}

/** The keys of an edit's copy. */
export class SavedKeys {
  private readonly states = new SavedStates();
  readonly reads: KeyReads;
  /** Whether WATCH notices every change of what was saved. It misses those of consumer groups, and may miss a module's. */
  isCoveredByWatch = true;

  private constructor(
    context: RedisEditContext,
    readonly items: ImportInput,
  ) {
    this.reads = new KeyReads(context, items.summary?.exportedAt);
  }

  /** A key that does not exist or cannot be read is left out. */
  static async save(
    context: RedisEditContext,
    copy: UndoCopy,
    keys: readonly NamedKey[],
    progress: (step: EditStep) => void,
  ): Promise<SavedKeys> {
    const meter = new Meter(progress, keys.length * 2);
    async function* readPages(): AsyncGenerator<ExportPage> {
      let saved = 0;
      for await (const page of new KeyReads(context).readPages(keys)) {
        yield page;
        saved += page.items;
        meter.add(page.items, () => plural(keys.length, "Saving 1 key", "Saving {1} of {0} keys", count(saved)));
      }
    }
    return SavedKeys.open(context, await copy.saveItems(readPages()));
  }

  /** Like `save`, for an edit that needs all of its few keys. */
  static async saveAll(context: RedisEditContext, copy: UndoCopy, keys: readonly NamedKey[]): Promise<SavedKeys> {
    const saved = await SavedKeys.save(context, copy, keys, () => {});
    const lacking = keys.find((key) => !saved.find(key));
    if (!lacking) return saved;
    const gap = saved.describeGap();
    throw gap ? new CopyFailure(gap) : gone(lacking.key);
  }

  static async open(context: RedisEditContext, items: ImportInput): Promise<SavedKeys> {
    const saved = new SavedKeys(context, items);
    await visitKeyStates(items, context.signal, (state) => {
      saved.states.add(state, state.line.db ?? 0);
      saved.isCoveredByWatch &&= PLAIN_TYPES.has(state.line.type);
    });
    return saved;
  }

  get startedAt(): number {
    return this.reads.startedAt;
  }

  find({ db, key }: NamedKey): SavedState | undefined {
    return this.states.find(key.toString("latin1"), db);
  }

  /** Why a value is missing from the copy. Undefined if all keys that exist were saved. */
  describeGap(): FailureParts | undefined {
    const [gap] = this.items.summary?.gaps ?? [];
    if (gap === undefined) return undefined;
    return { code: "changed", what: text("The value could not be saved."), why: verbatim(gap) };
  }

  /** When a saved or a newly read key expires. */
  findExpiry({ ttlMs }: Pick<KeyState, "ttlMs">): number | undefined {
    return ttlMs === undefined ? undefined : this.reads.startedAt + ttlMs;
  }

  /** For each key, whether it has its saved value and expiries. Undefined if it does not exist, or cannot be read. */
  async compare(keys: readonly NamedKey[]): Promise<readonly (boolean | undefined)[]> {
    return (await this.reads.readStates(keys)).map((now, at) => {
      const old = this.find(keys[at] as NamedKey);
      return now && old !== undefined && hasSavedValue(old, now) && isSameTime(old.ttlMs, now.ttlMs);
    });
  }

  /** Call it after WATCH. */
  async assertUnchanged(keys: readonly NamedKey[]): Promise<void> {
    const changed = keys[(await this.compare(keys)).findIndex((isSame) => !isSame)];
    if (changed) throw changedMeanwhile(changed.key);
  }
}

/** A value includes the times to live of its fields. Those of both states must count from the same moment. */
export const hasSavedValue = ({ digest, fieldTtls = [] }: SavedState, now: SavedState): boolean =>
  digest === now.digest && fieldTtls.every((ttl, at) => isSameTime(ttl, now.fieldTtls?.[at]));
