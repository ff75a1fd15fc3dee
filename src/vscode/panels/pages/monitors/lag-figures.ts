import type { GroupSample, PartitionSample, Problem } from "../../../../core/contract/lag";
import { count, duration, plural, type Text, text } from "../../../../core/text";
import { HOUR_MS, MINUTE_MS } from "../../../../core/time-units";
import { getLeadingNote, isCrashLoop } from "../../../../features/lag/containers/group-containers";
import { countFailedJobs } from "../../../../features/lag/job-rows";
import type { ContainerNote } from "../../../../features/lag/programs/container-facts";
import { isMemberless } from "../../../../features/lag/sample";
import {
  type GroupLag,
  getDeadLetters,
  isMeasuring,
  isPausedNow,
  type PartitionLag,
  type TimeLag,
  type Verdict,
  type VerdictState,
} from "../../../../features/lag/snapshot";
import { findLagLevel, LAG_RULES } from "../../../../features/rules/catalog";
import type { Cell } from "../../../../webview/panel/protocol/table";
import type { Tone } from "../../../../webview/shared/heading";
import {
  chooseTone,
  formatLowerBound,
  isTrouble,
  NONE,
  type StateWord,
  type TableWriter,
} from "../../frame/table-writer";

/** Why a number is unknown, in a word. */
const PROBLEMS: Readonly<Record<Problem["kind"], Text>> = {
  denied: text("denied"),
  unreachable: text("unreachable"),
  leaderless: text("no leader"),
  deleted: text("deleted"),
  loading: text("loading"),
  unsupported: text("not supported"),
  failed: text("unknown"),
};
export const problemWord = ({ kind }: Problem): Text => PROBLEMS[kind];

/** "1,204", "≥ 1,204" if some partitions are unknown, "denied", "unknown", or "–" if nothing was committed. */
export function groupLag({ sample, lag: { total, complete }, partitions }: GroupLag): Text {
  if (total !== undefined) return formatLowerBound(total, complete);
  const problem = sample.problem ?? partitions.find((partition) => partition.sample.problem)?.sample.problem;
  if (!problem) return NONE;
  // "deleted" is about the topic, and would be misleading as a lag.
  return problem.kind === "deleted" ? text("unknown") : problemWord(problem);
}

export const partitionLag = (sample: PartitionSample): Text => offset(sample.lag, sample);

/** An offset, or why it is unknown. "–" if there is none. */
export const offset = (value: bigint | undefined, { problem }: PartitionSample): Text =>
  value === undefined ? (problem ? problemWord(problem) : NONE) : count(value);

/** "3 min", or "≈ 3 min" if interpolated. */
export function timeLag(lag: TimeLag | undefined): Text {
  if (!lag) return NONE;
  return lag.method === "record" ? duration(lag.ms) : text("≈ {0}", duration(lag.ms));
}

/** @param exact how the kind of row knows the exact age */
export const timeLagMethod = (
  { method }: TimeLag,
  exact: Text = text("The time lag is the age of the next record to read, by its timestamp."),
): Text =>
  method === "record" ? exact : text("The time lag is interpolated from when this offset was the end of the log.");

/** Records per second with two significant digits, so that a slow reader does not look stopped. */
export function rate(perSecond: number | undefined): Text {
  if (perSecond === undefined) return NONE;
  const rounded = Math.abs(perSecond) < 10 ? Number(perSecond.toPrecision(2)) : Math.round(perSecond);
  return text("{0}/s", count(rounded));
}

/** @param known the number of members, where it is known without their list */
export function membersCell({ members, phase }: GroupSample, write: TableWriter, known?: number): Cell {
  const number = members?.length ?? known;
  return write.cell(number === undefined && !isMemberless(phase) ? NONE : count(number ?? 0), { sort: number });
}

export const VERDICT: Readonly<Record<VerdictState, StateWord>> = {
  DATA_LOSS: { word: text("Data loss"), tone: LAG_RULES.DATA_LOSS },
  STOPPED: { word: text("Stopped"), tone: LAG_RULES.STOPPED },
  STALLED: { word: text("Stalled"), tone: LAG_RULES.STALLED },
  TXN_BLOCKED: { word: text("Open transaction"), tone: LAG_RULES.TXN_BLOCKED },
  FALLING_BEHIND: { word: text("Falling behind"), tone: LAG_RULES.FALLING_BEHIND },
  REWOUND: { word: text("Rewound"), tone: LAG_RULES.REWOUND },
  SILENT: { word: text("Silent"), tone: "info" },
  REBALANCING: { word: text("Rebalancing"), tone: "info" },
  NO_COMMIT: { word: text("No commit"), tone: "muted" },
  UNKNOWN: { word: text("Unknown"), tone: "muted" },
  CATCHING_UP: { word: text("Catching up"), tone: "info" },
  IDLE: { word: text("Idle"), tone: "muted" },
  TXN_TAIL: { word: text("Caught up"), tone: "ok" },
  OK: { word: text("OK"), tone: "ok" },
  LEFT: { word: text("Unsubscribed"), tone: "muted" },
};

const MEASURING: StateWord = { word: text("Measuring"), tone: "muted" };

export const stateWord = (verdict: Verdict): StateWord => (isMeasuring(verdict) ? MEASURING : VERDICT[verdict.state]);

export function groupTone(group: GroupLag): Tone {
  if (group.ownAction && !isCrashLoop(group)) return "muted";
  const tone = chooseTone({ level: findLagLevel(group) }, VERDICT[group.verdict.state].tone);
  return getLeadingNote(group) && !isTrouble(tone) ? "info" : tone;
}

/** The verdict is about waiting jobs. A queue with failed ones needs attention even if it keeps up. */
export function rowTone(group: GroupLag): Tone {
  const tone = groupTone(group);
  return countFailedJobs(group.sample) && tone !== "error" ? "warning" : tone;
}

/** The verdict with a halted connector or the failed jobs: "Stopped · 5 failed". Beside failures, "OK" would mislead. */
export function rowWords(group: GroupLag): Text {
  const { verdict, sample } = group;
  if (getDeadLetters(group)) return text("Dead letters");
  const ofNote = nameNote(group);
  if (ofNote) return ofNote;
  if (sample.connector?.halt || isPausedNow(group)) return text("{0} · {1}", text("Paused"), stateWord(verdict).word);
  const failed = countFailedJobs(sample);
  if (!failed) return verdictWords(verdict);
  if (verdict.state === "OK") return plural(failed, "1 job failed", "{0} jobs failed");
  return text("{0} · {1}", verdictWords(verdict), text("{0} failed", count(failed)));
}

const NOTES: Partial<Record<ContainerNote["kind"], Text>> = {
  crashLoop: text("Keeps exiting"),
  exit: text("Consumer exited"),
  lockWait: text("Waits for a lock"),
};

/** What has happened to a container says more than a verdict that is harmless so far. A crash loop says more than a stall. */
export function nameNote(group: GroupLag): Text | undefined {
  const { kind } = getLeadingNote(group) ?? {};
  const { state } = group.verdict;
  const saysMore = kind === "crashLoop" ? state !== "DATA_LOSS" : !isTrouble(VERDICT[state].tone);
  return kind && saysMore ? NOTES[kind] : undefined;
}

/** Like `rowWords`, but with the age of a plain stall: "Stalled for 17 min". It is rounded down to fit its column. */
export function cellWords(group: GroupLag): Text {
  const words = rowWords(group);
  const { stalledFor, isLowerBound } = group.verdict;
  if (words !== VERDICT.STALLED.word || !stalledFor) return words;
  const unit = [HOUR_MS, MINUTE_MS].find((ms) => stalledFor >= ms) ?? 1;
  const age = duration(stalledFor - (stalledFor % unit));
  return text("Stalled for {0}", isLowerBound ? text("≥ {0}", age) : age);
}

/** Why the lag of a healthy consumer group may mislead. Any of its partitions can have the reason. */
export const findLagCaveat = ({ sample, verdict, partitions }: GroupLag): Text | undefined =>
  sample.kind === "group" && VERDICT[verdict.state].tone === "ok"
    ? (verdict.caveat ?? partitions.find((own) => own.sample.lag && own.verdict.caveat)?.verdict.caveat)
    : undefined;

/** The verdict, with the duration if it is SILENT: "Silent 1 min 9 s", or "Silent ≥ 41 s" for a lower bound. */
function verdictWords(verdict: Verdict): Text {
  const { silentFor, isLowerBound } = verdict;
  if (silentFor === undefined) return stateWord(verdict).word;
  return text("Silent {0}", isLowerBound ? text("≥ {0}", duration(silentFor)) : duration(silentFor));
}

export const timeLagCell = ({ timeLag: lag }: GroupLag | PartitionLag, write: TableWriter, exact?: Text): Cell =>
  write.figure(timeLag(lag), lag && Math.round(lag.ms), lag && timeLagMethod(lag, exact));
