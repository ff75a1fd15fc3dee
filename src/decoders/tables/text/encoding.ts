import { isUtf8 } from "node:buffer";
import type { TableRemark } from "../../../core/contract/search";
import { text } from "../../../core/text";
import { readAs } from "../../../core/wording/advice";
import { decodeHead, detectWideEncoding } from "../../file-kind";
import type { TextOptions } from "../../table";
import { formatStep, optionValues } from "../../text-options";

/** The encodings that may be guessed: `TextDecoder`'s labels by the library's names. */
const CANDIDATES = new Map([
  ...["gb18030", "big5", "euc-jp", "iso-8859-2", "koi8-r"].map((name) => [name, name] as const),
  ...[0, 1, 2, 3, 4, 5, 6, 7, 8].map((page) => [`windows-125${page}`, `windows-125${page}`] as const),
  ["cp874", "windows-874"],
  ["cp932", "shift_jis"],
  ["cp949", "euc-kr"],
]);

/** The most common code page wins with this share of the best confidence, since a short file gives little evidence. */
const NEAR_TIE = 0.95;
const USUAL = "windows-1252";

/**
 * The encoding of a file that begins with this sample, if it is one of Unicode's. UTF-8 may have a few damaged cells,
 * which are reported: a guess would spoil all others.
 * @param isCut True if the sample may end within a character.
 */
export function findUnicodeEncoding(sample: Uint8Array, isCut: boolean): string | undefined {
  const wide = detectWideEncoding(decodeHead(sample));
  if (wide || isUtf8(sample)) return wide ?? "utf-8";
  const decoded = new TextDecoder("utf-8", { ignoreBOM: true }).decode(sample, { stream: isCut });
  const count = (characters: RegExp) => decoded.match(characters)?.length ?? 0;
  return decoded.startsWith("\ufeff") || count(/[\x80-\ufffc]/g) >= 2 * count(/\ufffd/g) ? "utf-8" : undefined;
}

/** Guesses the encoding of text that is not Unicode. Without an answer it is UTF-8, whose invalid bytes are reported. */
export async function guessEncoding(sample: Uint8Array): Promise<string> {
  const { detectAll } = await import("jschardet");
  const ranked = detectAll(sample, { detectEncodings: [...CANDIDATES.keys()] });
  const tied = ranked.filter(({ confidence }) => confidence >= NEAR_TIE * (ranked[0]?.confidence ?? 0));
  const names = tied.map(({ encoding }) => encoding?.toLowerCase() ?? "");
  return names.includes(USUAL) ? USUAL : (CANDIDATES.get(names[0] ?? "") ?? "utf-8");
}

/** Names the encoding of a file if it is a guess. */
export function listEncodingRemarks(
  format: string,
  chosen: TextOptions,
  { encoding, letters }: { readonly encoding: string; readonly letters: ReadonlySet<number> },
): readonly TableRemark[] {
  if (chosen.encoding !== undefined || encoding.startsWith("utf-")) return [];
  const remark = text(
    "The text is not Unicode, so the encoding {0} was assumed. If letters look wrong, {1} with the right encoding.",
    encoding,
    readAs(formatStep(format, { ...optionValues(chosen), encoding: "…" })),
  );
  return [{ text: remark, assumedEncoding: encoding, letters }];
}
