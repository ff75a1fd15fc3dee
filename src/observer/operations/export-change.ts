import type { ApiChange } from "../../api";
import type { ItemState } from "../../core/contract/changes";
import type { Gap } from "../../core/contract/coverage";
import { gap } from "../../core/coverage";
import { formatReason, orFailure } from "../../core/failure";
import { english, render } from "../../core/text";
import type { Side } from "../../features/changes/change";
import { diffValues, mapSides } from "../../features/changes/fields";
import type { FileChange } from "../../features/changes/file-change";
import type { Mark } from "../../features/changes/mark";
import { diffScores } from "../../features/changes/scores";
import { WITHHELD } from "../../features/masking/mask";
import { PARTLY_WITHHELD } from "../../features/masking/mask-value";
import type { Decoders } from "../decoding/cached-decoders";
import { type DecodedItem, decodeItem } from "../decoding/decode-item";
import { maskAt } from "../masking/mask-at";
import { type Call, chooseExport } from "./call";
import { exportItem } from "./decode-value";
import { exactJson } from "./exact-json";
import { screenNote } from "./screen-changes";
import { exportStoredItem } from "./stored-item";

export interface ChangeContext {
  readonly mark: Mark;
  readonly decoders: Decoders;
  readonly comparedAt: number;
  readonly isBrief: boolean;
  /** Takes the reasons for values that could not be read. */
  readonly gaps: Gap[];
}

type Draft<T> = { -readonly [Member in keyof T]: T[Member] };

export async function exportChange<Link>(
  { observer, frontEnd, signal, mask }: Call<Link>,
  change: FileChange,
  { mark, decoders, comparedAt, isBrief, gaps }: ChangeContext,
): Promise<ApiChange<Link>> {
  const { address, kind, before: oldState, after: newState } = change;
  const toPlain = chooseExport(frontEnd);
  const options = { mask: mask && maskAt(observer, mask, address) };
  let before: DecodedItem | undefined;
  let after: DecodedItem | undefined;
  let stored: object | undefined;
  try {
    const oldPart = oldState && (await mark.readDocument(change, "before", signal));
    const newPart = newState && (await mark.readDocument(change, "after", signal));
    const decoder = (oldPart ?? newPart) && (await decoders.decoder(address, signal));
    if (frontEnd.takeChanges && frontEnd.writesJson && !mask && !oldPart)
      stored = newPart && decoder && exportStoredItem(newPart, decoder);
    before = oldPart && decoder && (await decodeItem(oldPart, decoder, signal, options));
    if (!stored) after = newPart && decoder && (await decodeItem(newPart, decoder, signal, options));
  } catch (error) {
    gaps.push(gap(formatReason(orFailure(signal)(error)), { count: 1, unit: "items" }));
  }
  // Members are assigned, since spreading them is slow.
  const values: Partial<Record<Side, unknown>> = {};
  if (before) values.before = exportItem(before, toPlain);
  if (after) values.after = exportItem(after, toPlain);
  if (mask && exactJson(values).includes(WITHHELD)) gaps.push(gap(PARTLY_WITHHELD, { count: 1, unit: "items" }));
  const note = mask ? screenNote(observer, change, values) : change.note;
  const fields = before && after ? diffValues(before.content.value, after.content.value) : [];
  const hasFields = fields.some((field) => field.path || field.before === undefined || field.after === undefined);
  const [ttlBeforeMs, ttlAfterMs] = [findTtl(oldState, mark.takenAt), findTtl(newState, comparedAt)];
  const exported: Draft<ApiChange<Link>> = { uri: frontEnd.toLink(address), kind };
  if (before && !(isBrief && hasFields)) exported.before = values.before;
  if (stored || (after && !(isBrief && hasFields))) exported.after = stored ?? values.after;
  if ((oldState && !before) || (newState && !after && !stored)) exported.valueOmitted = true;
  if (note) exported.note = render(note, english());
  if (change.isExpired) exported.expired = true;
  if (ttlBeforeMs !== undefined) exported.ttlBeforeMs = ttlBeforeMs;
  if (ttlAfterMs !== undefined) exported.ttlAfterMs = ttlAfterMs;
  // An agent reads a file with `read`, which masks it by its columns.
  if (change.text && !mask) exported.text = change.text;
  if (hasFields) exported.fields = fields.map((field) => mapSides(field, (value) => toPlain(value)));
  const scores = before && after && diffScores(change, before.content.value, after.content.value);
  if (scores?.length)
    exported.scores = scores.map((score) => ({
      member: toPlain(score.member),
      ...(score.before !== undefined && { before: toPlain(score.before) }),
      ...(score.after !== undefined && { after: toPlain(score.after) }),
    }));
  // A mask that hides the value also hides that there is none.
  if (after?.content.value === null && change.record?.isTombstone) exported.tombstone = true;
  return exported;
}

const findTtl = (state: ItemState | undefined, at: number): number | null | undefined =>
  state?.expiresAt && Math.max(0, Math.round(state.expiresAt - at));
