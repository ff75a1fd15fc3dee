import type { Text } from "../../../../core/text";
import type { FileRecord, Note } from "../lines";

/** The records of an input, whatever its format. Each pass gives the same ones. */
export interface RecordFile {
  /** true: we encode the values, so no serializer has applied the rules of their schema */
  readonly isEncoded: boolean;
  /** sentences for the plan, complete after the first pass */
  describe(): readonly Text[];
  /**
   * The content of a record is valid until the next page is read.
   * @param isChecked true: an earlier pass has found no bad line
   */
  read(signal: AbortSignal, isChecked: boolean): AsyncIterable<readonly (FileRecord | Note)[]>;
}
