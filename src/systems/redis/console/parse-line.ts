import type { InputProblem } from "../../../core/contract/edit";
import { type Text, text } from "../../../core/text";
import { fullName } from "../allowed";
import { CommandProblem } from "../command-files/arguments";
import { COMMANDS, parseCommand } from "../command-files/commands";
import { type ByteString, COMMENT, type LineSpan, splitLine } from "../command-files/split-line";
import type { KeyStep } from "../command-files/steps";
import { ReadCall } from "./read-call";
import { READS } from "./reads";
import { explainRefusal } from "./refusals";

export type ParsedLine =
  | { readonly kind: "blank" }
  | { readonly kind: "read"; readonly call: ReadCall }
  | { readonly kind: "write"; readonly steps: readonly KeyStep[] }
  | { readonly kind: "refused"; readonly problem: InputProblem };

/** The commands of a file that write keys. */
export const WRITES = new Map([...COMMANDS].filter(([, { syntax }]) => /\bkey\b/.test(syntax)));

export const toByteString = (typed: string): ByteString => Buffer.from(typed).toString("latin1");
export const fromByteString = (bytes: ByteString): string => Buffer.from(bytes, "latin1").toString();

/** The name of a line's command in upper case, with its subcommand. */
export const findName = ([first = "", second = ""]: readonly ByteString[]): string =>
  /^[\w.]+$/.test(first) ? fullName([first, second]) : "";

export function parseLine(line: string): ParsedLine {
  const bytes = toByteString(line.replace(/\r$/, ""));
  const whole = { start: 0, end: bytes.length };
  const refuse = ({ start, end }: LineSpan, message: Text): ParsedLine => {
    const [offset, length] = [
      fromByteString(bytes.slice(0, start)).length,
      fromByteString(bytes.slice(start, end)).length,
    ];
    return { kind: "refused", problem: { offset, length, message } };
  };
  if (/[\r\n]/.test(bytes)) return refuse(whole, text("A command must be on one line."));
  const spans: LineSpan[] = [];
  const words = COMMENT.test(bytes) ? [] : splitLine(bytes, spans);
  if (!Array.isArray(words)) return refuse(words, words.why);
  // Otherwise `DEL a # old users` would also delete the key `users`.
  const comment = spans.find(({ start, end }) => /^(?:#|\/\/|--)$/.test(bytes.slice(start, end)));
  if (comment) return refuse(comment, text("A comment needs its own line. If this is an argument, put it in quotes."));
  try {
    return parseWords(words);
  } catch (error) {
    if (!(error instanceof CommandProblem)) throw error;
    return refuse(spans[error.word] ?? whole, error.why);
  }
}

function parseWords(words: ByteString[]): ParsedLine {
  if (words[0] === undefined) return { kind: "blank" };
  const name = findName(words);
  const spec = READS.get(name);
  if (spec) return { kind: "read", call: new ReadCall(name, spec, words) };
  if (WRITES.has(name)) return { kind: "write", steps: parseCommand(words).filter((step) => "key" in step) };
  throw new CommandProblem(explainRefusal(words[0].toUpperCase()));
}
