// The difference between two states of a sorted set. A new score moves its member, so positions say nothing.
import { clip } from "../../core/bytes";
import type { Decoded } from "../../core/values/decoded";
import type { Change } from "./change";
import { diffFields, type FieldChange, formatValue, mapSides } from "./fields";

/** A longer member would push its scores out of the line. */
const MAX_MEMBER_LENGTH = 100;

/** A side is absent if the set lacks the member then. */
export interface ScoreChange<Value = Decoded> {
  readonly member: Value;
  readonly before?: Value;
  readonly after?: Value;
}

type Scores = ReadonlyMap<string, { readonly member: Decoded; readonly score: Decoded }>;

/** Undefined unless both sides are sorted sets whose members can be told apart, which masked ones may not be. */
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

/** `[alice].score`, with a member as it is displayed. */
export const formatScorePath = (member: string): string => `[${clip(member, MAX_MEMBER_LENGTH)}].score`;

/** Redis may write 524.8 as 524.79999999999995, which is the same double. */
function formatScore(score: Decoded): string {
  const written = formatValue(score);
  return Number.isFinite(Number(written)) ? `${Number(written)}` : written;
}

/** The differences as people see them: a sorted set by member, and any other value by field. */
export function diffSides(change: Change, before: Decoded, after: Decoded): FieldChange[] {
  const scores = diffScores(change, before, after)?.map(({ member, ...sides }) => ({
    path: formatScorePath(formatValue(member)),
    ...sides,
  }));
  return scores?.map((score) => mapSides(score, formatScore)) ?? diffFields(before, after);
}
