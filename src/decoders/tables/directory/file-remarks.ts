import { getOrCreate } from "../../../core/collections/group-by";
import type { TableRemark } from "../../../core/contract/search";
import { text } from "../../../core/text";
import type { Table } from "../../table";

/** The most files whose odd rows are kept. A result names fewer, and says that there are more. */
const MAX_FILES = 20;

/** Whether a remark applies to all files, as an assumption about the encoding or a column's numbers or times does. */
const isShared = ({ numbersIn, timesIn, assumedEncoding, isGap }: TableRemark): boolean =>
  (numbersIn ?? timesIn ?? assumedEncoding) !== undefined && !isGap;

/** The remarks on a file, each with its path unless it is shared. */
export const listFileRemarks = (table: Table, path: string): readonly TableRemark[] =>
  (table.listRemarks?.() ?? []).map((remark) =>
    isShared(remark) ? remark : { ...remark, text: text("{0}: {1}", path, remark.text) },
  );

/** The remarks on the files of a directory, which outlive their tables. */
export class FileRemarks {
  private readonly byPath = new Map<string, readonly TableRemark[]>();
  private readonly byColumn = new Map<string, TableRemark>();
  private readonly byEncoding = new Map<string, TableRemark & { readonly letters: Set<number> }>();
  /** The gaps, by column and path. */
  private readonly misread = new Map<string, Map<string, TableRemark>>();

  collect(table: Table, path: string): void {
    const own: TableRemark[] = [];
    for (const remark of listFileRemarks(table, path)) {
      if (remark.assumedEncoding !== undefined) this.addEncoding(remark.assumedEncoding, remark);
      else if (remark.timesIn !== undefined) this.byColumn.set(remark.timesIn, remark);
      else if (remark.numbersIn === undefined) own.push(remark);
      else if (!remark.isGap) this.byColumn.set(remark.numbersIn, remark);
      else {
        const files = getOrCreate(this.misread, remark.numbersIn, () => new Map());
        if (files.size < MAX_FILES) files.set(path, remark);
      }
    }
    if (own.length > 0 && (this.byPath.size < MAX_FILES || this.byPath.has(path))) this.byPath.set(path, own);
  }

  private addEncoding(encoding: string, remark: TableRemark): void {
    const { letters } = getOrCreate(this.byEncoding, encoding, () => ({ ...remark, letters: new Set<number>() }));
    for (const letter of remark.letters ?? []) letters.add(letter);
  }

  list(): readonly TableRemark[] {
    const misread = [...this.misread.values()].flatMap((files) => [...files.values()]);
    return [...this.byEncoding.values(), ...misread, ...this.byColumn.values(), ...[...this.byPath.values()].flat()];
  }
}
