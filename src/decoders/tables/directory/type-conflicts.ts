import { getOrCreate } from "../../../core/collections/group-by";
import type { TableRemark } from "../../../core/contract/search";
import { plural, text } from "../../../core/text";
import type { Column } from "../../table";

/** The most columns whose conflicts are kept, and the most files that are counted for each type. */
const MAX_COLUMNS = 100;
const MAX_FILES = 10_000;

/** The names that formats have for one kind of value. */
const SYNONYMS: Readonly<Record<string, string>> = {
  ...Object.fromEntries(["text", "varchar", "char", "enum", "uuid", "json"].map((name) => [name, "string"])),
  ...{ bool: "boolean", bytes: "binary", fixed: "binary", array: "list", record: "struct", object: "struct" },
};

/** The kind of a column's values, whatever their size, unit and members. Undefined if it has no values, or several kinds. */
function findKind({ type, numeric }: Column): string | undefined {
  const [, word = "null"] = /^([a-z]+)/.exec(type.toLowerCase()) ?? [];
  if (word === "null" || word === "union" || /^[^<(]*\|/.test(type)) return undefined;
  return numeric ? "number" : Object.hasOwn(SYNONYMS, word) ? SYNONYMS[word] : word;
}

interface Variant {
  readonly type: string;
  readonly path: string;
  /** Only of a kind other than the first. */
  readonly files: Set<string>;
}

/** Notices the columns whose files have different kinds of values, such as numbers in one and text in another. */
export class TypeConflicts {
  /** By the name of each column, the first file of each kind. */
  private readonly variants = new Map<string, Map<string, Variant>>();
  private readonly conflicts = new Set<string>();

  note(column: Column, path: string): void {
    const kind = findKind(column);
    if (kind === undefined) return;
    const kinds = getOrCreate(this.variants, column.name, () => new Map<string, Variant>());
    const { files } = getOrCreate(kinds, kind, () => ({ type: column.type, path, files: new Set<string>() }));
    if (kinds.keys().next().value === kind) return;
    if (files.size < MAX_FILES) files.add(path);
    if (this.conflicts.size < MAX_COLUMNS) this.conflicts.add(column.name);
  }

  listRemarks(): readonly TableRemark[] {
    return [...this.conflicts].flatMap((name) => {
      const [first, ...others] = this.variants.get(name)?.values() ?? [];
      return others.map(({ type, path, files }) => {
        const parts = [name, type, path, first?.type ?? "", first?.path ?? ""];
        const sentence =
          files.size === 1
            ? text("The column “{0}” is {1} in {2}, but {3} in {4}.", ...parts)
            : plural(
                files.size - 1,
                "The column “{1}” is {2} in {3} and 1 more file, but {4} in {5}.",
                "The column “{1}” is {2} in {3} and {0} more files, but {4} in {5}.",
                ...parts,
              );
        return { text: sentence, typesIn: name };
      });
    });
  }
}
