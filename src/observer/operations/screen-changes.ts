import { isDeepStrictEqual } from "node:util";
import type { ApiChange } from "../../api";
import { mapStrings, type Text, text } from "../../core/text";
import { formatValue } from "../../core/values/format-value";
import type { Change, Side } from "../../features/changes/change";
import { type ChangeValues, hasValue } from "../../features/changes/change-values";
import type { Finding } from "../../features/changes/finding";
import { listAllFields } from "../../features/changes/hints";
import { formatItem } from "../../features/changes/names";
import { findPlaceholder } from "../../features/changes/placeholders";
import { type Mask, WITHHELD } from "../../features/masking/mask";
import { CHANGE_RULES } from "../../features/rules/catalog";
import type { Screen } from "../masking/screen";
import { withoutQuotes, withoutStrings } from "../masking/screen-texts";
import type { Observer } from "../observer";

/** A shorter text could occur in the visible fields by chance, which would give away a masked one. */
const MIN_QUOTED_LENGTH = 12;

/**
 * Tells the parts of a finding that an agent can read in its first item anyway: names of fields, or a stored error.
 * @param mask from `maskAt`
 * @param masked the item's values under that mask
 */
export function findVisibleParts(
  { symptom }: Finding,
  { name }: Change,
  mask: Mask,
  masked: ChangeValues,
): (part: string) => boolean {
  const fields = Object.values(masked).filter(hasValue).flatMap(listAllFields);
  // A field that has vanished is named only by the symptom.
  const absent = [symptom?.paths, symptom?.odd]
    .flat()
    .filter((path) => typeof path === "string" && /^[a-z_.]{1,60}$/i.test(path) && !mask.withoutPaths().hides(path));
  const keys = Object.values(masked).flatMap((side) => (hasValue(side) && side.record ? [side.record.key] : []));
  const shownKeys = keys.flatMap((key) => [key, formatValue(key)]);
  const names = new Set([name.path, formatItem(name), ...shownKeys, ...fields.map(([path]) => path), ...absent]);
  const texts = [name.path, ...fields.map(([, value]) => value)];
  const mayQuote = (part: string) => part.length >= MIN_QUOTED_LENGTH || findPlaceholder(part)?.token === part;
  return (part) => names.has(part) || (mayQuote(part) && texts.some((one) => one.includes(part)));
}

/**
 * Like `findVisibleParts`, for a finding with `quotes`. A library may store the class and the message of an error in two
 * fields or as a pickled object, and a task in JSON, in a traceback or as the start of a call.
 * @param masked the values of the quoted items
 */
export function findVisibleQuotes({ quotes }: Finding, masked: readonly ChangeValues[]): (part: string) => boolean {
  const values = masked
    .flatMap(({ after }) => (hasValue(after) ? listAllFields(after) : []))
    .map(([, value]) => value.replace(/^"(.*)"$/s, "$1"));
  const isStored = (part: string) => {
    const forms = part.length >= MIN_QUOTED_LENGTH ? [part] : [`"${part}"`, `.${part}":`, `, in ${part}\\n`];
    return values.some(
      (value) => value === part || value.startsWith(`${part}(`) || forms.some((form) => value.includes(form)),
    );
  };
  return (part) => quotes?.names.includes(part) || isStored(part) || part.split(/: (.*)/s, 2).every(isStored);
}

/** The addresses of the finding must have been prepared. */
export function screenFinding(
  screen: Pick<Screen, "isHidden">,
  finding: Finding,
  isVisible?: (part: string) => boolean,
): Pick<Finding, "text" | "subject"> {
  const { rule, subject, text: sentence, items } = finding;
  if (items.some(({ address }) => screen.isHidden(address)))
    return { text: withoutStrings(sentence), subject: WITHHELD };
  if (!CHANGE_RULES[rule].quotesData) return { text: withoutQuotes(sentence), subject };
  return { text: mapStrings(sentence, (part) => (part === subject || isVisible?.(part) ? part : WITHHELD)), subject };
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
