import { isDeepStrictEqual } from "node:util";
import { shown } from "../../../core/bytes";
import type { EditOutcome, EditStep } from "../../../core/contract/edit";
import type { UndoCopy } from "../../../core/contract/undo";
import { knownLoss, obviousLoss, unknownLoss } from "../../../core/edits/edit-plan";
import { CopyFailure, noUndo } from "../../../core/edits/undo";
import { Failure, formatReason, isFailure, orFailure } from "../../../core/failure";
import { count, joinSentences, plural, type Text, text } from "../../../core/text";
import { abbreviateNames } from "../../../core/wording/abbreviate-names";
import { portion, quantity } from "../../../core/wording/quantity";
import { Tally } from "../../kit/edits";
import { addressIn } from "../call-context";
import type { Cluster } from "../client/cluster";
import { type GroupListing, listGroups, noGroup } from "../client/groups";
import { fetchMetadata, isRestricted } from "../client/metadata";
import { type Extents, fetchExtents, greater } from "../client/offsets";
import { ErrorCode, responseFailure } from "../client/protocol/errors";
import { type Fields, MalformedError } from "../client/protocol/schema";
import type { GroupResponses } from "../lag/groups";
import {
  comparing,
  type KafkaEditContext,
  type KafkaEditKind,
  namingAcl,
  notDone,
  refusal,
  requireTargets,
  table,
  UncertainFailure,
  uncertainResponse,
  type Verdict,
} from "./context";
import {
  fetchGroupCommits,
  findCommit,
  groupResource,
  isIdle,
  isSameCommit,
  type StoredCommits,
  takesCommits,
} from "./offsets/commit-offsets";
import { adviseSinkStop, groupInUse, warnOfHiddenConsumers } from "./offsets/consumer-advice";
import { indexCommits } from "./offsets/reset-plan";
import { assertSameTopics, outdatedPlan } from "./planned-topic";
import { readCommits } from "./topic-groups";
import { describeStreamsState } from "./topic-owner";
import { mayBeDone } from "./uncertain-errors";
import { noteChanges, noteSettled, type OffsetChange } from "./undo/notes";
import { undoOfGroupDeletion } from "./undo/permissions";

/** Deletes groups without members, with their committed offsets. */
export const groupDeletion: KafkaEditKind = {
  async form() {
    return [];
  },

  async draft(context, addresses) {
    const ids = [...new Set(requireTargets(addresses, "group").map(({ group }) => group))];
    const [groups, mayHaveMore] = await Promise.all([
      context.look((cluster) => emptyGroups(cluster, ids, "invalid")),
      context.look(isRestricted),
    ]);
    const topics = [...new Set(groups.flatMap(({ commits }) => [...commits.keys()]))].sort();
    const { topics: found } = await context.look((cluster) => fetchMetadata(cluster, topics));
    const topicIds = new Map(found.map(({ name, id }) => [name, id]));
    const extents = await context.look((cluster) => fetchExtents(cluster, found)).catch(orFailure(context.signal));
    const commits = groups.flatMap((group) => listCommits(group, isFailure(extents) ? undefined : extents));
    const [, other] = ids;
    const deleted = describeCommits(commits, topics);
    const restorable = groups.filter(canComeBack).map(({ listing }) => listing);
    const stored = await readStored(context, restorable);
    const hasUndo = restorable.length > 0;
    // Without an undo behind it, the question has more to say.
    const isBrief = groups.every(canComeBack) && !mayHaveMore;
    const lost = groups.filter((group) => !canComeBack(group)).map(({ listing }) => shown(listing.id));
    const restart = commits.length ? [STARTS_ANEW] : [];
    return {
      question: formatQuestion(ids, isBrief ? commits.length : 0, topics),
      destroys: mayHaveMore ? unknownLoss(deleted, UNLISTED) : isBrief ? obviousLoss(deleted) : knownLoss(deleted),
      undo: hasUndo ? await undoOfGroupDeletion(context, restorable, topics) : noUndo(ONLY_OFFSETS),
      sideEffects: commits.length
        ? [
            ...warnOfHiddenConsumers(groups.map(({ listing }) => listing)),
            ...(isBrief ? [] : restart),
            ...(await describeStreamsState(context, ids)),
          ]
        : [],
      warnings: [
        ...(hasUndo && lost.length
          ? [joinSentences(text("Undo cannot bring back {0}.", abbreviateNames(lost)), ONLY_OFFSETS)]
          : []),
        ...(hasUndo && mayHaveMore ? [text("Undo brings back only the listed offsets.")] : []),
      ],
      writes: [],
      detail: [...(isBrief ? [deleted, ...restart] : []), text("Topics and their records are not deleted.")],
      lacksConditionalWrite: true,
      button: text("Delete"),
      ...((commits.length > 0 || other !== undefined) && {
        review: {
          title: text("Committed offsets to delete"),
          text: formatReview(groups, commits),
          names: other === undefined ? undefined : ids,
        },
      }),
      run: (now, progress, copy) => deleteAll(now, { groups, topicIds, stored }, progress, copy),
    };
  },
};

const STARTS_ANEW = text(
  "A consumer that uses the group ID again starts at its auto.offset.reset: it skips or rereads records.",
);
const UNLISTED = text("Offsets in topics that your user may not describe are not listed, but also deleted.");
const ONLY_OFFSETS = text("Only the committed offsets of classic and consumer groups can be restored.");

/** A commit would create a group of the wrong type in place of a share or streams group. */
const canComeBack = ({ listing, commits }: EmptyGroup): boolean => takesCommits(listing) && commits.size > 0;

interface PlannedDeletion {
  readonly groups: readonly EmptyGroup[];
  readonly topicIds: ReadonlyMap<string, string | undefined>;
  /** The commits with their metadata, of the groups that have any. */
  readonly stored: ReadonlyMap<string, StoredCommits>;
}

const readStored = async (context: KafkaEditContext, listings: readonly GroupListing[]) =>
  new Map(
    await Promise.all(
      listings.map(async (one) => [one.id, await context.look((cluster) => fetchGroupCommits(cluster, one))] as const),
    ),
  );

interface EmptyGroup {
  readonly listing: GroupListing;
  readonly commits: ReturnType<typeof indexCommits>;
}

/** @param code of the failure if a group has members */
async function emptyGroups(
  cluster: Cluster,
  ids: readonly string[],
  code: "invalid" | "changed",
): Promise<readonly EmptyGroup[]> {
  const { groups, failures } = await listGroups(cluster);
  const byId = new Map(groups.map((group) => [group.id, group]));
  const listings = ids.map((id) => {
    const listing = byId.get(id);
    if (listing) return listing;
    throw [...failures.values()][0] ?? noGroup(id);
  });
  return (await readCommits(cluster, listings, "all")).map((reading) => emptyGroup(reading, code));
}

function emptyGroup({ listing, described, commits }: GroupResponses, code: "invalid" | "changed"): EmptyGroup {
  const { id } = listing;
  if (!described || !("details" in described)) throw unreadable(id, described);
  const { state, members } = described.details;
  if (members.length > 0 || !isIdle(state)) {
    const clients = abbreviateNames([...new Set(members.map(({ clientId, host }) => `${clientId}@${host}`))]);
    const why = plural(
      members.length,
      "It has 1 member, and its state is {1}.",
      "It has {0} members, and its state is {1}.",
      state,
    );
    throw hasMembers(
      id,
      code,
      clients ? joinSentences(why, text("Clients: {0}.", clients)) : why,
      adviseSinkStop(members),
    );
  }
  if (!commits || !("commits" in commits)) throw unreadable(id, commits);
  const [error] = commits.commits.flatMap(({ errors }) => [...(errors?.values() ?? [])]);
  if (error) throw unreadable(id, { error });
  return { listing, commits: indexCommits(commits.commits) };
}

function unreadable(id: string, response: Verdict | { readonly failure: Failure } | undefined): Failure {
  if (response && "failure" in response) return response.failure;
  if (!response || response.error === ErrorCode.GROUP_ID_NOT_FOUND) return noGroup(id);
  return namingAcl(
    responseFailure(response.error, text("The group {0}", shown(id)), response.message),
    "Delete",
    groupResource(id),
  );
}

const hasMembers = (id: string, code: "invalid" | "changed", why: Text | undefined, fix?: Text): Failure =>
  groupInUse(id, {
    code,
    what: text("The group {0} was not deleted: it has members.", shown(id)),
    why,
    fix: fix ?? text("Stop its consumers first. One that was killed remains a member until its session times out."),
  });

interface Commit {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: bigint;
  readonly end?: bigint;
}

const listCommits = ({ listing, commits }: EmptyGroup, extents: Extents | undefined): readonly Commit[] =>
  [...commits].flatMap(([topic, offsets]) =>
    [...offsets]
      .sort(([one], [other]) => one - other)
      .map(([partition, offset]) => ({
        group: listing.id,
        topic,
        partition,
        offset,
        end: extents?.extent(topic, partition).end,
      })),
  );

const computeLag = ({ offset, end }: Commit): bigint | undefined =>
  end === undefined ? undefined : greater(end - offset, 0n);

function describeCommits(commits: readonly Commit[], topics: readonly string[]): Text {
  const lags = commits.map(computeLag).filter((lag) => lag !== undefined);
  const lag = lags.length === commits.length ? count(lags.reduce((sum, one) => sum + one, 0n)) : text("unknown");
  return commits.length
    ? plural(
        commits.length,
        "Deletes 1 committed offset in {1}. The total lag is {2}.",
        "Deletes {0} committed offsets in {1}. The total lag is {2}.",
        abbreviateNames(topics),
        lag,
      )
    : text("No committed offsets were found.");
}

/** @param offsets 0 if the question does not count them */
function formatQuestion(ids: readonly string[], offsets: number, topics: readonly string[]): Text {
  const [first = "", other] = ids;
  const [amount, names] = [quantity(offsets, "offsets"), abbreviateNames(topics)];
  if (other === undefined)
    return offsets
      ? text("Delete the group {0} with {1} in {2}?", shown(first), amount, names)
      : text("Delete the group {0}?", shown(first));
  return offsets
    ? text("Delete {0} groups with {1} in {2}?", count(ids.length), amount, names)
    : text("Delete {0} groups?", count(ids.length));
}

function formatReview(groups: readonly EmptyGroup[], commits: readonly Commit[]): string {
  const rows = commits.map((commit) => {
    const { group, topic, partition, offset, end } = commit;
    return [shown(group), topic, ...[partition, offset, end ?? "?", computeLag(commit) ?? "?"].map(String)];
  });
  const others = groups.filter((group) => !group.commits.size).map(({ listing }) => [shown(listing.id), "–"]);
  return table([["GROUP", "TOPIC", "PARTITION", "CURRENT-OFFSET", "LOG-END-OFFSET", "LAG"], ...rows, ...others]);
}

async function deleteAll(
  context: KafkaEditContext,
  plan: PlannedDeletion,
  progress: (step: EditStep) => void,
  copy: UndoCopy | undefined,
): Promise<EditOutcome> {
  const { groups } = plan;
  const tally = new Tally();
  let isUncertain = false;
  const deleted: string[] = [];
  await tally.each(
    groups,
    context.signal,
    async (group, index) => {
      progress({ text: text("Deleting {0}", shown(group.listing.id)), fraction: index / groups.length });
      await deleteOne(context, group, plan, copy);
      deleted.push(shown(group.listing.id));
    },
    (error, { listing: { id } }) => {
      if (error instanceof UncertainFailure) {
        isUncertain = true;
        return error.about(text("It is not known whether the group {0} was deleted.", shown(id)));
      }
      if (error instanceof CopyFailure) {
        // While nothing has changed, the user may go on without the copy.
        if (!deleted.length && !isUncertain) throw error;
        const what = text("The group {0} was not deleted.", shown(id));
        return new Failure({ code: error.code, what, why: formatReason(error) });
      }
      if (isFailure(error)) return error;
      throw error;
    },
    (rest) => {
      const names = rest.map(({ listing }) => shown(listing.id)).join(", ");
      return text("Did not delete {0}: {1}.", portion(rest.length, groups.length, "groups"), names);
    },
  );
  tally.change(addressIn(context, "groups"));
  const names = deleted.join(", ");
  const summary =
    groups.length === 1
      ? text("The group {0} was deleted.", names)
      : plural(
          deleted.length,
          "1 of {1} groups was deleted: {2}.",
          "{0} of {1} groups were deleted: {2}.",
          count(groups.length),
          names,
        );
  return tally.outcome(deleted.length ? [summary] : []);
}

async function deleteOne(
  context: KafkaEditContext,
  planned: EmptyGroup,
  { topicIds, stored }: PlannedDeletion,
  copy: UndoCopy | undefined,
): Promise<void> {
  const { id } = planned.listing;
  const refused = text("The group {0} was not deleted.", shown(id));
  const read = (response: Fields): Verdict => {
    const result = response.list("results").find((found) => found.string("groupId") === id);
    if (!result) throw new MalformedError("no group in the response to DeleteGroups");
    return { error: result.number("errorCode"), message: result.optionalString("errorMessage") };
  };
  const moved = () => outdatedPlan(refused, text("Its committed offsets have changed in the meantime."));
  let changes: readonly OffsetChange[] = [];
  try {
    const topics = [...planned.commits.keys()].map((name) => ({ name, id: topicIds.get(name) }));
    await assertSameTopics(context, topics, refused);
    const [now] = await context.look((cluster) => emptyGroups(cluster, [id], "changed"));
    if (!now || !isDeepStrictEqual(now.commits, planned.commits)) throw moved();
    const shownCommits = stored.get(id);
    const compare = async () => {
      if (!takesCommits(now.listing)) return;
      const last = await context.look((cluster) => fetchGroupCommits(cluster, now.listing));
      const isSame = (one: Commit) =>
        !shownCommits || isSameCommit(findCommit(shownCommits, one), findCommit(last, one));
      if (!isDeepStrictEqual(last.commits, planned.commits) || !listCommits(now, undefined).every(isSame))
        throw moved();
    };
    if (copy && shownCommits) {
      const noted = listCommits(now, undefined).map(({ topic, partition }): OffsetChange => {
        const before = findCommit(shownCommits, { topic, partition });
        return { kind: "offset", group: id, topic, topicId: topicIds.get(topic), partition, before };
      });
      await noteChanges(copy, noted);
      changes = noted;
    }
    const { error, message } = await comparing(context, compare).send(
      now.listing.coordinator,
      "DeleteGroups",
      { groupsNames: [id] },
      read,
    );
    if (!error) return;
    if (mayBeDone("DeleteGroups", error)) throw uncertainResponse(error, message);
    const failure = refusal(error, refused, message);
    throw error === ErrorCode.NON_EMPTY_GROUP ? hasMembers(id, "changed", failure.why) : failure;
  } catch (error) {
    if (!(error instanceof UncertainFailure)) await noteSettled(copy, changes);
    throw namingAcl(notDone(error, refused), "Delete", groupResource(id));
  }
}
