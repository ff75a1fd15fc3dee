import type { ImportInput } from "../../../core/contract/transfer";
import { size, type Text, text } from "../../../core/text";
import { badLine } from "../../kit/transfer/lines";
import { type ByteString, MAX_WORDS, splitLine, TOO_MANY_WORDS } from "./split-line";

/** A command is in memory several times: as it was read, as words, and as a request. */
const MAX_COMMAND_BYTES = 32 * 1024 * 1024;
const [RETURN, DOLLAR, STAR, ZERO] = [0x0d, 0x24, 0x2a, 0x30];
/** redis-cli has no comments, but people write them, since it only prints an error. */
const COMMENT = /^[ \t]*(?:#|\/\/|--)/;
const JSON_START = /^[ \t]*[[{]/;

/** A command in RESP whose words have not all arrived. */
interface OpenCommand {
  readonly line: number;
  readonly words: ByteString[];
  readonly length: number;
  /** That of its first line. Accepting any would hide a length that is wrong by one. */
  readonly lineEnd: string;
  bytes: number;
}

/** Reads lines and RESP in any mix, as the server does for `redis-cli --pipe`. */
export class CommandReader {
  private rest: ByteString = "";
  /** The length of `rest` that completes a word in RESP, so that a long one is joined only once. */
  private needed = 0;
  private line = 1;
  private separator: string | undefined;
  private open: OpenCommand | undefined;

  /** @param onCommand gets words that keep their whole chunk in memory */
  constructor(
    private readonly input: Pick<ImportInput, "name">,
    private readonly onCommand: (words: ByteString[], line: number) => void,
  ) {}

  push(chunk: Buffer): void {
    const piece = chunk.toString("latin1");
    this.rest += piece;
    // The first line end decides, so that the size of the chunks makes no difference.
    if (!this.separator && /[\r\n]/.test(piece)) this.separator = findSeparator(this.rest);
    if (this.separator && this.rest.length >= this.needed && piece.includes(this.separator)) this.read(this.separator);
    this.assertSize(this.rest.length);
  }

  end(): void {
    // The last line end may be missing, but must not complete a word that is cut off.
    this.separator ??= findSeparator(this.rest) ?? "\n";
    const { separator } = this;
    this.rest += this.open?.lineEnd ?? separator;
    if (!this.open || this.rest.length === this.needed) this.read(separator);
    if (this.open) throw this.refuse(text("The file ends inside this command."));
  }

  private read(separator: string): void {
    const { rest } = this;
    let at = 0;
    this.needed = 0;
    for (let end = rest.indexOf(separator); end >= 0; end = rest.indexOf(separator, at)) {
      const next = this.open ? this.readWord(this.open, at, end, separator) : this.readLine(at, end, separator);
      if (next < 0) break;
      at = next;
    }
    this.rest = rest.slice(at);
  }

  private readLine(start: number, end: number, separator: string): number {
    const { rest, line } = this;
    if (rest.charCodeAt(start) === STAR) {
      const lineEnd = rest.charCodeAt(end - 1) === RETURN ? "\r\n" : separator;
      const length = parseLength(rest, start + 1, end + 1 - lineEnd.length);
      if (length < 0) throw this.refuse(INVALID_RESP);
      if (length > MAX_WORDS) throw this.refuse(TOO_MANY_WORDS);
      if (length > 0) this.open = { line, words: [], length, lineEnd, bytes: 0 };
    } else this.readInline(rest.slice(start, end));
    this.line++;
    return end + 1;
  }

  private readInline(content: ByteString): void {
    this.assertSize(content.length);
    if (this.separator === "\r" && content.includes("\n"))
      throw this.refuse(text("The file mixes CR and LF as line ends."));
    if (COMMENT.test(content)) return;
    if (JSON_START.test(content))
      throw this.refuse(text("It is JSON, but the file is no export of Cluster Observer. Other files need commands."));
    const words = splitLine(content);
    if (!Array.isArray(words)) {
      const column = Buffer.from(content.slice(0, words.start), "latin1").toString().length + 1;
      throw this.refuse(text("Column {0}: {1}", `${column}`, words.why));
    }
    if (words.length > 0) this.onCommand(words, this.line);
  }

  /** Returns where the word ends, or -1 if it is incomplete. */
  private readWord(open: OpenCommand, start: number, headerEnd: number, separator: string): number {
    const { rest } = this;
    const { lineEnd, words } = open;
    const length = parseLength(rest, start + 1, headerEnd + 1 - lineEnd.length);
    if (length < 0 || rest.charCodeAt(start) !== DOLLAR) throw this.refuse(INVALID_RESP);
    const end = headerEnd + 1 + length;
    const next = end + lineEnd.length;
    this.assertSize(open.bytes + next - start);
    if (next > rest.length) {
      this.needed = next - start;
      return -1;
    }
    if (!rest.startsWith(lineEnd, end)) throw this.refuse(INVALID_RESP);
    this.line++;
    for (let at = headerEnd; at < next - 1; at = rest.indexOf(separator, at + 1)) this.line++;
    open.bytes += next - start;
    if (words.push(rest.slice(headerEnd + 1, end)) === open.length) {
      this.open = undefined;
      this.onCommand(words, open.line);
    }
    return next;
  }

  private assertSize(bytes: number): void {
    if (bytes > MAX_COMMAND_BYTES)
      throw this.refuse(text("The command is longer than {0}. Split it into several.", size(MAX_COMMAND_BYTES)));
  }

  private refuse(why: Text) {
    return badLine(this.input, this.open?.line ?? this.line, why);
  }
}

const findSeparator = (source: ByteString): string | undefined => /\n|\r(?=[^\r\n])/.exec(source)?.[0];

const INVALID_RESP = text("It is not valid RESP: “*” must count the words, and “$” the bytes of each.");

/** -1 unless the range has only digits. */
function parseLength(source: ByteString, start: number, end: number): number {
  let length = 0;
  for (let at = start; at < end; at++) {
    const digit = source.charCodeAt(at) - ZERO;
    if (digit < 0 || digit > 9) return -1;
    length = 10 * length + digit;
  }
  return end > start ? length : -1;
}
