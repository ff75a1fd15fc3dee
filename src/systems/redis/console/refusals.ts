// Why the console does not run a command. This only chooses the words: the table and the server's flags decide.
import { BoundedMap } from "../../../core/collections/bounded-map";
import { getOrCreate } from "../../../core/collections/group-by";
import { findNearestName, MAX_NAME_LENGTH } from "../../../core/names/nearest-name";
import { joinSentences, type Text, text } from "../../../core/text";
import { explainRefusal as explainInFile } from "../command-files/other-commands";
import { isConsoleUse, type RefusalKind } from "../commands/command";
import { REDIS_COMMANDS } from "../commands/table";

const suggestCommand = (title: Text) => (name: string) => text("The console does not run {0}. Use “{1}”.", name, title);

export const explainBlocking = (name: string): Text => text("{0} blocks the connection while it waits.", name);

const REFUSALS: Readonly<Record<RefusalKind, (name: string) => Text>> = {
  blocking: explainBlocking,
  subscription: suggestCommand(text("Listen to Channel as a Subscriber…")),
  flush: suggestCommand(text("Delete Keys by Pattern…")),
  connection: (name) => text("{0} acts on the connection, which the console manages itself.", name),
  kill: (name) => text("{0} stops the script of any client. To stop your own, click Cancel in its notification.", name),
  transaction: (name) => text("{0} has no use here, since the console sends a transaction as a whole.", name),
  administration: (name) => text("{0} acts on the server or its clients. Use redis-cli for administration.", name),
  login: explainInFile,
};

const SENT_NAMES = [...REDIS_COMMANDS].flatMap(([name, { use }]) => (isConsoleUse(use) ? name : []));

/** @param name in upper case; its subcommand is shown only if the table has it, since it may be any typed word */
export function explainRefusal(kind: RefusalKind, name: string): Text {
  const shown = REDIS_COMMANDS.has(name) ? name : name.replace(/ .*/s, "");
  const [why, family] = [REFUSALS[kind](shown), listFamily(shown)];
  return family ? joinSentences(why, family) : why;
}

/** @param first the first word of a line that does not look like a command, in upper case */
export const explainNoCommand = (first: string): Text =>
  listFamily(first) ??
  (/^[\w.]+$/.test(first) ? text("It does not begin with a Redis command.") : explainInFile(first));

function listFamily(first: string): Text | undefined {
  const family = SENT_NAMES.filter((name) => name.startsWith(`${first} `));
  return family.length ? text("Of {0}, the console runs only {1}.", first, family.join(", ")) : undefined;
}

/** A console is parsed at each keystroke, and its lines repeat a few names. */
const suggestions = new BoundedMap<string, { readonly text: Text | undefined }>(1_000);

/** Names the command that was probably meant. Undefined if the table has this one, or none like it. */
export function suggestName(name: string): Text | undefined {
  if (REDIS_COMMANDS.has(name) || name.length > MAX_NAME_LENGTH) return undefined;
  return getOrCreate(suggestions, name, () => ({ text: findSuggestion(name) })).text;
}

function findSuggestion(name: string): Text | undefined {
  const nearest = findNearestName(name, SENT_NAMES);
  return listFamily(name) ?? (nearest ? text("A command with a similar name is {0}.", nearest) : undefined);
}

export const explainAbsent = (name: string): Text =>
  joinSentences(
    text("The server has no command {0}.", name),
    suggestName(name) ?? text("It may need a module or a newer version, or be disabled."),
  );
