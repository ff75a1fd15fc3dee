// Parses the YAML of a baseline. It refuses all that a conversion to plain objects would drop, such as a second
// document or a repeated name, and its time is linear in the size of the text.

import {
  Composer,
  type CST,
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  Lexer,
  type LineCounter,
  Parser,
} from "yaml";
import { type Text, text } from "../../../core/text";

/** A baseline has four levels. The library calls itself for each level, and overflows the stack at about a thousand. */
const MAX_DEPTH = 50;

/** @param range begins with the offsets of the text that is wrong */
export type ReportRange = (range: readonly number[] | null | undefined, why: Text) => void;

export interface ParsedYaml {
  readonly document: Document;
  /** The empty documents after it, such as a final `---` and comments. */
  readonly rest: string;
}

/** Undefined if the text is no valid YAML. */
export function parseYaml(content: string, lines: LineCounter, report: ReportRange): ParsedYaml | undefined {
  const tokens: CST.Token[] = [];
  let [hasDocument, end] = [false, content.length];
  for (const token of readTokens(content, lines)) {
    const { type, offset } = token;
    if (type === "too deep") return void report([offset], text("This is nested too deeply for a baseline."));
    if (type === "document" && hasDocument) {
      if (token.value) return void report([offset, offset + 3], SECOND_DOCUMENT);
      end = Math.min(end, offset);
    }
    hasDocument ||= type === "document";
    if (offset < end || type === "error") tokens.push(token);
    if (type === "error") break;
  }
  const document = compose(tokens, end);
  const [error] = document.errors;
  if (error) return void report(error.pos, text("This is invalid YAML: {0}.", error.message));
  checkNode(document.contents, lines, report);
  return { document, rest: content.slice(end) };
}

const SECOND_DOCUMENT = text(
  "A second YAML document begins here, but a baseline is only one. Move its patterns under the first “changes”, and remove the line with --- or three dots.",
);

function compose(tokens: readonly CST.Token[], end: number): Document {
  // In this schema all scalars are text, so that the type `null` and the field `1.0` stay as they are written.
  // The library's search for repeated names is quadratic.
  const composer = new Composer({ schema: "failsafe", uniqueKeys: false, logLevel: "silent" });
  // The library creates an Error for each of up to a million mistakes, and most of that time goes into stack traces.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return [...composer.compose(tokens, true, end)][0] as Document;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** Ends with a token of its own where the text is nested too deeply. */
function* readTokens(
  content: string,
  lines: LineCounter,
): Generator<CST.Token | { readonly type: "too deep"; readonly offset: number }> {
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  for (const lexeme of new Lexer().lex(content)) {
    yield* parser.next(lexeme);
    if (parser.stack.length > MAX_DEPTH) return yield { type: "too deep", offset: parser.offset };
  }
  yield* parser.end();
}

function checkNode(node: unknown, lines: LineCounter, report: ReportRange): void {
  if (isAlias(node)) report(node.range, text("Aliases are not supported. Put text that begins with * in quotes."));
  else if (isNode(node) && node.tag && !/^tag:yaml\.org,2002:(?:str|int|bool|map|seq)$/.test(node.tag))
    report(node.range, text("Tags are not supported. Put text that begins with ! in quotes."));
  if (isSeq(node)) for (const item of node.items) checkNode(item, lines, report);
  if (!isMap(node)) return;
  const offsets = new Map<unknown, number>();
  for (const { key, value } of node.items) {
    const range = isNode(key) ? key.range : node.range;
    if (isScalar(key)) {
      const first = offsets.get(key.value);
      if (first === undefined) offsets.set(key.value, range?.[0] ?? 0);
      else {
        const line = `${lines.linePos(first).line}`;
        report(range, text("“{0}” is already in line {1}. Join the two, or remove one.", `${key.value}`, line));
      }
      if (key.source === "<<" && key.type === "PLAIN" && !isScalar(value))
        report(range, text("Merges with << are not supported. Write the lines out."));
    } else if (!isAlias(key)) report(range, text("Put a name that begins with [ or { in quotes."));
    checkNode(key, lines, report);
    checkNode(value, lines, report);
  }
}
