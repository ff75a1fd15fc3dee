import type { NameChoice } from "./name-choices";

/** An entry of a “Go to” box that may also filter the tree. */
export type BoxChoice = NameChoice | { readonly label: string; readonly state: "filter" };

/** Adds the choice to filter the tree by the typed text. Enter takes it, unless that text may be a whole name. */
export function addFilterChoice(typed: NameChoice | undefined, choices: readonly BoxChoice[]): readonly BoxChoice[] {
  if (!typed) return choices;
  // A text such as `*cart*` is also read as a prefix, which counts as existing until a scan has ended.
  const isPattern = /[*?].*\*$/.test(typed.label);
  const at = isPattern || typed.state === "missing" || typed.state === "invalid" ? 0 : 1;
  return choices.toSpliced(at, 0, { label: typed.label, state: "filter" });
}
