import { shown } from "../../../../core/bytes";
import type { GroupSample, MemberSample, PartitionSample } from "../../../../core/contract/lag";
import { count, type LocaleContext, plural, type Text, text, verbatim } from "../../../../core/text";
import { inSense } from "../../../../core/wording/in-sense";
import { nameMember } from "../../../../features/lag/member-name";
import { countUncommitted } from "../../../../features/lag/sample";
import { type GroupLag, isOwnVerdict, type PartitionLag, VERDICTS } from "../../../../features/lag/snapshot";
import type { Section } from "../../../../webview/panel/protocol/sections";
import type { Cell, Mark, Row } from "../../../../webview/panel/protocol/table";
import { formatLowerBound, NONE, TableWriter } from "../../frame/table-writer";
import { offset, partitionLag, problemWord, rate, stateWord, timeLagCell } from "../monitors/lag-figures";

/** The actions on a partition's row. The ids of `skip` and `reset` are those of their edits. */
export const PARTITION_ACTIONS = {
  open: { id: "openRecord", label: text("Open Next Record"), icon: "go-to-file" },
  skip: { id: "skipRecord", label: text("Skip Next Record…"), icon: "debug-step-over" },
  reset: { id: "resetOffset", label: text("Reset Offset…"), icon: "history" },
} as const;

type PartitionName = Pick<PartitionSample, "topic" | "partition">;

/** An action gets only the id of its row, which therefore includes the group. A topic's name has no spaces. */
export const partitionRowId = (group: string, { topic, partition }: PartitionName): string =>
  `partition ${topic} ${partition} ${group}`;

export function parsePartitionRowId(id: string): (PartitionName & { readonly group: string }) | undefined {
  const [, topic, partition, group = ""] = /^partition (\S+) (\d+) (.*)$/s.exec(id) ?? [];
  return topic === undefined ? undefined : { group, topic, partition: Number(partition) };
}

/** The offsets of share and streams groups can be changed only with Kafka's own tools, and those of a query only by Spark. */
export const hasEditableOffsets = ({ type, query }: GroupSample): boolean =>
  !query && type !== "share" && type !== "streams";

function listActions({ lag, problem }: PartitionSample, { sample: group, cause }: GroupLag): readonly string[] {
  const { open, skip, reset } = PARTITION_ACTIONS;
  if (problem) return [];
  if (!hasEditableOffsets(group)) return lag ? [open.id] : [];
  if (!lag) return [reset.id];
  return cause?.clearsRecord ? [open.id, reset.id] : [open.id, skip.id, reset.id];
}

/** A tree of topics and their partitions, each with a bar and its offsets. */
export function partitionTable(group: GroupLag, reader: LocaleContext): Section {
  const { partitions, sample } = group;
  const write = new TableWriter(reader);
  const owners = new Map((sample.members ?? []).map((member) => [member.id, member]));
  const byTopic = Map.groupBy(partitions, (partition) => partition.sample.topic);
  return write.table(
    "partitions",
    text("Topics and Partitions"),
    [
      write.column("partition", text("Partition"), {
        grow: 4,
        minWidth: 90,
        narrow: { minWidth: 70 },
        essential: true,
        isName: true,
      }),
      write.column("verdict", text("Verdict"), { grow: 2, minWidth: 140, narrow: { minWidth: 104 }, essential: true }),
      { ...write.figures("committed", text("Committed"), 92), priority: 1 },
      { ...write.figures("end", inSense("offset", text("End")), 50), priority: 1 },
      { ...write.figures("lag", text("Lag"), 50), priority: 2 },
      write.column("bar", text("Log"), {
        help: text("From the start of the log to its end: committed, last stable."),
        grow: 3,
        minWidth: 120,
        sortable: false,
      }),
      write.figures("timeLag", text("Time Lag"), 80),
      write.figures("in", text("Produced"), 84),
      write.figures("out", text("Consumed"), 90),
      write.column("owner", text("Owner"), { grow: 2, minWidth: 110 }),
      write.figures("logStart", text("Log Start"), 80),
      write.figures("lastStable", text("Last Stable"), 80),
    ],
    [...byTopic].flatMap(([topic, own]) => [
      topicRow(topic, own, group, write),
      ...own.map((partition) => partitionRow(partition, group, owners.get(partition.sample.member ?? ""), write)),
    ]),
  );
}

const topicId = (topic: string): string => `topic ${topic}`;

function topicRow(topic: string, partitions: readonly PartitionLag[], group: GroupLag, write: TableWriter): Row {
  const known = partitions.filter(({ sample }) => sample.lag !== undefined);
  const total = known.reduce((sum, { sample }) => sum + (sample.lag ?? 0n), 0n);
  const complete = partitions.every(
    ({ sample }) => sample.lag !== undefined || !(sample.problem || countUncommitted(sample)),
  );
  const [worst] = [...partitions].sort((one, other) => verdictRank(one) - verdictRank(other));
  return {
    id: topicId(topic),
    cells: {
      partition: write.cell(verbatim(topic), { title: plural(partitions.length, "1 partition", "{0} partitions") }),
      ...(worst ? { verdict: verdictCell(worst, group, write) } : {}),
      lag: known.length ? write.figure(formatLowerBound(total, complete), total.toString()) : write.muted(),
    },
  };
}

const verdictRank = ({ verdict }: PartitionLag): number => VERDICTS.indexOf(verdict.state);

function partitionRow(
  partition: PartitionLag,
  group: GroupLag,
  owner: MemberSample | undefined,
  write: TableWriter,
): Row {
  const { sample, rates, hot } = partition;
  const offsets = (value: bigint | undefined): Cell => write.figure(offset(value, sample), value?.toString());
  const name = sample.partition.toString();
  const bar = barCell(sample, write);
  return {
    id: partitionRowId(group.sample.id, sample),
    actions: listActions(sample, group),
    parent: topicId(sample.topic),
    cells: {
      partition: hot
        ? write.cell(text("{0} · hot", name), {
            sort: sample.partition,
            tone: "warning",
            title: text("{0} gets many more records than the topic's other partitions.", `${sample.topic}/${name}`),
          })
        : { text: name, sort: sample.partition },
      verdict: verdictCell(partition, group, write),
      lag: write.figure(partitionLag(sample), sample.lag?.toString(), sample.problem?.why),
      ...(bar ? { bar } : {}),
      committed: offsets(sample.committed),
      end: offsets(sample.end),
      logStart: offsets(sample.logStart),
      lastStable: offsets(sample.lastStable),
      timeLag: timeLagCell(partition, write),
      in: write.figure(rate(rates.in), rates.in),
      out: write.figure(rate(rates.out), rates.out),
      owner:
        sample.member === undefined
          ? write.muted(NONE)
          : {
              text: owner ? `${nameMember(owner, group.names)} ${shown(owner.host)}` : shown(sample.member),
              title: shown(sample.member),
            },
    },
  };
}

function verdictCell(partition: PartitionLag, group: GroupLag, write: TableWriter): Cell {
  const { verdict } = partition;
  const word = isOwnVerdict(group, verdict) ? { ...stateWord(verdict), tone: "muted" as const } : stateWord(verdict);
  return write.state(word, { title: verdict.text, sort: verdictRank(partition) });
}

/** The bar covers all offsets, even if the commit lies before the start of the log or beyond its end. */
function barCell(sample: PartitionSample, write: TableWriter): Cell | undefined {
  const { logStart, committed, lastStable, end, lag } = sample;
  if (logStart === undefined || end === undefined) return undefined;
  const known = [logStart, committed, lastStable, end].filter((value) => value !== undefined);
  const sorted = known.sort((one, other) => (one < other ? -1 : 1));
  const [from = logStart, to = end] = [sorted[0], sorted.at(-1)];
  const at = (value: bigint): number =>
    to === from ? 0 : Number(((value - from) * 1_000_000n) / (to - from)) / 1_000_000;
  // The legend needs one name for each kind of mark, since labels contain the offset.
  const mark = (value: bigint | undefined, legend: Text, label: (offset: Text) => Text, more: Partial<Mark>): Mark[] =>
    value === undefined
      ? []
      : [{ at: at(value), label: write.say(label(count(value))), legend: write.say(legend), ...more }];
  const marks = [
    ...mark(logStart, text("Log Start"), (offset) => text("log start {0}", offset), { shape: "start" }),
    ...mark(committed, text("Committed"), (offset) => text("committed {0}", offset), {
      shape: "dot",
      ...(committed !== undefined && committed < logStart ? { tone: "error" } : {}),
    }),
    ...mark(lastStable, text("Last Stable"), (offset) => text("last stable {0}", offset), { shape: "ring" }),
    ...mark(end, inSense("offset", text("End")), (offset) => text("end {0}", offset), { shape: "end" }),
  ];
  const problem = sample.problem ? [write.say(problemWord(sample.problem))] : [];
  return {
    kind: "bar",
    marks,
    ...(committed !== undefined && committed < end ? { fill: [at(committed), at(end)] } : {}),
    title: [...marks.map(({ label }) => label), ...problem].join(" · "),
    ...(lag === undefined ? { tone: "muted" } : {}),
  };
}
