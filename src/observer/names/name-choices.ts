// Decides what a name that is typed into a “Go to” box can mean. The first choice is the one that Enter takes.
import { formatAddress } from "../../core/address";
import type { Suggestion } from "../../core/contract/system";
import type { Text } from "../../core/text";

/** A name is "new" if it does not exist and the command would create it, and "unknown" until the server has told. */
export type NameChoice =
  | (Suggestion & { readonly state: "exists" | "missing" | "new" | "unknown" })
  | { readonly label: string; readonly state: "invalid"; readonly problem: Text };

/** Why a name is asked for. "create" also accepts one that does not exist. */
export type Purpose = "open" | "edit" | "create";

/**
 * Lists the existing matches before a typed text that names nothing. Any other typed text comes first, so that Enter
 * never exchanges a name that may be right for a longer one.
 */
export function orderChoices(
  typed: NameChoice | undefined,
  suggestions: readonly Suggestion[],
  purpose: Purpose = "open",
): readonly NameChoice[] {
  const matches = suggestions.map((suggestion) => ({ ...suggestion, state: "exists" as const }));
  if (!typed) return matches;
  const own = typed.state === "invalid" ? undefined : typed.address;
  const others = matches.filter(({ address }) => !own || formatAddress(address) !== formatAddress(own));
  if (own && typed.state !== "missing") return [typed, ...others];
  // The topic `orders` is no match for `orders/9@5`: taking it would drop a part of the input without a word.
  const isAbove = ({ address, label }: Suggestion) =>
    own ? address.path.length < own.path.length : typed.label.startsWith(label);
  // The confirmation of an edit may show only the name, which is the same in another database.
  const isNamesake = ({ address }: Suggestion) =>
    purpose === "edit" && address.path[0] !== own?.path[0] && address.path.at(-1) === own?.path.at(-1);
  const { before = [], after = [] } = Object.groupBy(others, (match) =>
    isAbove(match) || isNamesake(match) ? "after" : "before",
  );
  return [...before, typed, ...after];
}
