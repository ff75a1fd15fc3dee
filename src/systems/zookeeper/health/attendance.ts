import { type Failure, isFailure } from "../../../core/failure";
import { hasQuorum, type LearnerCounts, type ServerStatus } from "../client/four-letter-words";
import type { Member } from "./membership";
import type { ServerReading } from "./reading";

/** A member with what its address responded. It has neither a status nor a failure if its address is unknown. */
export interface Peer extends Pick<Member, "id" | "isObserver"> {
  readonly status?: ServerStatus;
  readonly failure?: Failure;
  readonly counts?: LearnerCounts | Failure;
}

/** What the counts of `mntr` say about the silent voters, or the silent observers. They name no server. */
export interface Attendance {
  readonly silent: readonly Peer[];
  /** how many of them are synchronized; absent: unknown */
  readonly synced?: number;
  /** set if the counts leave only one possibility */
  readonly verdict?: "up" | "down";
}

export const isServing = ({ status }: Peer): boolean => status !== undefined && hasQuorum(status);

export function buildPeer({ id, isObserver }: Pick<Member, "id" | "isObserver">, all: readonly ServerReading[]): Peer {
  let failure: Failure | undefined;
  for (const { status, counts } of all.filter((server) => server.id === id)) {
    if (isFailure(status)) failure ??= status;
    else return { id, isObserver, status, counts };
  }
  return { id, isObserver, failure };
}

/** A deposed leader keeps its role until it notices, so the newest epoch decides. */
export function findLeader(peers: readonly Peer[]): Peer | undefined {
  const zxid = ({ status }: Peer): bigint => status?.zxid ?? 0n;
  const [leader] = peers
    .filter(({ status }) => status?.mode === "leader")
    .sort((one, other) => Number(zxid(other) - zxid(one)));
  if (leader || !peers.some(({ status }) => status?.mode === "follower")) return leader;
  // With leaderServes=no, the leader responds as if it had no quorum.
  const [only, other] = peers.filter(({ isObserver, status }) => !isObserver && status?.mode !== "follower");
  return !other && only?.status?.mode === "looking" ? only : undefined;
}

const knownCounts = (peer: Peer | undefined): LearnerCounts | undefined =>
  isFailure(peer?.counts) ? undefined : peer?.counts;

/** @param canBeAbsent whether a member that is not counted is certainly not connected */
function attendance(silent: readonly Peer[], unaccounted: number | undefined, canBeAbsent: boolean): Attendance {
  if (unaccounted === undefined) return { silent };
  const synced = Math.min(silent.length, Math.max(0, unaccounted));
  if (synced === silent.length) return { silent, synced, verdict: "up" };
  return { silent, synced, verdict: synced === 0 && canBeAbsent ? "down" : undefined };
}

export function computeAttendance(
  peers: readonly Peer[],
  leader: Peer | undefined,
): Record<"voters" | "observers", Attendance> {
  const { learners, followers, observers: ownObservers } = knownCounts(leader) ?? {};
  const others = peers.filter((peer) => peer !== leader);
  const [voters, observers] = [others.filter((peer) => !peer.isObserver), others.filter((peer) => peer.isObserver)];
  const silent = (group: readonly Peer[]): readonly Peer[] => group.filter(({ status }) => !status);
  const serving = (group: readonly Peer[]): number => group.filter(isServing).length;

  // A silent member that is still synchronizing is connected, and so not down.
  const noneSyncing = learners !== undefined && learners <= (followers ?? 0) + (ownObservers ?? serving(observers));
  const ofVoters = attendance(
    silent(voters),
    followers === undefined ? undefined : followers - serving(voters),
    noneSyncing,
  );

  // With observerMasterPort, observers connect to followers, which count them instead of the leader.
  const viaFollowers = voters.reduce((sum, peer) => sum + (knownCounts(peer)?.observers ?? 0), 0);
  const allCounted = voters.every((peer) =>
    isServing(peer) ? knownCounts(peer) : peer.status || ofVoters.verdict === "down",
  );
  const ofObservers = attendance(
    silent(observers),
    ownObservers === undefined ? undefined : ownObservers + viaFollowers - serving(observers),
    noneSyncing && allCounted,
  );
  const isExact = allCounted || ofObservers.verdict === "up";
  return { voters: ofVoters, observers: isExact ? ofObservers : { silent: ofObservers.silent } };
}
