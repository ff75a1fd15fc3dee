import type { Coverage } from "../../core/contract/coverage";
import type { Text } from "../../core/text";
import type { CsvTable } from "./csv";

/** What copy and export write for the rows of a panel, as CSV or JSON. */
export interface ExportedRows extends CsvTable {
  /** what the suggested file name begins with, before the title of the view */
  readonly prefix?: string;
  /** the same as plain JSON, without bigint */
  readonly json?: unknown;
  /** Names what `json` has beyond the columns of its page, if that cannot be read again later. */
  readonly jsonExtras?: Text;
  /** instead of `json`: writes one line of JSON for each row */
  readonly jsonLines?: () => string;
  /** of the data that the rows come from; its warning is shown after copy and export */
  readonly coverage?: Coverage;
  /** What a reader must know about some of the rows. It is said after copy and export. */
  readonly notes?: readonly Text[];
  /** true: the rows may be stale, which is also said after copy and export */
  readonly fromReplica?: boolean;
}
