// Escapes that JSON allows, but `JSON.stringify` does not write.

/** Writes each UTF-16 code unit of a text as `\uXXXX`, with digits in lower case. */
export const escapeUnits = (text: string): string =>
  text.replace(/[\s\S]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** A JSON string for a file that is opened in an editor, which takes U+2028 and U+2029 for line breaks and offers to remove them. */
export const quoteForEditor = (text: string): string => JSON.stringify(text).replace(/[\u2028\u2029]/g, escapeUnits);
