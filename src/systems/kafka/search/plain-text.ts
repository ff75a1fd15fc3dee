import { skipUtf8Character } from "../../../core/binary/utf8-character";
import { classifyText, IN_RECORD, isPlain } from "../../../decoders/classify";
import { SpecialBytes } from "./special-bytes";

/** Shorter parts are not worth a call into WebAssembly. */
const MIN_MARKED_BYTES = 48;

/** Recognizes the keys, values and headers in a block of records whose decoding shows no more than their bytes. */
export class PlainText {
  private bytes: Uint8Array = new Uint8Array();
  private readonly special = new SpecialBytes();
  /** undefined until a part needs the marks */
  private isMarked: boolean | undefined;

  reset(bytes: Uint8Array): void {
    this.bytes = bytes;
    this.isMarked = undefined;
  }

  /** Whether the bytes are plain text or JSON, without control characters or `\u…` escapes. */
  test(start: number, end: number): boolean {
    const { bytes } = this;
    if (end <= start) return true;
    if (bytes[start] === 0) return false;
    if (end - start >= MIN_MARKED_BYTES) this.isMarked ??= this.special.mark(bytes);
    const { isMarked, special } = this;
    for (let at = isMarked ? special.find(start, end) : start; at < end;) {
      const byte = bytes[at] as number;
      if (byte >= 0x80) {
        at = skipUtf8Character(bytes, at);
        if (at < 0 || at > end) return false;
        if (at < end && (bytes[at] as number) >= 0x80) continue;
      } else {
        at++;
        if (byte < 0x20 ? byte !== 0x0a && byte !== 0x0d && byte !== 0x09 : byte === 0x7f) return false;
        if (byte === 0x5c && bytes[at] === 0x75) return false;
      }
      if (isMarked) at = special.find(at, end);
    }
    return isPlain(classifyText(bytes, start, end, IN_RECORD));
  }
}
