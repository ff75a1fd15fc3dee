import type { TextCommand } from "../client/mixed-pipeline";

/** The most that RESP adds to an argument, or to a command. */
const FRAME_BYTES = 14;
/** Longer text is copied natively. */
const MAX_LOOPED_LENGTH = 32;

/** Encodes commands whose arguments have one character for each byte. */
export function encodeCommands(commands: readonly TextCommand[]): Buffer {
  let size = 0;
  for (const command of commands) for (const part of command) size += part.length + FRAME_BYTES;
  const request = Buffer.allocUnsafe(size + commands.length * FRAME_BYTES);
  let end = 0;
  // Successive commands often have the same key.
  let key: string | undefined;
  let [keyStart, keyEnd] = [0, 0];
  for (const command of commands) {
    end = writeLength(request, end, 0x2a, command.length);
    end = writeText(request, end, command[0]);
    if (command.length === 1) continue;
    if (command[1] === key) request.copyWithin(end, keyStart, keyEnd);
    else {
      key = command[1] as string;
      keyStart = end;
      keyEnd = writeText(request, end, key);
    }
    end += keyEnd - keyStart;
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
