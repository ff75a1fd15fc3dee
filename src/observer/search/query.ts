import type { SearchQuery, SearchRequest } from "../../core/contract/search";
import type { Node } from "../../core/contract/system";
import type { Chain } from "../../decoders/rule";
import { isTableChain } from "../tables/table-rule";

/** The search or count of a program, once it is decided how its options are meant. */
export interface Query {
  readonly conditions: SearchQuery;
  /** what a source reads */
  readonly source: Pick<SearchRequest, "from" | "to" | "keys" | "paths" | "entries" | "format">;
  /** `source.format`, parsed */
  readonly chain?: Chain;
  /** true: the address is a file or directory whose rows are the items */
  readonly isTable: boolean;
  /** The key, file or directory at the address. Only the first page looks it up. */
  readonly item?: Node;
  /** a pattern that a cell must match, as in the filter of a table */
  readonly cellPattern?: string;
}

/** Whether a data file can be read as rows. Times belong to files, and not to their rows. */
export const allowsRows = ({ source, chain }: Pick<Query, "source" | "chain">): boolean =>
  !source.from && !source.to && (!chain?.format || isTableChain(chain));

/** Whether one of the given conditions was taken as a pattern. */
export const isPattern = ({ conditions, cellPattern }: Query): boolean =>
  (conditions.keyPattern ?? cellPattern) !== undefined;
