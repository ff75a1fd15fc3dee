/** Signs as Chinese keyboards, word processors and chat programs produce them. */

const FULL_WIDTH_SHIFT = 0xfee0;
const OTHER_SIGNS: Readonly<Record<string, string>> = {
  "。": ".",
  "、": ",",
  "【": "[",
  "】": "]",
  "《": "<",
  "》": ">",
  "−": "-",
};

/** Replaces full-width characters by ASCII. Positions do not change, so quoted text can be taken from the original. */
export const halfWidth = (input: string): string =>
  input.replace(
    /[\uff01-\uff5e。、【】《》−]/g,
    (sign) => OTHER_SIGNS[sign] ?? String.fromCharCode(sign.charCodeAt(0) - FULL_WIDTH_SHIFT),
  );

/**
 * The quotes that can close each other. Input methods alternate between left and right quotes, so either one may open
 * or close.
 */
const QUOTE_FAMILIES = ['"', "'", "“”„", "‘’‚", "＂", "＇", "「」", "『』", "«»"];

/** The characters that close a string; undefined if this character opens none. */
export const closingQuotes = (opening: string | undefined): string | undefined =>
  opening ? QUOTE_FAMILIES.find((family) => family.includes(opening)) : undefined;
