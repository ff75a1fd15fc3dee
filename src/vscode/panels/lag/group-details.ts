import { shown } from "../../../core/bytes";
import type { GroupSample, MemberSample } from "../../../core/contract/lag";
import { groupBy } from "../../../core/group-by";
import { count, duration, type LocaleContext, type Text, text, verbatim } from "../../../core/text";
import type { GroupLag, LagSnapshot, PartitionLag, TrendPoint } from "../../../features/lag/snapshot";
import { streamFigures } from "../../../features/lag/snapshot";
import type { Row, Section, Sentence, Series } from "../../../webview/panel/protocol";
import type { Details } from "../kind";
import { isTrouble, TableWriter } from "../table-writer";
import { blockingRecords, type GetRecord } from "./blocking-record";
import {
  groupLag,
  groupName,
  groupTone,
  headline,
  isQueue,
  isStoppedGroup,
  rate,
  timeLag,
  timeLagMethod,
  VERDICT,
} from "./group-rows";
import { partitionTable } from "./partition-table";
import { consumerTable, streamFacts } from "./stream-details";

export function groupDetails(
  { groups }: LagSnapshot,
  id: string,
  reader: LocaleContext,
  actions: readonly string[],
  getRecord?: GetRecord,
): Details | undefined {
  const group = groups.find((candidate) => candidate.sample.id === id);
  if (!group) return undefined;
  const write = new TableWriter(reader);
  const chart = lagChart(group, write);
  return {
    title: groupName(id, streamFigures(group.sample) !== undefined),
    sections: [
      verdictSection(group, write),
      write.why(listReasons(group)),
      ...(getRecord ? blockingRecords(group, write, getRecord) : []),
      ...(isQueue(group) ? [] : [partitionTable(group, reader)]),
      ...leftTopics(group.sample, write),
      factsSection(group, write),
      ...(chart ? [chart] : []),
      memberSection(group, write),
    ],
    actions,
  };
}

/** The verdict, and what it does not cover: one sentence for each other kind of trouble, and the topics that were left. */
function verdictSection(group: GroupLag, write: TableWriter): Section {
  const { verdict, partitions, sample } = group;
  const line = (message: Text | undefined, tone: Sentence["tone"]): Sentence[] =>
    message ? [{ text: write.say(message), tone }] : [];
  const verdicts = partitions.map((partition) => partition.verdict);
  const others = verdicts.filter(({ state }) => state !== verdict.state && isTrouble(VERDICT[state].tone));
  const lines = [
    ...line(headline(group), groupTone(group)),
    ...[...groupBy(others, ({ state }) => state)].flatMap(([state, [first]]) => line(first?.text, VERDICT[state].tone)),
    ...line([verdict, ...verdicts].find(({ warning }) => warning)?.warning, "error"),
    // Without partitions, the verdict itself gives the reason.
    ...line(partitions.length ? sample.problem?.why : undefined, "warning"),
    ...line(
      sample.leftTopics &&
        text("The group has left {0}, which does not count for its verdict.", sample.leftTopics.join(", ")),
      "muted",
    ),
  ];
  return { kind: "sentences", id: "verdict", lines };
}

/** Kafka's tool for each type of group, and its option for a topic. */
const DELETE_COMMANDS: ReadonlyMap<string | undefined, readonly [tool: string, option: string]> = new Map([
  ["share", ["kafka-share-groups", "--topic"]],
  ["streams", ["kafka-streams-groups", "--input-topic"]],
]);

/** Quotes a name for a POSIX shell, if it needs that. */
const quote = (name: string): string => (/^[\w.:@/=-]+$/.test(name) ? name : `'${name.replaceAll("'", "'\\''")}'`);

/** The command that deletes the offsets in the topics that the group has left. */
function leftTopics({ id, type, leftTopics: topics }: GroupSample, write: TableWriter): Section[] {
  if (!topics) return [];
  const [tool, option] = DELETE_COMMANDS.get(type) ?? ["kafka-consumer-groups", "--topic"];
  const options = topics.map((topic) => `${option} ${topic}`).join(" ");
  const command = `${tool} --bootstrap-server BROKER --delete-offsets --group ${quote(shown(id))} ${options}`;
  return [write.code("left", text("To Delete the Offsets of Left Topics"), command)];
}

/** The rule, how the time lag was measured, and the inputs with the same names as in the exports. */
function listReasons({ verdict, timeLag: lag, sample }: GroupLag): readonly Text[] {
  const inputs = Object.entries(verdict.inputs)
    .filter(([, value]) => value !== null)
    .map(([name, value]) => `${name}: ${typeof value === "number" ? Number(value.toFixed(3)) : value}`);
  return [verdict.rule, ...(lag ? [timeLagMethod(lag, sample)] : []), ...inputs.map(verbatim)];
}

/** The figures that are known, and that the verdict does not state. */
function factsSection(group: GroupLag, write: TableWriter): Section {
  const { sample, verdict, rates, lag } = group;
  const stream = streamFigures(sample);
  const isSum = !isStoppedGroup(group) && group.partitions.filter((partition) => partition.sample.lag).length > 1;
  return write.facts("facts", [
    [text("Total lag"), isSum || (lag.total !== undefined && !lag.complete) ? groupLag(group) : undefined],
    ...(stream ? streamFacts(stream) : []),
    [text("Time lag"), group.timeLag && timeLag(group.timeLag)],
    [text("Produced"), rates.in === undefined ? undefined : rate(rates.in)],
    [text("Consumed"), rates.out === undefined ? undefined : rate(rates.out)],
    [
      text("Unread records are deleted in"),
      verdict.lossIn === undefined || verdict.warning ? undefined : duration(verdict.lossIn),
    ],
    [text("State"), sample.state ? verbatim(sample.state) : undefined],
    [text("Type"), sample.type && !stream ? verbatim(sample.type) : undefined],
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
      nobody ? undefined : text("The consumers are unknown."),
    );
  return write.table(
    "members",
    text("Members"),
    [
      write.column("client", text("Client"), { grow: 2, minWidth: 120 }),
      write.column("host", text("Host"), { grow: 1, minWidth: 90 }),
      write.figures("count", text("Partitions"), 86),
      write.column("assigned", text("Assigned"), { grow: 3, minWidth: 120, sortable: false }),
      write.column("member", text("Member"), { grow: 3, minWidth: 120 }),
    ],
    (sample.members ?? []).map((member) => memberRow(member, write)),
    nobody ? undefined : text("The members are unknown."),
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
  if ([all, ...lines].every(({ values }) => values.every((value) => !value))) return undefined;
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
    partitions.map(({ sample, trend }) => ({ label: `P${sample.partition}`, values: valuesAt(times, trend) })),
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
