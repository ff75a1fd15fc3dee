// Passes what a change has written to the shape of its pattern.

import type { Decoded } from "../../../core/values/decoded";
import type { Mask } from "../../masking/mask";
import type { Change } from "../change";
import { type ChangeValue, hasValue, type MarkedDocuments } from "../change-values";
import { createValueReader, type ValueReader } from "../checks/wrong-values/value-reader";
import { formatValue } from "../fields";
import type { ChangesHost } from "../host";
import type { PlaceMark } from "../marks/place-mark";
import { FlatValue, HEADER, KEY, UntypedText } from "../rules/wrong-values/flat-value";
import { ANY, exactly } from "./shape";
import type { ShapeBuilder } from "./shape-builder";

/** Masking takes far longer than decoding, so an agent's shapes have the fields of only this many values. */
const MAX_MASKED_VALUES = 10_000;

/** The types whose values have members, and those in which everything is text. */
const COLLECTION = /^(?:hash|list|z?set|stream)$/;
const UNTYPED = /^(?:hash|string)$/;

export function createShapeReader(
  host: ChangesHost,
  mark: MarkedDocuments,
  place: PlaceMark,
  mask: Mask | undefined,
  signal: AbortSignal,
): (change: Change, builder: ShapeBuilder) => Promise<void> {
  const readMasked = host.createChangeReader(mark, mask);
  let reader: ValueReader | undefined;
  let left = MAX_MASKED_VALUES;
  return async (change, builder) => {
    reader ??= await createValueReader(host, place, signal);
    const { members, isComplete } = await reader.readEach(change, mask ? undefined : (one) => builder.addValue(one));
    const isUnknown = !members && !isComplete && COLLECTION.test(change.after?.type ?? "");
    if (members || isUnknown) {
      builder.count("membersWritten", members ? exactly(members.written) : ANY);
      builder.count("membersRemoved", members ? exactly(members.removed) : ANY);
    }
    builder.hasUnreadValues ||= !isComplete;
    if (!mask || change.record?.isTombstone) return;
    const { after } = left-- > 0 ? await readMasked(change, signal) : {};
    if (hasValue(after)) builder.addValue(flatten(change, after));
    else builder.hasUnreadValues = true;
  };
}

/** The whole value as an agent can read it, in which each masked field is the same text. */
function flatten(change: Change, { value, record }: ChangeValue): FlatValue {
  const untype = (inner: Decoded) => (typeof inner === "string" ? new UntypedText(inner) : inner);
  const flat = new FlatValue(change);
  if (!UNTYPED.test(change.after?.type ?? "")) flat.add(value);
  else if (change.after?.type !== "hash" || !(value instanceof Map)) flat.add(untype(value));
  else flat.add(new Map([...value].map(([name, inner]) => [name, untype(inner)])));
  if (record && record.key !== null) flat.add(record.key, KEY);
  for (const [name] of record?.headers ?? []) flat.put(HEADER + formatValue(name), undefined, "string");
  return flat;
}
