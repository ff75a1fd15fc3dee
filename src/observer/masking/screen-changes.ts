import { isDeepStrictEqual } from "node:util";
import type { ApiChange } from "../../api";
import { mapStrings, type Text, text } from "../../core/text";
import type { Change, Side } from "../../features/changes/change";
import type { Finding } from "../../features/changes/finding";
import { WITHHELD } from "../../features/masking/mask";
import { CHANGE_RULES } from "../../features/rules/catalog";
import type { Observer } from "../observer";
import type { Screen } from "./screen";
import { withoutQuotes, withoutStrings } from "./screen-texts";

/** The addresses of the finding must have been prepared. */
export function screenFinding(screen: Pick<Screen, "isHidden">, finding: Finding): Pick<Finding, "text" | "subject"> {
  const { rule, subject, text: sentence, addresses } = finding;
  if (addresses.some((address) => screen.isHidden(address)))
    return { text: withoutStrings(sentence), subject: WITHHELD };
  if (!CHANGE_RULES[rule].quotesData) return { text: withoutQuotes(sentence), subject };
  return { text: mapStrings(sentence, (part) => (part === subject ? part : WITHHELD)), subject };
}

const ONLY_MASKED = text("It differs only in what is masked or withheld.");

/** @param masked the values of the change as the agent gets them */
export function screenNote(
  observer: Observer,
  { address, note }: Change,
  masked: Pick<ApiChange, Side>,
): Text | undefined {
  if (!note)
    return "before" in masked && "after" in masked && isDeepStrictEqual(masked.before, masked.after)
      ? ONLY_MASKED
      : undefined;
  // A system that declares what it discloses keeps values out of its notes.
  return observer.disclosure(address) ? withoutQuotes(note) : withoutStrings(note);
}
