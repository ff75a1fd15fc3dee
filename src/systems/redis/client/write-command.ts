// Encodes the commands of an import or of the console, whose arguments have one character for each byte.
import type { TextCommand } from "./mixed-pipeline";

const RETURN = 0x0d;
const LINE_END = 0x0a;
const DOLLAR = 0x24;
const STAR = 0x2a;
const ZERO = 0x30;
/** The most that RESP adds to an argument or a command: a sign, ten digits and two line ends. */
const MAX_FRAME_BYTES = 15;
/** Up to this length, a loop copies a string faster than `Buffer.write`. */
const MAX_LOOPED_LENGTH = 48;

/** Arguments that write themselves into a request. */
export interface LazyArguments {
  readonly itemCount: number;
  readonly items: readonly string[];
  /** The most that the arguments take together, without their frames. */
  readonly maxItemBytes: number;
  /** Writes the arguments as RESP, and returns where they end. */
  encodeItems(request: Buffer, start: number): number;
}

/** A command whose name and key are text. */
export type WriteCommand = readonly [name: string, ...args: (string | LazyArguments)[]];

export const toTextCommand = ([name, ...args]: WriteCommand): TextCommand => [
  name,
  ...args.flatMap((arg) => (typeof arg === "string" ? arg : arg.items)),
];

export function encodeWrites(commands: readonly WriteCommand[]): Buffer {
  let size = 0;
  for (const command of commands) {
    size += MAX_FRAME_BYTES * (command.length + 1);
    for (const arg of command)
      size += typeof arg === "string" ? arg.length : arg.maxItemBytes + MAX_FRAME_BYTES * arg.itemCount;
  }
  const request = Buffer.allocUnsafe(size);
  let at = 0;
  for (const command of commands) {
    let count = 0;
    for (const arg of command) count += typeof arg === "string" ? 1 : arg.itemCount;
    at = writeLength(request, at, count, STAR);
    for (const arg of command)
      at = typeof arg === "string" ? writeText(request, at, arg) : arg.encodeItems(request, at);
  }
  return request.subarray(0, at);
}

function writeText(request: Buffer, start: number, text: string): number {
  const at = writeLength(request, start, text.length);
  if (text.length > MAX_LOOPED_LENGTH) request.write(text, at, "latin1");
  else for (let index = 0; index < text.length; index++) request[at + index] = text.charCodeAt(index);
  return writeLineEnd(request, at + text.length);
}

/** Writes the line before an argument, and returns where it ends. */
export function writeLength(request: Buffer, start: number, length: number, sign = DOLLAR): number {
  request[start] = sign;
  let end = start + 2;
  for (let limit = 10; limit <= length; limit *= 10) end++;
  for (let at = end - 1, rest = length; at > start; at--, rest = (rest / 10) | 0) request[at] = ZERO + (rest % 10);
  return writeLineEnd(request, end);
}

export function writeLineEnd(request: Buffer, at: number): number {
  request[at] = RETURN;
  request[at + 1] = LINE_END;
  return at + 2;
}
