import { connectionKey } from "../connections/session-pool";
import type { Address } from "../core/address";
import type { EditOutcome } from "../core/contract/edit";
import type { ActionPeriod, GroupEdit, OwnActions } from "../features/lag/own-actions";
import { findSystem } from "../systems/index";

/** The most stops and edits that are kept. The oldest are dropped. */
const MAX_ACTIONS = 1_000;

/** Remembers what the user has done on purpose, also while the monitors are not loaded. It ends with its process. */
export class ActionLog {
  private stoppedRuns: readonly ActionPeriod[] = [];
  private edits: readonly (GroupEdit & { readonly connection: string })[] = [];

  /** Notes that the user has just stopped a program. */
  addStop(startedAt: number): void {
    this.stoppedRuns = [...this.stoppedRuns, { from: startedAt, to: Date.now() }].slice(-MAX_ACTIONS);
  }

  /** Notes the consumer groups that an edit has just changed. */
  addEdit(system: string, { done, changed }: EditOutcome, startedAt: number): void {
    const lag = findSystem(system)?.offers?.lag;
    if (!lag?.kinds.includes("group") || done.length === 0) return;
    const added = changed.flatMap((address) => {
      const { group } = lag.target(address);
      return group === undefined ? [] : { connection: connectionKey(address), group, from: startedAt, to: Date.now() };
    });
    this.edits = [...this.edits, ...added].slice(-MAX_ACTIONS);
  }

  list(address: Address): OwnActions {
    const key = connectionKey(address);
    return { stoppedRuns: this.stoppedRuns, edits: this.edits.filter(({ connection }) => connection === key) };
  }
}
