import { isUtf8 } from "node:buffer";
import { decodeHead, detectWideEncoding } from "../../file-kind";

/**
 * Double-byte encodings, with the codes of their most frequent characters and the share that those must have. Most
 * text is valid in several of them, so the narrower ranges come first.
 */
const DOUBLE_BYTE = [
  { encoding: "shift_jis", frequent: /^([\x82\x83].|[\x88-\x98][\x80-\xfc])/, share: 0.4, minCharacters: 4 },
  { encoding: "euc-jp", frequent: /^[\xa4\xa5][\xa1-\xf6]/, share: 0.4, minCharacters: 8 },
  { encoding: "euc-kr", frequent: /^[\xb0-\xc8][\xa1-\xfe]/, share: 0.97, minCharacters: 16 },
  { encoding: "gb18030", frequent: /^[\xa1-\xa3\xb0-\xd7][\xa1-\xfe]/, share: 0.6, minCharacters: 1 },
  { encoding: "big5", frequent: /^[\xa1-\xc6]./, share: 0.9, minCharacters: 8 },
] as const;

/**
 * Detects the encoding from the start of a file. Without a plausible one it is UTF-8, whose invalid bytes are reported.
 * @param likely The encoding of another file of the same table.
 */
export function detectEncoding(sample: Uint8Array, likely = "utf-8"): string {
  const wide = detectWideEncoding(decodeHead(sample));
  if (wide) return wide;
  if (isUtf8(sample) || isMostlyUtf8(sample)) return "utf-8";
  if (!likely.startsWith("utf-") && isValid(sample, likely)) return likely;
  const bytes = Buffer.from(sample).toString("latin1");
  const pairs = [...new Set(bytes.match(/[\x80-\xff]./gs))];
  const found = DOUBLE_BYTE.find(
    ({ encoding, frequent, share, minCharacters }) =>
      pairs.length >= minCharacters &&
      pairs.filter((pair) => frequent.test(pair)).length >= pairs.length * share &&
      isValid(sample, encoding),
  );
  return found?.encoding ?? (isWestern(bytes) ? "windows-1252" : "utf-8");
}

/** Whether a sample is UTF-8 apart from a few damaged cells, or a character that is cut at its end. */
function isMostlyUtf8(sample: Uint8Array): boolean {
  const decoded = new TextDecoder("utf-8", { ignoreBOM: true }).decode(sample, { stream: true });
  const invalid = decoded.match(/\ufffd/g)?.length ?? 0;
  return decoded.startsWith("\ufeff") || (decoded.match(/[\x80-\ufffc]/g)?.length ?? 0) >= invalid * 2;
}

function isValid(sample: Uint8Array, encoding: string): boolean {
  try {
    new TextDecoder(encoding, { fatal: true }).decode(sample, { stream: true });
    return true;
  } catch {
    return false;
  }
}

/**
 * Whether text looks Western European, where accented letters stand between ASCII ones. Other code pages have runs of
 * them, or letters where this has symbols.
 */
function isWestern(bytes: string): boolean {
  const runs = bytes.match(/[\x80-\xff]+/g) ?? [];
  if (/[\x81\x8d\x8f\x90\x9d]|[a-z][\x82\x84\x87\x9f\xb1\xb3\xb9\xbf][a-z]|([\xa4-\xbf][@-~]){2}/.test(bytes))
    return false;
  return runs.filter(({ length }) => length > 2).length <= runs.length / 10;
}
