import { isUtf8 } from "node:buffer";
import type { ImportInput } from "../../../core/contract/transfer";
import { size, type Text, text } from "../../../core/text";
import { badLine } from "../../kit/transfer/lines";
import { type ByteString, COMMENT, type LineSpan, MAX_WORDS, splitLine, TOO_MANY_WORDS } from "./split-line";

/** A command is in memory several times: as it was read, as words, and as a request. */
const MAX_COMMAND_BYTES = 16 * 1024 * 1024;
const PAGE_BYTES = 16 * 1024;
/** The objects of a batch with about this many words are collected before they reach the old heap. */
const BATCH_WORDS = 2_000;
const [LINE_FEED, RETURN, DOLLAR, STAR, ZERO] = [0x0a, 0x0d, 0x24, 0x2a, 0x30];
const JSON_START = /^[ \t]*[[{]/;
const INVALID_RESP = text("It is not valid RESP: “*” must count the words, and “$” the bytes of each.");

/** The words keep their whole page of the file in memory. */
type CommandListener = (words: ByteString[], line: number) => void;

export interface CommandFileFacts {
  /** The size of the file. */
  readonly bytes: number;
  /** The first command outside RESP whose line is not UTF-8. */
  readonly nonUtf8Line: number | undefined;
  /** The first line in which a space seems to divide one value. */
  readonly splitValueLine: number | undefined;
  /** The first line with a CR that is taken for a space, as in redis-cli, although it may be meant as a line end. */
  readonly bareReturnLine: number | undefined;
}

/** Reads lines and RESP in any mix, as the server does for `redis-cli --pipe`. */
export async function readCommands(
  input: ImportInput,
  signal: AbortSignal,
  onCommand: CommandListener,
  afterBatch?: () => Promise<void>,
): Promise<CommandFileFacts> {
  let batched = 0;
  const reader = new CommandReader(input, (words, line) => {
    batched += words.length;
    onCommand(words, line);
  });
  let bytes = 0;
  for await (const chunk of input.readChunks(signal)) {
    bytes += chunk.length;
    for (let at = 0; at < chunk.length; at += PAGE_BYTES) {
      reader.push(chunk.subarray(at, at + PAGE_BYTES));
      if (batched < BATCH_WORDS && at + PAGE_BYTES < chunk.length) continue;
      batched = 0;
      await afterBatch?.();
    }
  }
  reader.end();
  const { nonUtf8Line, splitValueLine, bareReturnLine } = reader;
  return { bytes, nonUtf8Line, splitValueLine, bareReturnLine };
}

/** Whether a CR outside quotes has text after it. It would divide a value, or turn the next command into values. */
function hasBareReturn(line: ByteString, words: readonly ByteString[]): boolean {
  const first = line.indexOf("\r");
  if (first < 0 || first === line.length - 1) return false;
  if (!words.length) return line.trim().includes("\r");
  const spans = listSpans(line);
  return spans.some(({ start }, at) => at > 0 && line.slice(spans[at - 1]?.end, start).includes("\r"));
}

/** The UTF-8 of what other programs put around a value with spaces, but redis-cli takes for text. */
const ENCLOSURES = ["“”", "„“", "‘’", "«»", "「」", "``", "[]", "{}"].map((pair) =>
  [...pair].map((sign) => Buffer.from(sign).toString("latin1")),
);
/** How far the end of such a value is searched. */
const MAX_SPLIT_WORDS = 100;
const FIRST_BYTES = new Set(ENCLOSURES.map(([opening = ""]) => opening.charCodeAt(0)));

/** Whether a word is only the beginning of a value, as in `“Ada Lovelace”`, `[1, 2]` or `Ada\ Lovelace`. */
function beginsSplitValue(words: readonly ByteString[], at: number): boolean {
  const word = words[at] as string;
  if (word.endsWith("\\")) return at < words.length - 1;
  if (!FIRST_BYTES.has(word.charCodeAt(0))) return false;
  const [opening = "", closing = ""] = ENCLOSURES.find(([one = ""]) => word.startsWith(one)) ?? [];
  if (word.includes(closing, opening.length)) return false;
  return words.slice(at + 1, at + MAX_SPLIT_WORDS).some((later) => later.endsWith(closing));
}

/** Whether such a word is written without quotes, which would show that it is meant. */
function hasSplitValue(line: ByteString, words: readonly ByteString[]): boolean {
  const at = words.findIndex((_, index) => beginsSplitValue(words, index));
  const span = at < 0 ? undefined : listSpans(line)[at];
  return span !== undefined && span.end - span.start === words[at]?.length;
}

function listSpans(line: ByteString): readonly LineSpan[] {
  const spans: LineSpan[] = [];
  splitLine(line, spans);
  return spans;
}

/** A command in RESP whose words have not all arrived. */
interface OpenCommand {
  readonly line: number;
  readonly words: ByteString[];
  readonly length: number;
  /** 2 if its first line ends with CRLF. Accepting any line end would hide a length that is wrong by one. */
  readonly endBytes: number;
  bytes: number;
}

class CommandReader {
  nonUtf8Line: number | undefined;
  splitValueLine: number | undefined;
  bareReturnLine: number | undefined;
  private isPageUtf8 = true;
  /** Begins with the `used` bytes that are not parsed yet. */
  private buffer = Buffer.allocUnsafeSlow(2 * PAGE_BYTES);
  private used = 0;
  /** The value of `used` that completes a word in RESP, so that a long one is converted only once. */
  private needed = 0;
  private line = 1;
  /** The last byte of the first line end; 0 before it. */
  private separator = 0;
  private open: OpenCommand | undefined;

  constructor(
    private readonly input: ImportInput,
    private readonly onCommand: CommandListener,
  ) {}

  push(page: Buffer): void {
    this.append(page);
    if (this.separator && this.used >= this.needed && page.includes(this.separator)) this.read();
    this.assertSize(this.used);
  }

  end(): void {
    this.separator ||= LINE_FEED;
    // The last line end may be missing, but must not complete a word that is cut off.
    this.append(this.open?.endBytes === 2 ? Buffer.of(RETURN, LINE_FEED) : Buffer.of(this.separator));
    if (!this.open || this.used === this.needed) this.read();
    if (this.open) throw this.refuse(text("The file ends inside this command."));
  }

  private append(page: Buffer): void {
    const { buffer, used } = this;
    if (used + page.length > buffer.length) {
      this.buffer = Buffer.allocUnsafeSlow(MAX_COMMAND_BYTES + PAGE_BYTES);
      buffer.copy(this.buffer, 0, 0, used);
    }
    this.used += page.copy(this.buffer, used);
    this.separator ||=
      /\n|\r[^\r\n]/.exec(this.buffer.toString("latin1", Math.max(0, used - 1), this.used))?.[0].charCodeAt(0) ?? 0;
  }

  private read(): void {
    const source = this.buffer.toString("latin1", 0, this.used);
    this.isPageUtf8 = isUtf8(this.buffer.subarray(0, this.used));
    let at = 0;
    this.needed = 0;
    while (at < this.used) {
      const next = this.open
        ? this.readWord(this.open, source, at)
        : this.buffer[at] === STAR
          ? this.beginCommand(at)
          : this.readLine(source, at);
      if (next < 0) break;
      at = next;
    }
    this.buffer.copyWithin(0, at, this.used);
    this.used -= at;
  }

  /** Like the next two methods, returns where the rest begins, or -1 if it needs more bytes. */
  private readLine(source: ByteString, start: number): number {
    const end = this.findLineEnd(source, start);
    if (end < 0) return -1;
    const content = source.slice(start, end);
    this.assertSize(end - start);
    if (this.separator === RETURN && content.includes("\n"))
      throw this.refuse(text("The file mixes CR and LF as line ends."));
    if (JSON_START.test(content))
      throw this.refuse(text("It is JSON, but the file is no export of Cluster Observer. Other files need commands."));
    const words = COMMENT.test(content) ? [] : splitLine(content);
    if (!Array.isArray(words)) {
      const column = this.buffer.toString("utf8", start, start + words.start).length + 1;
      throw this.refuse(text("Column {0}: {1}", `${column}`, words.why));
    }
    if (!this.bareReturnLine && hasBareReturn(content, words)) this.bareReturnLine = this.line;
    if (words.length > 0 && !this.isPageUtf8 && !isUtf8(this.buffer.subarray(start, end)))
      this.nonUtf8Line ??= this.line;
    if (!this.splitValueLine && hasSplitValue(content, words)) this.splitValueLine = this.line;
    if (words.length > 0) this.onCommand(words, this.line);
    this.line++;
    return end + 1;
  }

  private beginCommand(start: number): number {
    const next = this.skipShortLine(start);
    if (next < 0) return -1;
    const endBytes = this.buffer[next - 2] === RETURN ? 2 : 1;
    const length = this.parseLength(start + 1, next - endBytes);
    if (length > MAX_WORDS) throw this.refuse(TOO_MANY_WORDS);
    if (length > 0) this.open = { line: this.line, words: [], length, endBytes, bytes: 0 };
    this.line++;
    return next;
  }

  private readWord(open: OpenCommand, source: ByteString, header: number): number {
    const start = this.skipShortLine(header);
    if (start < 0) return -1;
    if (this.buffer[header] !== DOLLAR) throw this.refuse(INVALID_RESP);
    const end = start + this.parseLength(header + 1, start - open.endBytes);
    const next = end + open.endBytes;
    this.assertSize(open.bytes + next - header);
    if (next > this.used) {
      this.needed = next - header;
      return -1;
    }
    if (this.buffer[next - 1] !== this.separator || (open.endBytes === 2 && this.buffer[end] !== RETURN))
      throw this.refuse(INVALID_RESP);
    this.line++;
    for (let at = start; at < next; at = end - at < 16 ? this.skipShortLine(at) : this.findLineEnd(source, at) + 1)
      this.line++;
    open.bytes += next - header;
    if (open.words.push(source.slice(start, end)) === open.length) {
      this.open = undefined;
      this.onCommand(open.words, open.line);
    }
    return next;
  }

  private findLineEnd(source: ByteString, start: number): number {
    return source.indexOf(this.separator === RETURN ? "\r" : "\n", start);
  }

  /** Where the next line begins, or -1. For a few bytes, a loop is faster than `indexOf`. */
  private skipShortLine(start: number): number {
    const { buffer, used, separator } = this;
    for (let at = start; at < used; at++) if (buffer[at] === separator) return at + 1;
    return -1;
  }

  private parseLength(start: number, end: number): number {
    if (end <= start) throw this.refuse(INVALID_RESP);
    let length = 0;
    for (let at = start; at < end; at++) {
      const digit = (this.buffer[at] as number) - ZERO;
      if (digit < 0 || digit > 9) throw this.refuse(INVALID_RESP);
      length = 10 * length + digit;
    }
    return length;
  }

  private assertSize(bytes: number): void {
    if (bytes > MAX_COMMAND_BYTES)
      throw this.refuse(text("The command is longer than {0}. Split it into several.", size(MAX_COMMAND_BYTES)));
  }

  private refuse(why: Text) {
    return badLine(this.input, this.open?.line ?? this.line, why);
  }
}
