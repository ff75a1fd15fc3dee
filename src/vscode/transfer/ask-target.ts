import { l10n, window } from "vscode";
import { type Address, child, root } from "../../core/address";
import { halfWidth } from "../../core/input/punctuation";
import type { Text } from "../../core/text";
import type { Observer } from "../../observer/observer";
import { findSystem } from "../../systems/index";
import { askAddress } from "../command-kit/ask-address";
import { pickOne } from "../command-kit/command";
import { formatPromptTitle } from "../command-kit/go-to";
import { localize } from "../localize";
import { checkTarget } from "./check-target";

/**
 * Asks for a database, topic, collection or directory, unless `at` is one.
 * @param like the source, whose name is suggested
 */
export async function askTarget(
  observer: Observer,
  command: Text,
  at: Address,
  like = at,
): Promise<Address | undefined> {
  const { system = "", values } = observer.connection(at) ?? {};
  const [goTo] = findSystem(system)?.goTo ?? [];
  const kind = findSystem(system)?.transfer?.target;
  if (!goTo || !kind) return undefined;
  const { help, placeholder, depth = 0, choices, accepts, format } = kind;
  if (depth && at.path.length === depth) return at;
  const top = root(at.profile, at.connection);
  const title = formatPromptTitle(command, top);
  if (choices && (like.path.length < depth || !format(like.path))) {
    const own = { label: localize(choices.own), detail: choices.detail && localize(choices.detail) };
    const chosen = await pickOne([{ label: localize(choices.one) }, own], { title });
    if (!chosen || chosen === own) return chosen && at;
  }
  if (accepts === "number") {
    // If the database of the URL is not 0, it is the one that the target's programs use.
    const own = findSystem(system)?.defaultDatabase?.(values ?? {}) ?? placeholder;
    return askDatabase(top, title, help, (own === "0" && format(like.path)) || own);
  }
  const parse = (typed: string) => checkTarget(goTo.parse(typed, top, values), depth, placeholder);
  return askAddress(
    observer,
    { ...goTo, help, placeholder, parse, purpose: accepts === "anyName" ? "create" : "edit" },
    top,
    title,
    format(like.path),
  );
}

/** The number is typed, since a server lists only the databases that have keys. */
async function askDatabase(top: Address, title: string, help: Text, value: string): Promise<Address | undefined> {
  const parse = (typed: string) => /^(?:db)?0*(\d{1,9})$/i.exec(halfWidth(typed).trim())?.[1];
  const typed = await window.showInputBox({
    title,
    value,
    prompt: localize(help),
    ignoreFocusOut: true,
    validateInput: (input) => (parse(input) ? undefined : l10n.t("Enter a number, such as 0.")),
  });
  const number = parse(typed ?? "");
  return number ? child(top, number) : undefined;
}
