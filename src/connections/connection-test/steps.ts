import { formatSuggestion } from "../../core/address-mapping";
import type { Fact } from "../../core/contract/fact";
import { endable, withDeadline } from "../../core/deadline";
import { asFailure, type FailureParts } from "../../core/failure";
import { textWithoutSecrets } from "../../core/secrets/known-secrets";
import type { AddressMapping, Text } from "../../core/text";
import type { ConnectionAccess } from "../access";

export interface Step {
  /** The step's ID, which stays the same when the test runs again. */
  readonly id: string;
  readonly title: Text;
  /** A step is "skipped" if it was not needed, or if an earlier step failed. */
  readonly state: "ok" | "warning" | "failed" | "skipped";
  /** The duration of the step in milliseconds. */
  readonly ms: number;
  readonly facts: readonly Fact[];
  /** What is wrong, why, and what to do. It is absent if the step found no problem. */
  readonly problem?: Pick<FailureParts, "what" | "why" | "fix">;
  /** The fields that may fix the problem, the likeliest first. */
  readonly fixes?: readonly FieldFix[];
}

/** A field of the profile that may fix the problem of a step. */
export interface FieldFix {
  readonly field: string;
  /** The value to use, if known: an entry for a map, `true` for a switch. */
  readonly suggestion?: string | boolean;
}

export type Outcome = Pick<Step, "facts"> & Partial<Pick<Step, "state" | "problem" | "fixes">>;

export interface TestRun extends ConnectionAccess {
  /** The milliseconds that a step may take. */
  readonly ms: number;
  readonly signal: AbortSignal;
  /** The callback that announces each step before it runs. */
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

/** Turns an error into the problem of a step, and suggests the field or address mapping that it names. */
export function explainFailure(error: unknown): Required<Problem> {
  const { what, why, fix, field, mapping } = asFailure(error);
  return { problem: { what, why, fix }, fixes: mapping ? [toMappingFix(mapping)] : buildFieldFixes(field) };
}

export const toMappingFix = (mapping: AddressMapping): FieldFix => ({
  field: mapping.field,
  suggestion: formatSuggestion(mapping),
});

/**
 * Lists fields to correct, without values. A fix must never suggest turning TLS off, since whoever responds in plain
 * text may be an attacker who wants the login.
 */
export const buildFieldFixes = (...names: readonly (string | undefined)[]): readonly FieldFix[] =>
  [...new Set(names)].flatMap((field) => (field ? [{ field }] : []));
