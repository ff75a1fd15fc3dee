import { type Address, formatAddress } from "../../../core/address";
import type { Gap } from "../../../core/contract/coverage";
import type { EditSource } from "../../../core/contract/edit";
import type { MatchEdit, MatchTest } from "../../../core/contract/match-edits";
import { gapText } from "../../../core/coverage";
import { Failure } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import { compileFilter } from "../../../features/search/filter";
import type { Observer } from "../../../observer/observer";
import { findHits } from "../../../observer/transfer/export-items";

/** Max targets of one edit, since nobody reviews a longer list. */
const MAX_TARGETS = 100_000;
const MAX_SHOWN_GAPS = 3;

export interface EditedMatches extends Pick<MatchEdit, "accepts"> {
  readonly place: Address;
  readonly isKeyTable?: boolean;
  /** Absent: the search has no condition. */
  readonly test?: MatchTest;
  /** True: the user has let the search read values, although that leaves a trace. */
  readonly allowTrace?: boolean;
  /** The checked matches, or with `takesAll` those that are loaded. */
  readonly rows: readonly Address[];
  readonly takesAll: boolean;
  /** Names the search in the confirmation. */
  readonly summary?: Text;
  /** Called after the edit has run, whatever its outcome. */
  readonly readAgain?: () => void;
}

/**
 * The edits of a search's matches, which ignore the targets that they are given. A plan for all matches searches to the
 * end, and applies to exactly what it has found.
 */
export function editMatches(observer: Observer, matches: EditedMatches): EditSource {
  const { place, rows, takesAll, summary } = matches;
  // Every name matches this pattern, so no value is read.
  const test = matches.test ?? { filter: compileFilter({ keyPattern: "*" }), readsValues: false };
  const openSource = (signal: AbortSignal) =>
    observer.withEdits(place, signal, async (edits) => edits.ifMatching?.(test) ?? edits);
  return {
    form: async (id, _, signal) => (await openSource(signal)).form(id, rows, signal),
    async plan(id, _, answers, signal) {
      const gaps: Gap[] = [];
      const targets = takesAll ? await findAll(observer, matches, test, gaps, signal) : rows;
      const reasons = gaps.slice(0, MAX_SHOWN_GAPS).map(gapText);
      if (!targets.length) throw new Failure({ code: "notFound", what: text("Nothing matches."), why: reasons[0] });
      const plan = await (await openSource(signal)).plan(id, targets, answers, signal);
      const incomplete = gaps.length ? [text("The search is incomplete, so other matches may remain.")] : [];
      return {
        ...plan,
        apply: (...run) => plan.apply(...run).finally(matches.readAgain),
        summary,
        warnings: [...incomplete, ...reasons, ...(plan.warnings ?? [])],
      };
    },
  };
}

async function findAll(
  observer: Observer,
  { place, isKeyTable, allowTrace, accepts }: EditedMatches,
  { filter, readsValues }: MatchTest,
  gaps: Gap[],
  signal: AbortSignal,
): Promise<readonly Address[]> {
  // A table of keys tests their facts without reading values. Other searches need consent for that, like the panel's.
  const isListed = filter.readsOnlyKeys && !filter.matchesName && isKeyTable;
  const search = {
    filter,
    allowTrace: (readsValues || !isListed) && (allowTrace || observer.allowsTrace(place)),
    ...(isListed && { keyTable: { sharesScan: false } }),
  };
  const found = new Map<string, Address>();
  for await (const hits of findHits(observer, [place], search, gaps, signal)) {
    for (const { address } of hits) if (accepts(address)) found.set(formatAddress(address), address);
    if (found.size > MAX_TARGETS)
      throw new Failure({
        code: "tooLarge",
        what: text("There are more than {0} matches.", count(MAX_TARGETS)),
        fix: text("Narrow the search to change them in batches."),
      });
  }
  return [...found.values()];
}
