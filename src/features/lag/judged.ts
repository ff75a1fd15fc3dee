// The groups and partitions of a snapshot.

import type { GroupSample, PartitionSample, Position } from "../../core/contract/lag";
import type { GroupActivity } from "./activity/activity";
import { buildActivity } from "./activity/build-activity";
import type { Move } from "./activity/moves";
import type { Facts, GroupFacts, Rule } from "./facts";
import type { GroupHistory } from "./history";
import type { MemberNames } from "./member-name";
import { buildStory } from "./past/events";
import type { GroupStory, TrendPoint } from "./past/story";
import { PartitionVerdict, ruleFor } from "./rules/rules";
import { at, type LagSeries } from "./series";
import type { GroupLag, PartitionLag, Rates, TimeLag, Verdict } from "./snapshot";

/**
 * A partition in the snapshot. It is kept small, because there may be 100,000: texts and trends are computed on access.
 */
export class JudgedPartition implements PartitionLag {
  hot = false;
  private made?: Verdict;
  private points?: readonly TrendPoint[];

  constructor(
    readonly facts: Facts,
    readonly decided: Rule | undefined,
    readonly rates: Rates,
    private readonly history: GroupHistory,
    private readonly row: number,
  ) {}

  get sample(): PartitionSample {
    return this.facts.sample;
  }

  get timeLag(): TimeLag | undefined {
    return this.facts.seen?.timeLag;
  }

  get verdict(): Verdict {
    this.made ??= new PartitionVerdict(this.decided ?? ruleFor(this.facts), this.facts);
    return this.made;
  }

  get trend(): readonly TrendPoint[] {
    const { history, row } = this;
    this.points ??= buildTrend(history, this.facts.group.takenAt, (slot) =>
      at(history.series.lags, history.series.cell(row, slot)),
    );
    return this.points;
  }
}

export class JudgedGroup implements GroupLag {
  readonly isRestarting: boolean;
  private points?: readonly TrendPoint[];

  constructor(
    readonly facts: GroupFacts,
    readonly history: GroupHistory,
    readonly verdict: Verdict,
    readonly partitions: readonly JudgedPartition[],
    readonly lag: GroupLag["lag"],
    readonly rates: Rates,
    readonly timeLag: TimeLag | undefined,
    readonly leftLag: bigint | undefined,
  ) {
    this.isRestarting = facts.owners === "none" && facts.takenAt - history.consumers.assignedAt < facts.limits.restart;
  }

  story(since: number): GroupStory {
    const { rejoins } = this.verdict.state === "NO_COMMIT" ? this.verdict.inputs : this.verdict;
    return buildStory(this.history.timeline, this.facts, rejoins !== undefined, since);
  }

  activity(): GroupActivity | undefined {
    const { activity } = this.history.timeline;
    return activity && buildActivity(activity, this, this.facts.takenAt);
  }

  findCrossing({ topic, partition, offset }: Position): Move | undefined {
    const { commits } = this.history.timeline.activity?.partitions.get(`${topic}/${partition}`) ?? {};
    return commits?.findLast(({ from = 0n, to }) => from > offset !== to > offset);
  }

  get names(): MemberNames {
    return this.facts.placement?.names;
  }

  get series(): LagSeries {
    return this.history.series;
  }

  get sample(): GroupSample {
    return this.facts.sample;
  }

  get trend(): readonly TrendPoint[] {
    const { history } = this;
    this.points ??= buildTrend(history, this.facts.takenAt, (slot) => at(history.series.totals, slot));
    return this.points;
  }
}

/** The trend up to `until`. The history keeps growing while a snapshot is shown, so newer samples are left out. */
function buildTrend(history: GroupHistory, until: number, lagAt: (slot: number) => number): readonly TrendPoint[] {
  const { series } = history;
  const points: TrendPoint[] = [];
  for (let age = series.kept - 1; age >= 0; age--) {
    const slot = series.slot(age);
    const time = at(series.times, slot);
    const lag = lagAt(slot);
    if (time <= until) points.push({ at: time, lag: Number.isNaN(lag) ? null : lag });
  }
  return points;
}
