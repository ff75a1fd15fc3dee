// Tells from a script's text what it can do. The result only words the confirmation: no script gains a permission by it.
import { CONSOLE_READS } from "../commands/table";
import type { ConsoleCall } from "./call";

/** Redis refuses every write of a script that declares this flag. */
const NO_WRITES = /^#!lua +flags=(?:[\w-]+,)*no-writes[,\s]/;
/** A comment or a string of Lua 5.1. Strings are matched too, since `--` inside one begins no comment. */
const COMMENT_OR_STRING = /(?:--)?\[(=*)\[.*?(?:\]\1\]|$)|--[^\r\n]*|"(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?/gs;
/** A call whose command is one literal string. Valkey also has the name `server`. */
const LITERAL_CALL = /\b(?:redis|server)\.p?call\s*\(\s*(["'])([\w.]+)\1\s*[,)]/g;
const HELPER = /\b(?:redis|server)\.(?:error_reply|status_reply|sha1hex|setresp|log|LOG_[A-Z]+)\b/g;
/** The names through which a script can reach the server. */
const SERVER_ACCESS = /\b(?:redis|server|_G|[gs]etfenv|getmetatable|load|loadstring|debug)\b/;

/** False if the call may write, or if that cannot be known. */
export function isReadOnlyScript({ name, spec, args: [source = ""] }: ConsoleCall): boolean {
  if (spec.use !== "script") return false;
  if (name.endsWith("_RO")) return true;
  if (name !== "EVAL") return false;
  if (NO_WRITES.test(source)) return true;
  const rest = removeComments(source)
    .replace(LITERAL_CALL, (call, _quote, command: string) => (isRead(command.toUpperCase()) ? " " : call))
    .replace(HELPER, " ");
  return !SERVER_ACCESS.test(rest);
}

/** Whether a script or one of its arguments names a command that empties a database. */
export const mayFlush = (call: ConsoleCall): boolean =>
  call.spec.use === "script" && !isReadOnlyScript(call) && call.args.some((word) => /\bFLUSH(?:ALL|DB)\b/i.test(word));

const isRead = (command: string): boolean => command === "KEYS" || CONSOLE_READS.has(command);

const removeComments = (source: string): string =>
  source.replace(COMMENT_OR_STRING, (token) => (token.startsWith("--") ? " " : token));
