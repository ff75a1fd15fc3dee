/** Larger batches get new arrays, so that one huge page does not stay in memory. */
const MAX_BYTES = 8 * 1024 * 1024;

/**
 * Hands out the zeroed arrays of one batch. After `reset` they are invalid, and their memory serves the next batch.
 * The garbage collector frees typed arrays late: new ones for each batch raise the peak of a scan by 60 MB.
 */
export class Scratch {
  private memory = new ArrayBuffer(0);
  private used = 0;

  reset(): void {
    const needed = Math.min(this.used, MAX_BYTES);
    if (needed > this.memory.byteLength) this.memory = new ArrayBuffer(Math.min(2 * needed, MAX_BYTES));
    else new Uint8Array(this.memory, 0, needed).fill(0);
    this.used = 0;
  }

  int32(length: number): Int32Array {
    const offset = this.reserve(4 * length);
    return offset < 0 ? new Int32Array(length) : new Int32Array(this.memory, offset, length);
  }

  float64(length: number): Float64Array {
    const offset = this.reserve(8 * length);
    return offset < 0 ? new Float64Array(length) : new Float64Array(this.memory, offset, length);
  }

  uint8(length: number): Uint8Array {
    const offset = this.reserve(length);
    return offset < 0 ? new Uint8Array(length) : new Uint8Array(this.memory, offset, length);
  }

  /** The offset of the bytes; -1 if they do not fit yet. */
  private reserve(bytes: number): number {
    const offset = this.used;
    this.used += Math.ceil(bytes / 8) * 8;
    return this.used <= this.memory.byteLength ? offset : -1;
  }
}

/** Allocates arrays that outlive their batch. It is never reset, so each of its arrays is new. */
export const NEW_ARRAYS: Pick<Scratch, "int32" | "float64" | "uint8"> = new Scratch();

export type Arrays = typeof NEW_ARRAYS;
