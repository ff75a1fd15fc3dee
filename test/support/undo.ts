import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Address } from "../../src/core/address";
import type { Answers, AppliedEdit, EditPlan, EditSource, SavedCopy } from "../../src/core/contract/edit";
import { inEnglish } from "../../src/core/text";
import { planEdit } from "../../src/observer/edits/plan-edit";
import { offerUndo } from "../../src/observer/edits/undo/offer-undo";
import { planUndo } from "../../src/observer/edits/undo/plan-undo";
import { openUndo } from "../../src/observer/edits/undo/saved-copy";
import { UndoStore } from "../../src/observer/edits/undo/undo-store";
import type { Observer } from "../../src/observer/observer";
import { NEVER } from "./session";

/** Applies and undoes edits as the editor does, with a store of its own. */
export class Undos {
  maxBytes = 512 * 1024 * 1024;
  readonly store: UndoStore;

  constructor(
    private readonly observer: Observer,
    readonly folder = mkdtempSync(join(tmpdir(), "co-undo-")),
  ) {
    this.store = new UndoStore(folder, "w", () => this.maxBytes);
  }

  source(at: Address): Promise<EditSource> {
    return this.observer.loadEdits(at, NEVER);
  }

  offer(at: Address, plan: EditPlan, size?: "cell") {
    return offerUndo({ observer: this.observer, store: this.store, say: inEnglish }, at, plan, size);
  }

  apply(at: Address, plan: EditPlan, signal = NEVER): Promise<AppliedEdit> {
    return this.offer(at, plan).plan.apply(() => {}, signal);
  }

  /** Plans to undo the newest edit from its files alone, as “Undo an Edit…” does after a reload. */
  async planLast(): Promise<EditPlan> {
    const [record] = await this.store.list();
    return planUndo(this.observer, record ?? assert.fail("No edit is listed."), NEVER);
  }

  /** The copy of the newest edit, from its files alone. */
  async openLast(): Promise<SavedCopy> {
    const [record] = await this.store.list();
    return openUndo(this.observer, record ?? assert.fail("No edit is listed.")).copy;
  }

  /** The newest edit's copy and the present state, as a comparison shows them. */
  async compareLast(): Promise<readonly [saved: string | undefined, present: string | undefined]> {
    const copy = await this.openLast();
    return [(await copy.show(NEVER))?.text, (await copy.readPresent(NEVER))?.text];
  }

  async bringBackLast(name: string): Promise<AppliedEdit> {
    return (await (await this.openLast()).planAs(name, NEVER)).apply(() => {}, NEVER);
  }

  /** Plans an edit as the editor does, and applies it with a copy. */
  async edit(id: string, targets: readonly [Address, ...Address[]], answers: Answers = {}): Promise<AppliedEdit> {
    return this.apply(targets[0], await this.plan(id, targets, answers));
  }

  plan(id: string, targets: readonly [Address, ...Address[]], answers: Answers = {}): Promise<EditPlan> {
    return planEdit(this.observer, targets[0], NEVER, (source) => source.plan(id, targets, answers, NEVER));
  }

  async undoLast(): Promise<AppliedEdit> {
    return (await this.planLast()).apply(() => {}, NEVER);
  }

  close(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

let folder: string | undefined;

/**
 * Applies a plan with a copy on disk, for a test that has a session but no observer. Unlike in the editor, the copy stays
 * after an undo, so that a test can see what a second one would do.
 */
export async function applyWithCopy(
  source: EditSource,
  at: Address,
  plan: EditPlan,
  signal = NEVER,
): Promise<AppliedEdit> {
  if (!folder) {
    const made = mkdtempSync(join(tmpdir(), "co-undo-"));
    process.once("exit", () => rmSync(made, { recursive: true, force: true }));
    folder = made;
  }
  const route = { server: "", mapping: "" };
  const head = {
    version: 1,
    editedAt: Date.now(),
    question: "",
    address: "",
    system: "",
    route,
    state: "finished",
  } as const;
  const record = new UndoStore(folder, "w", () => Number.POSITIVE_INFINITY).begin(head);
  const canUndo = plan.undo !== undefined && plan.undo.kind !== "none";
  const outcome = await plan.apply(() => {}, signal, canUndo ? record : undefined);
  if (!(await record.hasChanges())) return outcome;
  return {
    ...outcome,
    async undo(inner) {
      const saved = (await record.read(inner)) ?? assert.fail("Nothing was noted.");
      const undo = (await source.planUndo?.(at, saved, inner)) ?? assert.fail("The system has no Undo.");
      return { ...undo, apply: (progress, applying) => undo.apply(progress, applying, record) };
    },
  };
}

export const planUndoOf = ({ undo }: AppliedEdit): Promise<EditPlan> =>
  (undo ?? assert.fail("There is no undo."))(NEVER);

export const applyUndoOf = async (outcome: AppliedEdit): Promise<AppliedEdit> =>
  (await planUndoOf(outcome)).apply(() => {}, NEVER);
