import type { GroupSample, LagRequest, LagSource, Position, RecordTime } from "../../../src/core/contract/lag";
import { Failure } from "../../../src/core/failure";
import { text } from "../../../src/core/text";
import { LagMonitor } from "../../../src/features/lag/monitor";
import type { LagSnapshot } from "../../../src/features/lag/snapshot";
import { ManualClock } from "../../support/manual-clock";
import { SECOND } from "./scenario";

export const DOWN = new Failure({ code: "unreachable", what: text("It does not answer.") });

const withoutMembers = (group: GroupSample): GroupSample => ({
  ...group,
  members: undefined,
  leftTopics: undefined,
  partitions: group.partitions.map((partition) => ({ ...partition, member: undefined })),
});

/** A source that notes what it is asked; its groups are described when they are asked for. */
class Source implements LagSource {
  readonly described: string[][] = [];
  readonly positions: Position[][] = [];
  readonly topics: string[][] = [];
  recordTimesFail = false;
  times: (position: Position) => Partial<RecordTime> = () => ({});

  constructor(
    private readonly clock: ManualClock,
    public groups: () => readonly GroupSample[],
  ) {}

  async sample({ describe, groups: only }: LagRequest) {
    const all = this.groups().filter(({ id }) => only?.includes(id) ?? true);
    const wanted = describe === "all" ? all.map(({ id }) => id) : [...describe];
    this.described.push(wanted.sort());
    const groups = all.map((one) => (wanted.includes(one.id) ? one : withoutMembers(one)));
    return { takenAt: this.clock.now(), groups, missing: [] };
  }

  async recordTimes(positions: readonly Position[]) {
    this.positions.push([...positions]);
    if (this.recordTimesFail) throw DOWN;
    return positions.map((position) => ({ ...position, ...this.times(position) }));
  }

  async retention(topics: readonly string[]) {
    this.topics.push([...topics]);
    return new Map(topics.map((topic) => [topic, { ms: 600_000, deletes: true }]));
  }

  groupAddress = () => ({ profile: "local", connection: "kafka", path: [] });
}

export function build(groups: () => readonly GroupSample[]) {
  const clock = new ManualClock();
  const source = new Source(clock, groups);
  const monitor = new LagMonitor({ run: (signal, call) => call(source, signal), clock });
  let snapshot: LagSnapshot | undefined;
  const look = () =>
    monitor.subscribe({
      intervalMs: 5 * SECOND,
      listener: (state) => {
        snapshot = state.snapshot;
      },
    });
  return { clock, source, monitor, look, snapshot: () => snapshot };
}
