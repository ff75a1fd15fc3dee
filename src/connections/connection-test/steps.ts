import { formatSuggestion } from "../../core/address-mapping";
import type { Fact } from "../../core/contract/system";
import { endable, withDeadline } from "../../core/deadline";
import { asFailure, type FailureParts } from "../../core/failure";
import { textWithoutSecrets } from "../../core/secrets/known-secrets";
import type { AddressMapping, Text } from "../../core/text";
import type { ConnectionAccess } from "../access";

export interface Step {
  /** the same when the test is run again */
  readonly id: string;
  readonly title: Text;
  /** "skipped": there was no need for it, or a step before it failed */
  readonly state: "ok" | "warning" | "failed" | "skipped";
  /** milliseconds that it took */
  readonly ms: number;
  readonly facts: readonly Fact[];
  /** what is wrong, why, and what to do, unless all is well */
  readonly problem?: Pick<FailureParts, "what" | "why" | "fix">;
  /** the likeliest first */
  readonly fixes?: readonly FieldFix[];
}

/** A field of the profile that may fix the problem of a step. */
export interface FieldFix {
  readonly field: string;
  /** the value to use, if known: an entry for a map, `true` for a switch */
  readonly suggestion?: string | boolean;
}

export type Outcome = Pick<Step, "facts"> & Partial<Pick<Step, "state" | "problem" | "fixes">>;

export interface TestRun extends ConnectionAccess {
  /** milliseconds that a step may take */
  readonly ms: number;
  readonly signal: AbortSignal;
  /** called before each step */
  readonly begun: (step: Pick<Step, "id" | "title">) => void;
}

/** Runs one step with a deadline, measures its time, and turns its result or error into a `Step`. */
export async function runStep(
  { ms, signal, begun }: TestRun,
  { id, title, hasOwnDeadline }: Pick<Step, "id" | "title"> & { readonly hasOwnDeadline?: boolean },
  run: (signal: AbortSignal) => Promise<Outcome>,
  explain: (error: unknown) => Omit<Outcome, "facts"> = explainFailure,
): Promise<Step> {
  begun({ id, title });
  const begin = performance.now();
  const step = (outcome: Outcome): Step => ({
    id,
    title,
    state: outcome.problem ? "failed" : "ok",
    ms: performance.now() - begin,
    ...outcome,
    // Reports are copied into tickets.
    facts: outcome.facts.map(({ label, value }) => ({ label, value: textWithoutSecrets(value) })),
  });
  try {
    return step(
      await (hasOwnDeadline ? endable(title, signal, run, () => () => {}) : withDeadline(title, ms, signal, run)),
    );
  } catch (error) {
    if (signal.aborted) throw error;
    return step({ state: "failed", facts: [], ...explain(error) });
  }
}

export type Problem = Pick<Step, "problem" | "fixes">;

/** A failure in its own words, with the field that it names. */
export function explainFailure(error: unknown): Required<Problem> {
  const { what, why, fix, field, mapping } = asFailure(error);
  return { problem: { what, why, fix }, fixes: mapping ? [toMappingFix(mapping)] : buildFieldFixes(field) };
}

export const toMappingFix = (mapping: AddressMapping): FieldFix => ({
  field: mapping.field,
  suggestion: formatSuggestion(mapping),
});

/** Never suggests to switch TLS off: whoever answers in plain text may be an attacker who wants the login. */
export const buildFieldFixes = (...names: readonly (string | undefined)[]): readonly FieldFix[] =>
  [...new Set(names)].flatMap((field) => (field ? [{ field }] : []));
