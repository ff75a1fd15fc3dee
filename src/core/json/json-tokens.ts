/** A string, a number, a word or a punctuation mark of JSON, as it is written. */
export interface JsonToken {
  readonly text: string;
  /** Offset of its first character. */
  readonly at: number;
}

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]:,]|[^\s{}[\]:,"]+/gs;

/** Splits valid JSON into tokens. Unlike parsed values, they keep digits, escapes and repeated names. */
export const splitJson = (json: string): JsonToken[] =>
  Array.from(json.matchAll(TOKEN), ({ 0: text, index }) => ({ text, at: index }));

export const isOpening = (token: string): boolean => token === "{" || token === "[";

export const isClosing = (token: string): boolean => token === "}" || token === "]";
