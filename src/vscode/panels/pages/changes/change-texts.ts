// How the panel names groups and changes, and describes their values in one line.

import { hash } from "node:crypto";
import { type Address, formatAddress } from "../../../../core/address";
import { clip, shown } from "../../../../core/bytes";
import type { ItemState } from "../../../../core/contract/changes";
import { count, duration, type Text, text, verbatim } from "../../../../core/text";
import { roundDuration } from "../../../../core/wording/round-duration";
import type { Change } from "../../../../features/changes/change";
import { type ChangeValue, type ChangeValues, hasValue } from "../../../../features/changes/change-values";
import { type Field, formatField, formatFieldChange } from "../../../../features/changes/fields";
import { type ChangeGroup, type KindCounts, LISTED_KINDS, type ListedKind } from "../../../../features/changes/groups";
import { type Hint, listAllFields } from "../../../../features/changes/hints";
import { formatQueueName } from "../../../../features/changes/queue-activity";
import { diffSides } from "../../../../features/changes/scores";
import type { TableWriter } from "../../frame/table-writer";

export const KINDS: Readonly<
  Record<ListedKind, { readonly word: Text; readonly sign: string; readonly icon: string }>
> = {
  added: { word: text("added"), sign: "+", icon: "diff-added" },
  changed: { word: text("changed"), sign: "~", icon: "diff-modified" },
  deleted: { word: text("deleted"), sign: "−", icon: "diff-removed" },
  expired: { word: text("expired"), sign: "", icon: "clock" },
};

/** Names have no length limit, but the IDs in the webview's messages do. */
const shorten = (name: string): string => hash("sha256", name, "base64url").slice(0, 16);

export const toRowId = (change: Change): string => shorten(formatAddress(change.address));
export const toPlaceId = (place: Address): string => `place ${shorten(formatAddress(place))}`;
export const toGroupId = (group: ChangeGroup): string => `group ${shorten(group.id)}`;

const MAX_NAME_LENGTH = 1_000;

/** `lock:customer:7`, `orders 2@1042` */
export const formatName = ({ name: { path, member } }: Change): string =>
  member === undefined ? shown(path) || '""' : `${shown(path)} ${shown(member)}`;

/** The key of a record, unless it is binary or JSON: those are read better decoded. */
export const findReadableKey = ({ record }: Change): string | undefined =>
  record?.key && !/\\|^[{[]/.test(record.key) ? record.key : undefined;

/** The name below the row of its group: without the prefix or directory, and of a record its key. */
export function formatShortName(change: Change, group: ChangeGroup): string {
  const { name } = change;
  const own = findReadableKey(change) ?? shown(name.member ?? name.path.slice(group.name.length));
  return clip(own || formatName(change), MAX_NAME_LENGTH);
}

/** Length from which a start that all names share would push their difference out of a narrow column. */
const MIN_SHARED_LENGTH = 12;

/** Replaces a long start that all names share with an ellipsis. */
export function dropSharedStart(names: readonly string[]): readonly string[] {
  const [first = ""] = names;
  let end = first.length;
  for (const name of names) while (!name.startsWith(first.slice(0, end))) end--;
  if (end < MIN_SHARED_LENGTH || names.every((name) => name === first)) return names;
  const from = end - (/[\p{L}\p{N}]{0,6}$/u.exec(first.slice(0, end))?.[0].length ?? 0);
  return names.map((name) => `…${name.slice(from).toWellFormed()}`);
}

/** `redis › db2` */
export const formatScope = ({ address, name }: Change): string =>
  shown(name.scope ? `${address.connection} › ${name.scope}` : address.connection);

export const formatGroupName = ({ name, first, queue }: ChangeGroup): string =>
  queue ? formatQueueName(queue) : name ? clip(shown(name), MAX_NAME_LENGTH) : formatScope(first);

/** `+301 ~2 −1`. Expired keys are counted only if nothing else has happened. */
export function formatCounts(counts: KindCounts, write: TableWriter): string {
  const made = LISTED_KINDS.filter((kind) => kind !== "expired" && counts[kind]);
  if (!made.length) return write.say(text("{0} expired", count(counts.expired)));
  return made.map((kind) => KINDS[kind].sign + write.say(count(counts[kind]))).join(" ");
}

/** `301 added, 2 changed` */
export const spellCounts = (counts: KindCounts, write: TableWriter): string =>
  LISTED_KINDS.filter((kind) => counts[kind])
    .map((kind) => write.say(text("{0} {1}", count(counts[kind]), KINDS[kind].word)))
    .join(", ");

/** The remaining time always differs, which alone is no change. */
export const hasNewExpiry = ({ note, before, after }: Change): boolean =>
  note !== undefined && before?.expiresAt !== after?.expiresAt;

/** The time to live that an item had at a moment; undefined if it does not apply. */
export function formatExpiry(state: ItemState | undefined, at: number, isRounded = false): Text | undefined {
  const expiresAt = state?.expiresAt;
  if (expiresAt === undefined) return undefined;
  if (expiresAt === null) return text("never");
  const left = Math.max(0, expiresAt - at);
  return duration(isRounded ? roundDuration(left) : left);
}

const MAX_PREVIEW_LENGTH = 300;
const MAX_PREVIEW_FIELDS = 40;

/** The fields that differ, or else the value. Without a value, why it is missing. */
export function formatPreview(change: Change, { before, after }: ChangeValues): Text {
  const missing = [before, after].find((side) => side && !hasValue(side));
  if (missing && !hasValue(missing)) return missing.why;
  const [one, other] = [before, after].filter(hasValue);
  if (!one) return verbatim("");
  if (change.record?.isTombstone) return describeTombstone(change, one);
  const parts = other
    ? diffSides(change, one.value, other.value).slice(0, MAX_PREVIEW_FIELDS).map(formatFieldChange)
    : listPreviewed(change, one).slice(0, MAX_PREVIEW_FIELDS).map(formatField);
  return verbatim(clip(parts.join(", "), MAX_PREVIEW_LENGTH));
}

/** The value of a tombstone would look like the JSON `null`. */
function describeTombstone(change: Change, value: ChangeValue): Text {
  const rest = listPreviewed(change, value).filter(([path]) => path);
  const fields = clip(rest.slice(0, MAX_PREVIEW_FIELDS).map(formatField).join(", "), MAX_PREVIEW_LENGTH);
  return fields ? text("{0} · {1}", text("tombstone"), fields) : text("tombstone");
}

/** The name of a record's row has its key, so the preview leaves that out, and has a field that repeats it last. */
function listPreviewed(change: Change, value: ChangeValue): Field[] {
  const key = findReadableKey(change);
  if (key === undefined || !value.record) return listAllFields(value);
  const fields = listAllFields({ ...value, record: { ...value.record, key: null } });
  return fields.sort((one, other) => Number(one[1] === key) - Number(other[1] === key));
}

/** `points: text, but a number in 35 others ("245" in awards 0@19 and 4 more)` */
export function describeHint({ changes, text: difference, example }: Hint): Text {
  const name = changes[0] ? clip(formatName(changes[0]), 100) : "";
  const items = changes.length > 1 ? text("{0} and {1} more", name, count(changes.length - 1)) : name;
  return text("{0} ({1})", difference, example ? text("{0} in {1}", example, items) : items);
}
