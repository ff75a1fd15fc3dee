import { parseLines } from "dot-properties";
import type { Option } from "../../kit/connection-string/loose-url";

/** Strimzi's `oauth.*` are options within the JAAS line. */
const KEY = String.raw`(?!oauth\.)(?:[a-z][a-z\d_-]*(?:\.[\w-]+)+|acks|retries|debug) ?=`;

/** Quoted values and properties that are commented out are matched only to be skipped. */
const LINE_START = new RegExp(
  String.raw`= ?(?:"(?:\\.|[^"\\])*"|'[^']*')|(?<!\S)# ?${KEY}|(?<! =)(\s)(?=#)|(\s)(?=${KEY})`,
  "g",
);

/** Reads Java properties, also after a one-line input box has replaced their line breaks with spaces. */
export function parseProperties(input: string): readonly Option[] {
  return parseLines(input.includes("\n") ? input : restoreLines(input)).flatMap((line): Option[] =>
    Array.isArray(line) ? [[line[0] ?? "", (line[1] ?? "").trim()]] : [],
  );
}

const restoreLines = (input: string): string =>
  input
    .replace(/(?<=[\s,="'])\\\s+/g, "")
    .replace(LINE_START, (match, beforeComment, beforeKey) => (beforeComment || beforeKey ? "\n" : match));
