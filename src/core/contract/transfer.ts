import type { Address } from "../address";
import type { Text } from "../text";
import type { Gap } from "./coverage";
import type { SearchHit } from "./search";

/** Reads items without loss, as the lines of an export. `EditSource.import` writes them. */
export interface ExportSource {
  /** Describes the trace that reading values leaves on the server. Returns undefined if there is none. */
  trace?(address: Address, signal: AbortSignal): Promise<Text | undefined>;
  /** Yields each item once, in pages of about a megabyte. Each server call has a deadline, but the export has none. */
  read(request: ExportRequest, signal: AbortSignal): AsyncIterable<ExportPage>;
}

export interface ExportRequest {
  /** The items to read, or the databases, prefixes, topics, partitions or collections that contain them. */
  readonly places: readonly Address[];
  /** If set, only the items of these hits in `places` are read. Records come in the order of their log. */
  readonly hits?: AsyncIterable<readonly SearchHit[]>;
  /**
   * True to write what a `RestoreSource` needs, such as a topic's offsets instead of its records. A place that does not
   * exist then counts as empty.
   */
  readonly isCheckpoint?: boolean;
  /** True to write each record as a draft, which names its topic and encodes to the same bytes. */
  readonly asDrafts?: boolean;
}

export interface ExportPage {
  /** With `asDrafts`, each line again, with fields even where those encode the same content to other bytes. */
  readonly editableDrafts?: readonly string[];
  /**
   * The lines of the export. Each element is a value for `JsonWriter`, a line that is already JSON, or the bytes of
   * many lines with their line breaks. A large item may take several lines, and a schema has one of its own.
   */
  readonly lines: readonly (object | string)[];
  /** The number of items that begin in this page. */
  readonly items: number;
  /** The total number of items, if it is known. It may be an estimate. */
  readonly of?: number;
  /** The gaps of this page, without those of earlier pages. */
  readonly gaps?: readonly Gap[];
}

/** What the first and the last line of an export say. */
export interface ExportSummary {
  readonly system: string;
  /** When the export began, in milliseconds since 1970. */
  readonly exportedAt: number;
  /** False if the export has gaps. */
  readonly complete: boolean;
  readonly gaps: readonly string[];
  /** The number of items that were exported. Somebody may have added or removed lines since. */
  readonly items: number;
  readonly isCheckpoint: boolean;
}

/** A piece of a file. Its bytes need not be UTF-8, and share their memory with its neighbors. */
export interface InputLine {
  /** The line number, counted from 1 as in an editor. A value that spans several lines has that of its first. */
  readonly number: number;
  readonly bytes: Buffer;
}

/**
 * A file that is read more than once, first to check it and then to import it. A later pass rejects with "changed"
 * before it yields anything that differs from the first. UTF-16 is converted, and a byte order mark is removed.
 */
export interface ImportInput {
  /** The name that messages use for the input. */
  readonly name: string;
  /** The CRC-32 of the content, if the input is a file. It ties a position to resume at to that file. */
  readonly checksum?: number;
  /** The summary, if the input is an export. Its presence proves that the file is not cut off. */
  readonly summary?: ExportSummary;
  /** Yields the lines that are not blank, without line breaks. It skips the first and the last line of an export. */
  readLines(signal: AbortSignal): AsyncIterable<readonly InputLine[]>;
  readChunks(signal: AbortSignal): AsyncIterable<Buffer>;
}

/** A way to read a file. `core/edits/import-formats.ts` describes each. */
export type ImportFormat = "export" | "commands" | "documents" | "kcat" | "lines" | "values" | "json" | "records";

export interface ImportOptions {
  /** The file's format, which must be one of the system's. By default, it is detected from the file's beginning. */
  readonly as?: ImportFormat;
  /** Receives the format in which a file without a `summary` is read, before any of its lines is refused. */
  readonly onFormat?: (format: ImportFormat) => void;
  /** True to replace existing items instead of skipping them. */
  readonly replace?: boolean;
  /** The source connection of a direct copy, which keeps expiry times. Without it, TTLs count from the import. */
  readonly copiedFrom?: Address;
  /** Where a stopped import continues, as its report says. Records need it, since they cannot be skipped by name. */
  readonly resumeAt?: string;
  /** Receives advice on continuing after a crash, before each write that the previous advice does not cover. */
  readonly onResumable?: (advice: Text) => void;
  /**
   * True to give records the time of the import instead of their own. With "expired", only those get it that are older
   * than the topic's retention.
   */
  readonly newTimestamps?: boolean | "expired";
  /** Runs before a record is refused for its timestamp, which `newTimestamps` would avoid. */
  readonly onRejectedTimestamp?: () => void;
  /** Marks the input as the text of a records file in an editor, which no command can read again. */
  readonly produce?: {
    /** The index of the only entry to send. Problems of the other entries are ignored. */
    readonly entry?: number;
  };
  /** Marks a replay. Records get new timestamps, and keep their partition only in the topic that they come from. */
  readonly sendAgain?: {
    /**
     * Sends each dead letter back to the topic that its headers name. "firstAttempt" also removes its retry and error
     * headers.
     */
    readonly returnsAs?: "unchanged" | "firstAttempt";
    readonly history?: SendHistory;
    /** True to leave out the records that `history` knows. */
    readonly skipsSent?: boolean;
  };
}

/** A record that is sent again, by its place in the source. */
export interface SourceRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: bigint;
  /** Its timestamp, which tells it from the record at that offset of a later topic with the same name. */
  readonly time?: number;
}

/** What was sent from one connection to another, or to itself. */
export interface SendHistory {
  /** When a record was last sent to a topic. It ignores `add`, so that all passes over a file agree. */
  findSent(record: SourceRecord, topic: string): number | undefined;
  /** Gets the records whose copies a topic has confirmed. */
  add(records: readonly SourceRecord[], topic: string): void;
}
