// Turns the timeline of a group into the sentences of “What happened”.
import { shown } from "../../../core/bytes";
import { clockTime, count, duration, joinSentences, plural, type Text, text } from "../../../core/text";
import type { GroupFacts } from "../facts";
import { nameClient } from "../member-name";
import type { KnownChange } from "./membership";
import type { Incident } from "./memory";
import type { GroupStory, LagEvent } from "./story";
import type { Timeline } from "./timeline";

/** The time from a member's leave to the next join. */
interface Absence {
  readonly from: number;
  /** Absent while it lasts. */
  readonly to?: number;
  /** True: no member was left. */
  readonly isEmpty: boolean;
  /** True: its start or end was not seen. */
  readonly isLowerBound?: boolean;
  readonly join?: KnownChange;
}

/** From this number on, absences in quick succession are one event. */
const MIN_SERIES = 3;
/** A lag has recovered when only this share of its peak is left, or no more than before the trouble. */
const RECOVERED_SHARE = 0.1;

const DESCRIBE = { stall: describeStall, reset: describeReset, loss: describeLoss };

/** The parts are built on access, since a row needs only the points, and the Overview only the events. */
export function buildStory(timeline: Timeline, group: GroupFacts, isLooping: boolean, since: number): GroupStory {
  const built: { -readonly [K in keyof GroupStory]?: GroupStory[K] } = {};
  const { partialUntil = 0 } = timeline;
  return {
    ...(partialUntil > since && {
      caveat: text(
        "Until {0}, the past lag is a minimum: it lacks the internal topics whose records Kafka Streams has deleted.",
        clockTime(partialUntil),
      ),
    }),
    get points() {
      built.points ??= timeline.curve.list(since, group.takenAt);
      return built.points;
    },
    get members() {
      built.members ??= timeline.membership.listSpans(since, group.takenAt);
      return built.members;
    },
    get events() {
      built.events ??= listEvents(timeline, group, isLooping).filter(({ to = since }) => to >= since);
      return built.events;
    },
  };
}

function listEvents(timeline: Timeline, group: GroupFacts, isLooping: boolean): readonly LagEvent[] {
  const needsNoMembers = group.sample.isSimple || group.sample.partitions[0]?.queue?.delay !== undefined;
  const changes = needsNoMembers ? [] : timeline.membership.changes.filter(({ at }) => at <= group.takenAt);
  const series = groupAbsences(listAbsences(changes, group), group);
  const ofMembers = series.flatMap((absences) =>
    absences.length >= MIN_SERIES
      ? describeRestarts(absences, timeline, group, isLooping && absences === series.at(-1))
      : absences.flatMap((absence) => describeAbsence(absence, timeline, group)),
  );
  const ofOffsets = timeline.incidents
    .filter(({ from }) => from <= group.takenAt)
    .map((incident) => DESCRIBE[incident.kind](incident, timeline, group));
  return [...ofMembers, ...ofOffsets].sort((one, other) => other.from - one.from);
}

function listAbsences(changes: readonly KnownChange[], { limits }: GroupFacts): readonly Absence[] {
  const absences: Absence[] = [];
  let open: Absence | undefined;
  let before: number | null = null;
  for (const change of changes) {
    const { at, count: members, joined } = change;
    // A member that stays away was scaled down.
    if (open && !open.isEmpty && at - open.from > limits.judged) open = undefined;
    if (members === 0 && before !== 0) open = { from: at, isEmpty: true, isLowerBound: before === null };
    else if (members && before && members - joined < before) open ??= { from: at, isEmpty: false };
    if (open && (members === null || joined || (members && open.isEmpty))) {
      absences.push({ ...open, to: at, ...(members === null ? { isLowerBound: true } : { join: change }) });
      open = undefined;
    }
    before = members;
  }
  return open?.isEmpty ? [...absences, open] : absences;
}

/** Joins short absences that follow each other quickly. */
function groupAbsences(absences: readonly Absence[], { takenAt, limits }: GroupFacts): readonly (readonly Absence[])[] {
  const isShort = ({ from, to = takenAt, isLowerBound }: Absence) => !isLowerBound && to - from < limits.restart;
  const series: Absence[][] = [];
  for (const absence of absences) {
    const last = series.at(-1)?.at(-1);
    const follows = last && isShort(last) && isShort(absence) && absence.from - (last.to ?? 0) < limits.restart;
    if (follows) series.at(-1)?.push(absence);
    else series.push([absence]);
  }
  return series;
}

function describeRestarts(
  absences: readonly Absence[],
  { incidents }: Timeline,
  { placement }: GroupFacts,
  isOngoing: boolean,
): readonly LagEvent[] {
  const joins = absences.flatMap(({ join }) => join ?? []);
  const [first, last] = [absences[0], joins.at(-1)];
  if (!first || !last) return [];
  const times = joins.reduce((sum, { joined }) => sum + Math.max(joined, 1), 0);
  const [client, other] = new Set(joins.flatMap((join) => join.client || []));
  const sentence =
    client !== undefined && other === undefined
      ? plural(
          times,
          "{1} left and rejoined.",
          "{1} left and rejoined {0} times.",
          placement?.clients.get(client) ?? nameClient(client),
        )
      : plural(times, "A consumer left, and one joined.", "Consumers left and rejoined {0} times.");
  const isTrouble =
    isOngoing ||
    (absences.length >= MIN_SERIES &&
      incidents.some(({ kind, from, to }) => kind === "stall" && from < last.at && first.from < to));
  return [{ kind: "restarts", from: first.from, ...(!isOngoing && { to: last.at }), text: sentence, isTrouble }];
}

function describeAbsence(absence: Absence, timeline: Timeline, group: GroupFacts): readonly LagEvent[] {
  const { from, to, isEmpty, isLowerBound, join } = absence;
  const ms = (to ?? group.takenAt) - from;
  if (!isEmpty || (ms < group.limits.earliest && (join || isLowerBound))) {
    return isLowerBound ? [] : describeRestarts([absence], timeline, group, false);
  }
  const effect = describeLag(timeline, from, to, group);
  // A group that is new, or unused, has had no outage.
  if (isLowerBound && !effect) return [];
  const length = isLowerBound ? text("at least {0}", duration(ms)) : duration(ms);
  const sentence =
    group.sample.kind === "group" ? text("No members for {0}.", length) : text("No consumer for {0}.", length);
  // Without a join, `to` is only the end of what is known.
  const isTrouble =
    effect?.hasChanged === true && ms >= group.limits.settle && (to === undefined || join !== undefined);
  return [{ kind: "outage", from, to, text: effect ? joinSentences(sentence, effect.text) : sentence, isTrouble }];
}

/** What a period did to the lag; undefined if no work is known to have waited. */
function describeLag(
  { curve }: Timeline,
  from: number,
  to: number | undefined,
  { takenAt, limits }: GroupFacts,
): { readonly text: Text; readonly hasChanged: boolean } | undefined {
  const end = to ?? takenAt;
  const listLags = (since: number, until: number) => curve.list(since, until).flatMap(({ lag }) => lag ?? []);
  if (!listLags(from, end).some(Boolean)) return undefined;
  // The lag grows until the first commit after a start.
  const peak = Math.max(...listLags(from, Math.min(end + limits.earliest, takenAt)));
  const usual = Math.max(
    peak * RECOVERED_SHARE,
    ...listLags(from - limits.evidence, from).filter((lag) => lag < peak / 2),
  );
  const low = curve.list(end + 1, takenAt).find(({ lag }) => lag !== null && lag <= usual);
  return {
    text: low
      ? text(
          "The lag reached {0}, and fell to {1} within {2}.",
          count(Math.max(peak, ...listLags(from, low.at))),
          count(low.lag ?? 0),
          duration(Math.ceil((low.at - end) / 1000) * 1000),
        )
      : text("The lag reached {0}.", count(peak)),
    // Transaction markers are a lag that never changes.
    hasChanged: listLags(from, takenAt).some((lag) => lag !== peak),
  };
}

const toPosition = ({ topic, partition, offset }: Incident): LagEvent["position"] =>
  offset === undefined ? undefined : { topic, partition, offset: BigInt(offset) };

function describeStall(stall: Incident, timeline: Timeline, group: GroupFacts): LagEvent {
  const { from, topic, partition, offset } = stall;
  const to = stall.to < group.takenAt ? stall.to : undefined;
  const known = duration((to ?? group.takenAt) - from);
  const length = stall.isLowerBound ? text("at least {0}", known) : known;
  const sentence =
    offset === undefined
      ? text("Work waited without progress for {0}.", length)
      : text("Stalled at {0} for {1}.", `${shown(topic)}/${partition}@${offset}`, length);
  const effect = describeLag(timeline, from, to, group);
  const whole = effect ? joinSentences(sentence, effect.text) : sentence;
  return { kind: "stall", from, to, text: whole, isTrouble: true, position: toPosition(stall) };
}

function describeReset(reset: Incident): LagEvent {
  const { from, to, topic, partition, offset = "0", before = "0", hasOthers } = reset;
  const figures = [`${shown(topic)}/${partition}`, count(BigInt(before)), count(BigInt(offset))] as const;
  const sentence =
    BigInt(offset) < BigInt(before)
      ? text("The offset of {0} was reset from {1} back to {2}.", ...figures)
      : text("The offset of {0} moved from {1} to {2} while the group had no members.", ...figures);
  const whole = hasOthers ? joinSentences(sentence, text("Other partitions were reset too.")) : sentence;
  return { kind: "reset", from, to, text: whole, isTrouble: false, position: toPosition(reset) };
}

export function describeLoss({
  from,
  to,
  topic,
  partition,
  offset = "0",
  before = "0",
  hasOthers,
}: Incident): LagEvent {
  const sentence = text(
    "Records of {0} between the offsets {1} and {2} were probably deleted before the group read them.",
    `${shown(topic)}/${partition}`,
    count(BigInt(before)),
    count(BigInt(offset)),
  );
  const whole = hasOthers ? joinSentences(sentence, text("The same happened in other partitions.")) : sentence;
  return { kind: "loss", from, to, text: whole, isTrouble: true };
}
