// Compares two decoded values. Their format, the order of their fields and the spelling of their numbers do not matter.
import { Decimal, type Decoded, NumberLiteral, Tagged } from "../../core/values/decoded";
import { diffValues, formatValue } from "../changes/fields";
import { parseAmount } from "../count/amount";
import { MASKED } from "../masking/mask";
import type { Pair, ValueDifference } from "./difference";

export interface ComparedValue {
  readonly stored: Decoded;
  /** What an agent may see of it. */
  readonly masked?: Decoded;
}

export interface ValueComparison {
  readonly fields: readonly ValueDifference[];
  /** True if a part is masked on one side only. Saying that it equals the other side would reveal it. */
  readonly hasUncompared: boolean;
}

/** The limits for walking through a value, which may contain itself or share its parts many times. */
const MAX_DEPTH = 64;
const MAX_STEPS = 1_000_000;

export function compareValues({ a, b }: Pair<ComparedValue>): ValueComparison {
  const stored = { a: normalize(a.stored), b: normalize(b.stored) };
  if (a.masked === undefined || b.masked === undefined)
    return { fields: diffValues(stored.a, stored.b), hasUncompared: false };
  const walk = new MaskedWalk();
  walk.visit(stored, { a: normalize(a.masked), b: normalize(b.masked) }, "", 0);
  return walk;
}

/** Sorts the fields of each object, and writes each number in one way. */
function normalize(whole: Decoded): Decoded {
  let steps = 0;
  const visit = (value: Decoded, depth: number): Decoded => {
    if (typeof value === "string" || depth > MAX_DEPTH || steps++ > MAX_STEPS) return value;
    if (value instanceof Tagged) return new Tagged(value.tag, visit(value.value, depth + 1));
    if (value instanceof Decimal) {
      const digits = parseAmount(value)?.normalized();
      if (digits === undefined) return value;
      return parseAmount(Number(digits))?.normalized() === digits ? Number(digits) : new NumberLiteral(digits);
    }
    if (Array.isArray(value)) return value.map((item: Decoded) => visit(item, depth + 1));
    if (!(value instanceof Map)) return value;
    const entries = [...value].map(([key, item]: [Decoded, Decoded]) => ({
      name: formatName(key),
      entry: [key, visit(item, depth + 1)] as const,
    }));
    entries.sort((one, other) => (one.name < other.name ? -1 : Number(one.name > other.name)));
    return new Map(entries.map(({ entry }) => entry));
  };
  return visit(whole, 0);
}

type Fields = ReadonlyMap<Decoded, Decoded>;

const isSame = (one: Decoded, other: Decoded): boolean => formatValue(one) === formatValue(other);

/** Follows the masked values as deep as they show their fields, and asks the stored ones only whether they differ there. */
class MaskedWalk implements ValueComparison {
  readonly fields: ValueDifference[] = [];
  hasUncompared = false;

  visit(stored: Pair<Decoded>, masked: Pair<Decoded>, path: string, depth: number): void {
    const hidesA = !isSame(stored.a, masked.a);
    const hidesB = !isSame(stored.b, masked.b);
    if (!hidesA && !hidesB) this.addVisible(masked, path);
    else if (depth < MAX_DEPTH && hasSameNames(stored.a, masked.a) && hasSameNames(stored.b, masked.b))
      this.visitFields(stored as Pair<Fields>, masked as Pair<Fields>, path, depth);
    else if (hidesA !== hidesB) this.hasUncompared = true;
    else if (diffValues(stored.a, stored.b).length === 0) return;
    else if (isSame(masked.a, masked.b) || typeof masked.a !== "object" || typeof masked.b !== "object")
      this.fields.push({ path, before: MASKED, after: MASKED, isMasked: true });
    else this.addVisible(masked, path);
  }

  private visitFields(stored: Pair<Fields>, masked: Pair<Fields>, path: string, depth: number): void {
    for (const name of new Set([...masked.a.keys(), ...masked.b.keys()])) {
      const inner = path ? `${path}.${formatName(name)}` : formatName(name);
      const [a, b] = [masked.a.get(name), masked.b.get(name)];
      if (a === undefined) this.fields.push({ path: inner, after: b });
      else if (b === undefined) this.fields.push({ path: inner, before: a });
      else this.visit({ a: stored.a.get(name) ?? null, b: stored.b.get(name) ?? null }, { a, b }, inner, depth + 1);
    }
  }

  private addVisible({ a, b }: Pair<Decoded>, path: string): void {
    for (const change of diffValues(a, b, path)) this.fields.push(change);
  }
}

const formatName = (name: Decoded): string => (typeof name === "string" ? name : formatValue(name));

/** Whether masking has left a value an object with the same fields. */
const hasSameNames = (stored: Decoded, masked: Decoded): boolean =>
  stored instanceof Map &&
  masked instanceof Map &&
  stored.size === masked.size &&
  [...stored.keys()].every((name) => typeof name === "string" && masked.has(name));
