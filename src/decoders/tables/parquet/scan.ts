import type { RowGroup } from "hyparquet";
import type { Decoded } from "../../../core/values/decoded";
import { DecodeError } from "../../budget";
import { type Batch, type ScanRequest, type Vector, WHOLE_CELL } from "../../column-scan";
import { expectRanges } from "../../read-ahead/read-ahead";
import { identifyScan, listDenseGroups, PICK } from "../../read-ahead/scan-ranges";
import type { Steps } from "../../read-ahead/steps";
import { ENTRY_NAMES, findLeafText } from "../../struct-paths";
import type { ByteSource, Row } from "../../table";
import { mayShow, type ScalarKind } from "../../value-letters";
import { zoneOffset } from "../calendar";
import { listChunkSteps } from "./chunk-steps";
import type { OpenPage, Pages } from "./column-pages";
import { decodeVector, type LevelVector, openCells, type PageCells } from "./decode-page";
import { GroupPages, slicePages } from "./group-pages";
import { interpretField } from "./meaning";
import { RowGroupReader } from "./row-group";
import type { Field } from "./schema";
import { buildVector, type ColumnPlan, isScalar, listItems, listMembers, planCells, planColumn } from "./struct-vector";

const MAX_BATCH_ROWS = 32_768;
/** Each column keeps a page and takes requests of its own. The row reader copes better with more. */
const MAX_COLUMNS = 256;
/** What stays open between two picks. */
const MAX_IDLE_BYTES = 32 * 1024 * 1024;

/** Reads whole nested values in ascending rows of one row group. */
class StructPicker {
  readonly pages: GroupPages<LevelVector>;
  private vectors: readonly (Vector | undefined)[] = [];
  private first = 0;

  /** @param plans by column */
  constructor(
    source: ByteSource,
    group: RowGroup,
    private readonly plans: readonly (ColumnPlan | undefined)[],
  ) {
    const leaves = plans.flatMap((plan) => plan?.stored ?? []);
    this.pages = new GroupPages(
      source,
      group,
      leaves.map((field) => ({ field, decode: decodeVector, isTransient: true })),
    );
  }

  async advance(row: number, signal: AbortSignal): Promise<void> {
    await this.pages.advance(row, signal);
    const slices = slicePages(this.pages, row, Number.POSITIVE_INFINITY);
    this.vectors = this.plans.map((plan) => plan && buildVector(plan, slices));
    this.first = row;
  }

  /** Undefined for a column without a plan. */
  read(column: number, row: number): Decoded | undefined {
    return this.vectors[column]?.values.value(row - this.first);
  }
}

/** Reads columns a page at a time. It stops at whatever only the row reader can explain. */
export class ParquetScanner {
  /** what the last pick left open, since a search picks the matches of one batch after the other */
  private picked: {
    readonly pages?: GroupPages<PageCells>;
    readonly structs?: StructPicker;
    readonly nested?: RowGroupReader;
  } = {};
  private readonly flat: readonly boolean[];
  /** by column: the nested ones that a pick reads by their pages */
  private readonly structPlans: readonly (ColumnPlan | undefined)[];

  constructor(
    private readonly source: ByteSource,
    private readonly fields: readonly Field[],
    private readonly groups: readonly RowGroup[],
  ) {
    this.flat = fields.map((field) => isScalar(field) && isScannable(field));
    const isNarrow = (fields.at(-1)?.end ?? 0) <= MAX_COLUMNS;
    this.structPlans = fields.map((field) =>
      isNarrow && !isScalar(field) && isScannable(field) ? planCells(field) : undefined,
    );
  }

  /** The columns of a scan, and the leaves that they need. Undefined if they cannot be scanned. */
  private planScan({ columns, paths, text }: ScanRequest) {
    const { fields } = this;
    if (!columns.every((column) => fields[column])) return undefined;
    const plans = columns.map((column) => planColumn(fields[column] as Field, paths?.get(column) ?? WHOLE_CELL));
    const searched =
      text === undefined ? undefined : fields.flatMap((field, column) => planSearch(field, column, text) ?? []);
    const all = [...plans, ...(searched ?? [])];
    const needed = [...new Set(all.flatMap(({ stored }) => stored))];
    if (needed.length > MAX_COLUMNS || !all.every(({ field }) => isScannable(field))) return undefined;
    return { plans, searched, needed };
  }

  listSteps(request: ScanRequest): Steps {
    const leaves = this.planScan(request)?.needed.map((leaf) => leaf.first);
    return leaves ? listChunkSteps(this.listGroups(request.first), leaves) : [];
  }

  async *scan(request: ScanRequest, signal: AbortSignal): AsyncGenerator<Batch> {
    const { first, isTransient = false } = request;
    const planned = this.planScan(request);
    if (!planned) return;
    const { plans, searched, needed } = planned;
    expectRanges(this.source, identifyScan(request), () => this.listSteps(request), signal);
    const wanted = needed.map((field) => ({ field, decode: decodeVector, isTransient }));
    try {
      for (const { group, before, rows } of this.listGroups(first)) {
        const pages = new GroupPages(this.source, group, wanted);
        for (let row = Math.max(0, first - before); row < rows;) {
          await pages.advance(row, signal);
          const slices = slicePages(pages, row, Math.min(rows, row + MAX_BATCH_ROWS));
          const { count } = slices;
          yield {
            count,
            vectors: plans.map((plan) => buildVector(plan, slices)),
            searched: searched?.map(({ column, prefilter, ...plan }) => ({
              ...buildVector(plan, slices),
              column,
              prefilter: prefilter && {
                text: prefilter.text,
                leaves: prefilter.leaves.flatMap((leaf) => listItems(leaf, slices)),
              },
            })),
            gaps: [],
          };
          row += count;
        }
      }
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
    }
  }

  async *pick(indexes: readonly number[], signal: AbortSignal): AsyncGenerator<Row> {
    const { fields, flat } = this;
    if (fields.length > MAX_COLUMNS) return;
    expectRanges(this.source, PICK, () => listChunkSteps(listDenseGroups(this.listGroups(0), indexes)), signal);
    let { pages, structs, nested } = this.picked;
    const readings =
      pages?.readings ??
      fields.filter((_, column) => flat[column]).map((field) => ({ field, decode: openCells, isTransient: true }));
    this.picked = {};
    let next = 0;
    try {
      for (const { group, before, rows } of this.listGroups(indexes[0] ?? 0)) {
        if (nested?.group !== group) nested = new RowGroupReader(this.source, group);
        for (; (indexes[next] as number) < before + rows; next++) {
          const row = (indexes[next] as number) - before;
          if (!structs || pages?.group !== group || row <= pages.row) {
            pages = new GroupPages(this.source, group, readings);
            structs = new StructPicker(this.source, group, this.structPlans);
          }
          pages.row = row;
          if (!pages.has(row)) await pages.advance(row, signal);
          if (!structs.pages.has(row)) await structs.advance(row, signal);
          const cells: (Decoded | undefined)[] = [];
          let nth = 0;
          for (const [column, field] of fields.entries())
            if (flat[column]) cells.push(readCell(pages.columns[nth++], row));
            else if (this.structPlans[column]) cells.push(structs.read(column, row));
            else cells.push((await nested.cells(field, row, 1, signal))[0]);
          yield cells;
        }
        if (next === indexes.length) break;
      }
      const kept = (pages?.kept ?? 0) + (structs?.pages.kept ?? 0);
      this.picked = kept <= MAX_IDLE_BYTES ? { pages, structs, nested } : { nested };
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
    }
  }

  /** The row groups from the one with the row `first` on. */
  private *listGroups(first: number): Generator<{ group: RowGroup; before: number; rows: number }> {
    let before = 0;
    for (const group of this.groups) {
      const rows = Number(group.num_rows);
      if (!(rows >= 0)) return;
      if (rows > 0 && first < before + rows) yield { group, before, rows };
      before += rows;
    }
  }
}

function readCell(column: Pages<unknown> | undefined, row: number): Decoded | undefined {
  const page = column?.page as OpenPage<PageCells> | undefined;
  return page?.content(row - page.first);
}

interface SearchPlan extends ColumnPlan {
  readonly column: number;
  readonly prefilter?: { readonly text: string; readonly leaves: readonly Field[] };
}

/** Undefined if the column cannot contain the text. */
function planSearch(field: Field, column: number, wanted: string): SearchPlan | undefined {
  const plan = { ...planCells(field), column };
  if (isScalar(field)) return !isScannable(field) || mayContain(field, wanted) ? plan : undefined;
  const text = findLeafText(wanted, [...ENTRY_NAMES, ...listMembers(field).map(({ name }) => name)]);
  if (text === undefined) return plan;
  // A struct always stays, since a lake table may give its members other names.
  return { ...plan, prefilter: { text, leaves: plan.stored.filter((leaf) => mayContain(leaf, text)) } };
}

/** Whether the values of a field can be converted and put together without failing. */
function isScannable(field: Field): boolean {
  const { shape, fields, element, dialect } = field;
  if (shape !== "value") return shape !== "variant" && field.end > field.first && fields.every(isScannable);
  const { type } = interpretField(field);
  if (type.startsWith("decimal")) return /INT32|INT64|BYTE_ARRAY/.test(element.type ?? "");
  if (!type.startsWith("timestamp")) return true;
  try {
    for (const zone of [dialect.legacyZone, dialect.legacyInt96Zone]) zoneOffset(zone ?? "", 0);
    return true;
  } catch {
    return false;
  }
}

const KINDS: readonly (readonly [type: RegExp, kind: ScalarKind])[] = [
  [/^(?:u?int\d|duration)/, "integer"],
  [/^(?:double|float)/, "float"],
  [/^(?:date|time)/, "time"],
  [/^boolean$/, "boolean"],
  [/^uuid$/, "uuid"],
];

/** False if no value of a column can contain a text in lower case. */
function mayContain(field: Field, text: string): boolean {
  const { type } = interpretField(field);
  // A decimal of thousands of bytes is shown as bytes.
  const isShortDecimal = type.startsWith("decimal") && (fixedBytes(field) ?? Number.POSITIVE_INFINITY) <= 64;
  return mayShow(isShortDecimal ? "decimal" : KINDS.find(([pattern]) => pattern.test(type))?.[1], text);
}

const fixedBytes = ({ element: { type, type_length: length } }: Field): number | undefined =>
  type === "BYTE_ARRAY" ? undefined : (length ?? 8);
