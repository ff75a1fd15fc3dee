// The table of remarks. Each states facts, and what follows from them for a consumer that has its symptom.
import { shown } from "../../../core/bytes";
import type { GroupSample } from "../../../core/contract/lag";
import type { ClientLibrary } from "../../../core/frameworks/kafka-clients";
import { duration, joinSentences, plural, type Text, text } from "../../../core/text";
import { abbreviateNames } from "../../../core/wording/abbreviate-names";
import { findLibrary, nameLimit } from "../member-library";
import { type MemberNames, nameMember } from "../member-name";
import type { Remark } from "./activity";
import { type KnownRoster, listAssigned } from "./activity-log";
import { isBackward } from "./moves";
import type { PartitionMoves } from "./partition-moves";
import { isAbandonedJoin, listOwnPartitions, nameStay, type Stay } from "./stays";
import { hadWaiting } from "./unrecorded-limit";

/** A group gets only the first remarks whose facts hold. */
const MAX_REMARKS = 2;
/** An event older than this has nothing to do with what the user is trying now. */
const MAX_AGE_MS = 15 * 60_000;

export interface RemarkFacts {
  readonly sample: GroupSample;
  readonly names: MemberNames;
  readonly now: number;
  readonly rosters: readonly KnownRoster[];
  readonly stays: readonly Stay[];
  readonly partitions: readonly PartitionMoves[];
  /** That of the latest member. */
  readonly library: ClientLibrary;
}

interface RemarkRule extends Omit<Remark, "text"> {
  /** Returns undefined unless its facts hold. */
  describe(facts: RemarkFacts): Text | undefined;
}

/** What holds right now comes before what has happened earlier. */
export const REMARKS: readonly RemarkRule[] = [
  { id: "awaited-member", symptom: "slow", describe: describeAwaited },
  { id: "no-assignment", symptom: "nothing", describe: describeUnassigned },
  { id: "never-written", symptom: "nothing", describe: describeUnwritten },
  { id: "idle-member", symptom: "nothing", describe: describeIdle },
  { id: "abandoned-join", symptom: "nothing", describe: describeAbandoned },
  { id: "commit-went-back", symptom: "twice", describe: describeRewind },
  { id: "commit-one-short", symptom: "twice", describe: describeShortCommit },
  { id: "left-without-commit", symptom: "twice", restsOnLeave: true, describe: describeUncommittedLeave },
  { id: "replaced-member", symptom: "slow", describe: describeReplaced },
  { id: "already-committed", symptom: "nothing", offersReset: true, describe: describeCommitted },
  { id: "older-records", symptom: "nothing", offersReset: true, describe: describeOlder },
];

export function listRemarks(facts: RemarkFacts): readonly Remark[] {
  const remarks = REMARKS.flatMap(({ describe, ...rule }) => {
    const sentences = describe(facts);
    return sentences ? { ...rule, text: sentences } : [];
  });
  return remarks.slice(0, MAX_REMARKS);
}

const isRecent = (at: number | undefined, now: number): at is number => at !== undefined && now - at <= MAX_AGE_MS;

const findLastLeave = ({ stays, now }: RemarkFacts): Stay | undefined =>
  stays.filter(({ leftAt }) => isRecent(leftAt, now)).sort((one, other) => (other.leftAt ?? 0) - (one.leftAt ?? 0))[0];

/** Says why Kafka waits for a member whose process has ended. */
function explainSession({ member }: Stay, { type }: GroupSample): Text {
  const library = findLibrary(member, type);
  const { leave } = library.settings;
  const session = member?.sessionMs
    ? text("{0} of {1}", nameLimit(library, "session"), duration(member.sessionMs))
    : text("session");
  if (member?.instanceId)
    return text(
      "A static member stays after it has closed, so Kafka waits for its {0}. Give its successor the same instance ID.",
      session,
    );
  if (!leave)
    return text(
      "If a process ends without leaving, Kafka waits for its {0}. Leave the group on exit, also on SIGTERM.",
      session,
    );
  return library.staysAfterClose
    ? text(
        "{0} stays in the group after a plain close, so Kafka waits for its {1}. To leave at once, call {2}.",
        library.name ?? "",
        session,
        leave,
      )
    : text(
        "If a process ends without leaving, Kafka waits for its {0}. Call {1} on exit, also on SIGTERM.",
        session,
        leave,
      );
}

function describeAwaited({ sample, stays }: RemarkFacts): Text | undefined {
  const { phase, members = [] } = sample;
  const earlier = stays.filter(
    (stay) => !stay.leftAt && members.some(({ id, isOutdated = true }) => id === stay.id && isOutdated),
  );
  if (phase !== "rebalancing" || !earlier[0] || earlier.length === members.length) return undefined;
  const fact = text(
    "A new member is joining, and the rebalance also needs {0}.",
    abbreviateNames(earlier.map(nameStay)),
  );
  return joinSentences(fact, explainSession(earlier[0], sample));
}

/** A member that leaves by itself empties its group before the next one comes. */
function describeReplaced(facts: RemarkFacts): Text | undefined {
  const [gone, last] = [findLastLeave(facts), facts.rosters.at(-1)];
  const next = facts.stays.at(-1);
  if (!gone || !next || last?.isSampled || last?.members.size !== 1 || next.joinedAt !== gone.leftAt) return undefined;
  // A static member keeps its place on purpose, and its successor takes it without a wait.
  if (gone.member?.instanceId && gone.member.instanceId === next.member?.instanceId) return undefined;
  const fact = text("{0} was still in the group when {1} came.", nameStay(gone), nameStay(next));
  return joinSentences(fact, explainSession(gone, facts.sample));
}

export const listIdle = ({ phase, members = [] }: GroupSample) =>
  phase === "stable" ? members.filter(({ assigned }) => assigned?.every(({ partitions }) => !partitions.length)) : [];

/** The newer protocols report a subscription by pattern, which the broker resolves. No topic's name has a slash. */
const isPattern = (subscription: string): boolean => subscription.startsWith("/");

/** The members without a partition of their own topics. An assignor may give a member those of another, which it ignores. */
const listUnserved = ({ phase, members = [] }: GroupSample) =>
  members.filter(
    ({ assigned, subscribed }) =>
      phase === "stable" &&
      assigned?.every(
        ({ topic, partitions }) => !partitions.length || !subscribed?.some((one) => one === topic || isPattern(one)),
      ),
  );

/** The topics that unserved members subscribe to, and of which no member has a partition. */
export function listUnassignedTopics(sample: GroupSample): readonly string[] {
  const topics = new Set(listUnserved(sample).flatMap(({ subscribed = [] }) => subscribed));
  for (const { assigned, subscribed = [] } of sample.members ?? []) {
    if (!assigned) return [];
    if (assigned.some(({ partitions }) => partitions.length))
      for (const pattern of subscribed.filter(isPattern)) topics.delete(pattern);
    for (const { topic, partitions } of assigned) if (partitions.length) topics.delete(topic);
  }
  return [...topics];
}

function describeUnassigned({ sample }: RemarkFacts): Text | undefined {
  const topics = listUnassignedTopics(sample);
  if (!topics.length) return undefined;
  const names = abbreviateNames(topics.map((topic) => shown(topic)));
  if (listIdle(sample).length !== sample.members?.length)
    return text("No member has a partition of {0}. Check that name, and give each service its own group ID.", names);
  return text(
    "No member has a partition of {0}. Check that name. If the topic was created after the consumer started, that can take five minutes to be noticed, so restart the consumer.",
    names,
  );
}

function describeIdle({ sample, names }: RemarkFacts): Text | undefined {
  const idle = listIdle(sample);
  if (!idle.length || idle.length === sample.members?.length || listUnassignedTopics(sample).length) return undefined;
  return joinSentences(
    plural(
      idle.length,
      "{1} has no partition.",
      "{1} have no partition.",
      abbreviateNames(idle.map((one) => nameMember(one, names))),
    ),
    text("Each partition goes to one member of a group. Stop the others, or use another group ID to get all records."),
  );
}

function describeUnwritten({ sample }: RemarkFacts): Text | undefined {
  const empty = [...Map.groupBy(sample.partitions, ({ topic }) => topic)].filter(([, own]) =>
    own.every(({ end }) => end === 0n),
  );
  if (!empty.length || sample.isSimple) return undefined;
  return text(
    "No record was ever written to {0}. Check that the producer uses this topic and cluster, and awaits or flushes what it sends.",
    abbreviateNames(empty.map(([topic]) => topic)),
  );
}

function describeAbandoned({ sample, rosters, now }: RemarkFacts): Text | undefined {
  const last = rosters.at(-1);
  if (sample.phase !== "empty" || !last || !isRecent(last.at, now) || !isAbandonedJoin(last, rosters.at(-2)))
    return undefined;
  return text("The last consumer left before it got a partition. Joining can take several seconds, so poll in a loop.");
}

function describeRewind({ partitions, stays, now }: RemarkFacts): Text | undefined {
  const isByMember = (at: number) => stays.some(({ joinedAt = 0, leftAt = now }) => joinedAt <= at && at <= leftAt);
  for (const { name, commits } of partitions) {
    const back = commits.findLast(isBackward);
    if (back && isRecent(back.at, now) && isByMember(back.after ?? back.at) && isByMember(back.at))
      return text(
        "A member moved the commit of {0} back from {1} to {2}. Look for a seek at its start, or for commits out of order.",
        name,
        `${back.from}`,
        `${back.to}`,
      );
  }
  return undefined;
}

/** A commit that was at the end until a later record came is not short. */
function describeShortCommit({ partitions }: RemarkFacts): Text | undefined {
  const committed = partitions.filter(({ sample }) => sample.committed !== undefined && sample.end);
  const isShort = ({ sample, writes, commits }: PartitionMoves) => {
    const [write, commit] = [writes.at(-1), commits.at(-1)];
    if (sample.lag !== 1n || !write?.records || write.to !== sample.end || !commit) return false;
    return commit.to > (write.from ?? 0n) || (commit.after ?? commit.until) >= write.until;
  };
  if (!committed[0] || !committed.every(isShort)) return undefined;
  return text(
    "{0} is committed at {1}, the offset of its last record. If that record was handled, commit its offset plus 1, or a restart repeats it.",
    committed[0].name,
    `${committed[0].sample.committed}`,
  );
}

function describeUncommittedLeave(facts: RemarkFacts): Text | undefined {
  const gone = findLastLeave(facts);
  const { joinedAt, leftAt = 0, member } = gone ?? {};
  if (!gone || joinedAt === undefined) return undefined;
  const own = listOwnPartitions(gone, facts.partitions);
  const mayHaveCommitted = ({ commitsSince, commits }: PartitionMoves) =>
    commitsSince > joinedAt || commits.some(({ at, after = at, until }) => until >= joinedAt && after <= leftAt);
  // An empty group without commits lists no partitions, so their records are unknown.
  const mayHaveRead = facts.partitions.length
    ? own.some((one) => hadWaiting(one, leftAt))
    : !member?.assigned || listAssigned(member.assigned).length > 0;
  if (!mayHaveRead || own.some(mayHaveCommitted)) return undefined;
  const fact = text(
    "{0} left without committing a new offset, so the next member may get its records again.",
    nameStay(gone),
  );
  const limit = member?.limit;
  const library = findLibrary(member);
  if (limit && library.unrecordedPollMs)
    return joinSentences(
      fact,
      text(
        "A member is also dropped if its handler outlasts its {0}, or blocks the event loop for its {1} of {2}.",
        nameLimit(library, "poll"),
        nameLimit(library, "session"),
        duration(limit.ms),
      ),
    );
  // An unknown client may have no such limit, although its join names one.
  if (!limit || !library.handlerLimit || leftAt - joinedAt < limit.ms) return fact;
  const setting = nameLimit(library, limit.kind);
  return joinSentences(
    fact,
    text("A member is also dropped if its handler outlasts its {0} of {1}.", setting, duration(limit.ms)),
  );
}

function describeCommitted({ sample, stays, partitions, library, now }: RemarkFacts): Text | undefined {
  const last = stays.at(-1);
  const joinedAt = last?.joinedAt;
  const written = partitions.filter((one) => one.sample.end);
  if (!last || !isRecent(joinedAt, now) || !written.length || sample.phase === "rebalancing" || listIdle(sample).length)
    return undefined;
  // The replicas of a service join one after the other, and the first may well have handled everything.
  if (stays.some((stay) => stay !== last && stay.leftAt === undefined && hasSeenCommit(stay, partitions)))
    return undefined;
  const wasAtEnd = ({ sample: { lag }, commits, commitsSince }: PartitionMoves) =>
    lag === 0n && (commits.at(-1)?.until ?? commitsSince) < joinedAt;
  if (partitions.length < sample.partitions.length || !written.every(wasAtEnd)) return undefined;
  const { earliest } = library.settings;
  if (!earliest)
    return text(
      "All records were committed before {0} joined. To get them again, reset the offsets, or start a new group at the oldest record.",
      nameStay(last),
    );
  return text(
    "All records were committed before {0} joined, and {1} applies only without a commit. To get them again, reset the offsets or use a new group ID.",
    nameStay(last),
    earliest,
  );
}

const hasSeenCommit = ({ joinedAt }: Stay, partitions: readonly PartitionMoves[]): boolean =>
  joinedAt !== undefined && partitions.some(({ commits }) => commits.some(({ at }) => at >= joinedAt));

/** Whether the commits look like those of a group that works. A first commit may be only the offset at which it started. */
function isGettingRecords({ partitions, library: { commitDelayMs } }: RemarkFacts, firstJoinAt: number): boolean {
  return partitions.some(({ commits, writes }) =>
    commits.some(({ from, to }) => {
      if (from !== undefined) return to > from;
      const later = writes.find((write) => (write.after ?? write.at) > firstJoinAt && to > (write.from ?? to));
      if (!later) return commitDelayMs !== undefined;
      // A consumer that had read the older records would have committed them before the later one came.
      return (later.after ?? later.at) - firstJoinAt <= (commitDelayMs ?? Number.POSITIVE_INFINITY);
    }),
  );
}

function describeOlder(facts: RemarkFacts): Text | undefined {
  const { sample, rosters, stays, partitions, library, now } = facts;
  if (library.startsAt === "oldest") return undefined;
  // Both of these explain a silence by themselves.
  if (sample.phase === "rebalancing" || describeCommitted(facts)) return undefined;
  // A sample sees a join late, so only what was there at the sample before it is certainly older.
  const index = rosters.findIndex(({ members }) => members.size > 0);
  const joinedAt = rosters[rosters[index]?.isSampled ? index - 1 : index]?.at;
  if (!rosters[0]?.isFirst || joinedAt === undefined || !isRecent(stays.at(-1)?.leftAt ?? now, now)) return undefined;
  const older = partitions.map(({ writes }) => writes.filter(({ until }) => until < joinedAt));
  // A commit within those records shows that the group did not start behind them.
  const hasRead = ({ commits }: PartitionMoves, row: number) =>
    commits.some(
      ({ at, to, from = to }) => at < joinedAt || [from, to].some((offset) => offset < (older[row]?.at(-1)?.to ?? 0n)),
    );
  if (!older.flat().length || partitions.some(hasRead) || isGettingRecords(facts, rosters[index]?.at ?? now))
    return undefined;
  const isCounted = partitions.every(
    ({ sample, writes }) =>
      sample.end === sample.logStart ||
      (writes[0]?.from === sample.logStart &&
        writes.at(-1)?.to === sample.end &&
        writes.every(({ records }) => records)),
  );
  const amount = older.flat().reduce((sum, { records = 0 }) => sum + records, 0);
  const fact = isCounted
    ? plural(
        amount,
        "1 record is older than the group's first join.",
        "{0} records are older than the group's first join.",
      )
    : text("There are records that are older than the group's first join.");
  const hasCommit = partitions.some(({ sample }) => sample.committed !== undefined);
  return [
    fact,
    library.settings.earliest
      ? text("A consumer skips those unless it has {0}.", library.settings.earliest)
      : text("A consumer skips those unless it starts at the oldest record."),
    ...(hasCommit ? [text("After a commit, it also needs a reset or a new group ID.")] : []),
  ].reduce(joinSentences);
}
