import { shown } from "../../../core/bytes";
import { pause } from "../../../core/deadline";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { compareNames } from "../../kit/paging";
import { brokerName, type Cluster } from "./cluster";
import { isCoordinatorStarting, isLoading } from "./coordinators";
import { type ClusterMetadata, fetchMetadata, GROUPS_TOPIC } from "./metadata";
import { ErrorCode, responseFailure } from "./protocol/errors";
import type { Fields } from "./protocol/schema";

/** A group as its coordinator lists it. */
export interface GroupListing {
  readonly id: string;
  /** The group's type: `classic`, `consumer`, `share` or `streams`. It is absent before Kafka 3.8. */
  readonly type?: string;
  /** The state as Kafka writes it, such as `Stable` or `PreparingRebalance`. It is absent before Kafka 2.6. */
  readonly state?: string;
  /** The kind of members, such as `consumer` or `connect`. It is empty if the group has never had a member. */
  readonly protocolType: string;
  /** The ID of the broker that lists the group. */
  readonly coordinator: number;
}

export interface Groups {
  /** The groups, sorted by ID. */
  readonly groups: readonly GroupListing[];
  /** The failures of the brokers whose groups are missing, by broker ID. */
  readonly failures: ReadonlyMap<number, Failure>;
}

/** Throws the first failure if all brokers have failed, since an empty list would then be wrong. */
export function throwIfNobodyResponded({ failures }: Groups, brokers: readonly number[]): void {
  const [failure] = failures.values();
  if (failure && brokers.every((id) => failures.has(id))) throw failure;
}

/** All groups of the cluster. Every broker is asked, since only its coordinator lists a group. */
export async function listGroups(cluster: Cluster, metadata?: ClusterMetadata, options?: ListOptions): Promise<Groups> {
  const { topics } = metadata ?? (await fetchMetadata(cluster, [GROUPS_TOPIC]));
  const listed = await listGroupsAt(cluster, cluster.brokers, options);
  const failures = new Map(listed.failures);
  // No broker lists the groups of a partition without a leader, and none says so.
  for (const { leader, replicas, inSync } of topics.find(({ name }) => name === GROUPS_TOPIC)?.partitions ?? []) {
    const owner = inSync[0] ?? replicas[0];
    if (leader < 0 && owner !== undefined && !failures.has(owner))
      failures.set(owner, responseFailure(ErrorCode.COORDINATOR_NOT_AVAILABLE, brokerName(cluster, owner)));
  }
  return { ...listed, failures };
}

export interface ListOptions {
  /** For how many milliseconds a broker is asked again while it loads its groups. */
  readonly loadingTimeout?: number;
  /** Returns the time in milliseconds that a broker may take. */
  readonly brokerTimeout?: (id: number) => number;
}

/** Lists the groups that these brokers coordinate. */
export async function listGroupsAt(
  cluster: Cluster,
  brokers: readonly number[],
  { loadingTimeout = cluster.nodeTimeout * 0.9, brokerTimeout }: ListOptions = {},
): Promise<Groups> {
  const ask = (id: number, inner: Cluster) => listBrokerGroups(inner, id, Date.now() + loadingTimeout);
  const { responses, failures } = await cluster.each(brokers, ask, brokerTimeout);
  const groups = new Map<string, GroupListing>();
  for (const [coordinator, listings] of responses) {
    for (const listing of listings) {
      // While a group moves, two brokers may list it: the one that reports a state is right.
      const known = groups.get(listing.id);
      if (!known || known.state === "Dead") groups.set(listing.id, { ...listing, coordinator });
    }
  }
  return { groups: [...groups.values()].sort((one, other) => compareNames(one.id, other.id)), failures };
}

type Listing = Omit<GroupListing, "coordinator">;

/** The pauses between requests while a coordinator is loading its groups. */
export const LOADING_PAUSES_MS: readonly number[] = [50, 100, 200, 400, 800, 1_600, 3_200];
/** For how long after connecting an empty list of groups may mean that the broker has just started. */
const BROKER_STARTUP_MS = 60_000;

const mayBeStarting = (cluster: Cluster, id: number): boolean =>
  Date.now() - (cluster.readySince(id) ?? 0) <= BROKER_STARTUP_MS;

async function listBrokerGroups(cluster: Cluster, id: number, until: number): Promise<readonly Listing[]> {
  for (let attempt = 0; ; attempt++) {
    let response = await requestListings(cluster, id);
    if (!response.error && !response.listings.length && mayBeStarting(cluster, id)) {
      // The second request has the groups that were loaded before the check.
      response = (await isCoordinatorStarting(cluster, id))
        ? { error: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, listings: [] }
        : await requestListings(cluster, id);
    }
    const { error, listings } = response;
    if (!error) return listings;
    const pauseMs = LOADING_PAUSES_MS[attempt];
    if (!isLoading(error) || pauseMs === undefined || Date.now() + pauseMs > until)
      throw responseFailure(error, brokerName(cluster, id));
    await pause(pauseMs, cluster.signal);
  }
}

async function requestListings(cluster: Cluster, id: number): Promise<{ error: number; listings: Listing[] }> {
  const listings: Listing[] = [];
  const take = (group: Fields) => void listings.push(readListing(group));
  const fields = { statesFilter: [], typesFilter: [] };
  const response = await cluster.askNode(id, "ListGroups", fields, undefined, { list: "groups", take });
  return { error: response.number("errorCode"), listings };
}

const readListing = (group: Fields): Listing => ({
  id: group.string("groupId"),
  type: group.optionalString("groupType")?.toLowerCase() || undefined,
  state: group.optionalString("groupState") || undefined,
  protocolType: group.string("protocolType"),
});

/** The commits of a group for one topic, as parallel lists, since there may be very many. */
export interface TopicCommits {
  readonly topic: string;
  readonly partitions: readonly number[];
  /** The next offset to read in each partition, or -1 without a commit. */
  readonly offsets: readonly bigint[];
  /** Kafka's error codes, by index in `partitions`. The map is absent if there are none. */
  readonly errors?: ReadonlyMap<number, number>;
  /** The number of undelivered records in each partition, or -1 if unknown. Only share groups have this list. */
  readonly lags?: readonly bigint[];
  /** What a consumer has stored beside each offset. Only `readWholeCommits` reads this and `leaderEpochs`. */
  readonly metadata?: readonly (string | null)[];
  readonly leaderEpochs?: readonly number[];
}

/** The commits of one group, or Kafka's error code. */
export type GroupCommits =
  { readonly commits: readonly TopicCommits[] } | { readonly error: number; readonly message?: string };

/** The first version of OffsetFetch that can ask for many groups in one request (Kafka 3.0). */
const WITH_MANY_GROUPS = 8;

/** Receives the commits of one group as soon as they are read. */
type TakeCommits = (group: string, commits: GroupCommits) => void;

/**
 * Fetches the commits of several groups in one request to their coordinator. An older broker needs one request per
 * group. Nothing is written, and no group is joined.
 */
export async function fetchCommits(
  cluster: Cluster,
  coordinator: number,
  groups: readonly string[],
  take: TakeCommits,
  read = readCommits,
): Promise<void> {
  const maxVersion = cluster.supportedVersions(coordinator, "OffsetFetch")?.maxVersion;
  if (maxVersion !== undefined && maxVersion < WITH_MANY_GROUPS)
    return oneByOne(cluster, coordinator, groups, take, read);
  const fields = {
    groups: groups.map((groupId) => ({ groupId, memberId: null, memberEpoch: -1, topics: null })),
    requireStable: false,
  };
  const pieces = {
    list: "groups",
    columns: "partitions",
    take: (group: Fields) => take(group.string("groupId"), toGroupCommits(group, group.list("topics").map(read))),
  };
  const response = await cluster.askNode(coordinator, "OffsetFetch", fields, WITH_MANY_GROUPS, pieces);
  const error = response.number("errorCode", ErrorCode.NONE);
  if (error) throw responseFailure(error, brokerName(cluster, coordinator));
}

/** The first version of OffsetFetch that returns all partitions of a group without naming them (Kafka 0.10.2). */
const ALL_PARTITIONS = 2;
/** The number of parallel requests to a broker that takes only one group in each. */
const MAX_PARALLEL_REQUESTS = 16;

async function oneByOne(
  cluster: Cluster,
  coordinator: number,
  groups: readonly string[],
  take: TakeCommits,
  read: typeof readCommits,
): Promise<void> {
  const left = [...groups];
  const ask = async () => {
    for (let groupId = left.pop(); groupId !== undefined; groupId = left.pop()) {
      const fields = { groupId, topics: null, requireStable: false };
      const commits: TopicCommits[] = [];
      const pieces = {
        list: "topics",
        columns: "partitions",
        take: (topic: Fields) => void commits.push(read(topic)),
      };
      const response = await cluster.askNode(coordinator, "OffsetFetch", fields, ALL_PARTITIONS, pieces);
      take(groupId, toGroupCommits(response, commits));
    }
  };
  await Promise.all(Array.from({ length: MAX_PARALLEL_REQUESTS }, ask));
}

/**
 * The positions of share groups, in one request to their coordinator: the first unsettled offset of each partition
 * and, since version 1, the number of undelivered records.
 */
export async function fetchShareOffsets(
  cluster: Cluster,
  coordinator: number,
  groups: readonly string[],
  take: TakeCommits,
): Promise<void> {
  const fields = { groups: groups.map((groupId) => ({ groupId, topics: null })) };
  const pieces = {
    list: "groups",
    columns: "partitions",
    take: (group: Fields) =>
      take(group.string("groupId"), toGroupCommits(group, group.list("topics").map(readShareOffsets))),
  };
  await cluster.askNode(coordinator, "DescribeShareGroupOffsets", fields, undefined, pieces);
}

function toGroupCommits(group: Fields, commits: readonly TopicCommits[]): GroupCommits {
  const error = group.number("errorCode");
  return error ? { error, message: group.optionalString("errorMessage") } : { commits };
}

const readCommits = (topic: Fields): TopicCommits => readOffsets(topic, "name", "committedOffset");

export const readWholeCommits = (topic: Fields): TopicCommits => ({
  ...readCommits(topic),
  metadata: topic.columns("partitions").nullableStrings("metadata"),
  leaderEpochs: topic.columns("partitions").numbers("committedLeaderEpoch", -1),
});

const readShareOffsets = (topic: Fields): TopicCommits => ({
  ...readOffsets(topic, "topicName", "startOffset"),
  lags: topic.columns("partitions").bigints("lag", -1n),
});

function readOffsets(topic: Fields, name: string, offset: string): TopicCommits {
  const columns = topic.columns("partitions");
  const commits = {
    topic: topic.string(name),
    partitions: columns.numbers("partitionIndex"),
    offsets: columns.bigints(offset),
  };
  const codes = columns.numbers("errorCode");
  if (codes.every((code) => code === ErrorCode.NONE)) return commits;
  return { ...commits, errors: new Map([...codes.entries()].filter(([, code]) => code !== ErrorCode.NONE)) };
}

/** Finds a group's listing, or undefined if no broker has it. Rejects if a broker that may have it did not respond. */
export async function lookUpGroup(cluster: Cluster, id: string): Promise<GroupListing | undefined> {
  const { groups, failures } = await listGroups(cluster);
  const group = groups.find((candidate) => candidate.id === id);
  const [failure] = failures.values();
  if (!group && failure) throw failure;
  return group;
}

export const noGroup = (id: string): Failure =>
  new Failure({
    code: "notFound",
    what: text("There is no consumer group {0}.", shown(id)),
    fix: text("A group without members or committed offsets eventually expires."),
  });
