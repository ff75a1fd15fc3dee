import type { Finding, HealthSample, MissingHealth } from "../../../core/contract/health";
import { count, text } from "../../../core/text";
import { parseHost, withRest } from "../../kit/health";

export type SampleParts = Partial<Omit<HealthSample, "takenAt">>;

/** Of one rule, and of what is missing. */
const MAX_LISTED = 20;

export function assemble(takenAt: number, parts: readonly SampleParts[]): HealthSample {
  const findings = parts.flatMap(({ findings = [] }) => findings);
  return {
    takenAt,
    nodes: parts.flatMap(({ nodes = [] }) => nodes).map((node) => ({ host: parseHost(node.id), ...node })),
    quorums: parts.flatMap(({ quorums = [] }) => quorums),
    requirements: parts.flatMap(({ requirements = [] }) => requirements),
    findings: [...Map.groupBy(findings, ({ rule, severity }) => `${rule} ${severity}`).values()].flatMap(boundFindings),
    balance: parts.flatMap(({ balance = [] }) => balance),
    missing: [
      ...Map.groupBy(
        parts.flatMap(({ missing = [] }) => missing),
        ({ hides }) => hides,
      ).values(),
    ].flatMap(boundMissing),
  };
}

function boundFindings(all: readonly Finding[]): readonly Finding[] {
  return withRest(all, MAX_LISTED, (next, left) => ({
    ...next,
    text: text("Further findings of this rule: {0}.", count(left)),
  }));
}

function boundMissing(all: readonly MissingHealth[]): readonly MissingHealth[] {
  return withRest(all, MAX_LISTED, (next, left) => ({
    ...next,
    what: text("Further parts ({0})", count(left)),
    why: text("the first of them: {0}", next.why),
  }));
}
