import { utf8 } from "../../../core/bytes";
import type { ConsoleCommand, ConsoleLanguage, TypedWord } from "../../../core/contract/console";
import { type ByteString, COMMENT, type LineSpan, splitLine } from "../command-files/split-line";
import { isKeyRole, matchSyntax } from "../commands/syntax";
import { isConsoleUse, REDIS_COMMANDS } from "../commands/table";
import { parseTarget } from "../keys/target";
import { findName, formatSyntax } from "./call";
import { fromByteString, parseLine, toByteString } from "./parse-line";

const commands: readonly ConsoleCommand[] = [...REDIS_COMMANDS]
  .filter(([, { use }]) => isConsoleUse(use))
  .map(([name, spec]) => ({ name, syntax: formatSyntax(spec), isWrite: spec.use === "write" }));

export const language: ConsoleLanguage = {
  commands,
  findWord,
  classify(line) {
    const parsed = parseLine(line);
    if (parsed.kind === "refused") return parsed;
    if (parsed.kind === "write" && parsed.call.name === "MULTI") return { kind: "begin" };
    if (parsed.kind === "write" && parsed.call.name === "EXEC") return { kind: "commit" };
    const database = parsed.kind === "read" && parsed.call.name === "SELECT" && parsed.call.args[0];
    return database ? { kind: "select", database } : { kind: parsed.kind };
  },
  quoteKey(address) {
    const target = parseTarget(address);
    return target?.kind === "key" ? quoteWord(target.key) : undefined;
  },
};

function quoteWord(bytes: Buffer): string {
  const decoded = utf8(bytes);
  const isVisible = decoded !== undefined && !/(?! )[\p{C}\p{Z}]/u.test(decoded) && bytes.equals(Buffer.from(decoded));
  if (isVisible && /^[^ "']+$/.test(decoded) && !COMMENT.test(decoded)) return decoded;
  const escaped = (isVisible ? decoded : bytes.toString("latin1")).replace(/["\\]/g, "\\$&");
  const toHex = (byte: string) => `\\x${Buffer.from(byte, "latin1").toString("hex")}`;
  return `"${isVisible ? escaped : escaped.replace(/[^ -~]/g, toHex)}"`;
}

/** Splits a line whose last quote may still be open. */
function splitUnfinished(bytes: ByteString) {
  for (const quote of ["", '"', "'"]) {
    const spans: LineSpan[] = [];
    const words = splitLine(bytes + quote, spans);
    if (Array.isArray(words)) return { words, spans };
  }
  return undefined;
}

function findWord(line: string, offset: number): TypedWord | undefined {
  const [bytes, before] = [toByteString(line), toByteString(line.slice(0, offset))];
  const split = COMMENT.test(line) ? undefined : splitUnfinished(before);
  if (!split) return undefined;
  const { words, spans } = split;
  if ((spans.at(-1)?.end ?? -1) < before.length) words.push("");
  const index = words.length - 1;
  const start = spans[index]?.start ?? before.length;
  const whole: LineSpan[] = [];
  splitLine(bytes, whole);
  const toOffset = (at: number) => fromByteString(bytes.slice(0, at)).length;
  const end = toOffset(whole.find((span) => span.start === start)?.end ?? before.length);
  const name = findName(words);
  const command = commands.find((known) => known.name === name);
  const named = name.split(" ").length;
  if (index < named) {
    const typed = fromByteString(words.join(" "));
    return { role: "command", start: toOffset(spans[0]?.start ?? start), end, typed, command };
  }
  const role =
    command && isKeyRole(matchSyntax(command.syntax, words.slice(named)).roles[index - named]) ? "key" : "other";
  return { role, start: toOffset(start), end, typed: fromByteString(words[index] ?? ""), command };
}
