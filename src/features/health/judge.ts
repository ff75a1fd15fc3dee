import type { Finding, HealthSample, Impact } from "../../core/contract/health";
import { inSlices } from "../../core/deadline";
import { text } from "../../core/text";
import { judgeBalance } from "./balance";
import { commonFindings } from "./findings";
import { findMachines, sharedMachineFindings } from "./machines";
import type { Health, HealthState } from "./snapshot";
import { pickSubjects, summarize } from "./summary";
import { computeTolerance, type Tolerance } from "./tolerance";

const SEVERITIES: readonly Finding["severity"][] = ["error", "warning", "info"];

/** Turns a sample into a verdict, in time linear to its size and in slices. */
export async function judgeHealth(sample: HealthSample, signal: AbortSignal): Promise<Health> {
  const machines = findMachines(sample.nodes);
  const failureUnit = machines.unit;
  const ofNodes = await inSlices(computeTolerance(sample.requirements), signal);
  const tolerance =
    failureUnit === "machine"
      ? await inSlices(computeTolerance(sample.requirements, machines.byNode), signal)
      : ofNodes;
  const shared =
    tolerance === ofNodes ? [] : sharedMachineFindings(sample.nodes, machines, ofNodes.stops, tolerance.stops);
  const balance = sample.balance.map(judgeBalance);
  const findings = [...commonFindings(sample, balance), ...sample.findings, ...shared].sort(
    (one, other) => SEVERITIES.indexOf(one.severity) - SEVERITIES.indexOf(other.severity),
  );
  const state = judgeState(sample, findings, tolerance);
  const tolerates = toleratedFailures(sample, state, tolerance);
  const nodes = sample.nodes.map((node) => ({ ...node, stops: pickSubjects(ofNodes.stops.get(node.id)) }));
  const critical = nodes.filter(({ stops }) => stops.total > 0).map(({ id }) => id);
  const hasUnnamed = ofNodes.stops.size > critical.length;
  const areAllKnown = !hasUnnamed && !sample.missing.some(({ hides }) => hides);
  const isSingleNode = nodes.length === 1 && areAllKnown;
  const hasOneNodePerRole = sample.hasOneNodePerRole === true && areAllKnown;
  const setup = isSingleNode ? text("single node") : hasOneNodePerRole ? text("one node per role") : undefined;
  const noFailure = failureUnit === "machine" ? text("but no machine may fail") : text("but no node may fail");
  const noRedundancy = state === "available" && tolerates === 0 ? noFailure : undefined;
  const verdict = { state, tolerates, findings };
  return {
    takenAt: sample.takenAt,
    state,
    level: judgeLevel(state, findings, sample),
    tolerates,
    failureUnit,
    critical,
    isCriticalComplete: areAllKnown && !ofNodes.hasUncertainRisk,
    summary: summarize(
      { ...verdict, failureUnit: failureUnit === "node" ? undefined : failureUnit },
      tolerance,
      sample,
    ),
    headline: summarize({ ...verdict, failureUnit }, tolerance, sample, setup ?? noRedundancy),
    isSingleNode,
    hasOneNodePerRole,
    nodes,
    quorums: sample.quorums,
    findings,
    balance,
    missing: sample.missing,
  };
}

/** Derives the state. "Degraded" claims that everything works, so it needs as much evidence as "available". */
function judgeState({ missing }: HealthSample, findings: readonly Finding[], { min, max }: Tolerance): HealthState {
  if (max < 0 || hasImpact(findings, "unavailable")) return "unavailable";
  if (min < 0 || missing.some(({ hides }) => hides === "state")) return "unknown";
  return hasImpact(findings, "degraded") ? "degraded" : "available";
}

function judgeLevel(state: HealthState, findings: readonly Finding[], { nodes }: HealthSample): HealthState {
  if (state === "unknown" && hasImpact(findings, "degraded")) return "degraded";
  const isInDoubt = hasImpact(findings, "unconfirmed") || nodes.some(({ status }) => status === "unknown");
  return state === "available" && isInDoubt ? "unknown" : state;
}

const hasImpact = (findings: readonly Finding[], state: Impact["state"]): boolean =>
  findings.some(({ impact }) => impact?.state === state);

function toleratedFailures({ missing }: HealthSample, state: HealthState, { min, max }: Tolerance): number | undefined {
  if (state === "unavailable") return 0;
  if (state === "unknown") return undefined;
  // Missing information can only lower the number of tolerated failures, so 0 is certain.
  if (max === 0) return 0;
  const isKnown = min === max && Number.isFinite(max) && !missing.some(({ hides }) => hides);
  return isKnown ? max : undefined;
}
