// Compares what a group's page says about a worker with what was done to it.
import type { ContainerRun } from "../../../../src/core/contract/programs";
import { inEnglish } from "../../../../src/core/text";
import { chooseAdvice } from "../../../../src/features/lag/programs/crash-loop";
import {
  describeContainerPause,
  findOpenPause,
  hasEndedByItself,
  listContainerEvents,
} from "../../../../src/features/programs/container-words";
import type { readGroupPage } from "../../../support/containers/page-text";
import type { Deed, Worker, WorkerState } from "./worker";

export interface Statement {
  readonly words: string;
  /** "unsure" is a statement that says that it does not know, and leaves room for the truth. */
  readonly verdict: "true" | "unsure" | "false";
}

type Page = Awaited<ReturnType<typeof readGroupPage>>;
type Claim = (deed: Deed, worker: Worker, code: number) => boolean;

/** The engine stamps an event a little after it has acted. */
const SLACK_MS = 100;

const isExit = ({ code }: Deed): boolean => code !== undefined;
const findNext = (deed: Deed, { deeds }: Worker): Deed | undefined => deeds[deeds.indexOf(deed) + 1];

function followsLostChild(deed: Deed, { deeds }: Worker): boolean {
  const earlier = deeds.slice(0, deeds.indexOf(deed));
  return earlier.slice(earlier.findLastIndex(isExit) + 1).some(({ kind }) => kind === "childMemory");
}

/** What each sentence claims. One that is not listed counts as false. */
const CLAIMS: readonly (readonly [RegExp, Claim, "unsure"?])[] = [
  [/^was stopped$/, ({ kind }) => kind === "stop" || kind === "stopWaiting"],
  // A quick start after a stop is a restart by hand.
  [/^was restarted on request$/, ({ kind }) => kind === "stop"],
  [/^was stopped or killed$/, ({ kind, code }) => kind === "stop" || code === 137 || code === 143, "unsure"],
  [/^was killed for lack of memory$/, ({ kind }) => kind === "memory"],
  [
    /^was killed, probably for lack of memory$/,
    (deed, worker) => deed.kind === "memory" || deed.kind === "signal" || followsLostChild(deed, worker),
    "unsure",
  ],
  [/^exited with code (\d+)$/, (deed, _worker, code) => deed.code === code],
  [
    /^exited with code (\d+) after one of its processes was killed for lack of memory$/,
    (deed, worker, code) => deed.code === code && followsLostChild(deed, worker),
  ],
  [/^exited$/, isExit, "unsure"],
  [/^was paused$/, ({ kind }) => kind === "pause"],
  [/^continued$/, ({ kind }) => kind === "unpause"],
];

const SEQUELS: Readonly<Record<string, Claim>> = {
  "": () => true,
  ", and was restarted": (deed, worker) =>
    deed.isRestarted === true || worker.state !== "exited" || findNext(deed, worker) !== undefined,
  ", and is waiting to be restarted": ({ kind }, { state }) => kind === "loop" && state === "looping",
  ", and was later started again": (deed, worker) =>
    deed.kind === "stop" || findNext(deed, worker)?.kind === "stopWaiting",
  ", and was then stopped": (deed, worker) => deed.kind === "stop" || findNext(deed, worker)?.kind === "stopWaiting",
};

const STATES: Readonly<Record<string, readonly WorkerState[]>> = {
  Running: ["running", "looping"],
  Paused: ["paused"],
  Stopped: ["stopped"],
  Exited: ["exited", "stopped", "looping"],
  Restarting: ["looping"],
};

const judge = (words: string, isTrue: boolean, isUnsure = false): Statement => ({
  words,
  verdict: isTrue ? (isUnsure ? "unsure" : "true") : "false",
});

const listDeedsAt = ({ deeds }: Worker, at: number): readonly Deed[] =>
  deeds.filter(({ from, to }) => from - SLACK_MS <= at && at <= to + SLACK_MS);

function judgeEvent(worker: Worker, at: number, sentence: string): Statement {
  // The length of a pause follows from two events, whose times are judged.
  const words = sentence.replace(/^\S+ /, "").replace(/^continued after .*/, "continued");
  const [, fact = "", sequel = ""] = /^(.*?)(, and .*)?$/.exec(words) ?? [];
  const [pattern, claim, doubt] = CLAIMS.find(([one]) => one.test(fact)) ?? [];
  const code = Number(pattern?.exec(fact)?.[1]);
  const isTrue = listDeedsAt(worker, at).some(
    (deed) => claim?.(deed, worker, code) && SEQUELS[sequel]?.(deed, worker, code),
  );
  return judge(words, isTrue, doubt !== undefined);
}

function judgeRun(worker: Worker, run: ContainerRun, now: number): readonly Statement[] {
  const pause = findOpenPause(run);
  if (pause) {
    const words = inEnglish(describeContainerPause(run, pause, now)).replace(/^\S+ /, "");
    const hasLength = /\d/.test(words);
    const isStart = listDeedsAt(worker, pause.from).some(({ kind }) => kind === "pause");
    return [judge(words.replace(/\d.*/, "…"), worker.state === "paused" && (isStart || !hasLength), !hasLength)];
  }
  const advice = hasEndedByItself(run) ? inEnglish(chooseAdvice(run)) : "";
  if (!advice.startsWith("Raise its memory limit")) return [];
  const isMemory = (deed: Deed) => deed.kind === "memory" || followsLostChild(deed, worker);
  const deeds = listDeedsAt(worker, run.to ?? 0);
  // Podman 4 reports nothing that tells this from a lack of memory, and the sentence before the advice says "probably".
  const isGuess = run.exit?.reason === "likelyMemory" && deeds.some(({ kind }) => kind === "signal");
  return [judge("Raise its memory limit", isGuess || deeds.some(isMemory), isGuess)];
}

export function judgePage(worker: Worker, { group, details }: Page): readonly Statement[] {
  const now = Date.now();
  const { runs = [], note } = group.containers ?? {};
  const own = runs.filter(({ service }) => service.name === worker.setup.name);
  const statements = [
    ...listContainerEvents(own, { from: 0, to: now }).map(({ at, text }) => judgeEvent(worker, at, inEnglish(text))),
    ...own.slice(-2).flatMap((run) => judgeRun(worker, run, now)),
  ];
  const [, state] = new RegExp(`^${worker.setup.name}-1 \\| (\\w+)`, "m").exec(details) ?? [];
  if (state) statements.push(judge(`is ${state}`, STATES[state]?.includes(worker.state) ?? false));
  if (note?.kind === "crashLoop") {
    const failures = worker.deeds.filter((deed) => isExit(deed) && deed.kind !== "stop");
    const hasRepeated = failures.length > 1 || failures[0]?.kind === "loop";
    statements.push(judge("keeps exiting", hasRepeated && worker.state !== "stopped"));
  }
  return statements;
}
