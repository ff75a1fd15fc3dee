import type { SearchQuery, SearchRequest } from "../../core/contract/search";
import type { Chain } from "../../decoders/rule";

/** The search or count of a program, once it is decided how its options are meant. */
export interface Query {
  readonly conditions: SearchQuery;
  /** what a source reads */
  readonly source: Pick<SearchRequest, "from" | "to" | "keys" | "paths" | "entries" | "format">;
  /** `source.format`, parsed */
  readonly chain?: Chain;
  /** true: the address is a file or directory whose rows are the items */
  readonly isTable: boolean;
  /** true: one of the given conditions has become `keyPattern` or `cellPattern` */
  readonly isPattern?: boolean;
  /** a pattern that a cell must match, as in the filter of a table */
  readonly cellPattern?: string;
}
