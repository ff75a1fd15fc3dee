// The name and the first key of any command. COMMAND GETKEYS would cost a request for each line, and may be denied.
import { fullName } from "../allowed";
import type { ByteString } from "../command-files/split-line";
import { isKeyRole, matchSyntax } from "../commands/syntax";
import { countNameWords, REDIS_COMMANDS } from "../commands/table";

export interface CommandShape {
  /** in upper case, with its subcommand */
  readonly name: string;
  /** the number of words in the name */
  readonly nameLength: number;
  /** the index of the first key among the words; absent if it has none */
  readonly keyAt?: number;
}

export function readShape(words: readonly ByteString[]): CommandShape {
  const name = fullName(words);
  const nameLength = countNameWords(words[0]?.toUpperCase() ?? "");
  // Most commands that the table lacks begin with a key, but those of the search module begin with an index.
  const syntax = REDIS_COMMANDS.get(name)?.syntax ?? (nameLength > 1 || name.startsWith("FT.") ? "" : "key");
  const args = words.slice(nameLength);
  // MIGRATE has an empty word in place of its key if the option KEYS follows.
  const at = matchSyntax(syntax.startsWith("key") ? "key" : syntax, args).roles.findIndex(
    (role, index) => isKeyRole(role) && (name !== "MIGRATE" || args[index] !== ""),
  );
  return { name, nameLength, keyAt: at < 0 ? undefined : nameLength + at };
}
