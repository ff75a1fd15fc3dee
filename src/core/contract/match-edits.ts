import type { Address } from "../address";
import type { Text } from "../text";
import type { SearchFilter } from "./search";

/** The labels of a button that acts on matches of a search. */
export interface MatchLabels {
  readonly one: Text;
  /** `{0}` stands for their number. */
  readonly several: Text;
  /** For all matches, while their number is unknown. Absent: it takes only checked rows. */
  readonly all?: Text;
}

/** Declares that an edit takes the checked rows of a search. With `all`, its system must have `EditSource.ifMatching`. */
export interface MatchEdit extends MatchLabels {
  /** Whether a match can be a target. A search also finds other things, such as the name of a database. */
  accepts(match: Address): boolean;
}

/** What an item must still meet at the moment of its change. */
export interface MatchTest {
  readonly filter: SearchFilter;
  /** False: the name and `KEY_FACTS` decide, so the value need not be read. */
  readonly readsValues: boolean;
}
