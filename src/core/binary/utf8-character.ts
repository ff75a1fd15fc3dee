import { isContinuation } from "../bytes";

/**
 * The position after the UTF-8 character whose first byte, at `at`, is beyond ASCII; -1 if it is invalid. For a few
 * such characters in a range, this is cheaper than a view and a call of `isUtf8`.
 */
export function skipUtf8Character(bytes: Uint8Array, at: number): number {
  const first = bytes[at] as number;
  const second = bytes[at + 1] as number;
  if (first < 0xc2 || first > 0xf4 || (second & 0xc0) !== 0x80) return -1;
  if (first < 0xe0) return at + 2;
  if (((bytes[at + 2] as number) & 0xc0) !== 0x80) return -1;
  // The second byte reveals overlong forms, surrogates, and code points beyond U+10FFFF.
  if (first < 0xf0) return first === (second < 0xa0 ? 0xe0 : 0xed) ? -1 : at + 3;
  return first === (second < 0x90 ? 0xf0 : 0xf4) || ((bytes[at + 3] as number) & 0xc0) !== 0x80 ? -1 : at + 4;
}

/** The length of UTF-8 bytes without an incomplete last character. */
export function withoutCutCharacter(bytes: Uint8Array): number {
  let lead = bytes.length - 1;
  while (lead > 0 && lead > bytes.length - 4 && isContinuation(bytes[lead])) lead--;
  const byte = bytes[lead] ?? 0;
  const length = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : byte >= 0xc0 ? 2 : 1;
  return lead > 0 && lead + length > bytes.length ? lead : bytes.length;
}
