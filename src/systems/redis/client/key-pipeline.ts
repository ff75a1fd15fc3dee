import { ByteList, copyBytes } from "../../kit/names/byte-list";
import { aboutKey, type Command } from "../allowed";
import { unexpected } from "./replies";
import { encodeAsLatin1 } from "./resp";

const [LINE_END, RETURN, DOLLAR, STAR, PLUS, MINUS, ZERO, COLON] = [0x0a, 0x0d, 0x24, 0x2a, 0x2b, 0x2d, 0x30, 0x3a];
const KEY = Buffer.alloc(0);
/** digits of a length; longer ones are not of this protocol */
const MAX_DIGITS = 10;
const ESTIMATE_MARGIN = 1.1;
/** One large reply among many small ones must not reserve more than this. */
const MAX_ESTIMATE_BYTES = 6 * 1024 * 1024;

/**
 * One command for each of many keys, without an object for each. The client library takes several times as long to send
 * and read them as the server does to run them.
 */
export class KeyPipeline {
  readonly replies = new ByteList(Buffer.alloc(0));
  /** the first error among the replies, for the log */
  error: Error | undefined;
  /** the messages of all errors, by the index of the key */
  readonly errors = new Map<number, string>();
  private used = 0;
  private at = 0;
  /** where the array that is being read begins, and how many of its elements are missing, at any depth */
  private arrayStart = 0;
  private missing = 0;

  /**
   * @param commands One for each key, without the key, which follows its name. Equal ones should be the same object.
   * @param fields one for each key, which it follows
   */
  constructor(
    readonly commands: readonly Command[],
    readonly keys: ByteList,
    private readonly fields?: ByteList,
  ) {}

  request(): Buffer {
    const { commands, keys, fields } = this;
    const frames = new Map(listDistinct(commands).map((command) => [command, encodeFrame(command, fields ? 1 : 0)]));
    const frameBytes = Math.max(0, ...[...frames.values()].map(({ head, tail }) => head.length + tail.length));
    let size = keys.length * (MAX_DIGITS + 2 + frameBytes);
    for (let index = 0; index < keys.length; index++)
      size += keys.size(index) + (fields ? fields.size(index) + MAX_DIGITS + 5 : 0);
    const request = Buffer.allocUnsafe(size);
    let at = 0;
    for (let index = 0; index < keys.length; index++) {
      const { head, tail } = frames.get(commands[index] as Command) as Frame;
      request.set(head, at);
      at = writeItem(keys, index, request, at + head.length);
      if (fields) {
        request[at++] = RETURN;
        request[at++] = LINE_END;
        request[at++] = DOLLAR;
        at = writeItem(fields, index, request, at);
      }
      at = copyBytes(tail, 0, tail.length, request, at);
    }
    return request.subarray(0, at);
  }

  /**
   * Takes the next bytes, and returns the replies once all have arrived. An error or a null is an empty reply, a number
   * is its digits, and an array stays encoded.
   */
  push(chunk: Buffer): ByteList | undefined {
    const { replies, keys } = this;
    if (this.used + chunk.length > replies.bytes.length) {
      const larger = Buffer.allocUnsafe(Math.max(2 * (this.used + chunk.length), this.estimateBytes()));
      replies.bytes.copy(larger, 0, 0, this.used);
      replies.bytes = larger;
    }
    this.used += chunk.copy(replies.bytes, this.used);
    while (replies.length < keys.length) if (!this.readElement()) return undefined;
    if (this.used > this.at) throw unexpected("nothing more");
    replies.bytes = replies.bytes.subarray(0, this.used);
    return replies;
  }

  /** The likely size of all replies, from those that have arrived. Mere doubling would copy each byte once more. */
  private estimateBytes(): number {
    const { at, replies, keys } = this;
    return (
      replies.length && Math.min(Math.ceil((ESTIMATE_MARGIN * at * keys.length) / replies.length), MAX_ESTIMATE_BYTES)
    );
  }

  /** Reads a reply, or the next element of an array. False if it has not arrived completely. */
  private readElement(): boolean {
    const { replies, used, at } = this;
    const { bytes } = replies;
    if (at >= used) return false;
    const type = bytes[at];
    if (type !== DOLLAR && type !== PLUS && type !== MINUS && type !== COLON && type !== STAR)
      throw unexpected("a string");
    let lineEnd = at;
    while (lineEnd < used && bytes[lineEnd] !== RETURN) lineEnd++;
    if (lineEnd + 2 > used) return false;
    const hasLength = (type === DOLLAR || type === STAR) && bytes[at + 1] !== MINUS;
    const length = hasLength ? lengthIn(bytes, at + 1, lineEnd) : 0;
    const isBulk = hasLength && type === DOLLAR;
    const end = isBulk ? lineEnd + 2 + length : lineEnd;
    if (end + 2 > used) return false;
    this.at = end + 2;
    if (this.missing > 0 || (hasLength && type === STAR)) {
      if (this.missing > 0) this.missing--;
      else this.arrayStart = at;
      if (type === STAR) this.missing += length;
      if (this.missing === 0) replies.push(this.arrayStart, this.at);
      return true;
    }
    if (type === MINUS) {
      const message = bytes.toString("utf8", at + 1, lineEnd);
      this.errors.set(replies.length, message);
      this.error ??= Object.assign(new Error(message), { name: "ReplyError" });
    }
    replies.push(isBulk ? lineEnd + 2 : type === PLUS || type === COLON ? at + 1 : lineEnd, end);
    return true;
  }
}

/** The different objects among the commands of a pipeline, in the order of their first use. */
export function listDistinct(commands: readonly Command[]): readonly Command[] {
  const distinct: Command[] = [];
  for (const command of commands) if (command !== distinct[0] && !distinct.includes(command)) distinct.push(command);
  return distinct;
}

/** The bytes of a command before the length of its key, and after the key and its fields. */
interface Frame {
  readonly head: Buffer;
  readonly tail: Buffer;
}

function encodeFrame(command: Command, fields: number): Frame {
  const parts = aboutKey(KEY, command);
  const encoded = parts.map(encodeAsLatin1);
  const key = parts.indexOf(KEY);
  return {
    head: Buffer.from(`*${parts.length + fields}\r\n${encoded.slice(0, key).join("")}$`, "latin1"),
    tail: Buffer.from(`\r\n${encoded.slice(key + 1).join("")}`, "latin1"),
  };
}

/** Writes the length and the bytes of an item, and returns where they end. */
function writeItem(list: ByteList, index: number, request: Buffer, start: number): number {
  const digits = `${list.size(index)}`;
  let at = start;
  for (let digit = 0; digit < digits.length; digit++) request[at++] = digits.charCodeAt(digit);
  request[at++] = RETURN;
  request[at++] = LINE_END;
  return copyBytes(list.bytes, list.start(index), list.end(index), request, at);
}

function lengthIn(bytes: Buffer, start: number, end: number): number {
  if (end === start || end - start > MAX_DIGITS) throw unexpected("a string");
  let length = 0;
  for (let at = start; at < end; at++) {
    const digit = (bytes[at] ?? 0) - ZERO;
    if (digit < 0 || digit > 9) throw unexpected("a string");
    length = length * 10 + digit;
  }
  return length;
}
