// What the monitors have found in one connection, each as a sentence with a button. No rule is added here.

import { clip, shown } from "../../../../core/bytes";
import type { LockName } from "../../../../core/contract/locks";
import type { Connection } from "../../../../core/contract/system";
import { formatReason } from "../../../../core/failure";
import { count, joinSentences, plural, type Text, text } from "../../../../core/text";
import { healthAfter } from "../../../../features/health/failed";
import type { Health } from "../../../../features/health/snapshot";
import { LOOP_ADVICE } from "../../../../features/lag/advice";
import { getLeadingNote } from "../../../../features/lag/containers/group-containers";
import type { GroupLag } from "../../../../features/lag/snapshot";
import { isExcused } from "../../../../features/lag/snapshot";
import type { LockFinding } from "../../../../features/locks/recording/snapshot";
import type { LockStatus } from "../../../../features/locks/snapshot";
import { isProblem, type Severity } from "../../../../features/rules/level";
import {
  findInGroups,
  findInJobs,
  findInLocks,
  isHint,
  type TroubleFinding,
} from "../../../../features/trouble/findings";
import type { CommonCause } from "../../../../observer/overview/job-errors";
import type { ConnectionOverview } from "../../../../observer/overview/snapshot";
import { connectionLabel } from "../../../../systems/index";
import { describeFinding } from "../lag/finding-text";
import { headline } from "../lag/group-rows";
import { groupName } from "../lag/kinds";
import { hasEditableOffsets, PARTITION_ACTIONS, partitionRowId } from "../lag/partition-table";
import { EXPIRY_HINT, hasExpiryHint, verdictText } from "../locks/lock-rows";
import { LONG_WAIT_HINT } from "../locks/long-wait-words";
import { type Destination, locate } from "./links";

export interface Concern {
  readonly connection: Connection;
  readonly topic: "health" | "lag" | "jobs" | "locks";
  readonly severity: Severity;
  /** The state of the group or lock, or the rule of a finding about health. */
  readonly state: string;
  /** Tells it from other concerns that lead to the same row. */
  readonly key?: string;
  /** Called only for the few that are shown, of what may be thousands. */
  describe(): Description;
}

interface Description extends Destination {
  readonly subject: string;
  readonly sentence: Text;
  readonly button: Text;
  /** Buttons that come before the one that opens its page. */
  readonly fixes?: readonly (Destination & { readonly button: Text })[];
}

export const MAX_NAME_LENGTH = 100;
const MAX_ERROR_LENGTH = 140;
/** These findings fail no check, since the cluster may be well. They still keep this machine from a part of it. */
const UNREACHABLE_RULES: ReadonlySet<string> = new Set(["node-unreachable", "address-unreachable"]);

/** The verdict on a connection, also if its login was rejected. Undefined until the first read has ended. */
export function getHealth({ health }: ConnectionOverview): Health | undefined {
  if (!health?.failure) return health?.snapshot;
  return { ...healthAfter(health.failure, 0), headline: formatReason(health.failure) };
}

/** The monitor of health reports a lost connection as a verdict, so this failure comes from the user's Disconnect. */
export const isDisconnected = ({ health }: ConnectionOverview): boolean => health?.failure?.code === "closed";

export const isStopped = ({ outage }: ConnectionOverview): boolean => outage?.kind === "notRunning";

export const listConcerns = (overview: ConnectionOverview): Concern[] => [
  ...listHealthConcerns(overview),
  ...listObstacles(overview),
  ...listLagConcerns(overview),
  ...listLockConcerns(overview),
];

function listHealthConcerns(overview: ConnectionOverview): Concern[] {
  const { connection } = overview;
  const health = getHealth(overview);
  if (!health || isDisconnected(overview) || isStopped(overview)) return [];
  const [action, button] = health.isUnread
    ? (["test", text("Test Connection")] as const)
    : (["health", text("Show Health")] as const);
  return health.findings
    .filter(({ severity, rule }) => isProblem(severity) || UNREACHABLE_RULES.has(rule))
    .map(({ severity, text: sentence, rule }, at) => ({
      connection,
      topic: "health",
      state: rule,
      // Nothing else is known of a server that cannot be read, so it comes first.
      severity: health.isUnread ? "error" : severity,
      describe: () => ({
        subject: connectionLabel(connection),
        sentence,
        button,
        ...locate(action, connection, `${rule} ${at}`),
      }),
    }));
}

function listObstacles(overview: ConnectionOverview): Concern[] {
  const { connection, metrics } = overview;
  const obstacle = metrics?.snapshot?.obstacle;
  if (!obstacle || getHealth(overview)?.isUnread) return [];
  const { fix, mapping } = obstacle;
  const describe = () => ({
    subject: connectionLabel(connection),
    // The card has a button for the map.
    sentence: fix && !mapping ? joinSentences(formatReason(obstacle), fix) : formatReason(obstacle),
    button: text("Test Connection"),
    ...locate("test", connection),
  });
  return [{ connection, topic: "health", severity: "warning", state: "obstacle", describe }];
}

function listLagConcerns(overview: ConnectionOverview): Concern[] {
  const { connection, lag, hasJobs } = overview;
  if (!lag?.snapshot) return [];
  const byId = new Map(lag.snapshot.groups.map((group) => [group.sample.id, group]));
  const findings = [...findInGroups(lag.snapshot, hasJobs).findings, ...findInJobs(lag.snapshot).findings];
  return findings.flatMap((finding): Concern[] => {
    const { id, severity, state } = finding;
    const group = byId.get(id);
    if (!group || (!isProblem(severity) && !isHint(state))) return [];
    const topic = group.sample.kind === "jobs" ? "jobs" : "lag";
    return [{ connection, topic, severity, state, describe: () => describeGroup(group, finding, overview) }];
  });
}

function describeFailedJobs(amount: number, common: CommonCause | undefined): Text {
  const failed = plural(amount, "1 job has failed.", "{0} jobs have failed.");
  if (!common?.cause) return failed;
  const { cause, sampled } = common;
  const [error, share] = [clip(cause.label, MAX_ERROR_LENGTH), count(cause.count)];
  if (sampled !== amount)
    return joinSentences(failed, text("In a sample of {0}, {1} failed with: {2}", count(sampled), share, error));
  return cause.count === amount
    ? plural(amount, "1 job has failed: {1}", "{0} jobs have failed: {1}", error)
    : text("{0} jobs have failed, {1} of them with: {2}", count(amount), share, error);
}

function describeGroup(
  group: GroupLag,
  { id, state, amount = 1 }: TroubleFinding,
  { connection, jobErrors }: ConnectionOverview,
): Description {
  const { sample } = group;
  const subject = clip(groupName(sample), MAX_NAME_LENGTH);
  if (state === "failed") {
    const sentence = describeFailedJobs(amount, jobErrors.get(id));
    return { subject, sentence, button: text("Show Jobs"), ...locate("failedJobs", connection, id) };
  }
  if (sample.kind === "jobs")
    return { subject, sentence: headline(group), button: text("Show Jobs"), ...locate("jobs", connection, id) };
  const sentence = describeFinding(group);
  if (state === "deadLetters")
    return { subject, sentence, button: text("Show Queue"), ...locate("queue", connection, id) };
  const fixes = listRecordFixes(group, connection);
  // The finding of a malformed record already ends with the likely cause.
  const needsAdvice = !group.malformed && !group.cause && fixes?.some(({ action }) => action === "skipRecord");
  return {
    subject,
    sentence: needsAdvice ? joinSentences(sentence, LOOP_ADVICE) : sentence,
    fixes,
    button: text("Show Lag"),
    ...locate("lag", connection, id),
  };
}

/** The buttons for the record at which a consumer keeps restarting. */
function listRecordFixes(group: GroupLag, connection: Connection): Description["fixes"] {
  const { sample, verdict, cause } = group;
  if (cause?.clearsRecord || isExcused(group) || getLeadingNote(group)) return [];
  const { rejoins, topic, partition } = verdict;
  if (rejoins === undefined || topic === undefined || partition === undefined || sample.type === "share") return [];
  const { open, skip } = PARTITION_ACTIONS;
  const row = partitionRowId(sample.id, { topic, partition });
  return (hasEditableOffsets(sample) ? [open, skip] : [open]).map(({ id, label }) => ({
    button: label,
    ...locate(id, connection, row),
  }));
}

const describeLock = (lock: LockStatus): Pick<Description, "subject" | "sentence"> => ({
  subject: clip(shown(lock.name), MAX_NAME_LENGTH),
  sentence: hasExpiryHint(lock) ? EXPIRY_HINT : verdictText(lock),
});

const describeBug = ({ locks, what, doubt }: LockFinding): Pick<Description, "subject" | "sentence"> => ({
  subject: clip(locks.map(({ name }) => shown(name)).join(", "), MAX_NAME_LENGTH),
  sentence: doubt ? joinSentences(what, doubt) : what,
});

const isSampled = (lock: LockName): lock is LockStatus => "state" in lock;

const describeWait = ({ name }: LockName): Pick<Description, "subject" | "sentence"> => ({
  subject: clip(shown(name), MAX_NAME_LENGTH),
  sentence: LONG_WAIT_HINT,
});

function listLockConcerns({ connection, locks, recorded }: ConnectionOverview): Concern[] {
  const snapshot = { locks: [], missing: [], ...locks?.snapshot, recorded };
  const byId = new Map(snapshot.locks.map((lock) => [lock.id, lock]));
  const awaited = new Map(snapshot.awaited?.map((lock) => [lock.id, lock]));
  return findInLocks(snapshot).findings.flatMap(({ id, severity, state, bug }): Concern[] => {
    const source = bug ?? (state === "awaited" ? awaited : byId).get(id);
    if (!source || (!isProblem(severity) && !isHint(state))) return [];
    const describe = () => ({
      ...("locks" in source ? describeBug(source) : isSampled(source) ? describeLock(source) : describeWait(source)),
      button: text("Show Lock"),
      ...locate("locks", connection, id),
    });
    return [{ connection, topic: "locks", severity, state, key: bug && `${state} ${bug.at}`, describe }];
  });
}
