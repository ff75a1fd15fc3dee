import type { TextCommand } from "../client/mixed-pipeline";
import type { PlainValue } from "./key-line";
import { UNESCAPED } from "./plain-reader";

/** The most that RESP adds to an argument, or to a command. */
const FRAME_BYTES = 14;
/** Longer text is copied natively. */
const MAX_LOOPED_LENGTH = 32;

/** For each command, further arguments that follow its key. */
export type PlainValues = readonly (PlainValue | undefined)[];

/** Encodes commands whose arguments have one character for each byte. */
export function encodeCommands(commands: readonly TextCommand[], values: PlainValues): Buffer {
  let size = 0;
  for (const command of commands) for (const part of command) size += part.length + FRAME_BYTES;
  for (const value of values) if (value) size += value.bytes.length - value.start + value.strings * FRAME_BYTES;
  const request = Buffer.allocUnsafe(size + commands.length * FRAME_BYTES);
  let end = 0;
  // Successive commands often have the same key.
  let key: string | undefined;
  let [keyStart, keyEnd] = [0, 0];
  for (let index = 0; index < commands.length; index++) {
    const command = commands[index] as TextCommand;
    const value = values[index];
    end = writeLength(request, end, 0x2a, command.length + (value?.strings ?? 0));
    end = writeText(request, end, command[0]);
    if (command.length === 1) continue;
    if (command[1] === key) request.copyWithin(end, keyStart, keyEnd);
    else {
      key = command[1] as string;
      keyStart = end;
      keyEnd = writeText(request, end, key);
    }
    end += keyEnd - keyStart;
    if (value) end = writeStrings(request, end, value);
    for (let at = 2; at < command.length; at++) end = writeText(request, end, command[at] as string);
  }
  return request.subarray(0, end);
}

function writeText(request: Buffer, start: number, part: string): number {
  const { length } = part;
  const first = writeLength(request, start, 0x24, length);
  if (length > MAX_LOOPED_LENGTH) request.write(part, first, "latin1");
  else for (let at = 0; at < length; at++) request[first + at] = part.charCodeAt(at);
  return endLine(request, first + length);
}

function writeStrings(request: Buffer, from: number, { bytes, start, strings }: PlainValue): number {
  const unescaped = UNESCAPED;
  let end = from;
  for (let left = strings, at = start; left > 0; left--) {
    while (bytes[at++] !== 0x22);
    // The length comes first, so its digits are guessed, and the text is moved if they were wrong.
    const first = end + 3 + countDigits(strings === 1 ? bytes.length - at : measureShort(bytes, at));
    let next = first;
    for (let code = bytes[at++] as number; code !== 0x22; code = bytes[at++] as number)
      request[next++] = code === 0x5c ? (unescaped[bytes[at++] as number] as number) : code;
    const actual = end + 3 + countDigits(next - first);
    if (actual !== first) request.copyWithin(actual, first, next);
    end = endLine(request, writeLength(request, end, 0x24, next - first) + next - first);
  }
  return end;
}

/** The length of a string, up to 10. */
function measureShort(bytes: Buffer, start: number): number {
  let length = 0;
  for (let at = start; length < 10 && bytes[at] !== 0x22; at += bytes[at] === 0x5c ? 2 : 1) length++;
  return length;
}

function countDigits(value: number): number {
  let digits = 1;
  for (let power = 10; power <= value; power *= 10) digits++;
  return digits;
}

function writeLength(request: Buffer, start: number, sign: number, length: number): number {
  const last = start + countDigits(length);
  request[start] = sign;
  for (let at = last, rest = length; at > start; at--, rest = (rest / 10) | 0) request[at] = 0x30 + (rest % 10);
  return endLine(request, last + 1);
}

function endLine(request: Buffer, at: number): number {
  request[at] = 0x0d;
  request[at + 1] = 0x0a;
  return at + 2;
}
