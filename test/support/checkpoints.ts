import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Address } from "../../src/core/address";
import type { SideLossKind } from "../../src/core/contract/side-loss";
import { inEnglish } from "../../src/core/text";
import { applyRestore, type RestoreOutcome } from "../../src/observer/edits/checkpoints/apply-restore";
import type { Checkpoint } from "../../src/observer/edits/checkpoints/checkpoint";
import { CheckpointStore } from "../../src/observer/edits/checkpoints/checkpoint-store";
import {
  listDifferences,
  type PlannedRestore,
  planRestore,
  type RestoreOptions,
} from "../../src/observer/edits/checkpoints/plan-restore";
import { type CheckpointCall, saveCheckpoint } from "../../src/observer/edits/checkpoints/save-checkpoint";
import { createObserver } from "../../src/observer/observer";
import { describeRestore, listWarnings } from "../../src/vscode/checkpoints/restore-texts";
import { testHost } from "../observer/test-host";
import { NEVER } from "./session";

/** Saves and restores as the editor does, in a store of its own. The profile is `p`, and allows edits. */
export class Checkpoints {
  readonly folder = mkdtempSync(join(tmpdir(), "co-checkpoints-"));
  readonly call: CheckpointCall;
  private profile: object;

  constructor(connections: readonly object[], environment = {}) {
    this.profile = { name: "p", access: "edit", connections };
    const sources = (setting: string) =>
      setting === "profiles" ? [{ origin: "user", value: [this.profile] } as const] : [];
    const observer = createObserver(testHost({ sources, environment, timeout: () => 600_000 }));
    const store = new CheckpointStore(this.folder, { id: "w", name: "w" });
    this.call = { observer, store, progress: () => {}, signal: NEVER };
  }

  changeProfile(fields: object): void {
    this.profile = { ...this.profile, ...fields };
    this.call.observer.profiles.reload();
  }

  save(...places: readonly Address[]): Promise<Checkpoint> {
    return saveCheckpoint(this.call, places, async () => true);
  }

  plan(checkpoint: Checkpoint, options?: RestoreOptions): Promise<PlannedRestore> {
    return planRestore(this.call, checkpoint, options);
  }

  apply(planned: PlannedRestore, accepted?: readonly SideLossKind[]): Promise<RestoreOutcome> {
    return applyRestore(this.call, planned, accepted);
  }

  async restore(checkpoint: Checkpoint, options?: RestoreOptions): Promise<RestoreOutcome> {
    return this.apply(await this.plan(checkpoint, options));
  }

  /** Restores the undo copy that an outcome advises. */
  undo({ firstCopy }: RestoreOutcome, options?: RestoreOptions): Promise<RestoreOutcome> {
    return this.restore(firstCopy ?? assert.fail("There is no undo copy."), options);
  }

  /** The newest first. */
  async listUndoCopies(): Promise<readonly Checkpoint[]> {
    return (await this.call.store.list()).checkpoints.filter(({ isUndo }) => isUndo);
  }

  async close(): Promise<void> {
    await this.call.observer.dispose();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Leaves out these groups and includes all others, as in the table of the plan. */
export function leaveOut(planned: PlannedRestore, ...names: readonly string[]): PlannedRestore {
  for (const { group } of listDifferences(planned)) group.isLeftOut = names.includes(group.name);
  return planned;
}

/** The lines of the confirmation. */
export const confirmationOf = (planned: PlannedRestore): readonly string[] =>
  Object.values(describeRestore(planned)).flat().map(inEnglish);

/** All warnings and notes of the whole plan. */
export const warningsOf = (planned: PlannedRestore): string =>
  listWarnings(planned, [])
    .map(({ text }) => inEnglish(text))
    .join("\n");

/** The items of the whole plan, such as `delete cart:1`, sorted. */
export const itemsOf = (planned: PlannedRestore): readonly string[] =>
  listDifferences(planned)
    .flatMap(({ action, items }) => items.map(({ name }) => `${action} ${name}`))
    .sort();
