// Why the console does not run a command. This only chooses the words: whatever is no read or write in the table is refused.
import { findNearestName } from "../../../core/names/nearest-name";
import { joinSentences, type Text, text } from "../../../core/text";
import { explainRefusal as explainInFile } from "../command-files/other-commands";
import { isConsoleUse, REDIS_COMMANDS, type RefusalKind } from "../commands/table";

const suggestCommand = (title: Text) => (name: string) => text("The console does not run {0}. Use “{1}”.", name, title);

export const explainBlocking = (name: string): Text => text("{0} blocks the connection while it waits.", name);

const REFUSALS: Readonly<Record<RefusalKind, (name: string) => Text>> = {
  script: (name) => text("{0} is for scripts, which can stall the server and cannot be checked in advance.", name),
  blocking: explainBlocking,
  subscription: suggestCommand(text("Listen to Channel as a Subscriber…")),
  flush: suggestCommand(text("Delete Keys by Pattern…")),
  radius: (name) => text("The console does not run {0}. Use {1}.", name, "GEOSEARCH"),
  slow: (name) => text("{0} can stall the server, even if its response is small.", name),
  transaction: (name) => text("{0} has no use here, since the console sends a transaction as a whole.", name),
  administration: (name) => text("{0} acts on the server or its clients. Use redis-cli for administration.", name),
  login: explainInFile,
  unlisted: explainUnlisted,
};

/** @param name the line's first word in upper case; it is shown only if it looks like a command */
export function explainRefusal(name: string): Text {
  if (/^\d+$/.test(name)) return text("It does not begin with a Redis command.");
  if (!/^[A-Z][A-Z._]{1,23}$/.test(name)) return explainInFile(name);
  const use = REDIS_COMMANDS.get(name)?.use;
  return REFUSALS[!use || isConsoleUse(use) ? "unlisted" : use](name);
}

function explainUnlisted(name: string): Text {
  const names = [...REDIS_COMMANDS].flatMap(([known, { use }]) => (isConsoleUse(use) ? known : []));
  const family = names.filter((known) => known.startsWith(`${name} `));
  if (family.length) return text("Of {0}, the console runs only {1}.", name, family.join(", "));
  const unlisted = text("{0} is not one of the console's commands.", name);
  const nearest = findNearestName(name, names);
  return nearest ? joinSentences(unlisted, text("A command with a similar name is {0}.", nearest)) : unlisted;
}
