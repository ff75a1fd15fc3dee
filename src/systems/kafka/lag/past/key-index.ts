interface Entry<Value> {
  readonly key: string;
  readonly value: Value;
  /** The entry that was found after this one the last time. */
  next?: Entry<Value>;
}

/**
 * Finds values by bytes. A consumer commits its partitions in the same order each time, so the expected key is compared
 * first, which saves making a string of each.
 */
export class KeyIndex<Value> {
  private readonly entries = new Map<string, Entry<Value>>();
  private last?: Entry<Value>;

  /** @param key binary text */
  set(key: string, value: Value): void {
    this.entries.set(key, { key, value, next: undefined });
  }

  find(bytes: Buffer, start: number, end: number): Value | undefined {
    const expected = this.last?.next;
    const isExpected = expected && matches(expected.key, bytes, start, end);
    const entry = isExpected ? expected : this.entries.get(bytes.toString("latin1", start, end));
    if (!entry) return undefined;
    if (this.last) this.last.next = entry;
    this.last = entry;
    return entry.value;
  }
}

function matches(key: string, bytes: Buffer, start: number, end: number): boolean {
  if (key.length !== end - start) return false;
  for (let at = key.length - 1; at >= 0; at--) if (key.charCodeAt(at) !== bytes[start + at]) return false;
  return true;
}
