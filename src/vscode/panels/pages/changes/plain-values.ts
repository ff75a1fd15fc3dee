// The values of a change as the panel shows them. Exports and the API keep the exact form.
import { type Decoded, Tagged } from "../../../../core/values/decoded";
import { decodedJson } from "../../../../core/values/decoded-json";
import type { Change, Side } from "../../../../features/changes/change";
import { type ChangeValues, hasValue } from "../../../../features/changes/change-values";

/** The types whose generated document wraps a member that holds JSON, and the number of levels above such a member. */
const MEMBER_DEPTHS: Readonly<Record<string, number>> = { list: 1, set: 1, hash: 1, zset: 2, stream: 3 };

/** Replaces each member `{ "$json": { "id": 7 } }` of a collection by `{ "id": 7 }`. */
export function toPlainValues(change: Change, values: ChangeValues): ChangeValues {
  const convert = (side: Side): ChangeValues => {
    const [exact, depth] = [values[side], MEMBER_DEPTHS[change[side]?.type ?? ""]];
    if (!hasValue(exact) || depth === undefined) return {};
    const value = unwrapMembers(exact.value, depth);
    if (value === exact.value) return {};
    return { [side]: { ...exact, value, format: () => ({ content: `${decodedJson(value)}\n`, isJson: true }) } };
  };
  return { ...values, ...convert("before"), ...convert("after") };
}

/** Returns `value` itself if it has no wrapped member. */
function unwrapMembers(value: Decoded, depth: number): Decoded {
  const convert = (member: Decoded) => findWrapped(member) ?? (depth > 1 ? unwrapMembers(member, depth - 1) : member);
  if (Array.isArray(value)) {
    const items = value.map(convert);
    return items.some((item, at) => item !== value[at]) ? items : value;
  }
  if (!(value instanceof Map)) return value;
  const fields = [...value].map(([name, member]) => [name, convert(member)] as const);
  return fields.some(([name, member]) => member !== value.get(name)) ? new Map(fields) : value;
}

function findWrapped(member: Decoded): Decoded | undefined {
  if (member instanceof Tagged) return member.tag === "json" ? member.value : undefined;
  return member instanceof Map && member.size === 1 ? member.get("$json") : undefined;
}
