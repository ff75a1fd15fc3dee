import { segmentText, shownPath } from "../../../../core/address";
import { shown } from "../../../../core/bytes";
import type { GroupSample, LagKind } from "../../../../core/contract/lag";
import { count, plural, type Text, text, verbatim } from "../../../../core/text";
import { inSense } from "../../../../core/wording/in-sense";
import { findStablePart } from "../../../../features/changes/names";
import { type GroupLag, streamFigures } from "../../../../features/lag/snapshot";
import type { TableWriter } from "../../frame/table-writer";
import { membersCell, problemWord, rate } from "../monitors/lag-figures";
import { DEAD_LETTER_EDITS } from "../queues/queue-edits";
import { blockingRecords } from "./blocking-record";
import { JOBS_VIEW } from "./job-view";
import type { KindFacet, KindView } from "./kind-view";
import { leftTopics, memberTable, queueConsumerTable } from "./member-details";
import { partitionTable } from "./partition-table";
import { consumerTable, streamCounts, streamFacts } from "./stream-details";

/** Max topics in a tooltip. */
const MAX_NAMES = 20;

const listTopics = ({ partitions }: GroupLag): readonly string[] => [
  ...new Set(partitions.map(({ sample }) => sample.topic)),
];

const TYPE: KindFacet = {
  id: "type",
  label: text("Type"),
  getValues: ({ sample }) => [sample.type ?? ""],
  getLabel: (type) => (type ? verbatim(type) : text("unknown")),
};

const rateColumns = (write: TableWriter, produced: Text, consumed: Text, eta: Text) => [
  write.figures("in", text("Produced"), 84, produced),
  write.figures("out", text("Consumed"), 90, consumed),
  write.figures("eta", text("ETA"), 130, eta),
];

const rateCells = ({ rates }: GroupLag, write: TableWriter) => ({
  in: write.figure(rate(rates.in), rates.in),
  out: write.figure(rate(rates.out), rates.out),
});

const stateColumns = (write: TableWriter, help: Text, members: Text) => [
  write.column("state", text("State"), { help, grow: 2, minWidth: 90 }),
  write.column("type", text("Type"), { minWidth: 80, onlyIfVaried: true }),
  write.figures("members", members, 70, text("Loaded for visible rows only.")),
];

const stateFacts: KindView["facts"] = ({ state, type }) => [
  [text("State"), state ? verbatim(state) : undefined],
  [text("Type"), type && type !== "classic" ? verbatim(type) : undefined],
];

const QUEUE: KindView = {
  words: {
    name: text("Queue"),
    verdict: text("The status of the queue. Open a row for details."),
    lag: text("Ready and unacknowledged messages."),
    timeLag: text("The age of the oldest message, based on the timestamp set by its publisher."),
    noRows: text("There are no queues."),
  },
  unit: text("messages"),
  readers: text("Consumers"),
  facets: [TYPE],
  actions: ({ deadLetters }) => ["queue", ...(deadLetters ? DEAD_LETTER_EDITS.map(({ id }) => id) : []), "reveal"],
  summarize: (all) => plural(all, "1 queue", "{0} queues"),
  formatName: (id) => (id === "" ? '""' : shown(id)),
  columns: (write) => [
    ...rateColumns(
      write,
      text("Messages published per second."),
      text("Messages consumed per second."),
      text("Time until the queue is empty at the current rate."),
    ),
    ...stateColumns(write, text("As reported by the server."), text("Consumers")),
  ],
  cells(group, write) {
    const { state, type, problem } = group.sample;
    const unknown = write.muted(text("unknown"));
    return {
      ...rateCells(group, write),
      state: state || (problem ? write.cell(problemWord(problem), { tone: "warning", title: problem.why }) : unknown),
      type: type ?? unknown,
      members: membersCell(group.sample, write),
    };
  },
  facts(sample) {
    const { ready, unacknowledged } = sample.partitions[0]?.queue ?? {};
    return [
      [text("Ready"), ready === undefined ? undefined : count(ready)],
      [text("Unacknowledged"), unacknowledged === undefined ? undefined : count(unacknowledged)],
      ...stateFacts(sample),
    ];
  },
  members: queueConsumerTable,
};

const GROUP: KindView = {
  words: {
    name: text("Group"),
    verdict: text("The status of the group, based on its worst partition. Open a row for details."),
    lag: text("Records behind the log end, summed over all partitions."),
    timeLag: text("How long the next record to be read has waited; ≈ marks an interpolated value."),
    noRows: text(
      "There are no consumer groups. A consumer without a group cannot be seen. For a Spark query, set “sparkCheckpoints” on the connection.",
    ),
  },
  unit: text("records"),
  total: text("all partitions"),
  readers: text("Members"),
  facets: [TYPE, { id: "topic", label: text("Topic"), getValues: listTopics }],
  actions: ({ query }) => (query ? (query.address ? ["reveal"] : []) : ["reveal", "unread"]),
  summarize: (all) => plural(all, "1 group", "{0} groups"),
  formatName: QUEUE.formatName,
  columns: (write) => [
    ...rateColumns(
      write,
      text("Records produced per second."),
      text("Records committed per second."),
      text("Time until the group catches up at the current rate, or until unread records are deleted."),
    ),
    ...stateColumns(write, text("As reported by the group's coordinator."), inSense("count", text("Members"))),
    write.figures("topics", text("Topics"), 60),
  ],
  cells(group, write, closely) {
    const topics = listTopics(group);
    const names = topics.length > MAX_NAMES ? [...topics.slice(0, MAX_NAMES), "…"] : topics;
    const title = closely && topics.length ? names.join("\n") : undefined;
    return {
      ...QUEUE.cells(group, write, closely),
      ...(group.sample.query && !group.sample.problem && { state: write.muted() }),
      topics: write.cell(count(topics.length), { sort: topics.length, title }),
    };
  },
  sections: (group, write, { getRecord }) => [
    ...(getRecord ? blockingRecords(group, write, getRecord) : []),
    partitionTable(group, write.reader),
    ...leftTopics(group.sample, write),
  ],
  facts: stateFacts,
  members: memberTable,
};

/** `shop:events` for the id `0/shop:events`, and `db2 › shop:events` in another database. */
export function streamName(id: string): string {
  const [database, ...key] = id.split("/");
  return database === "0" ? shownPath(key) : `db${database} › ${shownPath(key)}`;
}

const STREAM: KindView = {
  words: {
    name: text("Group"),
    verdict: text("The status of the group. Open a row for details."),
    lag: text("Undelivered and pending entries."),
    timeLag: text("The age of the oldest pending or undelivered entry, based on its ID."),
    noRows: text("No stream with a consumer group was found."),
  },
  unit: text("messages"),
  noPast: JOBS_VIEW.noPast,
  readers: QUEUE.readers,
  nameWidth: 220,
  timeLagMethod: text("The time lag is the age of the oldest pending or undelivered entry, by its ID."),
  facets: [{ id: "topic", label: text("Stream"), getValues: listTopics, getLabel: (id) => verbatim(streamName(id)) }],
  actions: (sample) => [...(streamFigures(sample)?.pending ? ["pending"] : []), "setPosition", "reveal"],
  summarize: GROUP.summarize,
  nameInCode: (id) => segmentText(id.split("/").at(-1) ?? ""),
  /** `mailer (shop:events)` for `0/shop:events/mailer` */
  formatName(id) {
    const [database, key, name] = id.split("/");
    return name === undefined ? shown(id) : `${shownPath([name])} (${streamName(`${database}/${key}`)})`;
  },
  columns: (write) => [
    ...rateColumns(
      write,
      text("Entries added per second."),
      text("Entries acknowledged per second."),
      text("Time until the group catches up at the current rate."),
    ),
    write.figures("undelivered", text("Undelivered"), 100),
    write.figures("pending", text("Pending"), 80, text("Entries that were delivered but not yet acknowledged.")),
    write.figures("members", text("Consumers"), 90),
  ],
  cells(group, write) {
    const { undelivered, pending, consumers } = streamFigures(group.sample) ?? {};
    const cell = (value: bigint | undefined) =>
      write.figure(value === undefined ? text("unknown") : count(value), value?.toString());
    return {
      ...rateCells(group, write),
      undelivered: cell(undelivered),
      pending: { ...cell(pending), ...(pending ? { link: "pending" } : {}) },
      members: membersCell(group.sample, write, consumers),
    };
  },
  sections: ({ sample }, write) => streamCounts(sample, write),
  facts(sample) {
    const stream = streamFigures(sample);
    return stream ? streamFacts(stream) : [];
  },
  members: consumerTable,
};

/** In a table with several kinds, their columns have this order. */
export const KIND_VIEWS: Readonly<Record<LagKind, KindView>> = {
  jobs: JOBS_VIEW,
  group: GROUP,
  queue: QUEUE,
  stream: STREAM,
};

/** The views of a table's rows. @param offered the connection's kinds, which an empty table has */
export function listViews(rows: readonly GroupLag[], offered: readonly LagKind[] = ["group"]): readonly KindView[] {
  const kinds = new Set<string>(rows.length ? rows.map(({ sample }) => sample.kind) : offered);
  return Object.entries(KIND_VIEWS).flatMap(([kind, view]) => (kinds.has(kind) ? view : []));
}

/** The part of a row's name that its program would contain: `billing-` for `billing-7`. */
export const findGroupInCode = ({ kind, id }: Pick<GroupSample, "kind" | "id">): string =>
  findStablePart({ path: KIND_VIEWS[kind].nameInCode?.(id) ?? id, delimiter: ":" });

export const groupName = ({ kind, id }: Pick<GroupSample, "kind" | "id">): string => KIND_VIEWS[kind].formatName(id);
