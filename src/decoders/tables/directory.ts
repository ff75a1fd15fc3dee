import { BoundedMap } from "../../core/collections/bounded-map";
import type { Gap } from "../../core/contract/coverage";
import type { Fact } from "../../core/contract/fact";
import type { TableRemark } from "../../core/contract/search";
import { coverageOf, coverageWarning, mergeGaps } from "../../core/coverage";
import { Failure } from "../../core/failure";
import type { PathSelection } from "../../core/names/path-pattern";
import { count, joinSentences, type Text, text, time, verbatim } from "../../core/text";
import { DecodeError } from "../budget";
import type { Batch, PartitionFilter, ScanRequest } from "../column-scan";
import { openTable } from "../open-table";
import { findReadAhead } from "../read-ahead/read-ahead";
import {
  type ByteSource,
  type Column,
  type Row,
  type Rows,
  rowPage,
  type Table,
  type TableFiles,
  type TextOptions,
} from "../table";
import { FileRemarks } from "./directory/file-remarks";
import { type Files, gapAt, skipReason } from "./directory/files";
import { FilesAhead } from "./directory/files-ahead";
import { ABSENT } from "./directory/layout";
import { listPlannedFiles } from "./directory/list-files";
import { type FilePick, pickFromFiles } from "./directory/pick-files";
import { type Plan, planDirectory } from "./directory/plan";
import { projectRows } from "./directory/project";
import { projectRow, projectScan, toStoredRequest } from "./directory/project-batch";
import { ACID_REMARK } from "./lake/hive-acid";
import { omitDeletedRows } from "./lake/live-rows";
import { explainTruncation, type Part, Parts, skip } from "./parts";
import { RowBudget } from "./row-budget";
import { openFirstPart } from "./text/shared-options";

/** The most files that are kept open. Each may hold some megabytes. */
const MAX_OPEN_FILES = 3;
/** The rows in one read, while the rows before a damaged part are counted. */
const COUNT_ROWS = 10_000;
/** The most starts of one scan in a file whose columns keep growing. */
const MAX_STARTS = 8;

/** A part by its index, and the number of rows before it. */
const START = { index: 0, before: 0 };

/**
 * Opens what Spark or Hive writes: a directory of files, maybe in folders such as `day=2026-01-02`, as one table.
 * Folders and files are read only when their rows are needed. Delta Lake and Iceberg tables give their current
 * snapshot, and the sink of a streaming query gives its committed files.
 */
export async function openDirectory(
  files: Files,
  path: string,
  signal: AbortSignal,
  as?: readonly string[],
  selection?: PathSelection,
): Promise<Table> {
  const plan = await planDirectory(files, path, signal, selection);
  if (plan.refusal) throw refuse(plan.refusal);
  // The files of a snapshot describe themselves, even below a rule for the text files around them.
  const table = new DirectoryTable(files, plan, plan.isSnapshot ? undefined : as);
  await table.begin(signal);
  return table;
}

/** It is no `DecodeError`, after which a search would read the files one by one. */
const refuse = (why: Text): Failure =>
  new Failure({
    code: "unsupported",
    what: text("This directory cannot be shown as a table."),
    why,
    fix: text("Open a single data file to see what it stores, or query the table in Spark."),
  });

/** Opens one file of a snapshot, with the columns and partition values that its table gives it. */
export async function openSnapshotFile(files: Files, plan: Plan, part: Part, signal: AbortSignal): Promise<Table> {
  const table = new DirectoryTable(files, { ...plan, parts: new Parts(files, [], [{ ...part }]) }, undefined);
  await table.begin(signal);
  return Object.assign(table, { toStoredIndex: table.model?.toStoredIndex });
}

interface OpenFile {
  readonly source: ByteSource;
  readonly path: string;
}

class DirectoryTable implements Table {
  private readonly tables = new BoundedMap<Part, Table>(MAX_OPEN_FILES, {
    onEvict: (table, { path }) => this.remarks.collect(table, path),
  });
  private readonly remarks = new FileRemarks();
  private readonly ahead: FilesAhead;
  /** The first readable file. */
  model: Table | undefined;
  /** Where the last page ended, so that the next one need not go through all earlier parts. */
  private position = START;

  constructor(
    private readonly files: Files,
    private readonly plan: Plan,
    private readonly as: readonly string[] | undefined,
  ) {
    const open = (source: ByteSource, path: string, signal: AbortSignal) => openTable(source, path, signal, as);
    this.ahead = new FilesAhead(files, plan.parts, (part) => this.tables.has(part), open);
  }

  get format(): readonly string[] {
    return ["directory", ...(this.model?.format ?? [])];
  }

  get columns(): readonly Column[] {
    return this.plan.layout.columns;
  }

  get schema() {
    return this.plan.layout.schema;
  }

  get textOptions() {
    return this.model?.textOptions;
  }

  get decimal() {
    return this.model?.decimal;
  }

  get hasInstants() {
    return this.model?.hasInstants;
  }

  listRemarks(): readonly TableRemark[] {
    for (const [{ path }, table] of this.tables) this.remarks.collect(table, path);
    const { parts, layout } = this.plan;
    const unfinished = parts.unfinishedJob ? [{ text: parts.unfinishedJob }] : [];
    const partial = this.plan.remark ? [{ text: this.plan.remark }] : [];
    const acid = parts.isTransactional ? [{ text: ACID_REMARK }] : [];
    return [...partial, ...unfinished, ...acid, ...(layout.remarks ?? []), ...this.remarks.list()];
  }

  narrow(filter: PartitionFilter): Table | undefined {
    const { parts, layout } = this.plan;
    if (!parts.some((part) => layout.findPartitionCells(part, filter.columns).size > 0)) return undefined;
    const plan = { ...this.plan, parts: parts.narrow((part) => this.isRuledOut(part, filter)) };
    const view = new DirectoryTable(this.files, plan, this.as);
    view.model = this.model;
    return view;
  }

  estimateSize(): ReturnType<Parts["estimateSize"]> {
    const { bytes, rows } = this.plan.parts.estimateSize();
    return { bytes, rows: this.model?.schema ? rows : undefined };
  }

  listFiles(signal: AbortSignal, limit?: number): Promise<TableFiles> {
    return listPlannedFiles(this.plan, signal, limit);
  }

  get isNarrowed(): boolean {
    return this.plan.parts.isNarrowed;
  }

  private async isRuledOut(part: Part, filter: PartitionFilter | undefined): Promise<boolean> {
    if (!filter) return false;
    const cells = this.plan.layout.findPartitionCells(part, filter.columns);
    return cells.size > 0 && !(await filter.mayMatch(cells));
  }

  get total(): number | undefined {
    return this.plan.parts.rows;
  }

  get facts(): readonly Fact[] {
    const { parts, layout, format, commit } = this.plan;
    const { known, isAll } = parts.count;
    const ignored = [...parts.ignored].join(", ");
    return [
      ...(format ? [{ label: text("Table format"), value: verbatim(format.name) }] : []),
      { label: text("Files"), value: isAll ? count(known) : text("{0} or more", count(known)) },
      ...layout.facts,
      ...(commit?.operation ? [{ label: text("Last operation"), value: verbatim(commit.operation) }] : []),
      ...(commit?.at ? [{ label: text("Modified"), value: time(commit.at) }] : []),
      ...(ignored ? [{ label: text("Ignored, for example"), value: verbatim(ignored) }] : []),
    ];
  }

  /** Opens the first readable file, which is the model for the others. */
  async begin(signal: AbortSignal): Promise<void> {
    const { parts, isSnapshot, commit } = this.plan;
    let gaps: readonly Gap[] = [];
    for (let index = 0; !this.model; index++) {
      const part = await parts.at(index, signal);
      if (part) await this.table(part, signal, () => this.fileAfter(index, signal));
      if (isSnapshot) return;
      if (!part) {
        const none = commit
          ? text("The directory contains no committed data files.")
          : text("The directory contains no data files.");
        const why = coverageWarning(coverageOf(0, ...parts.gaps, ...gaps)) ?? none;
        throw new DecodeError(parts.unfinishedJob ? joinSentences(why, parts.unfinishedJob) : why);
      }
      if (part.skipped) gaps = mergeGaps([...gaps, part.skipped]);
    }
  }

  /** What a part skips is reported by the page that goes past its end, so that successive pages count it once. */
  async rows(first: number, limit: number, signal: AbortSignal, only?: readonly number[]): Promise<Rows> {
    const { parts } = this.plan;
    const rows: Row[] = [];
    const gaps: Gap[] = [];
    const budget = new RowBudget();
    /** The rows whose own file has reported a gap. */
    const doubtful = new Set<Row | undefined>();
    const page = (end: boolean): Rows => {
      const found = rowPage(rows, end, ...parts.gaps, ...mergeGaps(gaps));
      return found.coverage.gaps.length > 0 ? { ...found, isIntact: (at) => !doubtful.has(rows[at]) } : found;
    };
    for (let { index, before } = this.findStart(first); ; index++) {
      const part = await parts.at(index, signal);
      if (!part) return page(true);
      const from = first + rows.length - before;
      if (part.rows === undefined || from < part.rows) {
        const found = await this.read(part, Math.max(0, from), limit - rows.length, signal, only);
        for (const row of found.rows) rows.push(row);
        if (found.coverage.gaps.length > 0) for (const row of found.rows) doubtful.add(row);
        for (const { why, amount } of found.coverage.gaps) gaps.push(gapAt(part.path, why, amount));
        this.position = { index, before };
        if (!found.end || rows.length >= limit || fills(budget, found)) return page(false);
        if (found.rows.length > 0) await this.ahead.preparePage(part, index, limit - rows.length, signal);
      }
      before += part.rows ?? 0;
      if (part.skipped && first <= before) gaps.push(part.skipped);
    }
  }

  /** The scan stops where a part was skipped, or ends without a known number of rows: `rows` accounts for both. */
  async *scan(request: ScanRequest, signal: AbortSignal): AsyncGenerator<Batch> {
    const { parts } = this.plan;
    let { first } = request;
    // The numbers of later rows depend on this part, so it can only be passed over if its own rows are counted.
    const canPass = async (part: Part) => part.rows !== undefined && this.isRuledOut(part, request.partitions);
    const advance = (index: number, table: Table, part: Part) => {
      const stored = toStoredRequest(this.plan.layout.bind(table, part), { ...request, first: 0 });
      return this.ahead.advance(index, canPass, { table, request: stored }, signal);
    };
    let needsHeadStart = findReadAhead(signal)?.readsToEnd;
    for (let { index, before } = this.findStart(first); ; index++) {
      const part = await parts.at(index, signal);
      if (!part) return;
      const left = before + (part.rows ?? 0) - first;
      if (part.skipped && left >= 0) return;
      if (left > 0 && (await canPass(part))) {
        yield { count: left, vectors: [], gaps: parts.gaps, isRuledOut: true };
        first += left;
      }
      if (part.rows === undefined || first < before + part.rows) {
        const table = await this.table(part, signal);
        if (!table && !part.skipped) continue;
        if (!table?.scan || part.skipped) return;
        this.position = { index, before };
        if (needsHeadStart) await advance(index, table, part);
        needsHeadStart = false;
        const end = yield* this.scanUntilDamage(table, part, { ...request, first: first - before }, signal);
        if (end === undefined || part.rows === undefined || end < part.rows) return;
        first = before + end;
        await advance(index, table, part);
      }
      before += part.rows;
    }
  }

  /** The part from which to look for a row. */
  private findStart(row: number): typeof START {
    return row > this.position.before ? this.position : START;
  }

  /** Scans the rest of one file. Returns the index of its first row that was not scanned, or undefined if it is damaged. */
  private async *scanUntilDamage(
    table: Table,
    part: Part,
    request: ScanRequest,
    signal: AbortSignal,
  ): AsyncGenerator<Batch, number | undefined> {
    let end = request.first;
    try {
      for await (const batch of this.scanPart(table, part, request, signal)) {
        yield this.addGaps(batch, part);
        end += batch.count;
      }
    } catch (error) {
      skipReason(error);
      return undefined;
    }
    // A file without an index knows its number of rows at the end of a scan.
    if (table.total === end) part.rows ??= end;
    return end;
  }

  /** Names the file in the gaps of a batch, and adds those of the directory, which cast no doubt on its rows. */
  private addGaps(batch: Batch, { path }: Part): Batch {
    const shared = this.plan.parts.gaps;
    const own = batch.gaps.map(({ why, amount }) => gapAt(path, why, amount));
    const isIntact = batch.isIntact ?? (shared.length > 0 && own.length === 0 ? () => true : undefined);
    return { ...batch, gaps: [...shared, ...own], isIntact };
  }

  private async *scanPart(table: Table, part: Part, request: ScanRequest, signal: AbortSignal): AsyncGenerator<Batch> {
    // A later record of a text file may add columns, which the scan then needs sources for.
    for (
      let { first } = request, known = -1, starts = 0;
      known < table.columns.length && starts < MAX_STARTS;
      starts++
    ) {
      known = table.columns.length;
      for await (const batch of projectScan(table, this.plan.layout.bind(table, part), { ...request, first }, signal)) {
        if (table.columns.length > known) break;
        yield batch;
        first += batch.count;
      }
    }
  }

  pick(indexes: readonly number[], signal: AbortSignal): AsyncIterable<Row> {
    return pickFromFiles(this.listPicks(indexes, signal), signal);
  }

  private async *listPicks(indexes: readonly number[], signal: AbortSignal): AsyncGenerator<FilePick> {
    const start = (indexes[0] ?? 0) >= this.position.before ? this.position : START;
    for (let { index, before } = start, next = 0; next < indexes.length; index++) {
      const part = await this.plan.parts.at(index, signal);
      if (part?.rows === undefined) return;
      const own: number[] = [];
      for (; (indexes[next] as number) < before + part.rows; next++) own.push((indexes[next] as number) - before);
      before += part.rows;
      // A local file is listed without its size.
      if (own.length > 0)
        yield { rows: own.length, isRemote: part.size > 0, read: (inner) => this.pickPart(part, own, inner) };
    }
  }

  private async *pickPart(part: Part, indexes: readonly number[], signal: AbortSignal): AsyncGenerator<Row> {
    const table = await this.table(part, signal);
    if (!table?.pick) return;
    const sources = this.plan.layout.bind(table, part);
    try {
      for await (const row of table.pick(indexes, signal)) yield projectRow(row, sources);
    } catch (error) {
      skipReason(error);
    }
  }

  /** Reads rows of one file. A damaged file ends where the damage begins, so that the others can still be read. */
  private async read(
    part: Part,
    first: number,
    limit: number,
    signal: AbortSignal,
    only?: readonly number[],
  ): Promise<Rows> {
    const table = await this.table(part, signal);
    if (!table) return rowPage([], true);
    const left = (part.rows ?? Number.POSITIVE_INFINITY) - first;
    try {
      const found = await this.readPartRows(
        table,
        part,
        first,
        part.skipped ? Math.min(limit, left) : limit,
        signal,
        only,
      );
      const warning = coverageWarning(found.coverage);
      if (warning && found.rows.length === 0 && !found.end) throw new DecodeError(warning);
      part.rows ??= table.total;
      return { ...found, end: found.end || found.rows.length >= left };
    } catch (error) {
      const why = skipReason(error);
      // After a jump into a file without an index, the damage may be anywhere before.
      truncate(part, table.total === undefined ? await readableRows(table, first, signal) : first, table.total, why);
      return rowPage([], true);
    }
  }

  private async readPartRows(
    table: Table,
    part: Part,
    first: number,
    limit: number,
    signal: AbortSignal,
    only?: readonly number[],
  ): Promise<Rows> {
    const known = table.columns.length;
    const sources = this.plan.layout.bind(table, part);
    const wanted = (only ?? [...this.columns.keys()]).map((at) => sources[at] ?? ABSENT);
    const found = await projectRows(table, wanted, first, limit, signal);
    // Lines of JSON may bring fields that were not there before.
    return table.columns.length > known ? this.readPartRows(table, part, first, limit, signal, only) : found;
  }

  /** The next file that has content. Those that cannot be opened are reported when their rows are read. */
  private async fileAfter(index: number, signal: AbortSignal): Promise<OpenFile | undefined> {
    const part = await this.plan.parts.at(index + 1, signal);
    if (!part) return undefined;
    const file = await this.open(part, signal);
    return file ?? this.fileAfter(index + 1, signal);
  }

  /** Opens the file of a part. Returns undefined if the file is empty or skipped. */
  private async open(part: Part, signal: AbortSignal): Promise<OpenFile | undefined> {
    if (part.skipped && part.rows === 0) return undefined;
    try {
      const source = await this.ahead.open(part, signal);
      const why = explainTruncation(part, source.size);
      if (why) throw new DecodeError(why);
      if (source.size > 0 || this.plan.isSnapshot) return { source, path: part.path };
      part.rows = 0;
    } catch (error) {
      skip(part, skipReason(error));
    }
    return undefined;
  }

  /** The table of a file; undefined if it is empty or skipped. */
  private async table(
    part: Part,
    signal: AbortSignal,
    next?: () => Promise<OpenFile | undefined>,
  ): Promise<Table | undefined> {
    const known = this.tables.get(part);
    if (known) return known;
    const file = await this.open(part, signal);
    if (!file) return undefined;
    try {
      const open = ({ source, path }: OpenFile, options?: TextOptions) =>
        openTable(source, path, signal, this.as, options);
      const prepared = await this.ahead.takeTable(file.source);
      const alone = prepared ?? (await (next ? openFirstPart(file, next, open) : open(file, this.model?.textOptions)));
      const stored = this.plan.layout.adopt?.(alone) ?? alone;
      this.plan.layout.bind(stored, part);
      const deleted = await part.readDeleted?.(stored, signal);
      const table = deleted ? omitDeletedRows(stored, deleted) : stored;
      if (!part.skipped) part.rows = table.total ?? part.rows;
      this.model ??= table;
      this.tables.set(part, table);
      return table;
    } catch (error) {
      skip(part, skipReason(error));
      return undefined;
    }
  }
}

/**
 * Adds rows to the budget, and returns whether it is full. Each file limits its own page, but a page of the directory
 * may span hundreds of files.
 */
function fills(budget: RowBudget, { rows }: Rows): boolean {
  for (const row of rows) budget.take(row);
  return budget.isFull;
}

function truncate(part: Part, rows: number, total: number | undefined, why: Text): void {
  part.rows = rows;
  if (rows === 0) skip(part, why);
  else part.skipped = gapAt(part.path, why, total === undefined ? undefined : { count: total - rows, unit: "rows" });
}

/** The number of rows before the damage, which is at or before the row `max`. */
async function readableRows(table: Table, max: number, signal: AbortSignal): Promise<number> {
  const countFrom = async (first: number): Promise<number> => {
    const page = await table.rows(first, Math.min(COUNT_ROWS, max - first), signal, []).catch(skipReason);
    return "rows" in page ? page.rows.length : 0;
  };
  if (max === 0 || (await countFrom(max - 1)) > 0) return max;
  let rows = 0;
  for (let more = 1; more > 0 && rows < max; rows += more) more = await countFrom(rows);
  return rows;
}
