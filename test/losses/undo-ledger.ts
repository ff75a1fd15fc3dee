import type { RestoreTarget } from "./judge";
import { KEPT_RESTORES, type Report, type Saved } from "./product";
import { describeItems, isSame, type Snapshot } from "./snapshot";
import type { World } from "./world";

/** A checkpoint or an undo copy, with what it must contain in each system. */
export interface KnownCopy {
  readonly saved: Saved;
  readonly targets: ReadonlyMap<World, RestoreTarget & { readonly owed: Set<string> }>;
  /** The systems in which an undo leaves out the quiet group, since all the attempts that it undoes did. */
  readonly leftOut: Set<World>;
  /** The systems in which the last attempt at restoring this copy left out the quiet group, if that attempt has failed. */
  leftOutByFailure?: ReadonlySet<World>;
}

/** The items that one attempt has replaced or deleted. */
interface Debt {
  readonly world: World;
  /** The number of its restore. */
  readonly restore: number;
  readonly items: Snapshot;
}

/** Follows what restores have destroyed, and checks that a listed copy has it for as long as that is promised. */
export class UndoLedger {
  private known: readonly KnownCopy[] = [];
  private debts: readonly Debt[] = [];
  private restores = 0;
  /** What the last restore that has written was of, and its first undo copy, until an attempt at it does not fail. */
  private unfinished: { readonly restored: KnownCopy; readonly firstCopy: KnownCopy } | undefined;

  /** The listed checkpoints or undo copies, the newest first. */
  list(isUndo: boolean): readonly KnownCopy[] {
    return this.known.filter(({ saved }) => saved.isUndo === isUndo);
  }

  isKnown({ id }: Saved): boolean {
    return this.known.some(({ saved }) => saved.id === id);
  }

  add(copy: KnownCopy): void {
    this.known = [copy, ...this.known];
  }

  /**
   * Notes an attempt at a restore, and returns the violations of its advice.
   * @param copy the undo copy that it has kept
   */
  noteAttempt(restored: KnownCopy, report: Report, copy: KnownCopy | undefined): string[] {
    const earlier = this.unfinished?.restored === restored ? this.unfinished.firstCopy : undefined;
    const firstCopy = earlier ?? copy;
    if (copy && !earlier) this.restores++;
    if (copy && earlier)
      for (const world of earlier.leftOut) if (!copy.leftOut.has(world)) earlier.leftOut.delete(world);
    if (firstCopy) this.unfinished = report.isUnfinished ? { restored, firstCopy } : undefined;
    const isAdviceWrong = report.advisedCopy && report.advisedCopy !== firstCopy?.saved.id;
    return isAdviceWrong ? ["The advised undo copy is not that of this restore's first attempt."] : [];
  }

  /**
   * Returns the losses of an attempt that has been noted.
   * @param destroyed the versions that it has replaced or deleted
   */
  settle(destroyed: ReadonlyMap<World, Snapshot>, listed: readonly Saved[]): string[] {
    this.known = this.known.filter(({ saved }) => listed.some(({ id }) => id === saved.id));
    const added = [...destroyed].map(([world, items]) => ({ world, items, restore: this.restores }));
    const due = [...this.debts, ...added].filter(({ restore }) => this.restores - restore < KEPT_RESTORES);
    this.debts = due.filter((debt) => this.listLost(debt).length === 0);
    return due
      .filter((debt) => !this.debts.includes(debt))
      .map(
        (debt) =>
          `No listed copy has what a restore of ${debt.world.system} destroyed: ${describeItems(this.listLost(debt), new Map(), debt.items)}`,
      );
  }

  /** An item that is back is no longer owed. In HDFS it has left the trash, and a run may delete it for good. */
  noteReturned(world: World, present: Snapshot): void {
    for (const { owed, data } of this.known.flatMap(({ targets }) => targets.get(world) ?? []))
      for (const name of owed) if (isSame(present.get(name), data.get(name))) owed.delete(name);
  }

  private listLost({ world, items }: Debt): string[] {
    const copies = this.known.flatMap(({ targets }) => targets.get(world) ?? []);
    return [...items.keys()].filter((name) => !copies.some(({ data }) => isSame(data.get(name), items.get(name))));
  }
}
