import type { FrameParts } from "../../../../../src/vscode/panels/frame/kind";

/** The facts of a heading as a user reads them. */
export const sayFacts = ({ heading }: Pick<FrameParts, "heading">): readonly string[] =>
  heading.facts.map(({ text, value }) => text.replace("{0}", `${value}`));
