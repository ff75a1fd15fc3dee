import type { ApiField, ApiFields, ApiFieldsExample } from "../../api";
import type { Address } from "../../core/address";
import type { Coverage } from "../../core/contract/coverage";
import type { ReadSource } from "../../core/contract/read-source";
import type { ItemLocation } from "../../core/contract/search";
import { addCoverage, gap } from "../../core/coverage";
import { type Text, text } from "../../core/text";
import type { FieldSummary, FieldsSummary } from "../../features/fields/summary";
import { nameType, writeType } from "../../features/fields/types/write-type";
import type { CountedPlace } from "../count/count-place";
import { keepCount, takeCount } from "../count/paused-counts";
import { collectPlace } from "../fields/collect-place";
import { createCollector } from "../fields/create-collector";
import { listPlaces } from "../search/profile-places";
import type { Query } from "../search/query";
import { checkRangeOfRecord } from "../search/ranges";
import { isInKey, tryFind } from "../search/scope";
import { type Call, chooseExport, listenToRead } from "./call";
import { apiCoverage, apiOrigin } from "./completeness";
import { decideTrace } from "./decide-trace";
import type { FieldsInput } from "./query-input";
import { runQuery } from "./run-query";

const SO_FAR = gap(
  text("Reading stopped at its time limit. The cursor continues it, and its next answer replaces these figures."),
);

/** Only an agent's call has a time limit, and so a cursor. */
type PartialFields<Link> = ApiFields<Link> & { readonly cursor?: string };

/** Lists the fields of all items at an address. */
export async function listFields<Link>(call: Call<Link>, input: FieldsInput): Promise<ApiFields<Link>> {
  const { observer, address, frontEnd, mask, cursor, signal } = call;
  checkRangeOfRecord(observer, address, input);
  const endsAt = performance.now() + (frontEnd.maxSearchMs ?? Number.POSITIVE_INFINITY);
  if (mask && cursor !== undefined) return takeCount<PartialFields<Link>>(mask, cursor)(endsAt, signal);
  const entries = input.entries ?? (await holdsItems(call));
  return runQuery<ApiFields<Link>>(
    call,
    { ...input, entries },
    { hasRows: true, countMatches: ({ total }) => total },
    (query) => collectQuery(call, query, input, endsAt),
  );
}

/** Whether the address is one stream, list or set. The entries of a hash are its fields, so it is one item. */
async function holdsItems({ observer, address, signal }: Call): Promise<boolean> {
  const node = isInKey(observer, address) ? await tryFind(observer, address, signal) : undefined;
  return node?.offers?.includes("entries") === true && node.collectionType !== "hash";
}

async function collectQuery<Link>(
  call: Call<Link>,
  query: Query,
  { allowTrace, types }: FieldsInput,
  endsAt: number,
): Promise<PartialFields<Link>> {
  const { observer, address, frontEnd, mask, screen, render } = call;
  const collector = createCollector(query.conditions, mask);
  // An agent reads only some databases of a connection.
  const left = [...listPlaces(observer, address, screen)];
  let finished: Coverage = { read: 0, of: 0, gaps: [] };
  let origin: ReadSource | undefined;
  let hint: Text | undefined;
  let resume: CountedPlace["resume"];

  async function begin(place: Address, until: number, signal: AbortSignal): Promise<CountedPlace> {
    const mayTrace = await decideTrace({ observer, frontEnd, signal }, place, allowTrace);
    const request = { query, endsAt: until, allowTrace: mayTrace, ...listenToRead(call), screen };
    return collectPlace(observer, place, collector, request, signal, mask);
  }

  async function proceed(until: number, signal: AbortSignal): Promise<PartialFields<Link>> {
    for (let place = left[0]; place; place = left[0]) {
      const read = await (resume ? resume(until, signal) : begin(place, until, signal));
      const coverage = addCoverage(finished, screen?.screenCoverage(read.coverage) ?? read.coverage);
      origin ??= read.origin;
      hint = read.hint;
      resume = read.resume;
      if (resume) {
        const soFar = { ...coverage, of: left.length > 1 ? undefined : coverage.of, gaps: [SO_FAR, ...coverage.gaps] };
        return { ...(await report(soFar, signal)), cursor: keepCount(mask ?? observer, proceed) };
      }
      finished = coverage;
      left.shift();
    }
    return report(finished, signal);
  }

  async function report(coverage: Coverage, signal: AbortSignal): Promise<ApiFields<Link>> {
    const summary = collector.summarize();
    const examples = summary.fields.flatMap((field) => [...field.types, ...field.oddities]);
    await screen?.prepare(
      examples.flatMap(({ example }) => example?.address ?? []),
      signal,
    );
    return {
      ...exportSummary(summary, call),
      ...(types && { code: await writeType(summary.shape, types, nameType(screen?.hide(address) ?? address)) }),
      ...apiCoverage(coverage, render),
      ...(hint && { hint: render(hint) }),
      ...apiOrigin(origin),
    };
  }

  return proceed(endsAt, call.signal);
}

function exportSummary<Link>({ items, fields }: FieldsSummary, { address, frontEnd, render }: Call<Link>) {
  const exportValue = chooseExport(frontEnd);
  const exportExample = (example: ItemLocation = {}): ApiFieldsExample<Link> => ({
    example: frontEnd.toLink(example.address ?? address),
    ...(example.row !== undefined && { row: example.row }),
  });
  const exportField = ({ path, present, nulls, types, distinct, min, max, top }: FieldSummary): ApiField<Link> => ({
    path,
    present,
    nulls,
    types: types.map(({ type, count, example }) => ({ type, count, ...exportExample(example) })),
    ...((distinct.count > 0 || types.length === 0) && { distinct: distinct.count }),
    ...(min !== undefined && max !== undefined && { min: exportValue(min), max: exportValue(max) }),
    top: top.map(({ value, count }) => ({ value: exportValue(value), count })),
  });
  return {
    fields: fields.map(exportField),
    total: items,
    estimated: fields.flatMap(({ path, distinct }) => (distinct.isEstimate ? path : [])),
    oddities: fields.flatMap(({ path, oddities }) =>
      oddities.map(({ kind, text: sentence, example }) => ({
        kind,
        path,
        text: render(sentence),
        ...(example && exportExample(example)),
      })),
    ),
  };
}
