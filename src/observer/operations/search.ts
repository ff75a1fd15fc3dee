import type { ApiSearch, ApiSearched } from "../../api";
import type { Address } from "../../core/address";
import type { Gap } from "../../core/contract/coverage";
import {
  hasConditions,
  type SearchedRange,
  type SearchFilter,
  type SearchHit,
  type SearchStep,
} from "../../core/contract/search";
import { mergeGaps } from "../../core/coverage";
import { TimeSlice } from "../../core/deadline";
import { Failure } from "../../core/failure";
import { checkQueryLength } from "../../core/input/query-length";
import { usesShortcuts } from "../../core/shortcuts";
import { type RenderText, type Text, text } from "../../core/text";
import { nameOption } from "../../core/wording/advice";
import { MaskedSearch } from "../../features/masking/mask-search";
import { compileFilter } from "../../features/search/filter";
import { isLocalAddress } from "../local-files/addresses";
import { maskAt } from "../masking/mask-at";
import { findLanguage, requireLanguage } from "../search/language";
import { listPlaces } from "../search/profile-places";
import { isPattern, type Query } from "../search/query";
import { buildRangeHint } from "../search/ranges";
import { findLevels } from "../search/scope";
import { type PlaceStep, searchPlaces } from "../search/search-places";
import { findSearchOffer, mayHaveEntries, NO_ENTRIES } from "../search/unused-options";
import type { Call } from "./call";
import { addHints, apiCoverage, apiOrigin } from "./completeness";
import { decideTrace } from "./decide-trace";
import { exportHit, type HitContent, readHitContent } from "./export-hit";
import { InvalidOption } from "./input";
import type { SearchInput } from "./query-input";
import type { PrintingFrontEnd, RecordLines } from "./record-lines";
import { parseRowCursor } from "./row-cursor";
import { runQuery } from "./run-query";
import { searchScreened } from "./screen-search";

/** Begins the cursor of a search whose condition was taken as a pattern. */
const PATTERN_MARK = "*";

/** The most lines of one step that prints. They need far less memory than the hits of a page. */
const MAX_PRINTED_LINES = 5_000;

/** Searches an address, or the default places of a profile one after the other. */
export function search<Link>(call: Call<Link>, given: SearchInput): Promise<ApiSearch<Link>> {
  if (given.engine) return import("./on-spark").then(({ searchOnSpark }) => searchOnSpark(call, given));
  const input = checkStatement(call, given);
  const wasPattern = input.cursor?.startsWith(PATTERN_MARK) ?? false;
  const cursor = wasPattern ? input.cursor?.slice(PATTERN_MARK.length) : input.cursor;
  const first = cursor === undefined ? undefined : { wasPattern, wasTable: parseRowCursor(cursor) !== undefined };
  const hasRows = Boolean(input.entries || input.values) || isLocalAddress(call.address);
  const countMatches = ({ hits }: ApiSearch<Link>) => hits.length;
  return runQuery(call, input, { hasRows, first, countMatches }, async (query) => {
    const page = { ...input, cursor };
    const rows = query.isTable && (await (await import("./search-rows")).searchRows(call, query, page));
    const found = rows || (await searchItems(call, query, page));
    const result = first ? found : addHints(call.render, found, ...explainHits(call, query, input, found.hits));
    return isPattern(query) && result.cursor !== undefined
      ? { ...result, cursor: PATTERN_MARK + result.cursor }
      : result;
  });
}

/** The results of a query may exist nowhere else, so its hits have their values. */
function checkStatement({ observer, address, mask }: Call, input: SearchInput): SearchInput {
  if (input.query === undefined) return input;
  if (mask)
    throw new Failure({
      code: "forbidden",
      what: text("Agents cannot send a query, since it could show masked fields."),
      fix: text("To filter by contents, search with an expression."),
    });
  checkQueryLength(input.query);
  if (!input.query.trim()) throw new InvalidOption("query must not be empty");
  requireLanguage(observer, address);
  return { ...input, values: input.values ?? true };
}

/** Why the hits are not those that the address or the order asks for. */
function explainHits<Link>(
  { observer, address, mask }: Call<Link>,
  query: Query,
  { order, entries, text: wanted = "" }: SearchInput,
  hits: ApiSearch<Link>["hits"],
): readonly (Text | false | undefined)[] {
  const places = listPlaces(observer, address);
  const isOrdered =
    hits.every(({ entry, time }) => entry && time !== undefined) ||
    places.every((place) => findSearchOffer(observer, place)?.follows?.(place));
  const language = hits.length || mask ? undefined : findLanguage(observer, address);
  return [
    language &&
      new RegExp(language.start, "i").test(wanted) &&
      text("This was searched for as text. To run it as a query, use {0}.", nameOption("query")),
    order &&
      hits.length > 1 &&
      !isOrdered &&
      text("Only records and the entries of streams follow {0}.", nameOption("order")),
    // Which types the keys of a prefix have shows only in the hits.
    entries &&
      hits.length > 0 &&
      places.some((place) => mayHaveEntries(observer, place, query)) &&
      !hits.some(({ entry, row }) => entry ?? row) &&
      NO_ENTRIES,
    findSearchOffer(observer, address)?.isRecord?.(address) &&
      text("A search at the address of a record reads its whole partition. A range of offsets narrows it."),
  ];
}

async function searchItems<Link>(call: Call<Link>, query: Query, input: SearchInput): Promise<ApiSearch<Link>> {
  const { observer, address, signal, frontEnd, mask, screen, render } = call;
  const { conditions, source } = query;
  const { limit, cursor, order, values, query: statement, allowTrace: traceOption } = input;
  const places = listPlaces(observer, address, screen);
  const request = { ...source, filter: compileFilter(conditions), order, values, screen, statement };
  let plan: string | undefined;
  const exporter = new HitExporter(call, Boolean(values));
  const printer = await openPrinter(call, query, input, places);
  const steps = places.map((place): PlaceStep => {
    const masked = mask && new MaskedSearch((at) => maskAt(observer, mask, at), place, conditions);
    let filter: SearchFilter | undefined;
    let allowTrace: boolean | undefined;
    return async (left, after, maxValueBytes) => {
      const room = printer
        ? { limit: MAX_PRINTED_LINES }
        : { limit: left, maxBytes: values ? maxValueBytes : undefined };
      filter ??= (await masked?.wrap(request.filter)) ?? request.filter;
      allowTrace ??= await decideTrace(call, place, traceOption);
      const stepRequest = { ...request, ...room, filter, allowTrace, printer, cursor: after };
      const step = await observer.searchStep(place, stepRequest, signal);
      frontEnd.onProgress?.(render(step.progress));
      if (statement) plan = step.table?.facts.map((fact) => render(fact)).join(" · ");
      const valueGaps = await exporter.readContents(step.hits, masked);
      if (printer) return { ...(await printStep(step, printer, exporter)), valueGaps };
      return { ...step, valueGaps, valueBytes: values ? measureValues(step) : 0 };
    };
  });
  const { maxSearchMs } = frontEnd;
  const result = await (screen
    ? searchScreened(screen, address, steps, { limit, cursor, maxSearchMs }, signal)
    : searchPlaces(steps, limit, cursor, maxSearchMs));
  // A continued search does not know which fields its earlier calls have seen.
  const absent = cursor === undefined && request.filter.explainAbsentFields?.(result.hits.length > 0);
  const hint = [absent, buildRangeHint(observer, places, request), ...result.hints]
    .flatMap((one) => (one ? render(one) : []))
    .join(" ");
  return {
    hits: exporter.takeHits(result.hits),
    searched: result.searched.map((range) => apiSearched(range, render)),
    ...apiCoverage(result.coverage, render),
    ...(plan && { plan }),
    ...(hint && { hint }),
    ...apiOrigin(result.origin),
    ...(result.cursor === undefined ? {} : { cursor: result.cursor }),
  };
}

/** Keeps the values and rows of hits, from their step until they are exported. */
class HitExporter<Link> {
  private readonly contents = new Map<SearchHit, HitContent>();

  constructor(
    private readonly call: Call<Link>,
    private readonly hasValues: boolean,
  ) {}

  /** Returns why some contents are not whole. */
  async readContents(hits: readonly SearchHit[], masked: MaskedSearch | undefined): Promise<readonly Gap[]> {
    const { frontEnd, signal } = this.call;
    const gaps: Gap[] = [];
    const slice = new TimeSlice();
    for (const hit of hits) {
      const isRow = hit.item.isEntry && hit.file;
      if (!this.hasValues && !isRow) continue;
      if (slice.isOver) await slice.next(signal);
      const { content, gap } = await readHitContent(hit, masked, frontEnd);
      this.contents.set(hit, this.hasValues ? content : { row: content.row });
      if (gap) gaps.push(gap);
    }
    return mergeGaps(gaps);
  }

  /** Exports hits, and forgets all contents. */
  takeHits(hits: readonly SearchHit[]) {
    const exported = hits.map((hit) => exportHit(hit, this.contents.get(hit), this.call.frontEnd));
    this.contents.clear();
    return exported;
  }
}

/** The shortcut that prints the records of one place as lines. It serves a continued search without conditions or a mask. */
async function openPrinter<Link>(
  { observer, frontEnd, mask }: Call<Link>,
  { conditions }: Query,
  { cursor, values }: SearchInput,
  places: readonly Address[],
): Promise<RecordLines | undefined> {
  const { lineOutput }: PrintingFrontEnd<Link> = frontEnd;
  if (!lineOutput || cursor === undefined || mask || hasConditions(conditions) || !usesShortcuts()) return undefined;
  const hasRecords = places.length === 1 && places.every((place) => !findLevels(observer, place));
  if (!hasRecords) return undefined;
  const lines = await import("./record-lines");
  return new lines.RecordLines(lineOutput, (at) => `${frontEnd.toLink(at)}`, Boolean(values));
}

/** Prints the hits of a step, and returns the step without them. */
async function printStep<Link>(
  step: SearchStep,
  printer: RecordLines,
  exporter: HitExporter<Link>,
): Promise<SearchStep> {
  await printer.flush(exporter.takeHits(step.hits));
  // Like a caller of pages, it continues after a pause as long as that gives hits.
  const continues = step.state === "paused" && step.cursor !== undefined && printer.takeProgress();
  return { ...step, hits: [], state: continues ? "searching" : step.state };
}

/** The bytes of the whole values of a step's hits. */
const measureValues = ({ hitBytes, hits }: SearchStep): number =>
  hitBytes ?? hits.reduce((sum, { item }) => sum + (item.lazyValue?.size ?? item.value?.length ?? 0), 0);

const apiSearched = ({ what, from, to, of, problem }: SearchedRange, render: RenderText): ApiSearched => ({
  what,
  from: Number(from),
  to: Number(to),
  ...(of === undefined ? {} : { of: Number(of) }),
  ...(problem ? { problem: render(problem) } : {}),
});
