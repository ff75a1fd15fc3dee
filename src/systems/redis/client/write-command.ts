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
  readonly items: readonly string[];
  /** The most that `prependTo` writes. */
  readonly maxEncodedBytes: number;
  /** Writes the arguments, beginning with the last. */
  prependTo(request: RequestWriter): void;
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
    for (const arg of command) size += typeof arg === "string" ? arg.length : arg.maxEncodedBytes;
  }
  const request = new RequestWriter(size);
  for (let index = commands.length - 1; index >= 0; index--) request.prependCommand(commands[index] as WriteCommand);
  return request.written;
}

/** Writes RESP from its end. A length precedes what it counts, so nothing has to be measured first. */
export class RequestWriter {
  readonly bytes: Buffer;
  private at: number;
  /** The arguments of the current command so far. */
  private count = 0;

  constructor(maxBytes: number) {
    this.bytes = Buffer.allocUnsafe(maxBytes);
    this.at = maxBytes;
  }

  get written(): Buffer {
    return this.bytes.subarray(this.at);
  }

  prependCommand(command: WriteCommand): void {
    this.count = 0;
    for (let index = command.length - 1; index >= 0; index--) {
      const arg = command[index] as WriteCommand[number];
      if (typeof arg === "string") this.prependArgument(arg, "latin1");
      else arg.prependTo(this);
    }
    this.prependNumber(STAR, this.count);
  }

  prependArgument(text: string, encoding: "latin1" | "base64"): void {
    const { bytes } = this;
    const length = encoding === "latin1" ? text.length : Buffer.byteLength(text, encoding);
    const start = this.prependLineEnd() - length;
    if (encoding !== "latin1" || length > MAX_LOOPED_LENGTH) bytes.write(text, start, length, encoding);
    else for (let index = 0; index < length; index++) bytes[start + index] = text.charCodeAt(index);
    this.finishArgument(length);
  }

  /** Begins an argument or a line, and returns where its content must end in `bytes`. */
  prependLineEnd(): number {
    this.bytes[--this.at] = LINE_END;
    this.bytes[--this.at] = RETURN;
    return this.at;
  }

  /** Call this once the content of an argument is in `bytes`. */
  finishArgument(length: number): void {
    this.at -= length;
    this.count++;
    this.prependNumber(DOLLAR, length);
  }

  private prependNumber(sign: number, value: number): void {
    const { bytes } = this;
    let at = this.prependLineEnd();
    let rest = value;
    do {
      bytes[--at] = ZERO + (rest % 10);
      rest = (rest / 10) | 0;
    } while (rest > 0);
    bytes[--at] = sign;
    this.at = at;
  }
}
