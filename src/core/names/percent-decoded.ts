/** Decodes percent escapes. Text with an invalid escape was evidently not encoded, and is returned unchanged. */
export function percentDecoded(input: string): string {
  try {
    return decodeURIComponent(input);
  } catch {
    return input;
  }
}
