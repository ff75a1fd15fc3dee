// The input of coverage.test.ts, which expects these line numbers.
export function nameSign(value: number): string {
  if (value < 0) {
    return "negative";
  }
  return "positive";
}
