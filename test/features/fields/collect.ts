import assert from "node:assert/strict";
import type { SearchedItem } from "../../../src/core/contract/search";
import { FieldCollector } from "../../../src/features/fields/collector";
import {
  whenEqual,
  whenInBar,
  whenMissing,
  whenNull,
  whenOfType,
  whenPresent,
} from "../../../src/features/fields/conditions";
import type { FieldSummary, FieldsSummary } from "../../../src/features/fields/summary";
import { itemOf } from "../search/items";

/** Records with these values as JSON. A string is the JSON itself. */
export const toItems = (values: readonly unknown[]): readonly SearchedItem[] =>
  values.map((value) =>
    itemOf({ value: typeof value === "string" ? value : JSON.stringify(value), facts: { time: null } }),
  );

/** Passes items to a collector as a source does. The location of each is its index, and so is its time in seconds. */
export async function collectItems(items: readonly SearchedItem[], top?: number): Promise<FieldsSummary> {
  const collector = new FieldCollector();
  for (const [row, item] of items.entries()) {
    const add = await collector.prepare(item);
    assert.ok(typeof add === "function");
    add(undefined, { time: row * 1_000, locate: () => ({ row }) });
  }
  return collector.summarize(top);
}

export function getField({ fields }: FieldsSummary, path: string): FieldSummary {
  const field = fields.find((one) => one.path === path);
  assert.ok(field, `${path} is not among ${fields.map((one) => one.path).join(", ")}`);
  return field;
}

/** Each figure of a summary with the condition for its items. */
export function listFigures({ items, fields }: FieldsSummary) {
  return fields.flatMap((field) =>
    [
      { what: "present", count: field.present, condition: whenPresent(field) },
      { what: "missing", count: items - field.present, condition: whenMissing(field) },
      { what: "null", count: field.nulls, condition: whenNull(field) },
      ...field.types.map(({ type, count }) => ({ what: type, count, condition: whenOfType(field, type) })),
      ...field.top.map((one) => ({ what: "value", count: one.count, condition: whenEqual(field, one) })),
      ...(field.histogram?.bars ?? []).map((bar) => ({ what: "bar", ...bar, condition: whenInBar(field, bar) })),
    ].map((figure) => ({ ...figure, field })),
  );
}
