import type { RestoreTarget } from "./judge";
import { KEPT_RESTORES, type Report, type Saved } from "./product";
import { describeItems, isSame, type Snapshot } from "./snapshot";
import type { World } from "./world";

/** A checkpoint or an undo copy, with what it must contain in each system. */
export interface KnownCopy {
  readonly saved: Saved;
  readonly targets: ReadonlyMap<World, RestoreTarget & { readonly owed: Set<string> }>;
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
  /** Whether the present restore has written, and so counts as one. */
  private isCounted = false;
  /** The undo copies of the present restore that were saved after it had destroyed something. */
  private laterCopies: string[] = [];
  private hasDestroyed = false;

  /** The listed checkpoints or undo copies, the newest first. */
  list(isUndo: boolean): readonly KnownCopy[] {
    return this.known.filter(({ saved }) => saved.isUndo === isUndo);
  }

  isKnown({ id }: Saved): boolean {
    return this.known.some(({ saved }) => saved.id === id);
  }

  add(copy: KnownCopy): void {
    this.known = [copy, ...this.known];
    if (copy.saved.isUndo && this.hasDestroyed) this.laterCopies.push(copy.saved.id);
  }

  /** The next attempt does not continue a failed one. */
  beginRestore(): void {
    this.isCounted = false;
    this.laterCopies = [];
    this.hasDestroyed = false;
  }

  /**
   * Returns the violations of an attempt, whose undo copy has been added.
   * @param destroyed the versions that it has replaced or deleted
   */
  settle(report: Report, destroyed: ReadonlyMap<World, Snapshot>, listed: readonly Saved[]): string[] {
    if (report.mayHaveWritten && !this.isCounted) {
      this.restores++;
      this.isCounted = true;
    }
    this.known = this.known.filter(({ saved }) => listed.some(({ id }) => id === saved.id));
    const added = [...destroyed].map(([world, items]) => ({ world, items, restore: this.restores }));
    this.hasDestroyed ||= added.some(({ items }) => items.size > 0);
    const due = [...this.debts, ...added].filter(({ restore }) => this.restores - restore < KEPT_RESTORES);
    this.debts = due.filter((debt) => this.listLost(debt).length === 0);
    const isAdviceWrong = report.advisedCopy && this.laterCopies.includes(report.advisedCopy);
    return [
      ...due
        .filter((debt) => !this.debts.includes(debt))
        .map(
          (debt) =>
            `No listed copy has what a restore of ${debt.world.system} destroyed: ${describeItems(this.listLost(debt), new Map(), debt.items)}`,
        ),
      ...(isAdviceWrong ? ["The advised undo copy is not that of the first attempt."] : []),
    ];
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
