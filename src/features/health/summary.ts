import type { Finding, HealthSample, Impact } from "../../core/contract/health";
import { count, type Text, text } from "../../core/text";
import type { FailureUnit, Health, Subjects } from "./snapshot";
import type { Tolerance } from "./tolerance";

/** Subjects that are kept for each node. */
const MAX_SUBJECTS = 10;

export function pickSubjects(all: ReadonlySet<Text> = new Set()): Subjects {
  const first: Text[] = [];
  for (const subject of all) if (first.push(subject) === MAX_SUBJECTS) break;
  return { first, total: all.size };
}

/**
 * The one line about a connection.
 * @param setup replaces the failure tolerance of a system that has no redundancy
 */
export function summarize(
  { state, tolerates, failureUnit, findings }: Pick<Health, "state" | "tolerates" | "failureUnit" | "findings">,
  tolerance: Tolerance,
  sample: HealthSample,
  setup?: Text,
): Text {
  const redundancy = setup ?? toleranceText(tolerates, failureUnit);
  switch (state) {
    case "unavailable": {
      const unmet = firstSubject(tolerance.unmet);
      const cause = describeCause(findings, state) ?? (unmet && text("too few nodes are left for {0}", unmet));
      return cause ? text("Unavailable: {0}", cause) : text("Unavailable");
    }
    case "degraded": {
      const cause = describeCause(findings, state) ?? "";
      const atRisk = tolerates === 0 && !setup && firstSubject(tolerance.atRisk);
      if (atRisk && failureUnit === "machine")
        return text("Degraded: {0}; the next machine failure stops {1}", cause, atRisk);
      if (atRisk) return text("Degraded: {0}; the next failure stops {1}", cause, atRisk);
      return text("Degraded: {0}; {1}", cause, redundancy);
    }
    case "unknown":
      return text("Unknown: {0}", unknownCause(sample, findings));
    case "available": {
      const line = text("Available, {0}", redundancy);
      const doubt = describeCause(findings, "unconfirmed") ?? unknownNodes(sample);
      return doubt ? text("{0}; {1}", line, doubt) : line;
    }
  }
}

function toleranceText(tolerates: number | undefined, unit: FailureUnit | undefined): Text {
  if (tolerates === undefined) return text("failure tolerance unknown");
  if (unit === "machine")
    return tolerates === 1
      ? text("tolerates 1 machine failure")
      : text("tolerates {0} machine failures", count(tolerates));
  const failures = tolerates === 1 ? text("tolerates 1 failure") : text("tolerates {0} failures", count(tolerates));
  return unit === "node" ? text("{0} (all nodes on one machine)", failures) : failures;
}

function describeCause(findings: readonly Finding[], state: Impact["state"]): Text | undefined {
  const causes = findings.filter(({ impact }) => impact?.state === state);
  // Replicas that lag because a node is down are no further cause.
  const down = causes.filter(({ rule }) => rule === "node-down");
  return formatFirst(new Set((down.length ? down : causes).flatMap(({ impact }) => impact?.clause ?? [])));
}

/** Explains an unknown state. A failed node is named before the missing permission that hides its effect. */
function unknownCause(sample: HealthSample, findings: readonly Finding[]): Text {
  const hidden = sample.missing.find(({ hides }) => hides === "state");
  const degraded = describeCause(findings, "degraded");
  const trouble = degraded
    ? text("{0}, which may stop reads or writes", degraded)
    : describeCause(findings, "unconfirmed");
  if (trouble) return hidden ? text("{0} · {1}", trouble, hidden.why) : trouble;
  if (hidden) return text("{0}: {1}", hidden.what, hidden.why);
  return unknownNodes(sample) ?? text("the state of some nodes could not be read");
}

function unknownNodes({ nodes }: HealthSample): Text | undefined {
  const unknown = nodes.filter(({ status }) => status === "unknown");
  return formatFirst(new Set(unknown.map(({ name }) => text("the state of {0} is unknown", name))));
}

/**
 * Names the first subject, without a count: that would be read as a number of topics or queues, but subjects also
 * include elections and logins.
 */
function firstSubject(all: ReadonlySet<Text>): Text | undefined {
  const [first] = all;
  return first && all.size > 1 ? text("{0}, among other things", first) : first;
}

function formatFirst(all: ReadonlySet<Text>): Text | undefined {
  const [first] = all;
  return first && all.size > 1 ? text("{0} (and {1} more)", first, count(all.size - 1)) : first;
}
