import type { Text } from "../../../../core/text";
import type { DocumentSource } from "../../edits/compose/source";
import type { FileRecord, Note } from "../lines";

/** The records of an input, whatever its format. Each pass gives the same ones. */
export interface RecordFile {
  /** true: we encode the values, so no serializer has applied the rules of their schema */
  readonly isEncoded: boolean;
  /** Set if the records are generated. The same seed generates them again, so it is part of a position to resume at. */
  readonly seed?: string;
  /** True if the user has typed tombstones. Unlike those of an export, they come without the records that they delete. */
  readonly hasTypedTombstones?: boolean;
  /** sentences for the plan, complete after the first pass */
  describe(): readonly Text[];
  /**
   * The content of a record is valid until the next page is read.
   * @param isChecked true: an earlier pass has found no bad line
   */
  read(signal: AbortSignal, isChecked: boolean): AsyncIterable<readonly (FileRecord | Note)[]>;
}

/** What a file needs if its records must be encoded. */
export interface FileContext {
  /** The topic that the user has chosen. Without one, each record goes to its own. */
  readonly target: DocumentSource | undefined;
  /** Tells which topics will be opened, so that they are read together. */
  lookAhead?(names: Iterable<string>): Promise<void>;
  openTopic(name: string): Promise<DocumentSource>;
  /** The `seed` of the import that this one continues. */
  readonly seed: string | undefined;
}
