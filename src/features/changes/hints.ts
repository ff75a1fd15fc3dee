// The unusual items of a report's groups. A hint is no claim that something is wrong.

import { hash } from "node:crypto";
import { clip } from "../../core/bytes";
import { TimeSlice } from "../../core/deadline";
import { duration, type Text, text, verbatim } from "../../core/text";
import { roundDuration } from "../../core/wording/round-duration";
import type { Change } from "./change";
import { type ChangeValue, hasValue, type ReadValues } from "./change-values";
import { type Field, formatValue, listFields } from "./fields";
import type { ChangeGroup } from "./groups";
import { findOutliers, type Outlier, type Sample } from "./outliers";

/** The limits for decoding the values of one group. */
const MAX_SAMPLES = 2_000;
const MAX_SAMPLED_FIELDS = 100_000;
const MAX_SAMPLED_BYTES = 8 * 1024 * 1024;
const MAX_VALUE_LENGTH = 1_000;
/** The most changes that are examined in a whole report. */
export const MAX_EXAMINED = 5_000;
/** The smallest group that can have a hint, since unusual items are at most a fifth of their group. */
const MIN_GROUP_SIZE = 5;

export interface Hint {
  /** The items that differ in the same way. */
  readonly changes: readonly Change[];
  /** The field and how it differs, such as "points: text, but a number in 35 others". */
  readonly text: Text;
  /** The field's value in the first item. It is absent if that item lacks the field. */
  readonly example?: Text;
}

export interface ReportHints {
  readonly hints: readonly (Hint & { readonly group: ChangeGroup })[];
  /** The number of changes that were skipped because of the limits. */
  readonly unexamined: number;
}

export interface HintSource {
  readonly readValues: ReadValues;
  /** The start of the comparison, in milliseconds since 1970. */
  readonly comparedAt: number;
}

/**
 * Finds the unusual items of groups, which must be sorted with the largest first. The small groups are examined first,
 * and the others share the rest of the limit.
 */
export async function findHints(
  groups: readonly ChangeGroup[],
  source: HintSource,
  signal: AbortSignal,
): Promise<ReportHints> {
  const candidates = groups
    .filter(({ counts, queue }) => !queue && counts.added + counts.changed >= MIN_GROUP_SIZE)
    .reverse();
  const hints: ReportHints["hints"][] = [];
  const slice = new TimeSlice();
  let [left, unexamined] = [MAX_EXAMINED, 0];
  for (const [at, group] of candidates.entries()) {
    if (slice.isOver) await slice.next(signal);
    const share = Math.min(left, Math.max(MIN_GROUP_SIZE, Math.floor(left / (candidates.length - at))));
    const own = await examineChanges(group.changes.slice(0, share), source, signal);
    hints.push(own.hints.map((hint) => ({ ...hint, group })));
    left -= own.examined;
    unexamined += group.changes.length - own.examined;
  }
  return { hints: hints.reverse().flat(), unexamined };
}

/** Decodes the new values of the first changes of a group, and finds their hints. */
export async function examineChanges(
  changes: readonly Change[],
  { readValues, comparedAt }: HintSource,
  signal: AbortSignal,
): Promise<{ readonly values: readonly Sample[]; readonly hints: readonly Hint[]; readonly examined: number }> {
  const slice = new TimeSlice();
  const [values, expiries]: [Sample[], Sample[]] = [[], []];
  let [examined, fieldCount, bytes] = [0, 0, 0];
  for (const change of changes) {
    if (examined === MAX_SAMPLES || fieldCount > MAX_SAMPLED_FIELDS || bytes > MAX_SAMPLED_BYTES) break;
    if (slice.isOver) await slice.next(signal);
    const [name, expiresAt] = [`${examined++}`, change.after?.expiresAt];
    // Seconds, and at least one, so that a key that is about to expire still has an order of magnitude.
    const left = expiresAt && Math.max(1, Math.round((expiresAt - comparedAt) / 1_000));
    if (left) expiries.push({ name, fields: [["", `${left}`]] });
    const { after } = change.after ? await readValues(change, signal) : {};
    if (!hasValue(after)) continue;
    const fields = listAllFields(after).map(([path, value]) => [path, shortenValue(value)] as const);
    fieldCount += fields.length;
    bytes += change.after?.value?.length ?? change.after?.size ?? 0;
    // A mask that hides the value also hides that there is none.
    const isTombstone = after.value === null && change.record?.isTombstone;
    values.push({ name, fields, type: change.after?.type, isTombstone });
  }
  const toHint = ({ names, reason }: Outlier, field: Text | string, example: Text | undefined): Hint => ({
    changes: names.flatMap((index) => changes[Number(index)] ?? []),
    text: field ? text("{0}: {1}", field, reason) : reason,
    example,
  });
  const hints = [
    ...findOutliers(expiries).map((one) =>
      toHint(one, text("TTL"), duration(roundDuration(Number(one.value) * 1_000))),
    ),
    ...findOutliers(values).map((one) =>
      toHint(one, clip(one.path, 100), one.value === undefined ? undefined : verbatim(clip(one.value, 40))),
    ),
  ];
  return { values, hints, examined };
}

/** Shortens a long value and appends its hash, so that different values stay different. */
const shortenValue = (value: string): string =>
  value.length > MAX_VALUE_LENGTH ? clip(value, 100) + hash("sha256", value) : value;

/** The fields of a value, with the key and the headers of a record. */
export function listAllFields({ value, record }: ChangeValue): Field[] {
  if (!record) return listFields(value);
  const headers = record.headers.map(([name, own]): Field => [`headers.${formatValue(name)}`, formatValue(own)]);
  return [...(record.key === null ? [] : listFields(record.key, "key")), ...listFields(value), ...headers];
}
