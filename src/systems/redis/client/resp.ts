// Writes RESP, the protocol of Redis. A command is an array of strings, so it has the form of a reply.
import type { Reply } from "./replies";

/** Encodes a reply or one command. Its strings are written as UTF-8. */
export const encodeReply = (reply: Reply): Buffer => Buffer.from(encodeAsLatin1(reply), "latin1");

/** Like `encodeReply`, but as text with one character for each byte. */
export function encodeAsLatin1(reply: Reply): string {
  if (reply === null) return "$-1\r\n";
  if (typeof reply === "string") return encodeAsLatin1(Buffer.from(reply));
  if (Buffer.isBuffer(reply)) return `$${reply.length}\r\n${reply.toString("latin1")}\r\n`;
  return `*${reply.length}\r\n${reply.map(encodeAsLatin1).join("")}`;
}

/** Encodes a pipeline as UTF-8, without a Buffer for each argument. */
export function encodeCommands(commands: readonly (readonly string[])[]): Buffer {
  const request = joinCommands(commands, (part) => part.length);
  const bytes = Buffer.from(request);
  // Only UTF-8 beyond ASCII, which is rare, needs its bytes counted.
  return bytes.length === request.length ? bytes : Buffer.from(joinCommands(commands, Buffer.byteLength));
}

function joinCommands(commands: readonly (readonly string[])[], countBytes: (part: string) => number): string {
  let request = "";
  for (const command of commands) {
    request += `*${command.length}`;
    for (const part of command) {
      const bytes = countBytes(part);
      request += SEPARATORS[bytes] ?? formatSeparator(bytes);
      request += part;
    }
    request += "\r\n";
  }
  return request;
}

/** What stands before an argument: the end of the previous line, and the line with its length. */
const formatSeparator = (bytes: number): string => `\r\n$${bytes}\r\n`;

/** The separators of short arguments, by length. Building one for each argument would triple the number of strings. */
const SEPARATORS = Array.from({ length: 256 }, (_, bytes) => formatSeparator(bytes));
