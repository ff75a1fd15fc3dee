import { shown } from "../../../../core/bytes";
import { groupBy } from "../../../../core/collections/group-by";
import type { EditOutcome } from "../../../../core/contract/edit";
import { Failure, isFailure, orFailure } from "../../../../core/failure";
import { plural, type Text, text, verbatim } from "../../../../core/text";
import { portion, quantity } from "../../../../core/wording/quantity";
import type { Cluster } from "../../client/cluster";
import { describeGroup, type Member } from "../../client/group-details";
import { fetchCommits, type GroupCommits, type GroupListing, lookUpGroup, noGroup } from "../../client/groups";
import { fetchMetadata, isAbsent } from "../../client/metadata";
import { fetchExtents, listOffsets } from "../../client/offsets";
import { responseFailure } from "../../client/protocol/errors";
import type { Fields, Struct } from "../../client/protocol/schema";
import { type KafkaEditContext, notDone, refusal, UncertainFailure } from "../context";
import { adviseSinkStop } from "./consumer-advice";
import { indexCommits, type Move, type PartitionOffsets, type ResetTo } from "./reset-plan";

/** number of partitions per request, because a coordinator stores them in one message, whose size is limited */
const AT_ONCE = 1_000;
/** the partition is missing in the answer */
const NO_RESPONSE = -1;

/** Commits offsets for a group without members. Throws if nothing was changed. */
export async function commitOffsets(
  context: KafkaEditContext,
  { id, coordinator }: IdleGroup,
  moves: readonly Move[],
  progress: (done: number) => void,
): Promise<Omit<EditOutcome, "changed">> {
  const failed: Failure[] = [];
  let done = 0;
  let begun = 0;
  while (begun < moves.length) {
    if (context.signal.aborted) break;
    const chunk = moves.slice(begun, begun + AT_ONCE);
    progress(begun);
    try {
      const errors = await context.send(coordinator, "OffsetCommit", requestFor(id, chunk), readErrors);
      begun += chunk.length;
      const bad = chunk.filter((move) => findError(errors, move) !== 0);
      done += chunk.length - bad.length;
      failed.push(...groupFailures(bad, errors));
      // A group that is no longer empty, or has moved, refuses the rest as well.
      if (bad.length === chunk.length) break;
    } catch (error) {
      if (!isFailure(error)) throw error;
      if (error instanceof UncertainFailure) {
        begun += chunk.length;
        failed.push(error.about(unknownText(id, chunk.length)));
      } else if (begun === 0) throw notDone(error, text("The offsets of {0} were not reset.", shown(id)));
      else failed.push(error);
      break;
    }
  }
  const left = moves.slice(begun);
  return {
    done: done
      ? [text("The offsets of {0} were reset in {1}.", shown(id), portion(done, moves.length, "partitions"))]
      : [],
    failed,
    left: [...groupBy(left, ({ topic }) => topic)].map(([topic, list]) =>
      text("Not started in {0}: partition {1}.", topic, formatPartitions(list)),
    ),
  };
}

const unknownText = (id: string, partitions: number): Text =>
  text("It is not known whether the offsets of {0} were reset in {1}.", shown(id), quantity(partitions, "partitions"));

function requestFor(groupId: string, moves: readonly Move[]): Struct {
  const topics = groupBy(moves, ({ topic }) => topic);
  return {
    groupId,
    // Without a member id, the coordinator accepts commits only for a group without members.
    generationIdOrMemberEpoch: -1,
    memberId: "",
    groupInstanceId: null,
    // The brokers' default.
    retentionTimeMs: -1n,
    topics: [...topics].map(([name, list]) => ({
      name,
      partitions: list.map(({ partition, then }) => ({
        partitionIndex: partition,
        committedOffset: then,
        committedLeaderEpoch: -1,
        committedMetadata: "",
      })),
    })),
  };
}

type Errors = ReadonlyMap<string, ReadonlyMap<number, number>>;

const readErrors = (response: Fields): Errors =>
  new Map(response.list("topics").map((topic) => [topic.string("name"), parseErrors(topic.list("partitions"))]));

const parseErrors = (partitions: readonly Fields[]): ReadonlyMap<number, number> =>
  new Map(partitions.map((partition) => [partition.number("partitionIndex"), partition.number("errorCode")]));

const findError = (errors: Errors, { topic, partition }: Move): number =>
  errors.get(topic)?.get(partition) ?? NO_RESPONSE;

/** One failure for all partitions of a topic that failed for the same reason. */
function groupFailures(moves: readonly Move[], errors: Errors): readonly Failure[] {
  const groups = groupBy(moves, (move) => `${findError(errors, move)} ${move.topic}`);
  return [...groups.values()].flatMap((list) => {
    const [first] = list;
    if (!first) return [];
    return buildFailure(findError(errors, first), first.topic, formatPartitions(list));
  });
}

/** A commit was refused because the group has members. */
export class JoinedFailure extends Failure {}

function buildFailure(error: number, topic: string, partitions: string): Failure {
  if (MAY_BE_DONE.includes(error)) {
    const what = text("It is not known whether offsets were reset in {0}: partition {1}.", topic, partitions);
    const { code, why } = refusal(error, what);
    return new Failure({
      code,
      what,
      why,
      fix: text("Check whether the change was applied before you try again."),
      unconfirmed: true,
    });
  }
  const what = text("Not reset in {0}: partition {1}.", topic, partitions);
  const { code, why, fix } = refusal(error, what);
  if (!JOINED.includes(error)) return new Failure({ code, what, why, fix });
  return new JoinedFailure({
    code,
    what,
    why: text("A consumer has joined the group ({0}).", why ?? ""),
    fix: text("Stop its consumers, and reset the offsets again."),
  });
}

/**
 * Errors after which the offset may have been written. COORDINATOR_NOT_AVAILABLE also means that the coordinator
 * waited too long for its replicas, and NOT_COORDINATOR that it lost its role while it waited.
 */
const MAY_BE_DONE: readonly number[] = [NO_RESPONSE, 7, 15, 16];

/**
 * Errors for a commit without a member id when the group has members: UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION,
 * REBALANCE_IN_PROGRESS.
 */
const JOINED: readonly number[] = [22, 25, 27];

const formatPartitions = (moves: readonly Move[]): string => moves.map(({ partition }) => partition).join(", ");

/** A group without members, with its committed offsets. */
export interface IdleGroup {
  readonly id: string;
  readonly coordinator: number;
  readonly commits: ReturnType<typeof indexCommits>;
}

/** The offsets of a group can only be set if it has no members. */
export const isIdle = (state: string): boolean => state === "Empty" || state === "Dead";
/** The types of groups whose offsets can be set. */
const TYPES: readonly string[] = ["classic", "consumer"];
/** The tools for the other types, which store more than offsets. */
const TOOLS: ReadonlyMap<string, string> = new Map([
  ["share", "kafka-share-groups --reset-offsets"],
  ["streams", "kafka-streams-groups --reset-offsets"],
]);

/** A group whose offsets can be set once it is empty. */
export interface GroupState extends IdleGroup {
  readonly listing: GroupListing;
  readonly state: string;
  readonly members: readonly Member[];
}

export const isEmpty = ({ members, state }: GroupState): boolean => members.length === 0 && isIdle(state);

/**
 * Asks the coordinator for a group's members, and then for its commits. In this order, the commits of an empty group
 * include those that its last member made as it left.
 * @param known an earlier listing, which spares a request to each broker unless the coordinator or the type has changed
 */
export async function readGroup(context: KafkaEditContext, id: string, known?: GroupListing): Promise<GroupState> {
  return context.look(async (cluster) => {
    const current = known && (await describeGroup(cluster, known).catch(orFailure(cluster.signal)));
    const isKnown = current !== undefined && !isFailure(current);
    const listing = isKnown ? known : await lookUpGroup(cluster, id);
    if (!listing) throw noGroup(id);
    const { coordinator, type = "classic" } = listing;
    if (!TYPES.includes(type))
      throw new Failure({
        code: "unsupported",
        what: text("{0} is a group of type {1}, whose offsets cannot be reset here.", shown(id), type),
        fix: TOOLS.has(type) ? text("Use Kafka's {0} instead.", TOOLS.get(type) ?? "") : undefined,
      });
    const { state = "Dead", members = [] } = (isKnown ? current : await describeGroup(cluster, listing)) ?? {};
    let found: GroupCommits | undefined;
    const take = (group: string, commits: GroupCommits) => {
      if (group === id) found = commits;
    };
    await fetchCommits(cluster, coordinator, [id], take);
    return { id, coordinator, listing, state, members, commits: indexCommits(commitsIn(found, id)) };
  });
}

/**
 * Reads a group that must be empty.
 * @param code of the failure if the group has members
 */
export async function idleGroup(
  context: KafkaEditContext,
  id: string,
  code: "invalid" | "changed",
): Promise<GroupState> {
  const group = await readGroup(context, id);
  if (isEmpty(group)) return group;
  throw new Failure({
    code,
    what: text("The offsets of {0} were not reset: the group is not empty.", shown(id)),
    why: plural(
      group.members.length,
      "It has 1 member, and its state is {1}.",
      "It has {0} members, and its state is {1}.",
      verbatim(shown(group.state)),
    ),
    fix:
      adviseSinkStop(group.members) ??
      text("Stop its consumers first: they would continue from their current positions and overwrite the new offsets."),
  });
}

function commitsIn(found: GroupCommits | undefined, id: string) {
  if (found && "commits" in found) return found.commits;
  if (found) throw responseFailure(found.error, text("The group {0}", shown(id)), found.message);
  return [];
}

/**
 * The offsets of all partitions that a group has commits in, or of all partitions of one topic.
 * @param topic "" for all topics with commits
 */
export async function fetchPartitionOffsets(
  cluster: Cluster,
  { commits }: IdleGroup,
  topic: string,
  aim: ResetTo,
): Promise<readonly PartitionOffsets[]> {
  const names = topic === "" ? [...commits.keys()] : [topic];
  const { topics } = names.length ? await fetchMetadata(cluster, names) : { topics: [] };
  const absent = topics.find((candidate) => candidate.name === topic && isAbsent(candidate));
  if (absent) throw new Failure({ code: "notFound", what: text("There is no topic {0}.", topic) });
  // The ends come first: a record that arrives after the lookup by time must not be skipped.
  const { extent } = await fetchExtents(cluster, topics);
  const times = aim.to === "time" ? await listOffsets(cluster, topics, aim.at, 0) : undefined;
  return names.flatMap((name) => {
    const committed = commits.get(name) ?? new Map<number, bigint>();
    const known = topics.find((candidate) => candidate.name === name)?.partitions.map(({ index }) => index) ?? [];
    const partitions = topic === "" ? [...committed.keys()] : [...new Set([...known, ...committed.keys()])];
    return partitions.map((partition) => {
      const { start, end } = extent(name, partition);
      const ofTime = times?.found.get(name)?.get(partition)?.offset;
      return { topic: name, partition, now: committed.get(partition), start, end, ofTime };
    });
  });
}
