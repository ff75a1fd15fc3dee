/** A part of a file that is read from front to back. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
  /** Its content, if planning has had to read it, as for the footer of an ORC stripe. */
  readonly bytes?: Uint8Array;
}

/** The ranges that a reader goes through side by side, such as the column chunks of a row group. */
export type Step = readonly ByteRange[];
/** The steps of a reader, in the order of the file. */
export type Steps = Iterable<Step> | AsyncIterable<Step>;
