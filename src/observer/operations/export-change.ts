import type { ApiChange } from "../../api";
import type { ItemState } from "../../core/contract/changes";
import type { Gap } from "../../core/contract/coverage";
import { gap } from "../../core/coverage";
import { formatReason, isFailure, orFailure } from "../../core/failure";
import { english, render } from "../../core/text";
import type { Side } from "../../features/changes/change";
import { diffValues, mapSides } from "../../features/changes/fields";
import type { FileChange } from "../../features/changes/file-change";
import { WITHHELD } from "../../features/masking/mask";
import { PARTLY_WITHHELD } from "../../features/masking/mask-value";
import type { Mark } from "../changes/mark";
import { decodeItem } from "../decoding/decode-item";
import { maskAt } from "../masking/mask-at";
import { screenNote } from "../masking/screen-changes";
import { type Call, chooseExport } from "./call";
import { exportItem } from "./decode-value";
import { exactJson } from "./exact-json";

export interface ChangeContext {
  readonly mark: Mark;
  readonly comparedAt: number;
  readonly isBrief: boolean;
  /** Takes the reasons for values that could not be read. */
  readonly gaps: Gap[];
}

const SIDES: readonly Side[] = ["before", "after"];

export async function exportChange<Link>(
  { observer, frontEnd, signal, mask }: Call<Link>,
  change: FileChange,
  { mark, comparedAt, isBrief, gaps }: ChangeContext,
): Promise<ApiChange<Link>> {
  const { address, kind, isExpired } = change;
  const toPlain = chooseExport(frontEnd);
  const own = mask && maskAt(observer, mask, address);
  const decode = async (side: Side) => {
    const part = change[side] && (await mark.readDocument(change, side, signal));
    if (!part) return undefined;
    const decoder = (await observer.decoder(address, signal)) ?? observer.createDecoder(address.profile);
    return decodeItem(part, decoder, signal, { mask: own });
  };
  const items = await Promise.all(SIDES.map(decode)).catch(orFailure(signal));
  if (isFailure(items)) gaps.push(gap(formatReason(items), { count: 1, unit: "items" }));
  const [before, after] = isFailure(items) ? [] : items;
  const values = {
    ...(before && { before: exportItem(before, toPlain) }),
    ...(after && { after: exportItem(after, toPlain) }),
  };
  if (mask && exactJson(values).includes(WITHHELD)) gaps.push(gap(PARTLY_WITHHELD, { count: 1, unit: "items" }));
  const note = mask ? screenNote(observer, change, values) : change.note;
  const fields = before && after ? diffValues(before.content.value, after.content.value) : [];
  const hasFields = fields.some((field) => field.path || field.before === undefined || field.after === undefined);
  const [ttlBeforeMs, ttlAfterMs] = [findTtl(change.before, mark.takenAt), findTtl(change.after, comparedAt)];
  return {
    uri: frontEnd.toLink(address),
    kind,
    ...(!(isBrief && hasFields) && values),
    ...(SIDES.some((side) => change[side] && !(side in values)) && { valueOmitted: true }),
    ...(note && { note: render(note, english()) }),
    ...(isExpired && { expired: true }),
    ...(ttlBeforeMs !== undefined && { ttlBeforeMs }),
    ...(ttlAfterMs !== undefined && { ttlAfterMs }),
    // An agent reads a file with `read`, which masks it by its columns.
    ...(change.text && !mask && { text: change.text }),
    ...(hasFields && { fields: fields.map((field) => mapSides(field, (value) => toPlain(value))) }),
  };
}

const findTtl = (state: ItemState | undefined, at: number): number | null | undefined =>
  state?.expiresAt && Math.max(0, Math.round(state.expiresAt - at));
