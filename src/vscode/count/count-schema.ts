import * as v from "valibot";

const string = v.string();

/** Validates `CountChoices`, which come from a webview or from its stored state. */
export const countChoices = v.object({
  by: v.pipe(v.array(string), v.maxLength(2)),
  measure: v.optional(string),
  onlyDuplicates: v.boolean(),
  group: v.optional(v.object({ id: string, label: string })),
});
