import { l10n, window } from "vscode";
import { type Address, child, root, shownPath } from "../../core/address";
import { halfWidth } from "../../core/input/punctuation";
import { type Text, text } from "../../core/text";
import type { Observer } from "../../observer/observer";
import { findSystem } from "../../systems/index";
import { pickOne } from "../commands/command";
import { askAddress, formatPromptTitle } from "../commands/go-to";
import { localize } from "../localize";
import { checkTarget } from "./check-target";

/** What items are written to. */
interface TargetKind {
  readonly help: Text;
  readonly placeholder: string;
  /** the number of segments in its path; absent: any number */
  readonly depth?: number;
  /** The choices for items that may come from several such places: each keeps its own, or all go to one. */
  readonly choices?: { readonly one: Text; readonly own: Text; readonly detail?: Text };
  /** true: the first write creates it */
  readonly mayBeNew?: boolean;
  /** The text for the target that contains a path. */
  format(path: readonly string[]): string;
}

const TARGETS: Readonly<Record<string, TargetKind>> = {
  redis: {
    help: text("The number of the target database"),
    placeholder: "0",
    depth: 1,
    choices: {
      one: text("One Database…"),
      own: text("Keep the Database Numbers"),
      detail: text("An export of a single database goes to that of the connection's URL."),
    },
    format: (path) => shownPath(path.slice(0, 1)),
  },
  kafka: {
    help: text("The target topic, which must exist"),
    placeholder: "orders",
    depth: 2,
    choices: { one: text("One Topic…"), own: text("Keep the Topic Names") },
    format: (path) => (path[0] === "topics" ? shownPath(path.slice(1, 2)) : ""),
  },
  mongodb: {
    help: text("The target collection or database, which may be new"),
    placeholder: "shop.orders",
    depth: 2,
    choices: { one: text("One Collection or Database…"), own: text("Keep the Collection Names") },
    mayBeNew: true,
    format: (path) =>
      path
        .slice(0, 2)
        .map((name) => shownPath([name]))
        .join("."),
  },
  hdfs: {
    help: text("The target directory, which must exist"),
    placeholder: "/user/hadoop",
    format: (path) => `/${shownPath(path.slice(0, -1))}`,
  },
};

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
  const kind = TARGETS[system];
  if (!goTo || !kind) return undefined;
  const { help, placeholder, depth = 0, choices, mayBeNew, format } = kind;
  if (depth && at.path.length === depth) return at;
  const top = root(at.profile, at.connection);
  const title = formatPromptTitle(command, top);
  if (choices && (like.path.length < depth || !format(like.path))) {
    const own = { label: localize(choices.own), detail: choices.detail && localize(choices.detail) };
    const chosen = await pickOne([{ label: localize(choices.one) }, own], { title });
    if (!chosen || chosen === own) return chosen && at;
  }
  if (system === "redis") {
    // Any key shows the database of the URL. If that is not 0, it is the one that the target's programs use.
    const key = goTo.parse("key", top, values);
    const own = "path" in key ? format(key.path) : placeholder;
    return askDatabase(top, title, help, (own === "0" && format(like.path)) || own);
  }
  const parse = (typed: string) => checkTarget(goTo.parse(typed, top, values), depth, placeholder);
  return askAddress(observer, { ...goTo, help, placeholder, parse, mayBeNew }, top, title, format(like.path));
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
