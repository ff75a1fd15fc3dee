import { getOrCreate } from "../../../../core/collections/group-by";
import { notUndone } from "../../../../core/edits/undo";
import { Failure } from "../../../../core/failure";
import { joinSentences, type Text, text } from "../../../../core/text";
import { abbreviateNames, MAX_NAMES } from "../../../../core/wording/abbreviate-names";
import { shownKey } from "../../../kit/keys/edited-key";
import { TooBusy } from "../../transactions/transaction";

export const describeChangedSince = (names: Text | string): Text =>
  text("Left alone, because of a change since the edit: {0}.", names);

const REASONS = {
  changed: describeChangedSince,
  exists: (names: string) => text("Left alone, because the name is in use: {0}.", names),
  twin: (names: string) => text("Not put back, because the list has an equal element: {0}.", names),
  expired: (names: string) => text("Left alone, because the original time to live has ended: {0}.", names),
  gone: (names: string) => text("Left alone, because the key has since been deleted or has expired: {0}.", names),
  revivable: (names: string) =>
    text("Expired in the meantime: {0}. Undo the edit again to bring back what was saved.", names),
};

export type Reason = keyof typeof REASONS;

/** The keys or entries that an undo does not take back. */
export class LeftAlone {
  private readonly lists = new Map<Reason, { readonly names: string[]; total: number }>();

  add(reason: Reason, name: Buffer): void {
    const list = getOrCreate(this.lists, reason, () => ({ names: [], total: 0 }));
    if (list.total++ < MAX_NAMES) list.names.push(shownKey(name));
  }

  describe(): readonly Text[] {
    return [...this.lists].map(([reason, { names, total }]) => REASONS[reason](abbreviateNames(names, total)));
  }

  /** For an undo that has nothing else to do. */
  refuse(): Failure {
    const [first = text("Everything is already as it was before the edit."), ...others] = this.describe();
    return notUndone(others.reduce(joinSentences, first));
  }
}

/** A key that is merely busy is worth another attempt, so its failure gets a code that keeps the undo on offer. */
export function explainBusy(error: unknown): never {
  if (!(error instanceof TooBusy)) throw error;
  throw new Failure({ code: "unavailable", what: text("The change was not undone."), why: error.what, fix: error.fix });
}
