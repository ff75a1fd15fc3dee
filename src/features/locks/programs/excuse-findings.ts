// A holder that stands at a breakpoint neither renews nor releases its lock. That is no bug, so the editor shows such a
// finding in gray. Programs get it as it was found.

import {
  getRun,
  isContainerRun,
  listAllRuns,
  listPauses,
  measurePauses,
  type Pause,
  type PauseNote,
  type Period,
  type Program,
  type ProgramRun,
} from "../../../core/contract/programs";
import { joinSentences, type Text, text } from "../../../core/text";
import { listSuspects } from "../../programs/list-suspects";
import { selectPauses } from "../../programs/select-pauses";
import { describePause, noteDoubtfulPause } from "../../programs/words";
import type { Delay, LockFinding } from "../recording/snapshot";
import type { RecordedClients } from "./recorded-clients";

/** The debugger reports a pause a little after it has begun, and a late renewal takes a moment. */
const SLACK_MS = 250;

export const adviseOnPause = (run: ProgramRun): Text | undefined =>
  isContainerRun(run) ? undefined : text("For longer pauses, raise the lock's time to live while you debug.");

/** The pauses that may have held a client which has sent commands in these periods. */
export const selectHolderPauses = (run: ProgramRun, periods: readonly Period[]): Pick<ProgramRun, "pauses"> => ({
  pauses: selectPauses(run, { periods, slackMs: SLACK_MS }),
});

/** Returns the same list if no pause has to do with any finding. */
export function excuseFindings(
  findings: readonly LockFinding[],
  clients: RecordedClients,
  programs: readonly Program[],
  now: number,
): readonly LockFinding[] {
  const judged = findings.map((finding) => excuseFinding(finding, clients, programs, now));
  return judged.some((finding, index) => finding !== findings[index]) ? judged : findings;
}

/** Each occurrence needs its own excuse. The first one without any describes the finding. */
function excuseFinding(
  finding: LockFinding,
  clients: RecordedClients,
  programs: readonly Program[],
  now: number,
): LockFinding {
  const { occurrences = [], count } = finding;
  const notes = occurrences.map(({ delay, rule }) => delay && noteOwnPause(delay, rule, clients, now));
  const excused = notes.filter(Boolean).length;
  const last = notes.at(-1);
  if (last && excused === count) return { ...finding, level: "info", pause: last };
  const first = occurrences[notes.indexOf(undefined)];
  const { delay } = first ?? finding;
  const match = clients.find(delay?.client);
  const candidates = match
    ? listSuspects([match.program], programs)
    : listAllRuns(programs.filter(({ isServer }) => !isServer));
  const pause = delay && noteDoubtfulPause(candidates, delay, now);
  if (!excused) return pause ? { ...finding, pause } : finding;
  return { ...finding, doubt: undefined, ...first, count: count - excused, pause };
}

function noteOwnPause(delay: Delay, rule: string, clients: RecordedClients, now: number): PauseNote | undefined {
  const run = getRun(clients.find(delay.client)?.program);
  if (!run) return undefined;
  const isExpiry = rule === "lock-expired-in-use";
  // A delay begins with the holder's acquisition or renewal. That of an expiry also ends with a command of the holder.
  const commands = (isExpiry ? [delay.from, delay.to] : [delay.from]).map((at) => ({ from: at, to: at }));
  const held = selectHolderPauses(run, commands);
  const pause = findLongest(listPauses(held, delay));
  if (!pause || measurePauses(held, delay) + SLACK_MS < delay.excessMs) return undefined;
  const sentence = describePause(run, pause, now);
  if (!isExpiry)
    return { kind: "own", text: joinSentences(sentence, text("Others have waited for its lock meanwhile.")), pause };
  return {
    kind: "own",
    text: joinSentences(sentence, text("Its lock expired during the pause.")),
    advice: adviseOnPause(run),
    pause,
  };
}

const measure = ({ from, to = Infinity }: Pause): number => to - from;

const findLongest = (pauses: readonly Pause[]): Pause | undefined =>
  pauses.toSorted((one, other) => measure(other) - measure(one))[0];
