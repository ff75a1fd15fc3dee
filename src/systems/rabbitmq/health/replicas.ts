import type { QuorumMember, QuorumSample } from "../../../core/contract/health";
import { known, majoritySize } from "../../kit/health";
import type { Cluster } from "./cluster";
import type { QueueReading, RaftReading, Readings } from "./readings";

/** The copies of one queue, by node name. */
export interface Replicas {
  readonly queue: QueueReading;
  /** absent: the queue is not replicated */
  readonly protocol?: "Raft" | "Stream" | "Mirroring";
  /** absent: no running node serves the queue */
  readonly leader?: string;
  readonly members: readonly string[];
  /** the members that count now */
  readonly online: readonly string[];
  readonly needed: number;
  /** true: a stream whose other members the server does not report */
  readonly isIncomplete?: boolean;
  readonly raft?: readonly RaftReading[];
}

/** Quorums in a sample. */
export const MAX_QUORUMS = 20;

const STOPPED_STATES = ["down", "crashed", "stopped"];
/** Raft states of a member whose process does not respond. */
const ABSENT_STATES = ["noproc", "nodedown", "timeout"];

/** A member counts only if its node runs: the queue's own fields can lag behind a failure. */
export function assessReplicas(
  queue: QueueReading,
  { running, cutOff, drained }: Cluster,
  readings: Readings,
): Replicas {
  // Raft resumes when the network is back, while the partition lasts until a restart.
  const runs = (name: string) => running.has(name) || (queue.type === "quorum" && cutOff.has(name));
  const isServed = queue.leader !== undefined && runs(queue.leader) && !STOPPED_STATES.includes(queue.state);
  const home = queue.leader === undefined ? [] : [queue.leader];
  const leader = isServed ? queue.leader : undefined;
  if (queue.type !== "quorum" && queue.type !== "stream") {
    const members = [...new Set([...home, ...(queue.mirrors ?? [])])];
    // Promoting a mirror that is not synchronized loses messages.
    const counts = (name: string) => (name === queue.leader ? isServed : queue.syncedMirrors?.includes(name));
    const online = members.filter((name) => running.has(name) && counts(name));
    return { queue, protocol: queue.mirrors && "Mirroring", leader, members, online, needed: 1 };
  }
  const listed = queue.members ?? readings.streamMembers?.get(queue.id);
  const members = listed ?? home;
  const raft = known(readings.raft?.get(queue.id));
  const findRaftRow = (name: string) => raft?.find(({ node }) => node === name);
  const voters = members.filter((name) => findRaftRow(name)?.isVoter ?? true);
  const online = voters.filter(
    (name) =>
      runs(name) &&
      (queue.online?.includes(name) ?? true) &&
      !ABSENT_STATES.includes(findRaftRow(name)?.state ?? "") &&
      // Maintenance mode stops the members of quorum queues, but 4.x still lists them as online.
      !(queue.type === "quorum" && drained.has(name)),
  );
  const needed = majoritySize(voters.length);
  return {
    queue,
    protocol: queue.type === "quorum" ? "Raft" : "Stream",
    leader: online.length >= needed ? leader : undefined,
    members,
    online,
    needed,
    isIncomplete: !listed,
    raft,
  };
}

export const countSpare = ({ online, needed }: Replicas): number => online.length - needed;

export const isComplete = ({ online, members }: Replicas): boolean => online.length === members.length;

/** The replicas of every queue that has to survive a failure. Empty if it is unknown which nodes run. */
export function* allReplicas(cluster: Cluster, readings: Readings): Generator<void, readonly Replicas[]> {
  const all: Replicas[] = [];
  for (const queue of (cluster.running.size && known(readings.queues)) || []) {
    if (!queue.isTemporary) all.push(assessReplicas(queue, cluster, readings));
    yield;
  }
  return all;
}

/** The replicated queues to show: those without a leader, those that miss a member, then by spare members. */
export function* worstReplicas(all: readonly Replicas[]): Generator<void, readonly Replicas[]> {
  const recoveryStage = (one: Replicas) => (one.leader === undefined ? 0 : isComplete(one) ? 2 : 1);
  const compare = (one: Replicas, other: Replicas) =>
    recoveryStage(one) - recoveryStage(other) || countSpare(one) - countSpare(other);
  const worst: Replicas[] = [];
  for (const one of all) {
    const last = worst[MAX_QUORUMS - 1];
    if (one.protocol && (!last || compare(one, last) < 0)) {
      worst.push(one);
      worst.sort(compare).splice(MAX_QUORUMS);
    }
    yield;
  }
  return worst;
}

export function buildQuorum(replicas: Replicas, { running, drained, nodeId }: Cluster): QuorumSample {
  const { queue, protocol = "", leader, members, online, raft } = replicas;
  const leaderRow = raft?.find(({ node }) => node === leader);
  const buildMember = (name: string): QuorumMember => {
    const row = raft?.find(({ node }) => node === name);
    const follower = protocol === "Raft" ? "follower" : protocol === "Stream" ? "replica" : "mirror";
    const behind =
      leaderRow?.lastIndex === undefined || row?.lastIndex === undefined
        ? undefined
        : leaderRow.lastIndex - row.lastIndex;
    return {
      id: nodeId(name),
      role: name === leader ? "leader" : row?.isVoter === false ? "non-voter" : follower,
      // The server asks one member after the other, so a follower can seem to be ahead.
      lag: behind === undefined || name === leader ? undefined : { value: behind > 0n ? behind : 0n, unit: "entries" },
      isBehind: running.has(name) && !drained.has(name) && !online.includes(name),
      isInactive: drained.has(name) && !online.includes(name),
    };
  };
  return {
    name: queue.id,
    protocol,
    leader: leader && nodeId(leader),
    term: leaderRow?.term,
    members: members.toSorted().map(buildMember),
  };
}
