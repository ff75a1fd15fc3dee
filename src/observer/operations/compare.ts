import type { ApiComparedDifference, ApiComparison } from "../../api";
import { coverageOf, gap } from "../../core/coverage";
import { checkQueryLength } from "../../core/input/query-length";
import { count, joinSentences, plural, text } from "../../core/text";
import { nameOption } from "../../core/wording/advice";
import {
  type Difference,
  describeDifference,
  type Pair,
  SIDES,
  type SideName,
} from "../../features/compare/difference";
import { Comparison } from "../compare/comparison";
import { findSubject, type Subject } from "../compare/subject";
import { type Call, chooseExport } from "./call";
import type { CompareInput } from "./compare-input";
import { addHints, apiCoverage } from "./completeness";
import { assertMayRead, decideTrace } from "./decide-trace";

/** A step ends after this time, so that the progress can be shown. */
const STEP_MS = 1_000;

const OUT_OF_TIME = gap(
  joinSentences(
    text("The comparison stopped at its time limit."),
    text("Narrow it with {0}, {1} or a longer prefix.", nameOption("from"), nameOption("expression")),
  ),
);

/** Compares the address of the call with a second one, which passes the same gate. */
export async function compare<Link>(call: Call<Link>, input: CompareInput): Promise<ApiComparison<Link>> {
  const endsAt = performance.now() + (call.frontEnd.maxSearchMs ?? Number.POSITIVE_INFINITY);
  checkQueryLength(input.expression);
  const a = await admit(call, "a");
  const { enter } = call;
  if (!enter) throw new Error("A comparison must be run by runOperation.");
  return enter(input.other as Link, async (other) => {
    const calls = { a: call, b: other };
    const subjects = { a, b: await admit(other, "b") };
    const { expression, timeZone, from, to, limit } = input;
    const options = {
      limit,
      selection: { conditions: { expression, timeZone }, source: { from, to } },
      allowTrace: (subject: Subject) => decideTrace(subject === a ? call : other, subject.address, input.allowTrace),
      traceFix: text("To compare them, add {0}.", nameOption("allowTrace", true)),
    };
    const comparison = await Comparison.prepare(subjects, options, call.signal);
    const { onProgress } = call.frontEnd;
    while (!comparison.isDone && performance.now() < endsAt) {
      await comparison.step(onProgress ? Math.min(endsAt, performance.now() + STEP_MS) : endsAt, call.signal);
      onProgress?.(call.render(text("Read {0} items", count(comparison.read))));
    }
    return exportResult(calls, subjects, comparison);
  });
}

async function admit(call: Call, side: SideName): Promise<Subject> {
  const { observer, address, keys, paths, mask, screen, signal } = call;
  const subject = await findSubject({ observer, address, keys, paths, mask, screen }, side, signal);
  if (subject.kind === "item") await assertMayRead(call);
  return subject;
}

function exportResult<Link>(
  calls: Pair<Call<Link>>,
  subjects: Pair<Subject>,
  comparison: Comparison,
): ApiComparison<Link> {
  const { render, screen } = calls.a;
  const { differences, total, compared, coverage, hint } = comparison.report();
  const all = coverageOf(coverage.read, comparison.isDone ? undefined : OUT_OF_TIME, ...coverage.gaps);
  const unlisted = total - differences.length;
  const result = {
    differences: differences.map((one) => exportDifference(calls, subjects, one)),
    total,
    compared: compared.map(render),
    ...apiCoverage(screen?.screenCoverage(all) ?? all, render),
  };
  const more = plural(
    unlisted,
    "1 smaller difference is not listed. For more, raise {1}.",
    "{0} smaller differences are not listed. For more, raise {1}.",
    nameOption("limit"),
  );
  return addHints(render, result, hint, unlisted > 0 && more);
}

function exportDifference<Link>(
  calls: Pair<Call<Link>>,
  subjects: Pair<Subject>,
  difference: Difference,
): ApiComparedDifference<Link> {
  const { kind, path, aspect, fields, isMasked } = difference;
  const toPlain = chooseExport(calls.a.frontEnd);
  const sides = SIDES.flatMap((side) => {
    const own = difference[side];
    if (!own) return [];
    const { value, address, condition } = own;
    const hasUri = kind === "item" || condition !== undefined;
    const exported = {
      ...(value !== undefined && { value: toPlain(value) }),
      ...(hasUri && { uri: calls[side].frontEnd.toLink(address ?? subjects[side].address) }),
      ...(condition !== undefined && { expression: condition }),
    };
    return [[side, exported] as const];
  });
  return {
    kind,
    path,
    aspect,
    text: calls.a.render(describeDifference(difference)),
    ...Object.fromEntries(sides),
    ...(fields && {
      fields: fields.map(({ path: inner, before, after, isMasked: isHidden }) => ({
        path: inner,
        ...(before !== undefined && !isHidden && { a: toPlain(before) }),
        ...(after !== undefined && !isHidden && { b: toPlain(after) }),
        ...(isHidden && { masked: true as const }),
      })),
    }),
    ...(isMasked && { masked: true as const }),
  };
}
