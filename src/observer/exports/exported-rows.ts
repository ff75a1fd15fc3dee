import type { Coverage } from "../../core/contract/coverage";
import type { Text } from "../../core/text";
import type { CsvTable } from "./csv";

/** What copy and export write for the rows of a panel, as CSV or JSON. */
export interface ExportedRows extends CsvTable {
  /** The start of the suggested file name, before the title of the view. */
  readonly prefix?: string;
  /** The rows as plain JSON, without any `bigint`. */
  readonly json?: unknown;
  /** Names what `json` has beyond the columns of its page, if that cannot be read again later. */
  readonly jsonExtras?: Text;
  /** Writes one line of JSON for each row. Set it instead of `json`. */
  readonly jsonLines?: () => string;
  /** The coverage of the data that the rows come from. Its warning is shown after a copy or export. */
  readonly coverage?: Coverage;
  /** What a reader must know about some of the rows. These notes are shown after a copy or export. */
  readonly notes?: readonly Text[];
  /** True if the rows come from a replica and may be stale. A copy or export then says so. */
  readonly fromReplica?: boolean;
}
