import type { Text } from "../text";
import type { SchemaText, ValueSource } from "./decoding";
import type { ReadSource } from "./read-source";

/** A bounded part of a value, a file or a generated document. */
export interface DocumentPart {
  readonly bytes: Uint8Array;
  /** where these bytes begin in the whole document; absent: at 0 */
  readonly begin?: number;
  /** bytes of the whole document; absent where unknown */
  readonly total?: number;
  /** `part` of the addresses before and after this one; "" is the beginning */
  readonly previous?: string;
  readonly next?: string;
  /** `part` of the last piece, where it can be read at once */
  readonly last?: string;
  /** what this part leaves out: "Bytes 1 to 1,048,576 of 3,145,745" */
  readonly notice?: Text;
  /** a defect of the value that a generated document describes, which the editor shows above it */
  readonly warning?: Text;
  /** why some content is in no part of the document; a search reports it as a gap */
  readonly omitted?: Text;
  /** the language of a text that we generated ("json"); absent for raw content */
  readonly language?: string;
  /** true: some members of this collection are shown as bytes or escaped JSON; request the range with `decoded` to decode them */
  readonly decodable?: boolean;
  /** For display: by name, the JSON that a decoded document has for each binary field of a hash that can be saved. */
  readonly decodedFields?: ReadonlyMap<string, string>;
  /** true: a collection that `Session.entries` can list */
  readonly hasEntries?: boolean;
  /** For display: the `CollectionType` of such a collection. */
  readonly collectionType?: string;
  /** true: the document describes a binary value, whose bytes `Session.readValue` returns */
  readonly hasBinaryValue?: boolean;
  /** milliseconds since 1970 */
  readonly modified?: number;
  /** true: the value is complete, and `edits.write` accepts it */
  readonly writable?: boolean;
  /** true: `edits.write` changes only the fields that differ from `loaded`, and accepts changes of others meanwhile */
  readonly savesByField?: boolean;
  /**
   * Tells the value from an equal one that may take its address, as in a list that shifts. `edits.write` gets it as the
   * `part` of the address, and rejects with "changed" if it no longer holds.
   */
  readonly anchor?: string;
  /** true: the value is null, not merely empty */
  readonly isNull?: boolean;
  /** for the raw bytes of a value: the context that `Session.decoder` needs */
  readonly source?: ValueSource;
  /** the schemas that the values in this document were decoded with */
  readonly schemas?: readonly SchemaText[];
  /** the field that the connection lacks to decode some of the values */
  readonly lacks?: string;
  /** For display: the facts in the line above the document. Absent: those of its row. */
  readonly facts?: readonly Text[];
  /** For display: what another read leaves at the server. Absent: the editor does not follow it by itself. */
  readonly rereading?: "noTrace" | "trace";
  /** For display: changes with the content. `Session.status` returns the current one. */
  readonly revision?: string;
  readonly origin?: ReadSource;
}

/** What a server tells about a document without sending its content. */
export type DocumentStatus = Pick<DocumentPart, "revision" | "facts">;
