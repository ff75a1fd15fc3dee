/** Properties that depend on the server or the clock, and sentences, whose wording may change. Only their types are recorded. */
const VOLATILE = new Set([
  ...["takenAt", "ttlMs", "idleMs", "ms", "scanned", "cursor", "detail", "inputs", "heldForMs", "oldestAgeMs"],
  ...["why", "problem", "summary", "text", "rule", "message", "hint", "note"],
]);

/** A JSON replacer that gives the same result in each run. */
export function toStable(this: object, name: string, value: unknown): unknown {
  if (name === "evidence" && Array.isArray(value)) return [...new Set(value.map((sentence) => typeof sentence))];
  // Changes come in the order of the server's scan.
  if (name === "changes" && Array.isArray(value)) return value.toSorted((a, b) => a.kind.localeCompare(b.kind));
  // The rule of a finding is an ID, and that of a verdict a sentence.
  if (name === "rule" && "uris" in this) return value;
  return VOLATILE.has(name) && value !== undefined && value !== null ? typeof value : value;
}
