import type { Address } from "../../core/address";
import type { Coverage } from "../../core/contract/coverage";
import type { ReadSource } from "../../core/contract/read-source";
import type { SearchRequest, SearchSink, SearchStep } from "../../core/contract/search";
import { Failure } from "../../core/failure";
import { type Text, text } from "../../core/text";
import { DecodeError } from "../../decoders/budget";
import type { Table } from "../../decoders/table";
import type { Counter } from "../../features/count/counter";
import type { Mask } from "../../features/masking/mask";
import { MaskedSearch } from "../../features/masking/mask-search";
import { countRows } from "../../tables/count/count-rows";
import { textFilter } from "../../tables/row-filter";
import { maskAt } from "../masking/mask-at";
import type { Observer } from "../observer";
import { openQueriedTable, type ReadListeners, reportReading } from "../search/queried-table";
import { allowsRows, type Query } from "../search/query";
import { checkCountedRange } from "../search/ranges";

export interface CountRequest extends Pick<SearchRequest, "allowTrace" | "screen">, ReadListeners {
  readonly query: Query;
  /** see `RowCountOptions` */
  readonly endsAt: number;
}

export interface CountedPlace {
  readonly coverage: Coverage;
  readonly origin?: ReadSource;
  /** of a table: the fields of the query that no row has */
  readonly hint?: Text;
  /** Counts on after the time has run out. Its coverage includes this one. */
  resume?(endsAt: number, signal: AbortSignal): Promise<CountedPlace>;
}

/** Counts everything at an address: the rows of a data file or directory, and otherwise the items that a search reads. */
export async function countPlace(
  observer: Observer,
  address: Address,
  counter: Counter,
  request: CountRequest,
  signal: AbortSignal,
  mask?: Mask,
): Promise<CountedPlace> {
  const { query, endsAt } = request;
  checkCountedRange(observer.connection(address), query.source);
  const { by, measure } = counter.query;
  const counted = measure === undefined ? by : [...by, measure];
  const masked = mask && new MaskedSearch((at) => maskAt(observer, mask, at), address, counter.conditions, counted);
  if (!(await hasRows(observer, address, query, signal)))
    return countItems(observer, address, counter, request, signal, masked);
  try {
    const { table, meter } = await openQueriedTable(observer, address, query, signal, mask);
    let hint: Text | undefined;
    const onHint = (given: Text) => {
      hint = given;
    };
    const filter = query.cellPattern === undefined ? undefined : textFilter(query.cellPattern);
    const report = reportReading(meter, request);
    const onProgress = request.onProgress && (({ read }: Coverage, narrowed: Table) => report(narrowed, read));
    return { coverage: await countRows(table, counter, signal, { filter, endsAt, onProgress, onHint }), hint };
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new Failure({ code: "invalid", what: text("There are no rows to count."), why: error.why });
  }
}

/** Whether the items of a query are the rows of a table. The places of a profile have not been looked up yet. */
export const hasRows = async (observer: Observer, address: Address, query: Query, signal: AbortSignal) =>
  query.item
    ? query.isTable
    : allowsRows(query) && address.path.length > 0 && (await observer.isTabular(address, signal));

async function countItems(
  observer: Observer,
  address: Address,
  counter: Counter,
  request: CountRequest,
  signal: AbortSignal,
  masked: MaskedSearch | undefined,
): Promise<CountedPlace> {
  const { readsContents, paths, storedPaths, uses } = counter;
  const filter = (await masked?.wrap(counter.filter)) ?? counter.filter;
  // A source keeps its progress by the sink, and two connections may have topics of the same name.
  const sink: SearchSink = masked
    ? masked.wrapSink(counter, observer.disclosure(address)?.keyDepth === undefined)
    : {
        readsContents,
        paths,
        storedPaths,
        uses,
        prepare: (item) => counter.prepare(item),
        addProjected: counter.addProjected,
      };
  return fillSink(observer, address, { filter, sink }, request, signal);
}

/** Runs a search into a sink. One that pauses is continued until it makes no progress, as with a broker that is down. */
export function fillSink(
  observer: Observer,
  address: Address,
  { filter, sink }: Pick<SearchRequest, "filter" | "sink">,
  request: CountRequest,
  signal: AbortSignal,
): Promise<CountedPlace> {
  const { query, allowTrace, screen } = request;
  const search = { ...query.source, allowTrace, screen, filter, sink, order: "oldest", limit: 1 } as const;
  let paused: SearchStep | undefined;
  let origin: ReadSource | undefined;
  let cursor: string | undefined;
  const resume = async (endsAt: number, inner: AbortSignal): Promise<CountedPlace> => {
    for (;;) {
      const step = await observer.searchStep(address, { ...search, cursor }, inner);
      request.onProgress?.(step.progress);
      if (step.origin?.isReplica) origin = step.origin;
      const isStuck = step.state === "paused" && paused !== undefined && step.coverage.read === paused.coverage.read;
      if (step.cursor === undefined || isStuck) return { coverage: step.coverage, origin };
      if (step.state === "paused") paused = step;
      cursor = step.cursor;
      if (performance.now() < endsAt) continue;
      const gaps = step.coverage.gaps.filter(({ state }) => state !== "scanning");
      return { coverage: { ...step.coverage, gaps }, origin, resume };
    }
  };
  return resume(request.endsAt, signal);
}
