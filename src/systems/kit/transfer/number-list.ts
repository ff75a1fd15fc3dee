/** Address space that a list reserves. Only the part in use takes memory. */
const MAX_BYTES = 2 ** 31;
const FIRST_LENGTH = 1_024;

/**
 * A number for each item of a file, outside the heap. An array of a million numbers is copied whenever it grows, which
 * makes V8 enlarge its young generation by 100 MB.
 */
export class NumberList {
  private readonly buffer = new ArrayBuffer(0, { maxByteLength: MAX_BYTES });
  private readonly numbers: Float64Array | Int32Array | Uint8Array;

  constructor(kind: Float64ArrayConstructor | Int32ArrayConstructor | Uint8ArrayConstructor) {
    this.numbers = new kind(this.buffer);
  }

  /** 0 unless it was set. */
  get(index: number): number {
    return this.numbers[index] ?? 0;
  }

  set(index: number, value: number): void {
    const { numbers, buffer } = this;
    if (index >= numbers.length) buffer.resize(Math.max(FIRST_LENGTH, 2 * index) * numbers.BYTES_PER_ELEMENT);
    numbers[index] = value;
  }

  includes(value: number): boolean {
    return this.numbers.includes(value);
  }

  /** Frees the memory at once, and leaves the list empty. */
  release(): void {
    this.buffer.resize(0);
  }
}
