import { shown } from "../../../../core/bytes";
import { JOB_STATES, type JobFigures, type JobState } from "../../../../core/contract/job-queues";
import { parseQueueId } from "../../../../core/frameworks/job-queues/queue-ids";
import { count, plural, type Text, text, timestamp } from "../../../../core/text";
import { formatQueueName, jobFigures } from "../../../../features/lag/job-rows";
import { nameConsumer } from "../../../../features/lag/member-name";
import { formatJobCount, STATE_LABELS } from "../monitors/job-states";
import { timeLag } from "../monitors/lag-figures";
import type { KindView } from "./kind-view";

/** The last columns are hidden first. */
const COLUMNS = ["failed", "retrying", "active", "delayed"] as const;

const UNKNOWN = text("unknown");

const formatCount = (value: number | undefined): Text => (value === undefined ? UNKNOWN : count(value));

export const JOBS_VIEW: KindView = {
  words: {
    name: text("Queue"),
    verdict: text("The status of the queue. Open a row for details."),
    lag: text("Jobs that are due and waiting."),
    timeLag: text("How long the oldest job has waited, if its library records that."),
    noRows: text("No job queue was found."),
  },
  nameWidth: 180,
  unit: text("jobs"),
  noPast: text("Redis keeps no history."),
  readers: text("Workers"),
  timeLagMethod: text("The time lag is how long the oldest job has waited."),
  facets: [{ id: "type", label: text("Library"), getValues: ({ sample }) => [sample.type ?? ""] }],
  actions(sample) {
    // Redis deletes an empty list, and overdue jobs are in another key.
    const { waiting = 0, overdue = 0 } = jobFigures(sample) ?? {};
    return waiting > overdue ? ["jobs", "reveal"] : ["jobs"];
  },
  summarize: (all) => plural(all, "1 queue", "{0} queues"),
  nameInCode: (id) => parseQueueId(id)?.name,
  formatName(id) {
    const queue = parseQueueId(id);
    return queue ? formatQueueName(queue) : shown(id);
  },
  columns: (write) => [
    ...COLUMNS.map((state) => write.figures(state, STATE_LABELS[state], 76)),
    write.figures("workers", text("Workers"), 76),
    write.optionalFigures("blocked", STATE_LABELS.blocked, 76, text("Jobs that wait for other jobs.")),
    write.optionalFigures("eta", text("ETA"), 80, text("Time until the queue is empty at the current rate.")),
    write.column("prefix", text("Prefix"), { minWidth: 80, optional: true }),
  ],
  cells({ sample, lag, timeLag: age }, write) {
    const queue = jobFigures(sample);
    if (!queue) return {};
    const cell = (state: JobState) => ({
      ...write.figure(formatJobCount(queue, state), queue[state]),
      ...(queue[state] ? { link: state } : {}),
      ...(state === "failed" && queue.failed ? { tone: "warning" as const } : {}),
    });
    return {
      ...(queue.isPaused && { group: write.cell(text("{0} · {1}", formatQueueName(queue), text("Paused"))) }),
      // It has no link, since the buttons of a hovered row cover it beside the details.
      ...(lag.complete && { lag: write.figure(formatJobCount(queue, "waiting"), queue.waiting) }),
      ...(!age && queue.waiting !== 0 && { timeLag: write.figure(UNKNOWN, undefined) }),
      ...Object.fromEntries(COLUMNS.map((state) => [state, cell(state)])),
      ...(queue.blocked ? { blocked: cell("blocked") } : {}),
      workers: write.figure(formatCount(queue.workers?.length), queue.workers?.length),
      prefix: shown(queue.prefix),
    };
  },
  sections({ sample, timeLag: age }, write) {
    const queue: JobFigures = jobFigures(sample) ?? {};
    const entry = (label: Text, value: Text) => ({ label: write.say(label), value: write.say(value) });
    const counts = [
      // Jobs that are too many to count can still be listed.
      ...JOB_STATES.filter((state) => state !== "blocked" || queue.blocked).map((state) => ({
        ...entry(STATE_LABELS[state], formatJobCount(queue, state)),
        ...(queue[state] !== 0 && { link: state }),
      })),
      entry(text("Workers"), formatCount(queue.workers?.length)),
      entry(text("Oldest"), age || queue.waiting === 0 ? timeLag(age) : UNKNOWN),
    ];
    return [{ kind: "counts", id: "counts", row: sample.id, counts }];
  },
  facts: () => [],
  members(sample, write, names) {
    const workers = jobFigures(sample)?.workers;
    return write.table(
      "members",
      text("Workers"),
      [
        write.column("worker", text("Name"), { grow: 2, minWidth: 120, isName: true }),
        ...(workers?.some(({ seenAt }) => seenAt)
          ? [write.column("seen", text("Last Heartbeat"), { minWidth: 170 })]
          : []),
      ],
      (workers ?? []).map(({ name, seenAt }, index) => ({
        id: `${index}`,
        cells: {
          worker: nameConsumer({ id: name }, names),
          seen: write.figure(seenAt === undefined ? UNKNOWN : timestamp(seenAt), seenAt),
        },
      })),
    );
  },
};
