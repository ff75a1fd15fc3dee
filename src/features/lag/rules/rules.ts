import { count, duration, type Text, text, time } from "../../../core/text";
import {
  type Facts,
  formatPartition,
  type GroupFacts,
  type Inputs,
  iso,
  isShare,
  type Loss,
  offset,
  type Rule,
} from "../facts";
import type { Verdict, VerdictState } from "../snapshot";
import * as moving from "./moving-rules";
import { QUEUE_RULES } from "./queue-rules";
import * as standing from "./standing-rules";
import { STREAM_RULES, TRIMMED } from "./stream-rules";

/** Rules that need only one sample. */

const PROBLEM: Rule = {
  state: "UNKNOWN",
  holds: ({ sample }) => sample.problem !== undefined,
  rule: () => text("Data that could not be read is not evaluated."),
  inputs: ({ sample }) => ({ problem: sample.problem?.kind ?? null }),
  text: (facts) => text("{0} cannot be evaluated. {1}", formatPartition(facts), facts.sample.problem?.why ?? ""),
};

const REBALANCING: Rule = {
  state: "REBALANCING",
  holds: ({ group }) => group.sample.phase === "rebalancing",
  rule: () => text("No other rule is evaluated while a group is rebalancing."),
  inputs: ({ group }) => ({ rebalancingSince: iso(group.phaseSince) }),
  text: (facts) => {
    const { sample, takenAt, phaseSince } = facts.group;
    return text(
      "{0}: the group {1} has been rebalancing since {2} or earlier, as of {3}.",
      formatPartition(facts),
      sample.id,
      time(phaseSince),
      time(takenAt),
    );
  },
};

const EMPTY_LOG: Rule = {
  state: "OK",
  holds: ({ sample: { committed, lag, logStart, end } }) =>
    committed === undefined && lag === undefined && end !== undefined && end === logStart,
  rule: () => text("A partition without records has nothing to read, whether or not anything was committed."),
  text: (facts) =>
    text(
      "{0}: the log starts and ends at {1}, so there are no unread records.",
      formatPartition(facts),
      count(facts.sample.end ?? 0n),
    ),
};

const NO_COMMIT: Rule = {
  state: "NO_COMMIT",
  holds: ({ sample: { committed, lag } }) => committed === undefined && lag === undefined,
  rule: () => text("Nothing was committed, so only the consumer itself knows how far it has read."),
  text: (facts) => {
    const { logStart, end } = facts.sample;
    const { id } = facts.group.sample;
    if (logStart === undefined || end === undefined) {
      return text("{0}: the group {1} has no committed offset.", formatPartition(facts), id);
    }
    return text(
      "{0}: the group {1} has no committed offset, and the log spans {2} to {3}.",
      formatPartition(facts),
      id,
      count(logStart),
      count(end),
    );
  },
};

const DATA_LOSS: Rule = {
  state: "DATA_LOSS",
  holds: ({ sample: { committed, logStart } }) =>
    committed !== undefined && logStart !== undefined && committed < logStart,
  rule: () =>
    text(
      "The committed offset is before the log start: the records in between were deleted and can no longer be read.",
    ),
  inputs: ({ sample: { committed = 0n, logStart = 0n } }) => ({ lost: (logStart - committed).toString() }),
  text: (facts) => {
    const { committed = 0n, logStart = 0n } = facts.sample;
    return text(
      "{0}: committed {1}, but the log starts at {2}: {3} offsets were deleted before the group read them.",
      formatPartition(facts),
      count(committed),
      count(logStart),
      count(logStart - committed),
    );
  },
};

const BEYOND_END: Rule = {
  state: "UNKNOWN",
  holds: ({ sample: { committed, end } }) => committed !== undefined && end !== undefined && committed > end,
  rule: () =>
    text(
      "A committed offset beyond the log end does not show what was read: the topic was recreated or truncated, or the offset was set manually.",
    ),
  inputs: ({ sample: { committed = 0n, end = 0n } }) => ({ beyond: (committed - end).toString() }),
  text: (facts) =>
    text(
      "{0}: committed {1}, but the log ends at {2}; the consumer will resume according to auto.offset.reset.",
      formatPartition(facts),
      count(facts.sample.committed ?? 0n),
      count(facts.sample.end ?? 0n),
    ),
};

const LAG_UNKNOWN: Rule = {
  state: "UNKNOWN",
  holds: ({ sample }) => sample.lag === undefined,
  rule: () => text("Data that could not be read is not evaluated."),
  text: (facts) => text("{0} cannot be evaluated: its log end offset is unknown.", formatPartition(facts)),
};

export const AT_END: Rule = {
  state: "OK",
  holds: ({ sample }) => sample.lag === 0n,
  rule: () => text("The group is caught up."),
  text: (facts) => {
    const { committed, end } = facts.sample;
    if (isShare(facts.group) || committed === undefined || committed !== end) {
      return text("{0}: no unread records before the end at {1}.", formatPartition(facts), count(end ?? 0n));
    }
    return text("{0}: committed {1}, which is the end of the log.", formatPartition(facts), count(committed));
  },
};

/**
 * The rules in the order in which they are tried; the first that holds decides. Rules about unknown data come first,
 * then those that need only one sample, then those that need the history: stalled readers before active ones.
 */
export const RULES: readonly Rule[] = [
  PROBLEM,
  REBALANCING,
  EMPTY_LOG,
  NO_COMMIT,
  DATA_LOSS,
  BEYOND_END,
  LAG_UNKNOWN,
  AT_END,
  standing.TXN_TAIL,
  // Before "no members": a commit can only be set back while the group has none, and the user wants to know about it.
  standing.REWOUND,
  standing.NO_MEMBERS,
  standing.TXN_BLOCKED,
  standing.UNOWNED,
  standing.STALLED,
  moving.REACHED_END,
  moving.SILENT,
  moving.INCOMPLETE,
  moving.GROWING,
  moving.CATCHING_UP,
  moving.KEEPS_PACE,
];

/** The rules for a queue, which has no commits or end offsets. */
const RULES_OF_QUEUES: readonly Rule[] = [PROBLEM, ...QUEUE_RULES];

const RULES_OF_STREAMS: readonly Rule[] = [TRIMMED, PROBLEM, ...STREAM_RULES];

export function ruleFor(facts: Facts): Rule {
  const { queue } = facts.sample;
  const rules = queue?.stream ? RULES_OF_STREAMS : queue ? RULES_OF_QUEUES : RULES;
  return rules.find((rule) => rule.holds(facts)) ?? moving.NOT_FALLING;
}

/** The verdicts that get no warning of a loss, since the group has read nearly everything. */
const HEALTHY: ReadonlySet<VerdictState> = new Set(["OK", "TXN_TAIL"]);

/** The verdict on a partition. Its texts are built on access, since nobody reads those of 100,000 partitions. */
export class PartitionVerdict implements Verdict {
  constructor(
    private readonly decided: Rule,
    private readonly facts: Facts,
  ) {}

  get state(): VerdictState {
    return this.decided.state;
  }

  get topic(): string {
    return this.facts.sample.topic;
  }

  get partition(): number {
    return this.facts.sample.partition;
  }

  get rule(): Text {
    return this.decided.rule(this.facts);
  }

  get inputs(): Inputs {
    const { loss, facts } = this;
    const { record } = facts.seen ?? {};
    return {
      ...sampleInputs(this.facts),
      ...this.decided.inputs?.(this.facts),
      ...(loss ? { lossInMs: Math.round(loss.in), lossBy: loss.by } : {}),
      ...(record?.timestamp === undefined ? {} : { nextRecordAt: iso(record.timestamp) }),
    };
  }

  get text(): Text {
    return this.decided.text(this.facts);
  }

  get eta(): number | undefined {
    return this.decided.eta?.(this.facts);
  }

  get silentFor(): number | undefined {
    return this.decided.silentFor?.(this.facts);
  }

  get lossIn(): number | undefined {
    return this.loss?.in;
  }

  get warning(): Text | undefined {
    const { loss } = this;
    if (!loss?.near) return undefined;
    const left = duration(loss.in);
    return loss.by === "retention"
      ? text("{0}: retention may delete unread records in {1}.", formatPartition(this.facts), left)
      : text(
          "{0}: at the current rate, the log start reaches the next record to read in {1}.",
          formatPartition(this.facts),
          left,
        );
  }

  private get loss(): Loss | undefined {
    return HEALTHY.has(this.state) ? undefined : this.facts.seen?.loss;
  }
}

/** The inputs that all rules share. */
function sampleInputs({ group, sample }: Facts): Inputs {
  if (sample.queue?.stream)
    return { group: group.sample.id, stream: sample.topic, takenAt: iso(group.takenAt), lag: offset(sample.lag) };
  return {
    group: group.sample.id,
    topic: sample.topic,
    partition: sample.partition,
    takenAt: iso(group.takenAt),
    logStart: offset(sample.logStart),
    committed: offset(sample.committed),
    lastStable: offset(sample.lastStable),
    end: offset(sample.end),
    lag: offset(sample.lag),
    phase: group.sample.phase,
    owner: sample.member ?? null,
  };
}

/** The verdict on a group as a whole, if it does not depend on a partition; otherwise undefined. */
export function groupVerdict(group: GroupFacts): Verdict | undefined {
  const { sample, takenAt, phaseSince, members } = group;
  const { id, problem } = sample;
  const inputs: Inputs = {
    group: id,
    takenAt: iso(takenAt),
    phase: sample.phase,
    state: sample.state ?? null,
    members: sample.members?.length ?? null,
    partitions: sample.partitions.length,
  };
  if (problem && !sample.partitions.length) {
    return {
      state: "UNKNOWN",
      rule: text("Data that could not be read is not evaluated."),
      inputs: { ...inputs, problem: problem.kind },
      text: text("The group {0} cannot be evaluated. {1}", id, problem.why),
    };
  }
  if (sample.phase === "rebalancing") {
    return {
      state: "REBALANCING",
      rule: text("No other rule is evaluated while a group is rebalancing."),
      inputs: { ...inputs, rebalancingSince: iso(phaseSince) },
      text: text(
        "The group {0} has been rebalancing since {1} or earlier, as of {2}.",
        id,
        time(phaseSince),
        time(takenAt),
      ),
    };
  }
  if (sample.partitions.length) return undefined;
  return {
    state: "NO_COMMIT",
    rule: text("Nothing was committed, so only the consumer itself knows how far it has read."),
    inputs,
    text: sample.members
      ? text("The group {0} has no committed offsets; members: {1}.", id, count(members.size))
      : text("The group {0} has no committed offsets.", id),
  };
}
