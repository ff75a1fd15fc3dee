import { shown } from "../../../../core/bytes";
import type { LocalProcess } from "../../../../core/contract/programs";
import { duration, type LocaleContext, type Text, text } from "../../../../core/text";
import { abbreviateNames } from "../../../../core/wording/abbreviate-names";
import { explainDeadLetters } from "../../../../core/wording/dead-letter-text";
import { isStoppedGroup } from "../../../../features/lag/group-text";
import { countFailedJobs, jobFigures } from "../../../../features/lag/job-rows";
import { nameMember } from "../../../../features/lag/member-name";
import {
  type GroupLag,
  isOwnVerdict,
  type LagSnapshot,
  streamFigures,
  type Verdict,
} from "../../../../features/lag/snapshot";
import { listLagRules } from "../../../../features/rules/catalog";
import type { Section, Sentence } from "../../../../webview/panel/protocol/sections";
import { OPEN_LINK, writeFailureLink } from "../../frame/failure-link";
import type { Details } from "../../frame/kind";
import { linkRules } from "../../frame/rule-links";
import { isTrouble, TableWriter } from "../../frame/table-writer";
import { type Cause, collapse, withoutButton, withoutLink, writeCause, writeSentence } from "../monitors/cause";
import { writeContainerEvents } from "../monitors/containers";
import { findLagCaveat, groupLag, groupTone, rate, timeLag, timeLagMethod, VERDICT } from "../monitors/lag-figures";
import { writePause, writeProcesses, writeProgramEvents } from "../monitors/programs";
import { writeDoubtfulExit, writeGroupContainers } from "./container-details";
import { explainBesideNote, explainFailedJobs, explainVerdict } from "./group-cause";
import { canBeReset, GROUP_ACTIONS, listFixes } from "./group-fixes";
import type { Extras } from "./kind-view";
import { KIND_VIEWS } from "./kinds";
import { lagChart } from "./lag-chart";
import { listEvents, writeRemarks } from "./lag-events";
import { choosePeriod, readStory } from "./period";
import { checkpointFacts } from "./query-details";

export function groupDetails(
  { groups, takenAt }: LagSnapshot,
  id: string,
  reader: LocaleContext,
  actions: readonly string[],
  extras: Extras = {},
): Details | undefined {
  const group = groups.find((candidate) => candidate.sample.id === id);
  if (!group) return undefined;
  const write = new TableWriter(reader);
  const view = KIND_VIEWS[group.sample.kind];
  const period = { from: takenAt - (extras.periodMs ?? choosePeriod().ms), to: takenAt };
  const story = readStory(group, period);
  const chart = lagChart(group, story, period, write);
  const { programs = [] } = extras;
  const activity = group.activity?.();
  const { runs = [], serverRuns = [], areAll } = group.containers ?? {};
  // An exit may be newer than the sample.
  const ofPrograms = [
    ...writeProgramEvents(areAll ? [] : programs, period, write),
    ...writeContainerEvents([...serverRuns, ...runs], { ...period, to: Math.max(takenAt, reader.now) }, write),
  ];
  const happened = [
    ...listEvents(group, story.events, activity, write, ofPrograms),
    ...(activity && group.ownAction !== "pause" ? [writeRemarks(group, activity, write)] : []),
    ...writeGroupContainers(group, write),
    ...writeProcesses(areAll || (runs.length && !group.sample.members?.length) ? [] : programs, write, (process) =>
      nameMembers(group, process),
    ),
  ];
  const charts = chart ? [chart] : [];
  const verdict = explainVerdict(group, actions, extras.getRecord);
  const failed = explainFailedJobs(group);
  const [cause, second] = failed && !isTrouble(groupTone(group)) ? [failed, verdict] : [verdict, failed];
  const beside = explainBesideNote(group, extras.getRecord);
  const notes = [
    ...(beside ? [writeSentence(beside, id, write)] : []),
    ...writeDoubtfulExit(group, write),
    ...(second && !hasOnlyFailures(group) ? [writeSentence(second, id, write)] : []),
    ...(group.programs?.pause && group.ownAction !== "pause" ? [writePause(group.programs.pause, write)] : []),
    ...listNotes(group, cause, write),
    ...(story.caveat ? [{ text: write.say(story.caveat), tone: "muted" } as const] : []),
  ];
  const own = (view.sections?.(group, write, extras) ?? []).map((section) => withoutLink(section, cause));
  const members = group.sample.query
    ? checkpointFacts(group.sample.query, write)
    : view.members(group.sample, write, group.names, activity);
  const facts = { ...factsSection(group, write), title: write.say(text("Statistics")) };
  return {
    title: view.formatName(id),
    sections: [
      writeCause(cause, id, write),
      { kind: "sentences", id: "notes", lines: notes },
      // Counts have no title, and would look like a part of the section above them.
      ...own.filter(({ kind }) => kind === "counts"),
      // A chart of a few records says less than their list.
      ...(activity && !activity.isBusy ? [...happened, ...charts] : [...charts, ...happened]),
      ...own.filter(({ kind }) => kind !== "counts"),
      // Where there are no partitions, the consumers are the evidence.
      group.sample.kind === "group" ? collapse(members) : members,
      view.sections && !hasDoubts(group) ? collapse(facts) : facts,
      write.why(listReasons(group)),
    ],
    // Only the first three get a button.
    actions: withoutButton(
      [...(canBeReset(group) ? [GROUP_ACTIONS.reset.id] : []), ...actions, ...listFixes(group)],
      cause,
    ),
  };
}

/** The members that probably belong to a process. */
function nameMembers({ sample, programs }: GroupLag, { pid }: LocalProcess): Text | undefined {
  const own = (sample.members ?? []).filter(({ id }) => programs?.members.get(id)?.process?.pid === pid);
  const names = own.map((member) => nameMember(member, undefined));
  return names.length ? text("probably {0}", abbreviateNames(names)) : undefined;
}

/** Whether the statistics tell of a possible loss or an unverified figure, which must not be folded away. */
function hasDoubts({ verdict, sample }: GroupLag): boolean {
  const stream = streamFigures(sample);
  return verdict.lossIn !== undefined || stream?.lost !== undefined || stream?.isExact === false;
}

/** Whether a job queue's verdict says no more than the number of its failed jobs. */
function hasOnlyFailures({ verdict, sample }: GroupLag): boolean {
  const { waiting, blocked, isPaused, mayLackOverdue } = jobFigures(sample) ?? {};
  return verdict.state === "OK" && !(waiting || blocked || isPaused || mayLackOverdue);
}

/** What the verdict does not cover: one sentence for each other kind of trouble, and the topics that were left. */
function listNotes(group: GroupLag, { button }: Cause, write: TableWriter): readonly Sentence[] {
  const { verdict, partitions, sample } = group;
  const line = (message: Text | undefined, tone: Sentence["tone"], stated?: Verdict): Sentence[] =>
    message ? [{ text: write.say(message), tone, ...(stated && linkRules(listLagRules({ verdict: stated }))) }] : [];
  const verdicts = partitions.map((partition) => partition.verdict);
  const others = verdicts.filter(
    (one) => one.state !== verdict.state && isTrouble(VERDICT[one.state].tone) && !isOwnVerdict(group, one),
  );
  return [
    ...line(group.ownAction ? undefined : group.checked?.text, "muted"),
    ...[...Map.groupBy(others, ({ state }) => state)].flatMap(([state, [first]]) =>
      line(first?.text, VERDICT[state].tone, first),
    ),
    ...line([verdict, ...verdicts].find(({ warning }) => warning)?.warning, "error"),
    ...(sample.deadLetterQueues ?? []).map(
      ({ id, letters }): Sentence => ({
        text: write.say(text("{0}: {1}", shown(id), explainDeadLetters(letters))),
        tone: "warning",
        link: { label: write.say(GROUP_ACTIONS.queue.label), action: GROUP_ACTIONS.queue.id, row: id },
      }),
    ),
    ...line(findLagCaveat(group) ? undefined : verdict.caveat, "muted"),
    // Without partitions, the verdict itself gives the reason.
    ...line(partitions.length ? sample.problem?.why : undefined, "warning"),
    ...line(
      sample.leftTopics &&
        text("The group has left {0}, which does not count for its verdict.", sample.leftTopics.join(", ")),
      "muted",
    ),
    ...(sample.link && button?.id !== OPEN_LINK
      ? [{ text: "", ...writeFailureLink(sample.link, (title) => write.say(title)) }]
      : []),
  ];
}

/** The rule, and how the time lag was measured. */
function listReasons({ verdict, timeLag: lag, sample }: GroupLag): readonly Text[] {
  const failed = countFailedJobs(sample)
    ? [text("The library keeps a job as failed when it will not try it again. Each job has its own error.")]
    : [];
  return [...failed, verdict.rule, ...(lag ? [timeLagMethod(lag, KIND_VIEWS[sample.kind].timeLagMethod)] : [])];
}

/** The figures that are known, and that the verdict does not state. */
function factsSection(group: GroupLag, write: TableWriter): Section {
  const { sample, verdict, rates, lag } = group;
  const isSum = !isStoppedGroup(group) && group.partitions.filter((partition) => partition.sample.lag).length > 1;
  return write.facts("facts", [
    [text("Total lag"), isSum || (lag.total !== undefined && !lag.complete) ? groupLag(group) : undefined],
    [text("Time lag"), group.timeLag && timeLag(group.timeLag)],
    [text("Produced"), rates.in === undefined ? undefined : rate(rates.in)],
    [text("Consumed"), rates.out === undefined ? undefined : rate(rates.out)],
    [
      text("Unread records are deleted in"),
      verdict.lossIn === undefined || verdict.warning ? undefined : duration(verdict.lossIn),
    ],
    ...KIND_VIEWS[sample.kind].facts(sample),
  ]);
}
