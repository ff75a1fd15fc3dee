import { type Address, findCommonPlace } from "./address";
import { listMappingAdvice } from "./address-mapping";
import type { Amount, Coverage, Gap } from "./contract/coverage";
import type { Missing } from "./contract/lag";
import type { SearchStep } from "./contract/search";
import { english, joinSentences, plural, render, size, type Text, text } from "./text";

/** Max distinct reasons that are kept. Each of a million records can fail for a reason of its own. */
const MAX_REASONS = 20;
const OTHER_REASONS = text("More data was skipped for other reasons.");

export const gap = (why: Text, amount?: Amount): Gap => ({ why, state: "final", ...(amount && { amount }) });

export const placeGap = (place: Address, why: Text, amount?: Amount): Gap => ({ ...gap(why, amount), place });

export const missingGap = ({ what, why }: Missing): Gap => gap(text("{0}: {1}", what, why));

/** The gap of a search or analysis whose next step continues it. */
export const IN_PROGRESS: Gap = { why: text("Reading is still in progress."), state: "scanning" };

export const coverageOf = (read: number, ...gaps: readonly (Gap | undefined)[]): Coverage => ({
  read,
  gaps: mergeGaps(gaps.filter((one) => one !== undefined)),
});

export const isComplete = ({ gaps }: Coverage): boolean => gaps.length === 0;

/** The gap that further reading can close; one that closes by itself comes first. */
export const pendingGap = ({ gaps }: Coverage): Gap | undefined =>
  gaps.find(({ state }) => state === "scanning") ?? gaps.find(({ state }) => state === "resume");

/** The coverage of reads that do not overlap, such as successive pages. */
export function addCoverage(one: Coverage, other: Coverage): Coverage {
  const of = one.of === undefined || other.of === undefined ? {} : { of: one.of + other.of };
  const narrowed = (one.isNarrowed || other.isNarrowed) && { isNarrowed: true };
  return { ...coverageOf(one.read + other.read, ...one.gaps, ...other.gaps), ...of, ...narrowed };
}

const gapKey = ({ state, amount, why }: Gap): string => `${state} ${amount?.unit} ${render(why, english())}`;

/** The gaps of two reads of the same items. Of one reason, the larger amount counts: a sum would count items twice. */
export function uniteGaps(one: readonly Gap[], other: readonly Gap[]): readonly Gap[] {
  const united = new Map<string, Gap>();
  for (const next of [...one, ...other]) {
    const key = gapKey(next);
    const known = united.get(key);
    const isSmaller = known && (next.amount?.count ?? 0) < (known.amount?.count ?? 0);
    united.set(key, isSmaller ? widenPlace(known, next) : widenPlace(next, known));
  }
  return [...united.values()];
}

/** One gap per reason, with the amounts added up. The result is bounded, and no amount or state is lost. */
export function mergeGaps(gaps: readonly Gap[]): readonly Gap[] {
  if (gaps.length < 2) return gaps;
  const merged = new Map<string, Gap>();
  for (const given of gaps) {
    const isKept = merged.size < MAX_REASONS || given.state !== "final" || merged.has(gapKey(given));
    const named = isKept ? given : { ...given, why: OTHER_REASONS };
    const key = gapKey(named);
    const next = widenPlace(named, merged.get(key));
    const before = merged.get(key)?.amount?.count ?? 0;
    merged.set(key, next.amount ? { ...next, amount: { ...next.amount, count: before + next.amount.count } } : next);
  }
  return [...merged.values()];
}

/** A gap that also stands for another one has the place that contains both. */
function widenPlace(kept: Gap, other: Gap | undefined): Gap {
  if (!kept.place || !other) return kept;
  return { ...kept, place: other.place && findCommonPlace(kept.place, other.place) };
}

/** What a result lacks, apart from what is still being read. */
export function warningLines({ gaps }: Coverage): readonly Text[] {
  const lines = gaps.filter(({ state }) => state !== "scanning").map(gapText);
  return [...lines, ...listMappingAdvice(lines)];
}

/** The `warningLines` as one paragraph; undefined if there are none. */
export function coverageWarning(coverage: Coverage): Text | undefined {
  const sentences = warningLines(coverage);
  return sentences.length ? sentences.reduce(joinSentences) : undefined;
}

export const gapText = ({ why, amount }: Gap): Text => (amount ? text("{0} {1}", amountText(amount), why) : why);

function amountText({ count: value, unit }: Amount): Text {
  switch (unit) {
    case "records":
      return plural(value, "1 record was skipped.", "{0} records were skipped.");
    case "offsets":
      return plural(value, "1 offset was skipped.", "{0} offsets were skipped.");
    case "rows":
      return plural(value, "1 row was skipped.", "{0} rows were skipped.");
    case "keys":
      return plural(value, "1 key was skipped.", "{0} keys were skipped.");
    case "files":
      return plural(value, "1 file was skipped.", "{0} files were skipped.");
    case "folders":
      return plural(value, "1 folder was skipped.", "{0} folders were skipped.");
    case "items":
      return plural(value, "1 item was skipped.", "{0} items were skipped.");
    case "bytes":
      return text("Data skipped: {0}.", size(value));
  }
}

export type SearchStatus = Pick<SearchStep, "coverage" | "state" | "why" | "cursor">;

/**
 * Derives the state of a search step, so that no source decides for itself that it is complete.
 * @param follows true: the search waits for new data, which a final gap does not prevent
 */
export function searchStatus(coverage: Coverage, cursor: string | undefined, follows = false): SearchStatus {
  const why = coverageWarning(coverage);
  const status = { coverage, ...(why && { why }), ...(cursor !== undefined && { cursor }) };
  const pending = pendingGap(coverage);
  if (pending) return { ...status, state: pending.state === "scanning" ? "searching" : "paused" };
  if (follows) return { ...status, state: "atEnd" };
  return { ...status, state: isComplete(coverage) ? "complete" : "paused" };
}
