import { shownPath } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { GroupSample, PartitionSample, Problem, StreamFigures } from "../../../core/contract/lag";
import { count, duration, type LocaleContext, type Text, text, verbatim } from "../../../core/text";
import { formatBacklog, isMemberless } from "../../../features/lag/facts";
import { groupRank } from "../../../features/lag/judge";
import {
  type GroupLag,
  type LagSnapshot,
  type PartitionLag,
  streamFigures,
  type TimeLag,
  VERDICTS,
  type Verdict,
  type VerdictState,
} from "../../../features/lag/snapshot";
import { LAG_RULES } from "../../../features/rules/catalog";
import { countIgnored } from "../../../features/rules/level";
import type { Cell, Facet, Row } from "../../../webview/panel/protocol";
import type { Table } from "../kind";
import {
  appendIgnored,
  chooseTone,
  formatLowerBound,
  isTrouble,
  NONE,
  type StateWord,
  TableWriter,
  writeRows,
} from "../table-writer";

/** Number of points in a row's line chart. */
const SPARK = 60;
/** Number of topics in a tooltip. */
const NAMES = 20;

/** All rows of the panel, worst first, and their facets. Without the parts that only visible rows need. */
export async function groupTable(
  { groups, takenAt, missing }: LagSnapshot,
  reader: LocaleContext,
  actions: (group: string) => readonly string[],
): Promise<Table> {
  const write = new TableWriter(reader);
  const trouble = groups.filter((group) => isTrouble(groupTone(group))).length;
  const figures = [count(groups.length), count(trouble)] as const;
  return {
    rows: await writeRows(groups, (group) => groupRow(group, reader, actions(group.sample.id), false)),
    facets: groupFacets(groups, write),
    takenAt,
    summary: write.say(
      appendIgnored(
        groups.some((group) => isQueue(group) && !streamFigures(group.sample))
          ? text("Queues: {0}, unhealthy: {1}", ...figures)
          : text("Groups: {0}, unhealthy: {1}", ...figures),
        countIgnored(groups),
      ),
    ),
    missing: write.missing(missing),
  };
}

/** @param closely adds the line chart of the lag and the tooltips */
export function groupRow(group: GroupLag, reader: LocaleContext, actions: readonly string[], closely: boolean): Row {
  const write = new TableWriter(reader);
  const { sample, verdict, rates } = group;
  const { state, problem } = sample;
  const stream = streamFigures(sample);
  const topics = listTopics(group);
  const names = topics.length > NAMES ? [...topics.slice(0, NAMES), "…"] : topics;
  return {
    id: sample.id,
    cells: {
      group: groupName(sample.id, stream !== undefined),
      verdict: {
        ...write.state({ word: verdictWords(verdict), tone: groupTone(group) }),
        ...(closely ? { title: write.say(headline(group)) } : {}),
        sort: groupRank(group),
      },
      lag: write.figure(groupLag(group), group.lag.total?.toString(), problem?.why ?? leftLag(group)),
      timeLag: timeLagCell(group, write),
      trend: trendCell(group, write, closely),
      in: write.figure(rate(rates.in), rates.in),
      out: write.figure(rate(rates.out), rates.out),
      eta: etaCell(group, write),
      state:
        state ||
        (problem
          ? write.cell(problemWord(problem), { tone: "warning", title: problem.why })
          : write.muted(text("unknown"))),
      type: sample.type ?? write.muted(text("unknown")),
      ...(isQueue(group)
        ? {}
        : {
            topics: write.cell(count(topics.length), {
              sort: topics.length,
              title: closely && topics.length ? names.join("\n") : undefined,
            }),
          }),
      ...(stream && streamCells(stream, write)),
      members: write.cell(members(sample), { sort: stream?.consumers ?? sample.members?.length }),
    },
    search: [sample.id, ...(sample.members ?? []).map(({ clientId, host }) => `${clientId} ${host}`)].join("\n"),
    facets: {
      verdict: [verdict.state],
      type: [sample.type ?? ""],
      ...(isQueue(group) && !stream ? {} : { topic: topics }),
    },
    actions,
  };
}

const streamCells = ({ undelivered, pending }: StreamFigures, write: TableWriter): Record<string, Cell> => ({
  undelivered: write.figure(undelivered === undefined ? text("unknown") : count(undelivered), undelivered?.toString()),
  pending: write.figure(count(pending), pending.toString()),
});

/**
 * Shows a name as the tree does: control characters are escaped, and an empty name becomes `""`.
 * @param isOfStream true: the id is `0/shop:events/mailer`, which is shown as `mailer (shop:events)`
 */
export function groupName(id: string, isOfStream = false): string {
  const [database, key, name] = id.split("/");
  if (isOfStream && name !== undefined) return `${shownPath([name])} (${streamName(`${database}/${key}`)})`;
  return id === "" ? '""' : shown(id);
}

/** `shop:events` for the id `0/shop:events`, and `db2 › shop:events` in another database. */
function streamName(id: string): string {
  const [database, ...key] = id.split("/");
  return database === "0" ? shownPath(key) : `db${database} › ${shownPath(key)}`;
}

/** Whether the verdict is that the whole group has no members, and states its whole lag. */
export const isStoppedGroup = (group: GroupLag): boolean =>
  group.verdict.state === "STOPPED" && isMemberless(group.sample.phase) && group.lag.complete && !isQueue(group);

/** The verdict of a group as one sentence. It names no partition if it is about all of them. */
export function headline(group: GroupLag): Text {
  const { verdict, lag, leftLag: left = 0n } = group;
  if (isStoppedGroup(group))
    return text("The group has no members; {0}.", formatBacklog({ sample: { lag: lag.total } }));
  return verdict.state === "OK" && (lag.total ?? 0n) === left ? verdict.summary : verdict.text;
}

const leftLag = (group: GroupLag): Text | undefined =>
  group.leftLag === undefined
    ? undefined
    : text("Includes {0} in topics that the group has left.", count(group.leftLag));

/** Also used for partitions. */
export const timeLagCell = ({ timeLag: lag, sample }: GroupLag | PartitionLag, write: TableWriter): Cell =>
  write.figure(timeLag(lag), lag && Math.round(lag.ms), lag && timeLagMethod(lag, sample));

function trendCell({ trend }: GroupLag, write: TableWriter, closely: boolean): Cell {
  const points = trend.slice(-SPARK);
  const [first, last] = [points[0], points.at(-1)];
  const known = points.filter((point) => point.lag !== null);
  if (!first || !last || known.length < 2) return write.muted();
  const [from, to] = [known[0]?.lag ?? 0, known.at(-1)?.lag ?? 0];
  if (!closely) return { kind: "spark", values: [], title: "", sort: to - from };
  return {
    kind: "spark",
    values: points.map((point) => point.lag),
    title: write.say(text("Lag over {0}: from {1} to {2}", duration(last.at - first.at), count(from), count(to))),
    sort: to - from,
  };
}

/**
 * When unread records will be lost, if that is soon; otherwise when the group will have caught up, or how long records
 * are kept.
 */
function etaCell({ verdict: { eta, lossIn, warning } }: GroupLag, write: TableWriter): Cell {
  const loss = lossIn === undefined ? undefined : text("loss in {0}", duration(lossIn));
  if (loss && warning) return write.cell(loss, { tone: "error", sort: -1, title: warning });
  return eta === undefined ? write.muted(loss ?? NONE) : write.cell(duration(eta), { sort: Math.round(eta) });
}

/** Whether it is a queue without offsets, and not a group that reads topics. */
export const isQueue = ({ partitions }: GroupLag): boolean => partitions[0]?.sample.queue !== undefined;

const listTopics = ({ partitions }: GroupLag): string[] => [
  ...new Set(partitions.map((partition) => partition.sample.topic)),
];

function groupFacets(rows: readonly GroupLag[], write: TableWriter): Facet[] {
  const verdicts = rows.map(({ verdict }) => verdict.state);
  const states = write.states("verdict", text("Verdict"), VERDICTS, VERDICT, verdicts);
  if (rows.some(({ sample }) => streamFigures(sample)))
    return [
      states,
      write.facet("topic", text("Stream"), { rows, getValues: listTopics, getLabel: (id) => verbatim(streamName(id)) }),
    ];
  return [
    states,
    write.facet("type", text("Type"), {
      rows,
      getValues: ({ sample }) => [sample.type ?? ""],
      getLabel: (type) => (type ? verbatim(type) : text("unknown")),
    }),
    ...(rows.some(isQueue) ? [] : [write.facet("topic", text("Topic"), { rows, getValues: listTopics })]),
  ];
}

/** Numbers for the user. Unknown ones are a word or "–", never 0. */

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

export function timeLagMethod({ method }: TimeLag, sample?: GroupSample | PartitionSample): Text {
  if (method === "record" && sample && "partitions" in sample && streamFigures(sample))
    return text("The time lag is the age of the oldest pending or undelivered entry, by its ID.");
  return method === "record"
    ? text("The time lag is the age of the next record to read, by its timestamp.")
    : text("The time lag is interpolated from when this offset was the end of the log.");
}

/** Records per second with two significant digits, so that a slow reader does not look stopped. */
export function rate(perSecond: number | undefined): Text {
  if (perSecond === undefined) return NONE;
  const rounded = Math.abs(perSecond) < 10 ? Number(perSecond.toPrecision(2)) : Math.round(perSecond);
  return text("{0}/s", count(rounded));
}

function members(sample: GroupSample): Text {
  const { phase } = sample;
  const known = sample.members?.length ?? streamFigures(sample)?.consumers;
  if (known !== undefined) return count(known);
  return isMemberless(phase) ? count(0) : NONE;
}

export const VERDICT: Readonly<Record<VerdictState, StateWord>> = {
  DATA_LOSS: { word: text("DATA LOSS"), tone: LAG_RULES.DATA_LOSS },
  STOPPED: { word: text("STOPPED"), tone: LAG_RULES.STOPPED },
  STALLED: { word: text("STALLED"), tone: LAG_RULES.STALLED },
  TXN_BLOCKED: { word: text("TXN BLOCKED"), tone: LAG_RULES.TXN_BLOCKED },
  FALLING_BEHIND: { word: text("FALLING BEHIND"), tone: LAG_RULES.FALLING_BEHIND },
  REWOUND: { word: text("REWOUND"), tone: LAG_RULES.REWOUND },
  SILENT: { word: text("SILENT"), tone: "info" },
  REBALANCING: { word: text("REBALANCING"), tone: "info" },
  NO_COMMIT: { word: text("NO COMMIT"), tone: "muted" },
  UNKNOWN: { word: text("UNKNOWN"), tone: "muted" },
  CATCHING_UP: { word: text("CATCHING UP"), tone: "info" },
  TXN_TAIL: { word: text("TXN TAIL"), tone: "ok" },
  OK: { word: text("OK"), tone: "ok" },
  LEFT: { word: text("LEFT"), tone: "muted" },
};

export const groupTone = (group: GroupLag) => chooseTone(group, VERDICT[group.verdict.state].tone);

/** The verdict, with the duration if it is SILENT: "SILENT 1 min 9 s", or "SILENT ≥ 41 s" for a lower bound. */
export function verdictWords({ state, silentFor, isLowerBound }: Verdict): Text {
  if (silentFor === undefined) return VERDICT[state].word;
  return text("SILENT {0}", isLowerBound ? text("≥ {0}", duration(silentFor)) : duration(silentFor));
}

/** Whether the group needs attention. */
const inTrouble = (state: VerdictState): boolean => isTrouble(VERDICT[state].tone);

/** Whether the group keeps up again, or will soon. */
const isWell = (state: VerdictState): boolean => state === "OK" || state === "TXN_TAIL" || state === "CATCHING_UP";

interface Notice {
  readonly kind: "trouble" | "recovered";
}

/**
 * The notification for a watched group, if any: when it gets into trouble, when unread records have been deleted as
 * well, and when it has recovered. A rebalance or a missing sample causes none.
 * @param told the verdict of the last notification
 */
export function buildNotice(told: VerdictState | undefined, state: VerdictState): Notice | undefined {
  const wasInTrouble = told !== undefined && inTrouble(told);
  if (inTrouble(state)) {
    const isWorse = state === "DATA_LOSS" && told !== "DATA_LOSS";
    return !wasInTrouble || isWorse ? { kind: "trouble" } : undefined;
  }
  return wasInTrouble && isWell(state) ? { kind: "recovered" } : undefined;
}
