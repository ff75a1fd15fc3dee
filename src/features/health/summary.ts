import type { Finding, HealthSample } from "../../core/contract/health";
import { count, type Text, text } from "../../core/text";
import type { Health, Subjects } from "./snapshot";
import type { Tolerance } from "./tolerance";

/** Subjects that are kept for each node. */
const MAX_SUBJECTS = 10;

export function subjectsOf(all: ReadonlySet<Text> = new Set()): Subjects {
  const first: Text[] = [];
  for (const subject of all) if (first.push(subject) === MAX_SUBJECTS) break;
  return { first, total: all.size };
}

/** The one line about a connection. */
export function summarize(
  { state, tolerates, findings }: Pick<Health, "state" | "tolerates" | "findings">,
  tolerance: Tolerance,
  sample: HealthSample,
): Text {
  switch (state) {
    case "unavailable": {
      const unmet = firstOf(tolerance.unmet);
      const cause = causeOf(findings, state) ?? (unmet && text("too few nodes are left for {0}", unmet));
      return cause ? text("Unavailable: {0}", cause) : text("Unavailable");
    }
    case "degraded": {
      const cause = causeOf(findings, state) ?? "";
      const atRisk = tolerates === 0 && firstOf(tolerance.atRisk);
      if (atRisk) return text("Degraded: {0}; the next failure stops {1}", cause, atRisk);
      return text("Degraded: {0}; {1}", cause, toleranceText(tolerates));
    }
    case "unknown":
      return text("Unknown: {0}", unknownCause(sample));
    case "available": {
      const line = text("Available, {0}", toleranceText(tolerates));
      const unreachable = unreachableNodes(sample);
      return unreachable ? text("{0}; {1}", line, unreachable) : line;
    }
  }
}

function toleranceText(tolerates: number | undefined): Text {
  if (tolerates === undefined) return text("failure tolerance unknown");
  return tolerates === 1 ? text("tolerates 1 failure") : text("tolerates {0} failures", count(tolerates));
}

function causeOf(findings: readonly Finding[], state: "unavailable" | "degraded"): Text | undefined {
  const causes = findings.filter(({ impact }) => impact?.state === state);
  // Replicas that lag because a node is down are no further cause.
  const down = causes.filter(({ rule }) => rule === "node-down");
  return firstOf(new Set((down.length ? down : causes).flatMap(({ impact }) => impact?.clause ?? [])));
}

function unknownCause(sample: HealthSample): Text {
  const hidden = sample.missing.find(({ hides }) => hides === "state");
  if (hidden) return text("{0}: {1}", hidden.what, hidden.why);
  return unreachableNodes(sample) ?? text("the state of some nodes could not be read");
}

function unreachableNodes({ nodes }: HealthSample): Text | undefined {
  const unreachable = nodes.filter(({ status }) => status === "unreachable");
  return firstOf(new Set(unreachable.map(({ name }) => text("{0} is unreachable from here", name))));
}

function firstOf(all: ReadonlySet<Text>): Text | undefined {
  const [first] = all;
  return first && all.size > 1 ? text("{0} (and {1} more)", first, count(all.size - 1)) : first;
}
