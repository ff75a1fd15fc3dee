import { type LocaleContext, text } from "../../../core/text";
import type { FrameParts } from "../kind";
import { TableWriter } from "../table-writer";
import { PARTITION_ACTIONS } from "./partition-table";

/** What the columns mean for consumer groups with offsets, and for queues, of which only the backlog is known. */
const GROUPS = {
  name: text("Group"),
  verdict: text("The status of the group, based on its worst partition. Open a row for details."),
  lag: text("Records behind the log end, summed over all partitions."),
  timeLag: text("How long the next record to be read has waited; ≈ marks an interpolated value."),
  in: text("Records produced per second."),
  out: text("Records committed per second."),
  eta: text("Time until the group catches up at the current rate, or until unread records are deleted."),
  state: text("As reported by the group's coordinator."),
  members: text("Members"),
  noRows: text("There are no consumer groups."),
} as const;

const QUEUES = {
  name: text("Queue"),
  verdict: text("The status of the queue. Open a row for details."),
  lag: text("Ready and unacknowledged messages."),
  timeLag: text("The age of the oldest message, based on the timestamp set by its publisher."),
  in: text("Messages published per second."),
  out: text("Messages consumed per second."),
  eta: text("Time until the queue is empty at the current rate."),
  state: text("As reported by the server."),
  members: text("Consumers"),
  noRows: text("There are no queues."),
} as const;

const STREAMS = {
  ...QUEUES,
  name: text("Group"),
  verdict: text("The status of the group. Open a row for details."),
  lag: text("Undelivered and pending entries."),
  timeLag: text("The age of the oldest pending or undelivered entry, based on its ID."),
  in: text("Entries added per second."),
  out: text("Entries acknowledged per second."),
  eta: text("Time until the group catches up at the current rate."),
  noRows: text("No stream with a consumer group was found."),
} as const;

export function lagFrame(reader: LocaleContext, areQueues = false, areStreams = false): FrameParts {
  const write = new TableWriter(reader);
  const words = areStreams ? STREAMS : areQueues ? QUEUES : GROUPS;
  return {
    columns: [
      write.column("group", words.name, { grow: 4, minWidth: areStreams ? 220 : 140 }),
      write.column("verdict", text("Verdict"), { help: words.verdict, grow: 2, minWidth: 150 }),
      write.figures("lag", text("Lag"), 80, words.lag),
      write.figures("timeLag", text("Time Lag"), 90, words.timeLag),
      write.column("trend", text("Trend"), { help: text("The lag over recent samples."), grow: 2, minWidth: 90 }),
      write.figures("in", text("Produced"), 84, words.in),
      write.figures("out", text("Consumed"), 90, words.out),
      write.figures("eta", text("ETA"), 130, words.eta),
      ...(areStreams
        ? [
            write.figures("undelivered", text("Undelivered"), 100),
            write.figures(
              "pending",
              text("Pending"),
              80,
              text("Entries that were delivered but not yet acknowledged."),
            ),
            write.figures("members", words.members, 90),
          ]
        : [
            write.column("state", text("State"), { help: words.state, grow: 2, minWidth: 90 }),
            write.column("type", text("Type"), { minWidth: 80 }),
            write.figures("members", words.members, 70, text("Loaded for visible rows only.")),
          ]),
      ...(areQueues || areStreams ? [] : [write.figures("topics", text("Topics"), 60)]),
    ],
    actions: [
      { id: "reveal", label: write.say(text("Show in Tree")), icon: "list-tree" },
      { id: "unread", label: write.say(text("Search Unread Records")), icon: "search" },
      { id: "watch", label: write.say(text("Watch Lag")), icon: "eye" },
      { id: "unwatch", label: write.say(text("Stop Watching Lag")), icon: "eye-closed" },
      ...Object.values(PARTITION_ACTIONS).map((action) => ({
        ...action,
        label: write.say(action.label),
        isDefault: action === PARTITION_ACTIONS.open,
      })),
    ],
    noRows: write.say(words.noRows),
  };
}
