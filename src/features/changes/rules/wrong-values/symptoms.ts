// Searches a later run for what a finding was about. Each answer is undefined for an item that cannot tell.
import type { Change } from "../../change";
import { isKeyedBy } from "./changed-key";
import { isPlainNumber } from "./changed-type";
import type { FlatValue } from "./flat-value";
import { findInName } from "./missing-name";
import { describePrinted } from "./missing-value";
import type { Symptom } from "./siblings";
import { hashShape } from "./vanished-field";
import { readSpan, readUnit } from "./wrong-time";

export const needsValues = ({ kind }: Symptom): boolean => kind !== "name" && kind !== "ttl" && kind !== "itemType";

const isBeyond = (ms: number, { odd, limit = 0 }: Symptom): boolean | undefined =>
  Number.isNaN(ms) ? undefined : odd === "long" ? ms > limit : ms < limit;

export function showsInItem(symptom: Symptom, { name, after }: Change, now: number): boolean | undefined {
  if (symptom.kind === "name") return findInName(name)?.kind === symptom.odd;
  if (symptom.kind === "itemType") return after?.type === symptom.odd;
  return after?.expiresAt === null ? false : isBeyond((after?.expiresAt ?? Number.NaN) - now, symptom);
}

export function showsInValue(symptom: Symptom, value: FlatValue, now: number): boolean | undefined {
  const { kind, paths, odd, shapes } = symptom;
  const cells = value.cells.filter(({ path }) => paths.includes(path));
  switch (kind) {
    case "absent": {
      const lost = paths.filter((path) => !value.fields.has(path));
      if (!lost.length) return false;
      const hasParent = (path: string) =>
        value.fields.get(path.slice(0, Math.max(0, path.lastIndexOf("."))))?.type === "object";
      return (shapes?.includes(hashShape(value)) && lost.some(hasParent)) || undefined;
    }
    case "stray":
      return cells.length > 0;
    case "key": {
      const isKeyed = isKeyedBy(value, paths[0] ?? "");
      return isKeyed === undefined ? undefined : !isKeyed;
    }
    case "span":
      return isBeyond(readSpan(value, paths, now), symptom);
    case "placeholder":
      return cells.some(({ placeholder }) => placeholder?.kind === odd);
    case "printed":
      return cells.some(describePrinted);
    default:
      if (cells.length && symptom.usual === "decimal") return cells.some(isPlainNumber);
      return cells.length
        ? cells.some((cell) => (kind === "unit" ? readUnit(cell, now) : cell.type) === odd)
        : undefined;
  }
}
