import { isDeepStrictEqual } from "node:util";
import type { ApiChange, ApiChanges, ApiMark, ChangesOptions } from "../../api";
import { type Address, containsAddress, formatAddress, parseAddress, root } from "../../core/address";
import { BoundedMap } from "../../core/collections/bounded-map";
import { getOrCreate } from "../../core/collections/group-by";
import type { ItemState } from "../../core/contract/changes";
import type { Gap } from "../../core/contract/coverage";
import { coverageOf, mergeGaps } from "../../core/coverage";
import { TimeSlice } from "../../core/deadline";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { MAX_CHANGES } from "../../features/changes/change";
import { isLong } from "../../features/changes/examples";
import type { Mark } from "../../features/changes/mark";
import { listMarkedPlaces } from "../changes/marked-places";
import { takeMark } from "../changes/take-mark";
import { cacheDecoders } from "../decoding/cached-decoders";
import { admitAddress, assertWholeLevels } from "../masking/admit-names";
import type { Observer } from "../observer";
import { type Call, listenForLimit } from "./call";
import { apiCoverage } from "./completeness";
import { decideTrace } from "./decide-trace";
import { exportAbridged } from "./export-abridged";
import { exportChange } from "./export-change";
import { exportSummary, type SummarizedReport, summarizeReport } from "./export-summary";
import { InvalidOption } from "./input";

/**
 * The most marks that are kept, and the most items in all of them. Programs cannot release a mark, so the oldest are
 * dropped.
 */
const MAX_MARKS = 16;
const MAX_ITEMS = 4_000_000;
/** The most comparisons that are kept for cursors to continue. */
const MAX_REPORTS = 16;
/**
 * The size of a part for `takeChanges`, and what each change adds to its values. Small parts are cheap for the garbage
 * collector.
 */
const [PART_BYTES, CHANGE_BYTES] = [64 * 1024, 100];

/** The marks of one observer by their IDs, and its reports by the beginning of their cursors. The oldest come first. */
interface Kept {
  readonly marks: Map<string, Mark>;
  readonly reports: Map<string, SummarizedReport>;
  comparisons: number;
}

const keptByObserver = new WeakMap<Observer, Kept>();
const markedAddresses = new WeakMap<Mark, Address>();

const getKept = (observer: Observer): Kept =>
  getOrCreate(keptByObserver, observer, () => ({
    marks: new BoundedMap<string, Mark>(MAX_MARKS, { maxWeight: MAX_ITEMS, weigh: ({ coverage }) => coverage.read }),
    reports: new BoundedMap<string, SummarizedReport>(MAX_REPORTS, {
      maxWeight: MAX_CHANGES,
      weigh: (report) => report.changes.length,
    }),
    comparisons: 0,
  }));

export async function mark(
  { observer, address, signal, screen, frontEnd, render }: Call,
  { allowTrace }: { readonly allowTrace?: boolean },
): Promise<ApiMark> {
  const places = listMarkedPlaces(observer, address);
  const taken = await takeMark(
    observer,
    screen?.confine(places) ?? places,
    {
      allowTrace: (place) => decideTrace({ observer, frontEnd, signal }, place, allowTrace),
      onLimit: listenForLimit({ frontEnd, render }),
    },
    signal,
  );
  markedAddresses.set(taken, address);
  getKept(observer).marks.set(taken.id, taken);
  return {
    id: taken.id,
    takenAt: taken.takenAt,
    ...apiCoverage(screen?.screenCoverage(taken.coverage) ?? taken.coverage, render),
  };
}

function findMark(observer: Observer, id: string): Mark {
  const taken = getKept(observer).marks.get(id);
  if (taken) return taken;
  const fix = text("Marks stay in memory, and only the last {0} are kept. Take a new mark.", MAX_MARKS);
  throw new Failure({ code: "notFound", what: text("There is no mark with the ID “{0}”.", id), fix });
}

/** The ID of the last mark that was taken at an address, or else at one that contains it. */
export function findLastMarkId(observer: Observer, address: Address): string | undefined {
  const covers = (outer: Address, inner: Address) =>
    outer.connection ? containsAddress(outer, inner) : outer.profile === inner.profile;
  const ids = [...getKept(observer).marks.keys()].filter((id) => covers(findMarkedAddress(observer, id), address));
  return ids.findLast((id) => covers(address, findMarkedAddress(observer, id))) ?? ids.at(-1);
}

/** The address at which a mark was taken. */
export const findMarkedAddress = (observer: Observer, id: string): Address =>
  markedAddresses.get(findMark(observer, id)) ?? root("", "");

interface ChangesInput extends Pick<ChangesOptions, "cursor" | "within" | "brief" | "ended"> {
  readonly id: string;
  readonly limit: number;
}

/** One page of the changes since a mark. A cursor continues the same comparison, so pages never overlap. */
export async function changes<Link>(
  call: Call<Link>,
  { id, cursor, limit, brief = false, ...options }: ChangesInput,
): Promise<ApiChanges<Link>> {
  const { observer, signal, screen, frontEnd } = call;
  const kept = getKept(observer);
  const taken = findMark(observer, id);
  // The mark may be a program's, or older than the profile's settings.
  if (screen && !isDeepStrictEqual(screen.confine(taken.places), taken.places))
    throw new Failure({
      code: "forbidden",
      what: text("Agents stay in the database that the connection's URL names."),
      fix: text("Take a new mark."),
    });
  const { number, report, first } =
    cursor === undefined
      ? { number: ++kept.comparisons, report: await compare(call, taken, options), first: 0 }
      : resume(kept, id, cursor);
  const isAbridged = frontEnd.takeAbridged !== undefined && isLong(report, report.grouped);
  const hasMore = !isAbridged && first + limit < report.changes.length;
  if (hasMore) kept.reports.set(`${id} ${number}`, report);
  const page: ApiChange<Link>[] = [];
  const gaps: Gap[] = [];
  const slice = new TimeSlice();
  const listed = isAbridged ? [] : report.changes.slice(first, first + limit);
  await screen?.prepare(
    listed.map(({ address }) => address),
    signal,
  );
  const context = {
    mark: taken,
    decoders: cacheDecoders(observer),
    comparedAt: report.comparedAt,
    isBrief: brief,
    gaps,
  };
  const summary = await exportSummary(call, report);
  let bytes = 0;
  for (const change of listed) {
    if (!frontEnd.takeChanges && slice.isOver) await slice.next(signal);
    const queue = report.grouped.folded.get(change);
    const exported = await exportChange(call, change, context);
    page.push(queue ? { ...exported, jobQueue: queue.id } : exported);
    if (!frontEnd.takeChanges) continue;
    bytes += CHANGE_BYTES + measureValue(change.before) + measureValue(change.after);
    if (bytes < PART_BYTES) continue;
    bytes = 0;
    gaps.push(...mergeGaps(gaps.splice(0)));
    await frontEnd.takeChanges(page.splice(0), summary);
  }
  if (isAbridged) await frontEnd.takeAbridged?.(await exportAbridged(call, report, context), summary);
  else await frontEnd.takeChanges?.(page.splice(0), summary);
  const coverage = coverageOf(report.coverage.read, ...report.coverage.gaps, ...mergeGaps(gaps));
  return {
    changes: page,
    ...summary,
    ...apiCoverage(screen?.screenCoverage(coverage) ?? coverage, call.render),
    ...(hasMore && { cursor: `${number}:${first + limit}` }),
  };
}

const measureValue = (state: ItemState | undefined): number => state?.value?.length ?? state?.size ?? 0;

async function compare(
  call: Call,
  taken: Mark,
  { within, ended }: Pick<ChangesInput, "within" | "ended">,
): Promise<SummarizedReport> {
  const { observer, signal, mask, frontEnd } = call;
  const place = within === undefined ? undefined : await resolveWithin(call, taken, within);
  // A run under another mask would differ in the fields that only one of them hides.
  const agents = observer.profiles.byId(taken.places[0]?.profile ?? "")?.agents;
  const shapes = mask ? { mask, runName: `agent ${JSON.stringify(agents)}` } : frontEnd.chooseBaseline && {};
  const whole = await taken.compare({ hasEnded: ended, onLimit: listenForLimit(call), shapes }, signal);
  const report = place ? taken.narrow(whole, place) : whole;
  return summarizeReport(call, taken, report);
}

/** Resolves the option `within`. A place that was not marked is refused, since "no changes" would be untrue. */
async function resolveWithin({ screen, signal }: Call, { places }: Mark, within: string): Promise<Address> {
  const written = parseAddress(within);
  if (!written) throw new InvalidOption("within must be the cluster:// address of a connection, or of a place in it");
  const given = screen ? admitAddress(written, screen.mask) : written;
  if (screen) assertWholeLevels(given, screen.mask);
  if (places.some((one) => containsAddress(one, given) || containsAddress(given, one)))
    return (await screen?.admit(given, signal)) ?? given;
  throw new Failure({
    code: "notFound",
    what: text("The mark does not cover {0}.", within),
    fix: text("Use an address in {0}.", places.map(formatAddress).join(", ")),
  });
}

function resume({ reports }: Kept, id: string, cursor: string) {
  const [, number, first] = /^(\d+):(\d+)$/.exec(cursor) ?? [];
  const report = reports.get(`${id} ${number}`);
  if (report) return { number: Number(number), report, first: Number(first) };
  const what = text("This cursor is invalid or has expired.");
  throw new Failure({ code: "invalid", what, fix: text("Request the changes again without a cursor.") });
}
