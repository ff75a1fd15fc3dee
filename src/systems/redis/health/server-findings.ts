import { child } from "../../../core/address";
import type { Finding, MissingHealth } from "../../../core/contract/health";
import { isFailure } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import { known } from "../../kit/health";
import { memoryFindings } from "./memory-findings";
import { detectSymptom, type Reading, whyUnread } from "./reading";
import { infoAddress, outage, type Subject } from "./subject";

/** Share of `maxclients` from which the limit is near. */
const NEAR = 0.9;

/** What is wrong with one server, whatever it is part of. */
export function serverFindings(subject: Subject, reading: Reading): Finding[] {
  const info = known(reading.info);
  return [
    ...(info && subject.duty === "writes" ? memoryFindings(subject, info, reading.growth) : []),
    ...[stalled, persistence, tooFewReplicas, clients].flatMap((rule) => rule(subject, reading) ?? []),
  ];
}

const outageIf = (isNeeded: boolean, clause: Text): Pick<Finding, "severity" | "impact"> =>
  isNeeded ? outage(clause) : { severity: "warning" };

function stalled({ id, name, duty, top }: Subject, { info, error }: Reading): Finding | undefined {
  const symptom = detectSymptom(error);
  if (symptom === "BUSY") {
    return {
      rule: "busy-script",
      ...outageIf(duty !== "standby", text("{0} is busy with a script", name)),
      text: text("Redis at {0} refuses commands until a script or function ends.", id),
      fix: text("Wait, or stop it with SCRIPT KILL or FUNCTION KILL if it has not written yet."),
    };
  }
  if (symptom !== "LOADING" && !known(info)?.isLoading) return undefined;
  return {
    rule: "loading",
    ...outageIf(duty !== "standby", text("{0} is loading its data", name)),
    text: text("Redis at {0} refuses commands until it has loaded its data.", id),
    fix: text("Wait; “loading_eta_seconds” in INFO estimates how long."),
    address: infoAddress(top),
  };
}

/**
 * Whether a failed snapshot stops writes depends on two settings. Redis refuses PING with MISCONF under the same
 * condition as writes, so they need not be read.
 */
function persistence({ id, name, duty, top }: Subject, { info, error }: Reading): Finding | undefined {
  const { hasAofWriteFailed, hasSaveFailed, hasAofRewriteFailed } = known(info) ?? {};
  const refusesWrites = detectSymptom(error) === "MISCONF" || hasAofWriteFailed === true;
  const found =
    (hasAofWriteFailed && text("Redis at {0} cannot write its append-only file.", id)) ||
    (hasSaveFailed && text("Redis at {0} could not save its last snapshot.", id)) ||
    (refusesWrites && text("Redis at {0} cannot save its data.", id)) ||
    (hasAofRewriteFailed && text("Redis at {0} could not rewrite its append-only file.", id));
  if (!found) return undefined;
  return {
    rule: "persistence-failed",
    ...outageIf(refusesWrites && duty === "writes", text("{0} cannot save its data and refuses writes", name)),
    text: found,
    fix: text("Check the server's log, the free space on its disk, and the permissions of its data directory."),
    address: infoAddress(top),
  };
}

function tooFewReplicas({ id, name, duty, top }: Subject, reading: Reading): Finding | undefined {
  const good = known(reading.info)?.goodReplicas;
  const min = known(reading.minReplicas);
  // INFO only counts good replicas if at least one is required.
  if (duty !== "writes" || good === undefined || good >= (min ?? 1)) return undefined;
  const needed = min === undefined ? text("at least 1") : count(min);
  return {
    rule: "too-few-replicas",
    ...outage(text("{0} has too few replicas and refuses writes", name)),
    text: text("Replicas of {0} that are in sync: {1}; “min-replicas-to-write” requires {2}.", id, count(good), needed),
    fix: text("Start or reconnect its replicas, or lower “min-replicas-to-write”."),
    address: infoAddress(top),
  };
}

function clients({ id, name, duty, top }: Subject, { info, error }: Reading): Finding | undefined {
  const { used = 0, max = Number.POSITIVE_INFINITY } = known(info)?.clients ?? {};
  const isRejected = detectSymptom(error) === "MAXCLIENTS";
  if (!isRejected && used < max * NEAR) return undefined;
  const common = {
    text: isRejected
      ? text("{0} has reached its connection limit.", text("Redis at {0}", id))
      : text("Redis at {0} uses {1} of its {2} connections.", id, count(used), count(max)),
    fix: text("Look for clients that leak connections, or raise “maxclients”."),
    address: child(top, "clients"),
  };
  if (!isRejected && used < max) return { rule: "clients-near-limit", severity: "warning", ...common };
  const clause = text("{0} refuses new connections", name);
  return { rule: "clients-at-limit", ...outageIf(duty !== "standby", clause), ...common };
}

/** What could not be read of one server. */
export function serverMissing({ id, duty }: Subject, { info, error, minReplicas }: Reading): MissingHealth[] {
  const hides = duty === "standby" ? undefined : "state";
  if (isFailure(info)) return [{ what: text("The state of {0}", id), why: whyUnread("INFO", info), hides }];
  if (duty !== "writes") return [];
  const missing: MissingHealth[] = [];
  if (!info.memory) missing.push({ what: text("The memory limit of {0}", id), why: notInInfo("maxmemory"), hides });
  if (info.hasSaveFailed && error && !detectSymptom(error))
    missing.push({ what: text("Whether {0} accepts writes", id), why: whyUnread("PING", error), hides });
  if (isFailure(minReplicas)) {
    const what = text("The setting “min-replicas-to-write” of {0}", id);
    missing.push({ what, why: whyUnread("CONFIG GET", minReplicas), hides });
  }
  return missing;
}

export const notInInfo = (field: string): Text => text("INFO does not report “{0}”", field);
