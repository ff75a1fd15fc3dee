import type { Gap } from "../../../core/contract/coverage";
import type { Node, Session } from "../../../core/contract/system";
import type { Content } from "./items";

export type SearchedSession = Pick<Session, "children" | "find" | "read" | "decoder">;

/** bytes that are read at once */
export const PART_BYTES = 1024 * 1024;

/** What is read, and for which kind of search. */
export interface Reading {
  readonly session: SearchedSession;
  readonly node: Pick<Node, "address" | "size" | "modified" | "tabular">;
  /** true: only text is searched for, which a part can match without the rest of its value */
  readonly isTextSearch: boolean;
}

/** Reads one part. After it has rejected, it can be called again. */
export type ReadPart = (signal: AbortSignal) => Promise<Part>;

export interface Part {
  readonly contents: readonly Content[];
  /** bytes that were read */
  readonly bytes: number;
  /** its address in the document, if it is a later part of it */
  readonly at?: string;
  /** if the contents are the rows of a table: the index of the first */
  readonly firstRow?: number;
  readonly gaps?: readonly Gap[];
  /** absent at the end */
  readonly next?: ReadPart;
  /** bytes that `next` needs in memory, if it is more than a part */
  readonly nextSize?: number;
}
