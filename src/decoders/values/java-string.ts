/**
 * Reads a serialized Java string, as Spring writes the names of keys: `ac ed 00 05 74 00 07 …`. Returns undefined for
 * other bytes.
 */
export function javaString(bytes: Uint8Array): string | undefined {
  if (bytes[0] !== 0xac || bytes[1] !== 0xed || bytes[2] !== 0 || bytes[3] !== 5 || bytes[4] !== 0x74) return undefined;
  if (bytes.length !== 7 + (bytes[5] ?? 0) * 256 + (bytes[6] ?? 0)) return undefined;
  return modifiedUtf8(bytes.subarray(7));
}

/** Decodes Java's modified UTF-8, in which NUL has two bytes, and a character beyond U+FFFF has six. */
export function modifiedUtf8(bytes: Uint8Array): string | undefined {
  let text = "";
  for (let at = 0; at < bytes.length;) {
    const first = bytes[at++] ?? 0;
    if (first < 0x80) {
      text += String.fromCharCode(first);
      continue;
    }
    const more = first >> 5 === 6 ? 1 : first >> 4 === 14 ? 2 : 0;
    let code = first & (more === 1 ? 0x1f : 0x0f);
    if (more === 0) return undefined;
    for (let left = more; left > 0; left--) {
      const byte = bytes[at++] ?? 0;
      if (byte >> 6 !== 2) return undefined;
      code = (code << 6) | (byte & 0x3f);
    }
    text += String.fromCharCode(code);
  }
  return text;
}
