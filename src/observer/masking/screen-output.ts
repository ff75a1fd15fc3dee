// The last step of everything that an agent gets. Values are masked before it, since conditions must see them masked.
// This step hides the secrets in all other texts, whatever operation has written them.

import { segment } from "../../core/address";
import { pseudonym } from "../../core/secrets/pseudonym";
import { HiddenValues } from "../../features/masking/hidden-values";
import type { Mask } from "../../features/masking/mask";
import { hideInName, listSecretsInName, toMarker } from "../../features/masking/mask-name";
import { rememberName } from "./hidden-names";

/** The members whose text an agent may pass back as an option. */
const NAMES: ReadonlySet<string> = new Set(["group", "id", "name", "queue"]);
/** The members that may repeat an argument. The pseudonym of a guess would confirm it, so they get none. */
const SENTENCES: ReadonlySet<string> = new Set(["hint", "why"]);
/** The members that may have a name with `*` for its numbers, in which a secret has lost its form. */
const PATTERNS: ReadonlySet<string> = new Set(["subject", "name", "pattern", "text"]);

export class OutputScreen {
  /** A secret that one text marks as such is hidden in all others, such as the label beside an address. */
  private readonly secrets = new HiddenValues();

  /** The same secrets in one text. */
  private joined = "";

  constructor(private readonly mask: Mask) {}

  /** Notes the secrets in a name of the call or the result. */
  note(name: string): void {
    for (const secret of listSecretsInName(name, this.mask)) {
      if (!this.secrets.has(secret)) this.joined += ` ${secret}`;
      this.secrets.note(secret);
      this.secrets.note(segment(secret));
    }
  }

  screenSentence(sentence: string): string {
    return this.secrets.hideInText(hideInName(sentence, this.mask, toMarker), toMarker);
  }

  screenResult<Result>(result: Result): Result {
    mapTexts(result, "", (text) => {
      this.note(text);
      return text;
    });
    return mapTexts(result, "", (text, member) => {
      if (SENTENCES.has(member)) return this.screenSentence(text);
      const hidden = this.secrets.hideInText(hideInName(text, this.mask, pseudonym));
      if (PATTERNS.has(member) && hidden.includes("*"))
        return hidden.replace(/[A-Za-z\d]{8,}/g, (word) =>
          !/^[a-z]+$/.test(word) && this.joined.includes(word) ? "*" : word,
        );
      return NAMES.has(member) ? rememberName(hidden, text) : hidden;
    }) as Result;
  }
}

/** Copies plain data with other texts, also as the names of members. A result's cursor is not shown, and stays. */
function mapTexts(value: unknown, member: string, replace: (text: string, member: string) => string): unknown {
  if (typeof value === "string") return replace(value, member);
  if (Array.isArray(value)) return value.map((item) => mapTexts(item, member, replace));
  if (typeof value !== "object" || value === null) return value;
  if (![Object.prototype, null].includes(Object.getPrototypeOf(value))) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) =>
      member === "" && name === "cursor" ? [name, inner] : [replace(name, ""), mapTexts(inner, name || " ", replace)],
    ),
  );
}
