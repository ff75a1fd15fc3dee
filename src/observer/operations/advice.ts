// Failures and gaps are written for the editor, and name its commands and settings. For a reader without a window, they
// are translated like a language: before their arguments are filled in, so that names and stored text never change.

import { Failure } from "../../core/failure";
import { getOrCreate } from "../../core/group-by";
import { english, fill, inEnglish, type RenderText, render, type Text, verbatim } from "../../core/text";
import { ADVICE, type Audience } from "./advice-phrases";

/** Matches the longest phrase at each position, so the order of the table does not matter. */
const PHRASE = new RegExp(
  Object.keys(ADVICE)
    .sort((one, other) => other.length - one.length)
    .map((phrase) => phrase.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"))
    .join("|"),
  "g",
);

/** The fields of a profile that a connection string stands for. */
const ADDRESS_FIELDS: ReadonlySet<string | undefined> = new Set(["url", "brokers", "servers"]);

/** The phrases of `ADVICE` that apply to the pattern of a message. */
export const findPhrases = (message: string): readonly string[] => message.match(PHRASE) ?? [];

/** Renders English for an audience. Without one, the advice is the editor's. */
export function createRenderer(audience: Audience | undefined): RenderText {
  if (!audience) return inEnglish;
  const patterns = new Map<string, string>();
  const reword = (phrase: string) => ADVICE[phrase]?.[audience] ?? ADVICE[phrase]?.all ?? phrase;
  const translate = (message: string, ...args: string[]) => {
    const pattern = getOrCreate(patterns, message, () => message.replace(PHRASE, reword));
    return fill(audience === "connectionString" ? withoutAddressField(pattern, args) : pattern, ...args);
  };
  return (source) => render(source, { ...english(), translate });
}

const withoutAddressField = (pattern: string, args: readonly string[]): string =>
  pattern.replace(/ in the field “\{(\d)\}”/g, (phrase, index) =>
    ADDRESS_FIELDS.has(args[Number(index)]) ? " in the connection string" : phrase,
  );

/** The same failure, with its `message` in the words of a renderer. */
export function renderFailure(failure: Failure, renderText: RenderText): Failure {
  const reword = (part: Text) => verbatim(renderText(part));
  const { code, what, why, fix, unconfirmed, outage, field, cause } = failure;
  const parts = { what: reword(what), why: why && reword(why), fix: fix && reword(fix) };
  return new Failure({ code, unconfirmed, outage, field, cause, ...parts });
}
