import type { Address } from "../../../core/address";
import type { FileSource, ItemName, ItemSource, ItemState } from "../../../core/contract/changes";
import { type Text, text } from "../../../core/text";
import type { ChangeKind } from "../change";
import { compareStates, isExpired, type ScanTimes } from "../compare";
import type { Copy } from "../copy";
import type { FileChange } from "../file-change";
import { ABSENT } from "./packed-table";

export interface ItemPlace extends Pick<ItemSource, "nameItem" | "describeChange"> {
  readonly address: Address;
  readonly isSameFile?: FileSource["isSameFile"];
}

/** What the changes of one comparison share. */
export interface ComparedCopies extends ScanTimes {
  readonly place: ItemPlace;
  readonly marked: Copy;
  /** The items that were added or changed. */
  readonly written: Copy;
  /** When the deletions were found. */
  endedAt: number;
}

export const readAddress = ({ address: { profile, connection } }: ItemPlace, copy: Copy, index: number): Address => ({
  profile,
  connection,
  path: copy.readPath(index),
});

const EXPIRED = text("It expired on schedule.");

/** A change that reads its members from two copies. As plain objects, they would take a kilobyte. */
export class ItemChange implements FileChange {
  constructor(
    private readonly copies: ComparedCopies,
    private readonly markedIndex: number,
    private readonly writtenIndex: number,
  ) {}

  get address(): Address {
    const { place, marked, written } = this.copies;
    return this.writtenIndex === ABSENT
      ? readAddress(place, marked, this.markedIndex)
      : readAddress(place, written, this.writtenIndex);
  }

  get name(): ItemName {
    return this.copies.place.nameItem(this.address);
  }

  get kind(): ChangeKind {
    return this.markedIndex === ABSENT ? "added" : this.writtenIndex === ABSENT ? "deleted" : "changed";
  }

  get before(): ItemState | undefined {
    return this.markedIndex === ABSENT ? undefined : this.copies.marked.readState(this.markedIndex);
  }

  get after(): ItemState | undefined {
    return this.writtenIndex === ABSENT ? undefined : this.copies.written.readState(this.writtenIndex);
  }

  get note(): Text | undefined {
    if (this.isExpired) return EXPIRED;
    const { before, after, copies } = this;
    return (
      copies.place.describeChange?.(before, after) ?? (before && after && compareStates(before, after, copies)?.note)
    );
  }

  get isExpired(): true | undefined {
    return (this.kind === "deleted" && isExpired(this.before as ItemState, this.copies.endedAt)) || undefined;
  }

  get isReplaced(): true | undefined {
    const { before, after, copies } = this;
    return (before && after?.type === "file" && !copies.place.isSameFile?.(before, after)) || undefined;
  }
}
