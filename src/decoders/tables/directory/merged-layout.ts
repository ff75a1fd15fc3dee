import type { Fact } from "../../../core/contract/fact";
import { count, text, verbatim } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import type { PartitionCells } from "../../column-scan";
import type { Column, Table } from "../../table";
import type { Part } from "../parts";
import { convertDurations } from "./duration-units";
import type { CellSource, Layout } from "./layout";

/** The columns of a directory without a schema: those of its files, merged by name, and the keys of its folders. */
export class MergedLayout implements Layout {
  columns: readonly Column[] = [];
  /** each column as its first file has it, by its identity */
  private readonly known = new Map<string, Column>();
  private first: { readonly file: Table; readonly path: string } | undefined;
  /** paths of files whose columns are not those of the first */
  private readonly others = new Set<string>();

  get schema() {
    return this.first?.file.schema;
  }

  get facts(): readonly Fact[] {
    const { first, others } = this;
    return [
      ...(first ? ofOneFile(first.file.facts, first.path) : []),
      ...(others.size > 0 ? [{ label: text("Files with other columns"), value: count(others.size) }] : []),
    ];
  }

  findPartitionCells({ keys }: Part, columns: readonly number[]): PartitionCells {
    const cells = new Map<number, Decoded>();
    for (const [key, value] of keys) {
      const column = this.columns.findIndex(({ name }) => name === key);
      if (columns.includes(column)) cells.set(column, value);
    }
    return cells;
  }

  bind(file: Table, { keys, path }: Part): readonly CellSource[] {
    const sources = new Map<string, CellSource>();
    const occurrences = new Map<string, number>();
    const added: Column[] = [];
    const add = (column: Column, source: CellSource): void => {
      // A header may repeat a name.
      const occurrence = (occurrences.get(column.name) ?? 0) + 1;
      occurrences.set(column.name, occurrence);
      const identity = `${occurrence} ${column.name}`;
      const convert = convertDurations(column, this.known.get(identity));
      sources.set(identity, convert ? { ...source, convert } : source);
      if (this.known.has(identity)) return;
      added.push(labelled(column, path));
      this.known.set(identity, column);
    };
    for (const [index, column] of file.columns.entries()) if (!keys.has(column.name)) add(column, { index });
    for (const [name, value] of keys) add({ name, type: "text" }, { value });
    if (added.length > 0) this.columns = [...this.columns, ...added];
    this.first ??= { file, path };
    const model = this.first.file;
    // Different columns are only remarkable in formats with a schema.
    if (file.schema && !hasSameColumns(file, model) && signature(file, keys) !== signature(model, keys))
      this.others.add(path);
    return [...this.known.keys()].map((identity) => sources.get(identity) ?? { value: undefined });
  }
}

const labelled = (column: Column, path: string): Column => ({
  name: column.name,
  type: column.type,
  numeric: column.numeric,
  get facts() {
    return ofOneFile(column.facts ?? [], path);
  },
});

/** Statistics of all files would take a request for each, so those of one file are labelled as such. */
function ofOneFile(facts: readonly Fact[], path: string): readonly Fact[] {
  if (facts.length === 0) return facts;
  return [
    ...facts.map(({ label, value }) => ({ label: text("{0} (one file)", label), value })),
    { label: text("Sampled file"), value: verbatim(path) },
  ];
}

const hasSameColumns = ({ columns }: Table, { columns: others }: Table): boolean =>
  columns.length === others.length &&
  columns.every(({ name, type }, at) => name === others[at]?.name && type === others[at].type);

const signature = ({ columns }: Table, keys: Part["keys"]): string =>
  columns
    .filter(({ name }) => !keys.has(name))
    .map(({ name, type }) => `${name} ${type}`)
    .sort()
    .join("\n");
