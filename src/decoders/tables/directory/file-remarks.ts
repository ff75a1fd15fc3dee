import type { TableRemark } from "../../../core/contract/search";
import { text } from "../../../core/text";
import type { Table } from "../../table";

/** Max files whose odd rows are kept. A result names fewer, and says that there are more. */
const MAX_FILES = 20;

/** The remarks on a file, each with its path. Those on a column's numbers are the same in all files. */
export const listFileRemarks = (table: Table, path: string): readonly TableRemark[] =>
  (table.listRemarks?.() ?? []).map((remark) =>
    remark.numbersIn === undefined ? { text: text("{0}: {1}", path, remark.text) } : remark,
  );

/** The remarks on the files of a directory, which outlive their tables. */
export class FileRemarks {
  private readonly byPath = new Map<string, readonly TableRemark[]>();
  private readonly byColumn = new Map<string, TableRemark>();

  collect(table: Table, path: string): void {
    const own: TableRemark[] = [];
    for (const remark of listFileRemarks(table, path)) {
      if (remark.numbersIn === undefined) own.push(remark);
      else this.byColumn.set(remark.numbersIn, remark);
    }
    if (own.length > 0 && (this.byPath.size < MAX_FILES || this.byPath.has(path))) this.byPath.set(path, own);
  }

  list(): readonly TableRemark[] {
    return [...this.byColumn.values(), ...[...this.byPath.values()].flat()];
  }
}
