import { type Address, shownPath } from "../../../core/address";
import type { Gap } from "../../../core/contract/coverage";
import type { SearchedRange } from "../../../core/contract/search";
import { gap, mergeGaps } from "../../../core/coverage";
import { english, render } from "../../../core/text";

/** max skipped places that are listed by name; all are counted */
const MAX_LISTED = 100;
/** gaps that are collected before they are merged */
const MAX_UNMERGED = 1_000;

export type Pass = "names" | "contents";

/** Collects the gaps of a search: folders and contents that could not be read or evaluated. */
export class Skipped {
  private all: Gap[] = [];
  private readonly places = new Map<string, SearchedRange>();
  /** the pass that reported a gap, by folder and reason */
  private readonly listings = new Map<string, Pass>();

  get gaps(): readonly Gap[] {
    const merged = mergeGaps(this.all);
    this.all = [...merged];
    return merged;
  }

  get ranges(): readonly SearchedRange[] {
    return [...this.places.values()];
  }

  /** Adds the gaps of a listing. Each folder is listed in both passes, but its gaps count once. */
  addListing(address: Address, gaps: readonly Gap[], pass: Pass): void {
    for (const one of gaps) {
      const key = `${address.path.join("/")} ${render(one.why, english())}`;
      const reportedIn = this.listings.get(key);
      if (reportedIn && (reportedIn !== pass || !one.amount)) continue;
      this.listings.set(key, pass);
      this.add(address, one);
    }
  }

  /** Adds the gaps of one content. A gap without an amount counts as one key, file or item. */
  addContent(address: Address, gaps: readonly Gap[], unit: "keys" | "files" | "items"): void {
    for (const one of gaps) this.add(address, gap(one.why, one.amount ?? { count: 1, unit }));
  }

  private add(address: Address, skipped: Gap): void {
    if (this.all.push(skipped) > MAX_UNMERGED) this.all = [...mergeGaps(this.all)];
    const what = shownPath(address.path);
    if (this.places.has(what) || this.places.size >= MAX_LISTED) return;
    this.places.set(what, { what, address, from: 0n, to: 0n, problem: skipped.why });
  }
}
