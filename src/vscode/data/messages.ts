import * as v from "valibot";
import type { FromData } from "../../webview/data/protocol";
import { countChoices } from "../count/count-schema";

const index = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** It may be negative: see `DataRow`. */
const rowIndex = v.pipe(v.number(), v.safeInteger());
const texts = v.array(v.string());
/** A part that an earlier release may have stored in another form. It is then left out. */
const stored = <Schema extends v.GenericSchema>(schema: Schema) =>
  v.optional(v.fallback(v.optional(schema), undefined));

const filter = {
  text: v.string(),
  meaning: v.optional(v.picklist(["text", "condition"])),
  conditions: v.optional(texts),
};
const query = {
  ...filter,
  sort: stored(v.object({ column: index, descending: v.boolean() })),
  count: stored(countChoices),
};

const message = v.variant("type", [
  v.object({ type: v.literal("ready"), chosen: stored(v.string()) }),
  v.object({ type: v.literal("switchProfile"), showsFields: v.boolean() }),
  v.object({ type: v.literal("compare") }),
  v.object({ type: v.literal("option"), name: v.string() }),
  v.object({ type: v.picklist(["retry", "map", "remember", "schema", "stopCount", "copyFields", "exportFields"]) }),
  v.object({ type: v.literal("fields"), ...filter, action: v.picklist(["show", "hide", "stop", "rest"]) }),
  v.object({ type: v.literal("copyType"), id: v.string() }),
  v.object({ type: v.literal("rows"), first: index, from: index }),
  v.object({ type: v.literal("search"), ...query, from: index }),
  v.object({ type: v.literal("count"), ...filter, count: countChoices, again: v.optional(v.boolean()) }),
  v.object({
    type: v.picklist(["copyGroups", "exportGroups"]),
    groups: texts,
  }),
  v.object({ type: v.literal("spark"), ...query, action: v.picklist(["run", "more", "cancel", "copy"]) }),
  v.object({ type: v.literal("row"), index: rowIndex }),
  v.object({ type: v.literal("cell"), action: v.picklist(["filter", "find"]), row: rowIndex, column: index }),
  v.object({ type: v.literal("copy"), index: rowIndex, column: v.fallback(v.optional(index), undefined) }),
  v.object({ type: v.literal("copyText"), text: v.string() }),
  v.object({ type: v.literal("export"), ...query, rows: v.optional(index) }),
]);

/** Checks a message from the webview; undefined if it is not valid. */
export function readMessage(value: unknown): FromData | undefined {
  const result = v.safeParse(message, value);
  return result.success ? result.output : undefined;
}
