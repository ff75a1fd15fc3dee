// Passes what a change has written to the shape of its pattern.

import type { Decoded } from "../../core/values/decoded";
import { ANY, exactly } from "../../features/changes/baseline/shape";
import type { ShapeBuilder } from "../../features/changes/baseline/shape-builder";
import type { Change } from "../../features/changes/change";
import { formatValue } from "../../features/changes/fields";
import { FlatValue, HEADER, KEY, UntypedText } from "../../features/changes/rules/wrong-values/flat-value";
import type { Mask } from "../../features/masking/mask";
import { maskAt } from "../masking/mask-at";
import type { Observer } from "../observer";
import { type ChangeValue, cacheDecoders, hasValue, type MarkedDocuments, readValues } from "./change-values";
import { createValueReader, type ValueReader } from "./checks/wrong-values/value-reader";
import type { PlaceMark } from "./place-mark";

/** Masking takes far longer than decoding, so an agent's shapes have the fields of only this many values. */
const MAX_MASKED_VALUES = 10_000;

/** The types whose values have members, and those in which everything is text. */
const COLLECTION = /^(?:hash|list|z?set|stream)$/;
const UNTYPED = /^(?:hash|string)$/;

export function createShapeReader(
  observer: Observer,
  mark: MarkedDocuments,
  place: PlaceMark,
  mask: Mask | undefined,
  signal: AbortSignal,
): (change: Change, builder: ShapeBuilder) => Promise<void> {
  const decoders = cacheDecoders(observer);
  let reader: ValueReader | undefined;
  let left = MAX_MASKED_VALUES;
  return async (change, builder) => {
    reader ??= await createValueReader(observer, place, signal);
    const { members, isComplete } = await reader.readEach(change, mask ? undefined : (one) => builder.addValue(one));
    const isUnknown = !members && !isComplete && COLLECTION.test(change.after?.type ?? "");
    if (members || isUnknown) {
      builder.count("membersWritten", members ? exactly(members.written) : ANY);
      builder.count("membersRemoved", members ? exactly(members.removed) : ANY);
    }
    builder.hasUnreadValues ||= !isComplete;
    if (!mask || change.record?.isTombstone) return;
    const { after } =
      left-- > 0 ? await readValues(decoders, mark, change, signal, maskAt(observer, mask, change.address)) : {};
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
  for (const [name] of record?.headers ?? []) flat.put(HEADER + formatValue(name), undefined, "text");
  return flat;
}
