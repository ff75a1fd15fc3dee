import * as fc from "fast-check";
import { type MonitorLine, MonitorReader } from "../../../../src/systems/redis/profiler/monitor-line";
import type { WordCutter } from "../../../../src/systems/redis/profiler/word-cutter";

const ESCAPES: Readonly<Record<string, string>> = {
  "\\": "\\\\",
  '"': '\\"',
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  "\x07": "\\a",
  "\b": "\\b",
};

/** As `sdscatrepr` of Redis. */
const quote = (word: string): string =>
  `"${word.replace(/[^ -~]|["\\]/g, (one) => ESCAPES[one] ?? `\\x${one.charCodeAt(0).toString(16).padStart(2, "0")}`)}"`;

export const print = (words: readonly string[], client = "127.0.0.1:5", database = 0): string =>
  `+1339518083.107412 [${database} ${client}] ${words.map(quote).join(" ")}\r\n`;

export function read(output: string, chunkLength = output.length, cutter?: WordCutter): readonly MonitorLine[] {
  const lines: MonitorLine[] = [];
  const reader = new MonitorReader((line) => lines.push(line), cutter);
  const bytes = Buffer.from(output, "latin1");
  for (let at = 0; at < bytes.length; at += chunkLength) reader.push(bytes.subarray(at, at + chunkLength));
  return lines;
}

export const word = fc.oneof(
  fc.uint8Array().map((bytes) => Buffer.from(bytes).toString("latin1")),
  fc.string({ unit: fc.constantFrom('"', "\\", " ", "x", "4", "]", "\r", "\n", "'") }),
);
