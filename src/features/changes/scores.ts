// The difference between two states of a sorted set. A new score moves its member, so positions say nothing.
import { clip } from "../../core/bytes";
import type { Decoded } from "../../core/values/decoded";
import type { Change } from "./change";
import { diffFields, type FieldChange, formatValue, mapSides } from "./fields";

/** The most characters of a member that are shown, so that its scores still fit on the line. */
const MAX_MEMBER_LENGTH = 100;

/** The old and new score of a member. A side is absent if the set lacked the member then. */
export interface ScoreChange<Value = Decoded> {
  readonly member: Value;
  readonly before?: Value;
  readonly after?: Value;
}

type Scores = ReadonlyMap<string, { readonly member: Decoded; readonly score: Decoded }>;

/**
 * Lists the members whose scores differ. Returns undefined unless both sides are sorted sets with distinct members,
 * since masking can make members equal.
 */
export function diffScores(change: Change, before: Decoded, after: Decoded): ScoreChange[] | undefined {
  if (change.before?.type !== "zset" || change.after?.type !== "zset") return undefined;
  const [one, other] = [indexScores(before), indexScores(after)];
  if (!one || !other) return undefined;
  const changes: ScoreChange[] = [];
  for (const [id, { member, score }] of other) {
    const old = one.get(id);
    if (!old) changes.push({ member, after: score });
    else if (formatValue(old.score) !== formatValue(score)) changes.push({ member, before: old.score, after: score });
  }
  for (const [id, { member, score }] of one) if (!other.has(id)) changes.push({ member, before: score });
  return changes;
}

function indexScores(entries: Decoded): Scores | undefined {
  if (!Array.isArray(entries)) return undefined;
  const scores = new Map<string, { member: Decoded; score: Decoded }>();
  for (const entry of entries as readonly Decoded[]) {
    const [member, score] = entry instanceof Map ? [entry.get("member"), entry.get("score")] : [];
    if (member === undefined || score === undefined) return undefined;
    scores.set(formatValue(member), { member, score });
  }
  return scores.size === entries.length ? scores : undefined;
}

/** Builds a path such as `[alice].score` from the displayed form of a member. */
export const formatScorePath = (member: string): string => `[${clip(member, MAX_MEMBER_LENGTH)}].score`;

/** Formats a score in its shortest form. Redis may write 524.8 as 524.79999999999995, which is the same double. */
function formatScore(score: Decoded): string {
  const written = formatValue(score);
  return Number.isFinite(Number(written)) ? `${Number(written)}` : written;
}

/** Lists the differences for display. A sorted set is compared by member, and any other value by field. */
export function diffSides(change: Change, before: Decoded, after: Decoded): FieldChange[] {
  const scores = diffScores(change, before, after)?.map(({ member, ...sides }) => ({
    path: formatScorePath(formatValue(member)),
    ...sides,
  }));
  return scores?.map((score) => mapSides(score, formatScore)) ?? diffFields(before, after);
}
