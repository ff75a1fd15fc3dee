const [SPACE, QUOTE, BACKSLASH, DELETE] = [0x20, 0x22, 0x5c, 0x7f];
/** Longer text is copied natively. For shorter text, that call costs more than a loop. */
const MAX_LOOPED_LENGTH = 64;

/** A growing buffer for JSON. Joining a string for each name and value would take most of the time of a search. */
export class JsonBytes {
  length = 0;
  private buffer: Buffer;

  constructor(capacity: number) {
    this.buffer = Buffer.allocUnsafe(capacity);
  }

  get bytes(): Buffer {
    return this.buffer.subarray(0, this.length);
  }

  addJson(json: string): void {
    const count = json.length;
    if (count <= MAX_LOOPED_LENGTH) {
      const buffer = this.reserve(count);
      let bits = 0;
      for (let at = 0, end = this.length; at < count; at++) {
        const code = json.charCodeAt(at);
        bits |= code;
        buffer[end++] = code;
      }
      if (bits <= DELETE) {
        this.length += count;
        return;
      }
    }
    this.length += this.reserve(Buffer.byteLength(json)).write(json, this.length);
  }

  /** Adds a range of bytes as a string. Those that are not UTF-8 are replaced. */
  addString(text: Buffer, from: number, to: number): void {
    const buffer = this.reserve(to - from + 2);
    let end = this.length;
    buffer[end++] = QUOTE;
    for (let at = from; at < to; at++) {
      const code = text[at] as number;
      if (code < SPACE || code > DELETE || code === QUOTE || code === BACKSLASH) {
        this.addJson(JSON.stringify(text.toString("utf8", from, to)));
        return;
      }
      buffer[end++] = code;
    }
    buffer[end++] = QUOTE;
    this.length = end;
  }

  addByte(byte: number): void {
    this.reserve(1)[this.length++] = byte;
  }

  private reserve(count: number): Buffer {
    if (this.length + count > this.buffer.length) this.buffer = Buffer.concat([this.buffer], 2 * this.length + count);
    return this.buffer;
  }
}
