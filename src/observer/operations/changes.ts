import type { ApiChange, ApiChangeFinding, ApiChanges, ApiChangeWarning, ApiMark } from "../../api";
import { type Address, formatAddress } from "../../core/address";
import type { Gap } from "../../core/contract/coverage";
import { coverageOf, gap } from "../../core/coverage";
import { TimeSlice } from "../../core/deadline";
import { Failure, formatReason, isFailure, orFailure } from "../../core/failure";
import { getOrCreate } from "../../core/group-by";
import { english, render, text } from "../../core/text";
import type { Change, Side } from "../../features/changes/change";
import { MAX_CHANGES } from "../../features/changes/copy";
import type { JudgedFinding, JudgedReport } from "../../features/changes/judge";
import { WITHHELD } from "../../features/masking/mask";
import { PARTLY_WITHHELD } from "../../features/masking/mask-value";
import { CHANGE_RULES } from "../../features/rules/catalog";
import { listMarkedLocations } from "../changes/locations";
import type { Mark } from "../changes/mark";
import { takeMark } from "../changes/take-mark";
import { maskAt } from "../masking/mask-at";
import { screenFinding, screenNote } from "../masking/screen-changes";
import type { Observer } from "../observer";
import { type Call, chooseExport } from "./call";
import { apiCoverage } from "./completeness";
import { exportedValue } from "./decode-value";
import { exactJson } from "./exact-json";

/** Programs cannot release a mark, so only the last ones are kept: this many, with at most this many items. */
const MAX_MARKS = 16;
const MAX_ITEMS = 4_000_000;
/** The same for the comparisons that cursors can continue. */
const MAX_REPORTS = 16;

/** The marks of one observer by their IDs, and its reports by the beginning of their cursors. The oldest come first. */
interface Kept {
  readonly marks: Map<string, Mark>;
  readonly reports: Map<string, JudgedReport>;
  comparisons: number;
}

const keptByObserver = new WeakMap<Observer, Kept>();
const markedAddresses = new WeakMap<Mark, Address>();

const getKept = (observer: Observer): Kept =>
  getOrCreate(keptByObserver, observer, () => ({ marks: new Map(), reports: new Map(), comparisons: 0 }));

function dropOldest<T>(kept: Map<string, T>, maxCount: number, maxSize: number, measure: (value: T) => number): void {
  let size = [...kept.values()].reduce((sum, value) => sum + measure(value), 0);
  for (const [key, value] of kept) {
    if (kept.size === 1 || (kept.size <= maxCount && size <= maxSize)) return;
    kept.delete(key);
    size -= measure(value);
  }
}

export async function mark(
  { observer, address, signal, screen }: Call,
  { allowTrace }: { readonly allowTrace?: boolean },
): Promise<ApiMark> {
  const taken = await takeMark(
    observer,
    listMarkedLocations(observer, address),
    { allowTrace: (location) => observer.decideTrace(location, allowTrace) },
    signal,
  );
  markedAddresses.set(taken, address);
  dropOldest(getKept(observer).marks.set(taken.id, taken), MAX_MARKS, MAX_ITEMS, ({ coverage }) => coverage.read);
  return {
    id: taken.id,
    takenAt: taken.takenAt,
    ...apiCoverage(screen?.screenCoverage(taken.coverage) ?? taken.coverage),
  };
}

function findMark(observer: Observer, id: string): Mark {
  const taken = getKept(observer).marks.get(id);
  if (taken) return taken;
  const fix = text("Marks stay in memory, and only the last {0} are kept. Take a new mark.", MAX_MARKS);
  throw new Failure({ code: "notFound", what: text("There is no mark with the ID “{0}”.", id), fix });
}

/** The ID of the profile in which a mark was taken. */
export const findMarkedProfile = (observer: Observer, id: string): string =>
  markedAddresses.get(findMark(observer, id))?.profile ?? "";

/** The ID of the last mark that was taken at an address, or else at one that contains it. */
export function findLastMarkId(observer: Observer, address: Address): string | undefined {
  const toPrefix = (one: Address) => formatAddress(one).replace(/\/?$/, "/");
  const wanted = toPrefix(address);
  const marks = [...getKept(observer).marks.values()].flatMap((taken) => {
    const marked = markedAddresses.get(taken);
    return marked ? [{ id: taken.id, prefix: toPrefix(marked) }] : [];
  });
  const exact = marks.findLast(({ prefix }) => prefix === wanted);
  return (exact ?? marks.findLast(({ prefix }) => wanted.startsWith(prefix)))?.id;
}

/** One page of the changes since a mark. A cursor continues the same comparison, so pages never overlap. */
export async function changes<Link>(
  call: Call<Link>,
  { id, cursor, limit }: { readonly id: string; readonly cursor?: string; readonly limit: number },
): Promise<ApiChanges<Link>> {
  const { observer, signal, screen } = call;
  const kept = getKept(observer);
  const taken = findMark(observer, id);
  const { number, report, first } =
    cursor === undefined
      ? { number: ++kept.comparisons, report: await taken.compare({}, signal), first: 0 }
      : resume(kept, id, cursor);
  const hasMore = first + limit < report.changes.length;
  if (hasMore)
    dropOldest(kept.reports.set(`${id} ${number}`, report), MAX_REPORTS, MAX_CHANGES, (one) => one.changes.length);
  const page: ApiChange<Link>[] = [];
  const gaps: Gap[] = [];
  const slice = new TimeSlice();
  const listed = report.changes.slice(first, first + limit);
  await screen?.prepare(
    [...listed.map(({ address }) => address), ...report.findings.flatMap(({ addresses }) => addresses)],
    signal,
  );
  for (const change of listed) {
    if (slice.isOver) await slice.next(signal);
    page.push(await exportChange(call, taken, change, gaps));
  }
  const locale = english();
  const coverage = coverageOf(report.coverage.read, ...report.coverage.gaps, ...gaps);
  const unchecked = coverageOf(0, ...report.unchecked);
  const hint = report.settingProblems.map((problem) => render(problem, locale)).join("\n");
  return {
    changes: page,
    total: report.changes.length,
    findings: report.findings
      .filter(({ isWarning }) => !isWarning)
      .map((one) => exportFinding(call, one) as ApiChangeFinding<Link>),
    warnings: report.findings.filter(({ isWarning }) => isWarning).map((one) => exportFinding(call, one)),
    ignored: report.ignored,
    checked: report.checked,
    unchecked: (screen?.screenCoverage(unchecked) ?? unchecked).gaps.map(({ why }) => render(why, locale)),
    ...(hint && { hint }),
    ...apiCoverage(screen?.screenCoverage(coverage) ?? coverage),
    ...(hasMore && { cursor: `${number}:${first + limit}` }),
  };
}

function exportFinding<Link>({ frontEnd, screen }: Call<Link>, finding: JudgedFinding): ApiChangeWarning<Link> {
  const { rule, severity, addresses } = finding;
  const { subject, text: sentence } = screen ? screenFinding(screen, finding) : finding;
  const locale = english();
  return {
    rule,
    severity,
    subject,
    text: render(sentence, locale),
    fix: render(CHANGE_RULES[rule].fix, locale),
    uris: addresses.map((address) => frontEnd.toLink(address)),
  };
}

function resume({ reports }: Kept, id: string, cursor: string) {
  const [, number, first] = /^(\d+):(\d+)$/.exec(cursor) ?? [];
  const report = reports.get(`${id} ${number}`);
  if (report) return { number: Number(number), report, first: Number(first) };
  const what = text("This cursor is invalid or has expired.");
  throw new Failure({ code: "invalid", what, fix: text("Request the changes again without a cursor.") });
}

/** @param gaps takes the reasons for values that could not be read */
async function exportChange<Link>(
  { observer, frontEnd, signal, mask }: Call<Link>,
  taken: Mark,
  change: Change,
  gaps: Gap[],
): Promise<ApiChange<Link>> {
  const { address, kind, isExpired } = change;
  const own = mask && maskAt(observer, mask, address);
  const decode = async (side: Side) => {
    const part = await taken.readDocument(change, side, signal);
    if (!part) return {};
    const decoder = (await observer.decoder(address, signal)) ?? observer.createDecoder(address.profile);
    return { [side]: (await exportedValue(part, undefined, decoder, signal, own, chooseExport(frontEnd))).value };
  };
  const sides = (["before", "after"] as const).filter((side) => change[side]);
  const values = await Promise.all(sides.map(decode)).catch(orFailure(signal));
  if (isFailure(values)) gaps.push(gap(formatReason(values), { count: 1, unit: "items" }));
  const decoded: Pick<ApiChange, Side> = isFailure(values) ? {} : Object.assign({}, ...values);
  if (mask && exactJson(decoded).includes(WITHHELD)) gaps.push(gap(PARTLY_WITHHELD, { count: 1, unit: "items" }));
  const note = mask ? screenNote(observer, change, decoded) : change.note;
  return {
    uri: frontEnd.toLink(address),
    kind,
    ...decoded,
    ...(sides.some((side) => !(side in decoded)) && { valueOmitted: true }),
    ...(note && { note: render(note, english()) }),
    ...(isExpired && { expired: true }),
  };
}
