import type { Address } from "../../../core/address";
import type { Coverage, Gap } from "../../../core/contract/coverage";
import type { EditStep } from "../../../core/contract/edit";
import type { SearchHit, SearchRequest } from "../../../core/contract/search";
import type { ExportPage, ExportRequest, ExportSummary } from "../../../core/contract/transfer";
import { addCoverage, coverageOf, gapText, mergeGaps } from "../../../core/coverage";
import { throwIfAborted } from "../../../core/deadline";
import { errorMessage, Failure } from "../../../core/failure";
import { JsonWriter } from "../../../core/json/json-writer";
import { inEnglish, plural, type Text, text, verbatim } from "../../../core/text";
import type { Observer } from "../../observer";
import { buildHeader, buildTrailer, STOPPED_TRAILER } from "./envelope";
import { writePrivateFile } from "./private-file";

/** The items to export, which all belong to one connection. */
export interface Selection extends ExportRequest {
  readonly places: readonly [Address, ...Address[]];
  /** If set, the items are all matches of this search in `places`. */
  readonly search?: Pick<
    SearchRequest,
    "filter" | "from" | "to" | "partitions" | "keys" | "format" | "statement" | "values" | "table"
  >;
  /** True if the user has accepted the trace that `findTrace` describes. */
  readonly allowTrace?: boolean;
}

export interface ExportOutput {
  /** Writes bytes, and resolves when the output can take more. */
  write(bytes: Uint8Array): Promise<void>;
  readonly progress?: (step: EditStep) => void;
}

const MAX_STEP_HITS = 2_000;
const MAX_LISTED_GAPS = 100;

/** The trace that an export would leave, unless the connection allows it. */
export async function findTrace(observer: Observer, place: Address, signal: AbortSignal): Promise<Text | undefined> {
  return observer.allowsTrace(place) ? undefined : (await observer.exportSource(place, signal)).trace?.(place, signal);
}

/** Writes an export. If it rejects, it has written nothing, or a last line with which no import accepts the file. */
export async function exportItems(
  observer: Observer,
  selection: Selection,
  output: ExportOutput,
  signal: AbortSignal,
): Promise<Coverage> {
  const { places, search, isCheckpoint, allowTrace } = selection;
  const source = await observer.exportSource(places[0], signal);
  const why = allowTrace ? undefined : await findTrace(observer, places[0], signal);
  if (why) throw new Failure({ code: "forbidden", what: text("Nothing was exported."), why });
  const searchGaps: Gap[] = [];
  const hits = search ? findHits(observer, places, search, searchGaps, signal) : selection.hits;
  async function* readPages(): AsyncGenerator<ExportPage> {
    yield* source.read({ places, hits, isCheckpoint }, signal);
    if (searchGaps.length) yield { lines: [], items: 0, gaps: searchGaps };
  }
  const system = observer.connection(places[0])?.system ?? "";
  return writeExport({ system, isCheckpoint }, readPages(), output, signal);
}

/** Exports to a file that only the user can read. An existing file is replaced only by an export that has reached its end. */
export async function exportToFile(
  observer: Observer,
  selection: Selection,
  path: string,
  progress: ExportOutput["progress"],
  signal: AbortSignal,
): Promise<Coverage> {
  const unwritable = (error: unknown): never => {
    throw new Failure({
      code: "unavailable",
      what: text("Could not write {0}.", path),
      why: verbatim(errorMessage(error)),
    });
  };
  return writePrivateFile(path, (write) => exportItems(observer, selection, { write, progress }, signal), unwritable);
}

/** Writes pages between the first and the last line of an export. */
export async function writeExport(
  { system, isCheckpoint }: Pick<ExportSummary, "system"> & Pick<ExportRequest, "isCheckpoint">,
  pages: AsyncIterable<ExportPage>,
  { write, progress }: ExportOutput,
  signal: AbortSignal,
): Promise<Coverage> {
  const writer = new JsonWriter();
  writer.writeLine(buildHeader(system, isCheckpoint));
  let coverage: Coverage | undefined;
  try {
    for await (const { lines, items, of, gaps = [] } of pages) {
      for (const line of lines)
        if (typeof line === "string") writer.writeText(`${line}\n`);
        else if (line instanceof Uint8Array) writer.writeRaw(line);
        else writer.writeLine(line);
      coverage = addCoverage(coverage ?? coverageOf(0), { read: items, gaps });
      await write(writer.take());
      throwIfAborted(signal);
      const { read } = coverage;
      progress?.({
        text: plural(read, "Exported 1 item", "Exported {0} items"),
        fraction: of ? Math.min(1, read / of) : undefined,
      });
    }
  } catch (error) {
    writer.writeLine(STOPPED_TRAILER);
    if (coverage) await write(writer.take()).catch(() => {});
    throw error;
  }
  const all = { read: coverage?.read ?? 0, gaps: mergeGaps(coverage?.gaps ?? []) };
  writer.writeLine(buildTrailer(all.read, all.gaps.slice(0, MAX_LISTED_GAPS).map(gapText).map(inEnglish)));
  await write(writer.take());
  return all;
}

export type HitSearch = NonNullable<Selection["search"]> & Pick<SearchRequest, "allowTrace" | "keyTable" | "entries">;

/** Yields all hits of a search in batches, and appends the search's gaps to `gaps`. */
export async function* findHits(
  observer: Observer,
  places: readonly Address[],
  search: HitSearch,
  gaps: Gap[],
  signal: AbortSignal,
): AsyncGenerator<readonly SearchHit[]> {
  const request = { allowTrace: true, ...search, order: "oldest", limit: MAX_STEP_HITS } as const;
  for (const place of places)
    for (let cursor: string | undefined, readAtPause = -1; ;) {
      const step = await observer.searchStep(place, { ...request, cursor }, signal);
      yield step.hits;
      ({ cursor } = step);
      // A search that pauses at its budget goes on, and one that makes no progress does not.
      const isStuck = step.state !== "searching" && step.coverage.read === readAtPause;
      if (step.state !== "searching") readAtPause = step.coverage.read;
      // Continuing after the question about a trace would be consent.
      if (cursor !== undefined && !isStuck && !step.asksAboutTrace) continue;
      gaps.push(...step.coverage.gaps);
      break;
    }
}
