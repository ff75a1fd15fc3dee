import { shown } from "../../../core/bytes";
import type { MemberSample } from "../../../core/contract/lag";
import { groupBy } from "../../../core/group-by";
import { count, duration, type LocaleContext, type Text, text, verbatim } from "../../../core/text";
import type { GroupLag, LagSnapshot, PartitionLag, TrendPoint } from "../../../features/lag/snapshot";
import { streamFigures } from "../../../features/lag/snapshot";
import type { Row, Section, Sentence, Series } from "../../../webview/panel/protocol";
import type { Details } from "../kind";
import { NONE, TableWriter } from "../table-writer";
import { groupLag, groupName, isQueue, members, outWord, rate, timeLag, timeLagMethod, VERDICT } from "./group-rows";
import { partitionTable } from "./partition-table";
import { consumerTable, streamFacts } from "./stream-details";

/** Largest number of sentences about single partitions; the table below has all of them. */
const SENTENCES = 10;

export function groupDetails(
  { groups }: LagSnapshot,
  id: string,
  reader: LocaleContext,
  actions: readonly string[],
): Details | undefined {
  const group = groups.find((candidate) => candidate.sample.id === id);
  if (!group) return undefined;
  const write = new TableWriter(reader);
  const chart = lagChart(group, write);
  return {
    title: groupName(id),
    sections: [
      verdictSection(group, write),
      factsSection(group, write),
      ...(chart ? [chart] : []),
      ...(isQueue(group) ? [] : [partitionTable(group, reader)]),
      memberSection(group, write),
      inputsSection(group, write),
    ],
    actions,
  };
}

function verdictSection({ verdict, partitions, sample }: GroupLag, write: TableWriter): Section {
  const line = (message: Text | undefined, tone: Sentence["tone"]): Sentence[] =>
    message ? [{ text: write.say(message), tone }] : [];
  const others = partitions
    .map((partition) => partition.verdict)
    .filter((other) => other.warning || !["OK", "TXN_TAIL"].includes(other.state))
    .filter((other) => other.topic !== verdict.topic || other.partition !== verdict.partition);
  const rest = others.length - SENTENCES;
  return write.sentences("verdict", text("Verdict"), [
    ...line(verdict.text, VERDICT[verdict.state].tone),
    ...line(text("Rule: {0}", verdict.rule), "muted"),
    ...line(verdict.warning, "error"),
    ...line(sample.problem?.why, "warning"),
    ...others
      .slice(0, SENTENCES)
      .flatMap((other) => [...line(other.text, VERDICT[other.state].tone), ...line(other.warning, "error")]),
    ...(rest > 0 ? line(text("Other partitions that are not OK: {0}", count(rest)), "muted") : []),
  ]);
}

/** The inputs of the rule, with the same names as in the exports. */
function inputsSection({ verdict }: GroupLag, write: TableWriter): Section {
  return {
    kind: "facts",
    id: "inputs",
    title: write.say(text("Rule Inputs")),
    facts: Object.entries(verdict.inputs).map(([label, value]) => ({ label, value: inputText(value) })),
  };
}

/** As in the exports, with three decimals. */
const inputText = (value: string | number | boolean | null): string =>
  value === null ? "–" : String(typeof value === "number" ? Number(value.toFixed(3)) : value);

function factsSection(group: GroupLag, write: TableWriter): Section {
  const { sample, verdict, rates } = group;
  const stream = streamFigures(sample);
  return write.facts("facts", [
    [text("Lag"), groupLag(group)],
    ...(stream ? streamFacts(stream) : []),
    [text("Time lag"), timeLag(group.timeLag)],
    [text("Method"), group.timeLag && timeLagMethod(group.timeLag, sample)],
    [text("Written"), rate(rates.in)],
    [outWord(group), rate(rates.out)],
    [text("Unread records are deleted in"), verdict.lossIn === undefined ? undefined : duration(verdict.lossIn)],
    [text("Caught up in"), verdict.eta === undefined ? NONE : duration(verdict.eta)],
    [text("State"), stream ? undefined : sample.state ? verbatim(sample.state) : text("unknown")],
    [text("Type"), sample.type ? verbatim(sample.type) : text("unknown")],
    [isQueue(group) ? text("Consumers") : text("Members"), members(sample)],
  ]);
}

function memberSection(group: GroupLag, write: TableWriter): Section {
  const { sample } = group;
  if (streamFigures(sample)) return consumerTable(sample, write);
  const nobody = sample.members || sample.phase === "empty" || sample.phase === "dead";
  if (isQueue(group))
    return write.table(
      "members",
      text("Consumers"),
      [
        write.column("client", text("Consumer"), { grow: 2, minWidth: 120 }),
        write.column("host", text("Host"), { grow: 1, minWidth: 90 }),
        write.column("member", text("Connection"), { grow: 3, minWidth: 120 }),
      ],
      (sample.members ?? []).map(({ id, clientId, host }) => ({
        id,
        cells: { client: shown(clientId), host: shown(host), member: shown(id) },
      })),
      nobody ? text("The queue has no consumers.") : text("The consumers are unknown."),
    );
  return write.table(
    "members",
    text("Members"),
    [
      write.column("client", text("Client"), { grow: 2, minWidth: 120 }),
      write.column("host", text("Host"), { grow: 1, minWidth: 90 }),
      write.figures("count", text("Partitions"), 70),
      write.column("assigned", text("Assigned"), { grow: 3, minWidth: 120, sortable: false }),
      write.column("member", text("Member"), { grow: 3, minWidth: 120 }),
    ],
    (sample.members ?? []).map((member) => memberRow(member, write)),
    nobody ? text("The group has no members.") : text("The members are unknown."),
  );
}

function memberRow({ id, instanceId, clientId, host, assigned }: MemberSample, write: TableWriter): Row {
  const number = assigned?.reduce((sum, { partitions }) => sum + partitions.length, 0);
  const ranges = assigned?.map(({ topic, partitions }) => `${topic} ${spans(partitions)}`).join(", ");
  return {
    id,
    cells: {
      client: instanceId === undefined ? shown(clientId) : `${shown(clientId)} (${shown(instanceId)})`,
      host: shown(host),
      count:
        number === undefined
          ? write.muted()
          : write.cell(count(number), { sort: number, tone: number === 0 ? "muted" : undefined }),
      assigned: ranges ?? write.muted(text("unknown")),
      member: shown(id),
    },
  };
}

/** 0, 1, 2, 5 → "0–2, 5" */
export function spans(numbers: readonly number[]): string {
  const sorted = [...numbers].sort((one, other) => one - other);
  const lines: string[] = [];
  for (let begin = 0; begin < sorted.length; ) {
    let end = begin;
    while (sorted[end + 1] === (sorted[end] ?? 0) + 1) end++;
    lines.push(end > begin ? `${sorted[begin]}–${sorted[end]}` : `${sorted[begin]}`);
    begin = end + 1;
  }
  return lines.join(", ");
}

/** Largest number of lines, so that they can be told apart. */
const LINES = 8;

/**
 * The lag over time: one line for each topic. If there is only one topic, one line for each of its worst partitions.
 */
function lagChart(group: GroupLag, write: TableWriter): Section | undefined {
  const times = group.trend.map((point) => point.at);
  if (times.length < 2) return undefined;
  const byTopic = groupBy(group.partitions, (partition) => partition.sample.topic);
  const lines = byTopic.size > 1 ? topicLines(byTopic, times) : partitionLines(group.partitions, times);
  const label = isQueue(group) ? text("Lag") : text("all partitions");
  const all: Series = { label: write.say(label), values: valuesAt(times, group.trend) };
  if ([all, ...lines].every(({ values }) => values.every((value) => value === null))) return undefined;
  return {
    kind: "chart",
    id: "chart",
    title: write.say(text("Lag over time")),
    unit: write.say(isQueue(group) ? text("messages") : text("records")),
    times,
    series: lines.length > 1 ? [all, ...lines] : [all],
  };
}

function topicLines(byTopic: ReadonlyMap<string, readonly PartitionLag[]>, times: readonly number[]): Series[] {
  return worst(
    [...byTopic].map(([topic, partitions]) => {
      // Partitions without a commit have no lag, and are left out of the sum.
      const known = partitions.filter(({ trend }) => trend.some((point) => point.lag !== null));
      const none = times.map(() => null);
      return {
        label: shown(topic),
        values:
          known.map(({ trend }) => valuesAt(times, trend)).reduce<(number | null)[] | undefined>(plus, undefined) ??
          none,
      };
    }),
  );
}

function partitionLines(partitions: readonly PartitionLag[], times: readonly number[]): Series[] {
  return worst(
    partitions.map(({ sample, trend }) => ({ label: sample.partition.toString(), values: valuesAt(times, trend) })),
  );
}

const worst = (lines: readonly Series[]): Series[] =>
  [...lines].sort((one, other) => last(other) - last(one)).slice(0, LINES - 1);

const last = ({ values }: Series): number => values.findLast((value) => value !== null) ?? -1;

/** The sum is unknown if one of the numbers is. */
function plus(one: (number | null)[] | undefined, other: (number | null)[]): (number | null)[] {
  return other.map((more, index) => {
    const value = one ? (one[index] ?? null) : 0;
    return value === null || more === null ? null : value + more;
  });
}

function valuesAt(times: readonly number[], trend: readonly TrendPoint[]): (number | null)[] {
  const known = new Map(trend.map((point) => [point.at, point.lag]));
  return times.map((time) => known.get(time) ?? null);
}
