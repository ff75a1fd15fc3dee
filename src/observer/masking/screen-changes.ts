import { isDeepStrictEqual } from "node:util";
import type { ApiChange } from "../../api";
import { mapStrings, type Text, text } from "../../core/text";
import type { Change, Side } from "../../features/changes/change";
import type { Finding, RuleId } from "../../features/changes/finding";
import { WITHHELD } from "../../features/masking/mask";
import type { Observer } from "../observer";
import type { Screen } from "./screen";
import { withoutQuotes, withoutStrings } from "./screen-texts";

/** Whether the sentence of a rule has only names of items and formats. That of a duplicate quotes the record's key. */
const HAS_ONLY_NAMES: Readonly<Record<RuleId, boolean>> = {
  "lock-left": true,
  "no-expiry": true,
  "similar-name": true,
  undecodable: true,
  unconsumed: true,
  "duplicate-record": false,
};

/** The addresses of the finding must have been prepared. */
export function screenFinding(screen: Screen, { rule, text: sentence, addresses, searchText }: Finding): Text {
  if (HAS_ONLY_NAMES[rule] && !addresses.some((address) => screen.isHidden(address))) return withoutQuotes(sentence);
  return mapStrings(sentence, (part) => (rule === "duplicate-record" && part === searchText ? part : WITHHELD));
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
