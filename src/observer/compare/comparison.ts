// A comparison of two places. It runs the parts that both sides have, one after the other, and joins their findings.
import type { Coverage, Gap } from "../../core/contract/coverage";
import { hasConditions } from "../../core/contract/search";
import { coverageOf, gap } from "../../core/coverage";
import { Failure } from "../../core/failure";
import { joinSentences, type Text, text } from "../../core/text";
import { compareSettings, compareTopics } from "../../features/compare/compare-settings";
import { awaitPair, bySize, type Difference, type Pair, placeGaps, SIDES } from "../../features/compare/difference";
import { joinHints } from "../../features/search/remarks";
import { compareItems } from "./compare-items";
import { findTraces, KeyComparison } from "./compare-keys";
import { type Selection, SetComparison } from "./compare-sets";
import { type PartComparison, SingleStep } from "./part";
import { assertComparable, findSharedParts, type Part, type Subject } from "./subject";

export interface ComparisonOptions {
  /** The most differences that are listed. */
  readonly limit: number;
  readonly selection?: Selection;
  /** Whether the values of a side may be read, although that leaves a trace. */
  allowTrace(subject: Subject, signal: AbortSignal): Promise<boolean>;
  /** How the reader can allow that. */
  readonly traceFix?: Text;
}

export interface ComparisonResult {
  /** The largest first. */
  readonly differences: readonly Difference[];
  /** The number of all differences, including those beyond the limit. */
  readonly total: number;
  /** Sentences that say what was compared, and what was not. */
  readonly compared: readonly Text[];
  /** A pause is no gap in it. */
  readonly coverage: Coverage;
  readonly hint?: Text;
}

const EVERYTHING: Selection = { conditions: {}, source: {} };

export class Comparison {
  private constructor(
    private readonly parts: readonly PartComparison[],
    private readonly limit: number,
    /** The gaps for values that may not be read. */
    readonly refused: readonly Gap[],
  ) {}

  /** Rejects with a `Failure` if the two have nothing to compare. */
  static async prepare(subjects: Pair<Subject>, options: ComparisonOptions, signal: AbortSignal): Promise<Comparison> {
    const { limit, selection = EVERYTHING, traceFix } = options;
    assertComparable(subjects);
    const shared = findSharedParts(subjects);
    checkSelection(shared, subjects, selection);
    const traces = await findTraces(subjects, signal);
    const allowTrace = await awaitPair(subjects, (subject) => options.allowTrace(subject, signal));
    const refused = SIDES.flatMap((side) => {
      const trace = allowTrace[side] ? undefined : traces[side];
      const sentences = trace && [text("Values were not compared."), trace, traceFix ?? []].flat();
      return sentences ? placeGaps(side, [gap(sentences.reduce(joinSentences))]) : [];
    });
    const readsValues = refused.length === 0;
    const comparesRows = shared.includes("rows");
    const readSettings = (inner: AbortSignal) => awaitPair(subjects, (subject) => listSettings(subject, inner));
    const create: Record<Part, () => PartComparison | undefined> = {
      topics: () => new SingleStep(async (inner) => compareTopics(await readSettings(inner), limit)),
      settings: () => new SingleStep(async (inner) => compareSettings(await readSettings(inner))),
      keys: () => new KeyComparison(subjects, { limit, readsValues }),
      value: () => new SingleStep((inner) => compareItems(subjects, limit, inner)),
      // Reading the fields counts the rows.
      rows: () => undefined,
      fields: () => (readsValues ? new SetComparison(subjects, { selection, allowTrace, comparesRows }) : undefined),
    };
    const parts = shared.flatMap((part) => create[part]() ?? []);
    return new Comparison(parts, limit, refused);
  }

  get isDone(): boolean {
    return this.parts.every((part) => part.isDone);
  }

  /** The items of both sides that were read. Keys count once, although they are read again for their fields. */
  get read(): number {
    return Math.max(0, ...this.parts.map(({ read }) => read));
  }

  /** See `PartComparison.step`. */
  async step(endsAt: number, signal: AbortSignal): Promise<void> {
    for (const part of this.parts) {
      if (part.isDone) continue;
      await part.step(endsAt, signal);
      if (!part.isDone || performance.now() >= endsAt) return;
    }
  }

  report(): ComparisonResult {
    const all = this.parts.map((part) => part.report());
    const differences = all.flatMap((findings) => findings.differences).sort(bySize);
    return {
      differences: differences.slice(0, this.limit),
      total: all.reduce((sum, { unlisted = 0 }) => sum + unlisted, differences.length),
      compared: all.flatMap(({ compared }) => compared),
      coverage: coverageOf(this.read, ...this.refused, ...all.flatMap(({ gaps }) => gaps)),
      hint: joinHints(all.flatMap(({ hints = [] }) => hints)),
    };
  }
}

/** A pattern in the address selects among the topics. */
async function listSettings({ observer, address, paths }: Subject, signal: AbortSignal) {
  const list = await observer.readSettings(address, signal);
  return paths ? { ...list, places: list.places.filter(({ name }) => paths([name], false)) } : list;
}

/** A condition or range that a part would ignore must not pass for one that was applied. */
function checkSelection(parts: readonly Part[], subjects: Pair<Subject>, { conditions, source }: Selection): void {
  const hasRange = Boolean(source.from ?? source.to);
  if (hasRange && SIDES.some((side) => !["topic", "records", "stream"].includes(subjects[side].kind)))
    throw new Failure({
      code: "invalid",
      what: text("A range selects only among the records of topics and the entries of streams."),
      fix: text("For rows, use a condition on their time."),
    });
  if (hasConditions(conditions) && (!parts.includes("fields") || parts.includes("keys")))
    throw new Failure({
      code: "invalid",
      what: text("A condition selects only among records, entries and rows."),
      fix: text("To select keys or topics by their names, put a pattern into both addresses."),
    });
}
