import type { GroupPhase, GroupSample, MemberSample, PartitionSample, Problem } from "../../../core/contract/lag";
import { pause } from "../../../core/deadline";
import { type Failure, orFailure } from "../../../core/failure";
import { compareNames } from "../../kit/paging";
import type { Cluster } from "../client/cluster";
import { isLoading } from "../client/coordinators";
import { type Described, describeGroups, type GroupDetails, type Member } from "../client/group-details";
import {
  fetchCommits,
  fetchShareOffsets,
  type GroupCommits,
  type GroupListing,
  LOADING_PAUSES_MS,
  type TopicCommits,
} from "../client/groups";
import { ErrorCode } from "../client/protocol/errors";
import { failureProblem, groupProblem, type LogRange, type Partitions, partitionProblem } from "./partitions";

/** The information about one group from its coordinator; absent parts were not requested. */
export interface GroupResponses {
  readonly listing: GroupListing;
  commits?: Committed;
  described?: Described;
}

interface GivenTopic {
  readonly topic: string;
  readonly partitions: readonly number[];
  /** for a streams group: the numbers are those of tasks, and a topic may have fewer partitions */
  readonly areTasks: boolean;
}

/** The partitions of one member; undefined if the group's protocol does not report them. */
const listAssignedTopics = ({ assigned }: Member, { subtopologies }: GroupDetails): readonly GivenTopic[] | undefined =>
  assigned?.flatMap(({ name, partitions }) =>
    subtopologies
      ? (subtopologies.get(name) ?? []).map((topic): GivenTopic => ({ topic, partitions, areTasks: true }))
      : [{ topic: name, partitions, areTasks: false }],
  );

export function givenTopics(reading: GroupResponses): readonly GivenTopic[] {
  const details = knownDetails(reading);
  return details?.members.flatMap((member) => listAssignedTopics(member, details) ?? []) ?? [];
}

const knownDetails = ({ described }: GroupResponses): GroupDetails | undefined =>
  described && "details" in described ? described.details : undefined;

/** The commits of a group, Kafka's error code, or the failure of the request. */
type Committed = GroupCommits | { readonly failure: Failure };

interface CoordinatorOptions {
  readonly describe: "all" | ReadonlySet<string>;
  /** milliseconds for which a coordinator is asked again while it loads its groups */
  readonly loadingTimeout: number;
  readonly brokerTimeout: (id: number) => number;
}

/** Asks all coordinators for the commits of their groups, and for the members of the requested ones. */
export async function readGroups(
  cluster: Cluster,
  listings: readonly GroupListing[],
  { describe, loadingTimeout, brokerTimeout }: CoordinatorOptions,
): Promise<readonly GroupResponses[]> {
  const readings = listings.map((listing): GroupResponses => ({ listing }));
  const byCoordinator = Map.groupBy(readings, ({ listing }) => listing.coordinator);
  const until = Date.now() + loadingTimeout;
  const { failures } = await cluster.each(
    byCoordinator.keys(),
    (id, inner) => {
      const own = byCoordinator.get(id) ?? [];
      const wanted = own.filter(({ listing }) => isWanted(listing, describe));
      return Promise.all([
        again(
          own,
          until,
          inner.signal,
          (some) => readCommits(inner, id, some),
          ({ commits }) => commits,
        ),
        again(
          wanted,
          until,
          inner.signal,
          (some) => readMembers(inner, id, some),
          ({ described }) => described,
        ),
      ]);
    },
    brokerTimeout,
  );
  for (const [id, failure] of failures) {
    for (const reading of byCoordinator.get(id) ?? []) {
      reading.commits ??= { failure };
      if (isWanted(reading.listing, describe)) reading.described ??= { failure };
    }
  }
  return readings;
}

/** If the list does not contain the state of groups, it must be read from their descriptions. */
const isWanted = ({ id, state }: GroupListing, describe: CoordinatorOptions["describe"]): boolean =>
  describe === "all" || describe.has(id) || state === undefined;

/** Asks again about groups whose coordinator was not ready. */
async function again(
  readings: readonly GroupResponses[],
  until: number,
  signal: AbortSignal,
  ask: (readings: readonly GroupResponses[]) => Promise<void>,
  getResponse: (reading: GroupResponses) => Committed | Described | undefined,
): Promise<void> {
  let left = readings;
  for (const pauseMs of LOADING_PAUSES_MS) {
    if (!left.length) return;
    await ask(left);
    left = left.filter((reading) => {
      const response = getResponse(reading);
      return response !== undefined && "error" in response && isLoading(response.error);
    });
    if (!left.length || Date.now() + pauseMs > until) return;
    await pause(pauseMs, signal);
  }
}

async function readMembers(cluster: Cluster, id: number, readings: readonly GroupResponses[]) {
  const listings = readings.map(({ listing }) => listing);
  const found = await describeGroups(cluster, id, listings);
  for (const reading of readings) reading.described = found.get(reading.listing.id);
}

async function readCommits(cluster: Cluster, id: number, readings: readonly GroupResponses[]) {
  const byId = new Map(readings.map((reading) => [reading.listing.id, reading]));
  const take = (group: string, commits: GroupCommits) => {
    const reading = byId.get(group);
    if (reading) reading.commits = commits;
  };
  const byRequest = Map.groupBy(readings, ({ listing }) =>
    listing.type === "share" ? fetchShareOffsets : fetchCommits,
  );
  const asked = [...byRequest].map(async ([fetch, some]) => {
    const ids = some.map(({ listing }) => listing.id);
    const failure = await fetch(cluster, id, ids, take).catch(orFailure(cluster.signal));
    if (failure) for (const reading of some) reading.commits = { failure };
  });
  await Promise.all(asked);
}

export function groupSample(reading: GroupResponses, partitions: Partitions): GroupSample {
  const { listing } = reading;
  const details = knownDetails(reading);
  const state = listing.state ?? details?.state;
  const members = details?.members.map((member): MemberSample => memberSample(member, details, partitions));
  const leftTopics = toPhase(state) === "stable" ? findLeftTopics(reading) : [];
  return {
    kind: "group",
    id: listing.id,
    ...(listing.type ? { type: listing.type } : {}),
    ...(state ? { state } : {}),
    phase: toPhase(state),
    ...(members ? { members } : {}),
    ...(details?.assignor ? { assignor: details.assignor } : {}),
    partitions: partitionSamples(reading, members ?? [], partitions),
    ...(leftTopics.length ? { leftTopics } : {}),
    // A group gets its protocol type from its first member, and keeps it.
    ...(listing.protocolType === "" ? { isSimple: true } : {}),
    ...findProblem(reading),
  };
}

/**
 * The topics with commits that no member of a stable group subscribes to; none if a subscription is unknown. A pattern
 * that the broker resolves need not be evaluated: all partitions of its topics are assigned.
 */
function findLeftTopics(reading: GroupResponses): readonly string[] {
  const { commits } = reading;
  const details = knownDetails(reading);
  if (!details?.members.length || !commits || !("commits" in commits)) return [];
  // The members of a streams group share one topology, instead of subscribing.
  const subscriptions = details.subtopologies
    ? [...details.subtopologies.values()]
    : details.members.map(({ subscribed, assigned }) => assigned && subscribed);
  if (subscriptions.includes(undefined)) return [];
  const used = new Set([...subscriptions.flat(), ...givenTopics(reading).map(({ topic }) => topic)]);
  return commits.commits.map(({ topic }) => topic).filter((topic) => !used.has(topic));
}

function memberSample(member: Member, details: GroupDetails, partitions: Partitions): MemberSample {
  const { id, instanceId, clientId, host, subscribed, epoch } = member;
  const topics = listAssignedTopics(member, details)?.map(({ topic, partitions: numbers, areTasks }) => ({
    topic,
    partitions: areTasks ? partitions.existing(topic, numbers) : numbers,
  }));
  return {
    id,
    ...(instanceId === undefined ? {} : { instanceId }),
    clientId,
    ...(member.imitatesJava && { imitatesJava: true }),
    host,
    ...(subscribed ? { subscribed } : {}),
    ...(epoch !== undefined && epoch < (details.epoch ?? 0) ? { isOutdated: true } : {}),
    ...(topics ? { assigned: topics.filter((topic) => topic.partitions.length > 0) } : {}),
  };
}

function findProblem({ commits, described }: GroupResponses): { readonly problem?: Problem } {
  if (!commits) return { problem: groupProblem(ErrorCode.COORDINATOR_NOT_AVAILABLE) };
  if ("failure" in commits) return { problem: failureProblem(commits.failure) };
  if ("error" in commits) return { problem: groupProblem(commits.error, commits.message) };
  if (described && "failure" in described) return { problem: failureProblem(described.failure) };
  // If the group was deleted since it was listed, it counts as dead, not as a problem.
  if (described && "error" in described && described.error !== ErrorCode.GROUP_ID_NOT_FOUND) {
    return { problem: groupProblem(described.error, described.message) };
  }
  return {};
}

function partitionSamples(
  { commits }: GroupResponses,
  members: readonly MemberSample[],
  partitions: Partitions,
): readonly PartitionSample[] {
  const committed = new Map<string, TopicCommits>();
  if (commits && "commits" in commits) for (const one of commits.commits) committed.set(one.topic, one);
  const owners = indexOwners(members);
  const rows: PartitionSample[] = [];
  for (const topic of [...new Set([...committed.keys(), ...owners.keys()])].sort(compareNames)) {
    const [found, owned, extents] = [committed.get(topic), owners.get(topic), partitions.topic(topic)];
    for (const { partition, index } of commitIndexes(found, owned)) {
      const error = index === undefined ? undefined : found?.errors?.get(index);
      const offset = index === undefined || error ? -1n : (found?.offsets[index] ?? -1n);
      const counted = index === undefined ? undefined : found?.lags?.[index];
      const member = owned?.get(partition);
      const row = buildRow(topic, partition, offset, counted, extents.get(partition) ?? NOTHING);
      if (member !== undefined) row.member = member;
      if (error) row.problem = partitionProblem(error);
      rows.push(row);
    }
  }
  return rows;
}

const NOTHING: LogRange = {};

function indexOwners(members: readonly MemberSample[]): ReadonlyMap<string, ReadonlyMap<number, string>> {
  const owners = new Map<string, Map<number, string>>();
  for (const { id, assigned } of members) {
    for (const { topic, partitions } of assigned ?? []) {
      const owned = owners.get(topic) ?? new Map<number, string>();
      owners.set(topic, owned);
      // Several members of a share group may read the same partition; the first one is shown.
      for (const partition of partitions) if (!owned.has(partition)) owned.set(partition, id);
    }
  }
  return owners;
}

interface CommitIndex {
  readonly partition: number;
  /** index in the lists of the commits; absent if the partition only has a member */
  readonly index?: number;
}

/** The partitions of a topic with commits or members, in order. */
function commitIndexes(found: TopicCommits | undefined, owned: ReadonlyMap<number, string> | undefined): CommitIndex[] {
  const indexes = (found?.partitions ?? []).map((partition, index): CommitIndex => ({ partition, index }));
  if (owned) {
    const known = new Set(found?.partitions);
    for (const partition of owned.keys()) if (!known.has(partition)) indexes.push({ partition });
  }
  return indexes.sort((one, other) => one.partition - other.partition);
}

type Row = { -readonly [name in keyof PartitionSample]: PartitionSample[name] };

/** Adds only known fields, since there may be 100,000 rows. */
export function buildRow(
  topic: string,
  partition: number,
  offset: bigint,
  counted: bigint | undefined,
  { start, stable, end, problem }: LogRange,
): Row {
  const whole = offset >= 0n && start !== undefined && stable !== undefined && end !== undefined && !problem;
  // The common case: an object literal takes less memory than an object that grows.
  if (whole && counted === undefined) {
    const [lastStable, next] = [end < stable ? end : stable, start > offset ? start : offset];
    return { topic, partition, committed: offset, logStart: start, lastStable, end, lag: end > next ? end - next : 0n };
  }
  const row: Row = { topic, partition };
  if (offset >= 0n) row.committed = offset;
  if (start !== undefined) row.logStart = start;
  if (stable !== undefined) row.lastStable = end !== undefined && end < stable ? end : stable;
  if (end !== undefined) row.end = end;
  if (counted !== undefined) {
    // For share groups, only the broker knows the lag, since records after the first open one may be done.
    if (counted >= 0n) row.lag = counted;
  } else if (offset >= 0n && end !== undefined) {
    const next = start !== undefined && start > offset ? start : offset;
    row.lag = end > next ? end - next : 0n;
  }
  if (problem) row.problem = problem;
  return row;
}

const PHASES: ReadonlyMap<string, GroupPhase> = new Map<string, GroupPhase>([
  ["Stable", "stable"],
  ["PreparingRebalance", "rebalancing"],
  ["CompletingRebalance", "rebalancing"],
  // With KIP-848 and streams groups: an assignment was computed, and members are taking it over.
  ["Assigning", "rebalancing"],
  ["Reconciling", "rebalancing"],
  // A streams group that waits for missing topics.
  ["NotReady", "rebalancing"],
  ["Empty", "empty"],
  ["Dead", "dead"],
]);

const toPhase = (state: string | undefined): GroupPhase => PHASES.get(state ?? "") ?? "unknown";
