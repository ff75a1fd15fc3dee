// Decides what a name that is typed into a “Go to” box can mean. The first choice is the one that Enter takes.
import { formatAddress } from "../../core/address";
import type { Suggestion } from "../../core/contract/system";
import type { Text } from "../../core/text";

/** A name is "new" if it does not exist and the command would create it, and "unknown" until the server has told. */
export type NameChoice =
  | (Suggestion & { readonly state: "exists" | "missing" | "new" | "unknown" })
  | { readonly label: string; readonly state: "invalid"; readonly problem: Text };

/**
 * Lists the existing matches before a typed text that names nothing. Any other typed text comes first, so that Enter
 * never exchanges a name that may be right for a longer one.
 */
export function orderChoices(typed: NameChoice | undefined, suggestions: readonly Suggestion[]): readonly NameChoice[] {
  const matches = suggestions.map((suggestion) => ({ ...suggestion, state: "exists" as const }));
  if (!typed) return matches;
  const own = typed.state === "invalid" ? undefined : typed.address;
  const others = matches.filter(({ address }) => !own || formatAddress(address) !== formatAddress(own));
  if (own && typed.state !== "missing") return [typed, ...others];
  // The topic `orders` is no match for `orders/9@5`: taking it would drop a part of the input without a word.
  const isAbove = ({ address, label }: Suggestion) =>
    own ? address.path.length < own.path.length : typed.label.startsWith(label);
  return [...others.filter((match) => !isAbove(match)), typed, ...others.filter(isAbove)];
}
