import { isUtf8 } from "node:buffer";
import { isConnectJson, mayBeCutJson } from "../../kit/decoded-value";
import { SpecialBytes } from "./special-bytes";

/** Shorter parts, and those of smaller blocks, are not worth a call into WebAssembly. */
const MIN_MARKED = { part: 48, block: 1024 } as const;

/** Recognizes the keys, values and headers in a block of records whose decoding shows no more than their bytes. */
export class PlainText {
  private bytes: Uint8Array = new Uint8Array();
  private readonly special = new SpecialBytes();
  /** undefined until a part needs the marks */
  private isMarked: boolean | undefined;

  reset(bytes: Uint8Array): void {
    this.bytes = bytes;
    this.isMarked = bytes.length < MIN_MARKED.block ? false : undefined;
  }

  /** Whether the bytes are text without control characters, `\u…` escapes or an embedded schema. */
  test(start: number, end: number): boolean {
    const { bytes } = this;
    if (end <= start) return true;
    if (bytes[start] === 0) return false;
    if (end - start >= MIN_MARKED.part) this.isMarked ??= this.special.mark(bytes);
    let bits = 0;
    for (let at = this.isMarked ? this.special.find(start, end) : start; at < end; at++) {
      const byte = bytes[at] as number;
      if (byte < 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09) return false;
      if (byte === 0x5c && bytes[at + 1] === 0x75) return false;
      bits |= byte;
      if (this.isMarked && byte < 0x80) at = this.special.find(at + 1, end) - 1;
    }
    if (isConnectJsonAt(bytes, start, end) || mayBeCutJson(bytes, start, end)) return false;
    return bits < 0x80 || isUtf8(bytes.subarray(start, end));
  }
}

/** JSON of Kafka Connect (`{"schema":…`) must be decoded, since its times and decimals are written as other numbers. */
export function isConnectJsonAt(bytes: Uint8Array, start: number, end: number): boolean {
  if (bytes[start] !== 0x7b) return false;
  const name = ((bytes[start + 2] as number) << 8) | (bytes[start + 3] as number);
  // "sc" and "pa"
  return (bytes[start + 1] !== 0x22 || name === 0x7363 || name === 0x7061) && isConnectJson(bytes.subarray(start, end));
}
