import { gap, mergeGaps } from "../../../core/coverage";
import { type Batch, type ScanRequest, WHOLE_CELL } from "../../column-scan";
import { LOOSE, MAX_INPUT_BYTES, MAX_RECORDS, UNUSUAL } from "../../json/layout";
import { compilePlan, JsonMember, type JsonPlan } from "../../json/plan";
import { getJsonScanner, type JsonCells, type JsonScanner } from "../../json/scanner";
import type { Arrays } from "../../scratch";
import type { Row } from "../../table";
import { isNotJsonLine, type JsonColumns } from "./json-columns";
import { sliceNotes } from "./json-items";
import { buildColumn, buildSearched, type JsonRun, keepColumnPath } from "./json-vectors";
import { asBuffer, encodingProblem } from "./text-file";
import { LINE_FEED } from "./text-rows";
import { type ScannedText, type SplitRecords, scanText, type TextBlock } from "./text-scan";

/** Fewer usual records between unusual ones are parsed too, since a batch of their own would cost more. */
const MIN_RUN = 16;
const MAX_PARSED_ROWS = 256;
/** Beyond this, the names are data, and nearly every record has a new one. Such records are parsed. */
const MAX_COLUMNS = 4_000;

export interface JsonLinesFile extends ScannedText {
  readonly fields: JsonColumns;
  /** Sees each row that the scanner has left to the parser. */
  inspect(row: Row, index: number): void;
}

interface ColumnsPlan extends JsonPlan {
  readonly columns: readonly { readonly member: JsonMember; readonly paths: readonly string[] }[];
}

/**
 * Scans JSON lines. A line that is invalid, has a duplicate name, or adds a column or a type goes through the code of
 * `Table.rows`, in a batch of parsed rows.
 */
export async function* scanJsonLines(
  json: JsonLinesFile,
  request: ScanRequest,
  signal: AbortSignal,
): AsyncGenerator<Batch> {
  const { fields } = json;
  let { columns } = fields;
  let plan = planColumns(fields, request);
  const getPlan = () => {
    if (fields.columns !== columns) [columns, plan] = [fields.columns, planColumns(fields, request)];
    return plan;
  };
  const scanner = plan && getJsonScanner();
  if (scanner)
    yield* scanText(
      json,
      request,
      (bytes, arrays) => new JsonBlock({ json, request, scanner, getPlan }, bytes, arrays),
      signal,
    );
}

function planColumns({ known }: JsonColumns, request: ScanRequest): ColumnsPlan | undefined {
  if (request.columns.some((index) => !known[index])) return undefined;
  const root = new JsonMember();
  const expected = known.length > MAX_COLUMNS ? request.columns.flatMap((index) => known[index] ?? []) : known;
  for (const { name, kinds } of expected) root.add(name).kinds = kinds;
  const columns = request.columns.map((index) => {
    const member = root.keep(known[index]?.name ?? "");
    const paths = request.paths?.get(index) ?? WHOLE_CELL;
    for (const path of paths) keepColumnPath(member, path);
    return { member, paths };
  });
  const plan = compilePlan(root, MAX_RECORDS);
  return plan && { ...plan, columns };
}

interface JsonScan {
  readonly json: JsonLinesFile;
  readonly request: ScanRequest;
  readonly scanner: JsonScanner;
  getPlan(): ColumnsPlan | undefined;
}

interface Lines extends SplitRecords {
  readonly plan: ColumnsPlan;
  /** the bytes of the file; those of `cells` may have fewer escapes */
  readonly stored: Buffer;
  readonly states: Uint8Array;
  readonly cells: ReadonlyMap<JsonMember, JsonCells>;
  readonly notes: Int32Array;
  readonly bytes: Buffer;
}

function copy<Items extends Uint8Array | Int32Array>(target: Items, source: Items, from = 0): Items {
  target.set(source.subarray(from, from + target.length));
  return target;
}

class JsonBlock implements TextBlock<Lines> {
  position = 0;

  constructor(
    private readonly scan: JsonScan,
    private readonly bytes: Buffer,
    private readonly arrays: Arrays,
  ) {}

  split(maxRows: number): Lines | undefined {
    const { arrays, position: base } = this;
    const { scanner, getPlan } = this.scan;
    const plan = getPlan();
    const end = this.bytes.lastIndexOf(LINE_FEED, base + MAX_INPUT_BYTES - 1) + 1;
    if (!plan || end <= base) return undefined;
    const count = scanner.scanLines(plan, this.bytes.subarray(base, end), maxRows);
    const starts = copy(arrays.int32(count + 1), scanner.recordStarts);
    const states = copy(arrays.uint8(count), scanner.states);
    this.position += starts[count] as number;
    const stored = this.bytes.subarray(base, this.position);
    if (this.isInvalid(stored))
      for (let at = 0; at < count; at++)
        if (this.isInvalid(stored.subarray(starts[at], starts[at + 1]))) states[at] = UNUSUAL;
    const bytes = scanner.isRewritten ? asBuffer(copy(arrays.uint8(stored.length), scanner.bytes)) : stored;
    const cells = new Map<JsonMember, JsonCells>();
    const keep = (member: JsonMember) => {
      cells.set(member, {
        bytes,
        kinds: copy(arrays.uint8(count), scanner.kinds, member.cell),
        starts: copy(arrays.int32(count), scanner.starts, member.cell),
        ends: copy(arrays.int32(count), scanner.ends, member.cell),
      });
      member.members.forEach(keep);
    };
    for (const { member } of plan.columns) keep(member);
    const notes = copy(arrays.int32(scanner.notes.length), scanner.notes);
    return { count, starts, base, plan, stored, states, cells, notes, bytes };
  }

  *toBatches(lines: Lines, firstRecord: number): Iterable<Batch> {
    const { count, states } = lines;
    for (let from = 0, to = 0; from < count; from = to) {
      const unusual = states.indexOf(UNUSUAL, from);
      if (unusual < 0 || unusual - from >= MIN_RUN) {
        to = unusual < 0 ? count : unusual;
        yield this.toScanned(lines, from, to);
        continue;
      }
      to = unusual + 1;
      for (let at = to; at < Math.min(count, to + MIN_RUN, from + MAX_PARSED_ROWS); at++)
        if (states[at] === UNUSUAL) to = at + 1;
      yield this.toParsed(lines, from, to, firstRecord);
    }
  }

  private isInvalid(bytes: Buffer): boolean {
    return encodingProblem(bytes, this.scan.json.file) !== undefined;
  }

  private parse({ stored, starts }: Lines, at: number) {
    return this.scan.json.records.parseRecord(stored.subarray(starts[at], starts[at + 1]));
  }

  private toScanned(lines: Lines, from: number, to: number): Batch {
    const { text } = this.scan.request;
    // A search in the batch's bytes must not go on through the later lines.
    const bytes = lines.bytes.subarray(0, lines.starts[to]);
    const states = lines.states.subarray(from, to);
    const irregular = states.includes(LOOSE) ? states : undefined;
    const run: JsonRun = {
      first: from,
      count: to - from,
      notes: sliceNotes(lines.notes, from, to),
      arrays: this.arrays,
      records: {
        bytes,
        starts: lines.starts.subarray(from, to),
        ends: lines.starts.subarray(from + 1, to + 1),
        irregular,
      },
      findCells(member) {
        const { kinds, starts, ends } = lines.cells.get(member) as JsonCells;
        return {
          bytes,
          kinds: kinds.subarray(from, to),
          starts: starts.subarray(from, to),
          ends: ends.subarray(from, to),
        };
      },
    };
    return {
      count: run.count,
      vectors: lines.plan.columns.map(({ member, paths }) => buildColumn(run, member, paths)),
      searched: text === undefined ? undefined : [buildSearched(run, text)],
      records: run.records,
      gaps: [],
      row: (at) => this.parse(lines, from + at).row,
    };
  }

  private toParsed(lines: Lines, from: number, to: number, firstRecord: number): Batch {
    const { json, request } = this.scan;
    const count = to - from;
    const parsed = Array.from({ length: count }, (_, at) => this.parse(lines, from + at));
    const row = (at: number) => parsed[at]?.row ?? [];
    for (let at = 0; at < count; at++) json.inspect(row(at), firstRecord + from + at);
    return {
      count,
      vectors: request.columns.map((column) => ({ values: { count, value: (slot) => row(slot)[column] } })),
      gaps: mergeGaps(parsed.flatMap(({ warnings }) => warnings.map((why) => gap(why)))),
      row,
      isIntact: (at) => !isNotJsonLine(row(at)),
    };
  }
}
