import type { Text } from "../text";
import type { InputProblem } from "./edit";

/**
 * What an editor knows about the text of a records file, which holds drafts. It needs no session. `EditSource.validate`
 * also checks such a text against the server, if its target is the connection. `EditSource.import` sends it.
 */
export interface RecordsLanguage {
  /** Lists the entries, and tolerates mistakes. Returns undefined if the text is other data under such a file name. */
  outline(content: string): readonly OutlinedEntry[] | undefined;
  check(content: string): readonly InputProblem[];
  complete(request: CompletionRequest): Promise<readonly RecordCompletion[]>;
  /**
   * Returns the text with these drafts at its end. Throws a `Failure` if the text or a draft is invalid JSON.
   * @param content The text of the file, which is blank for a new file.
   * @param topic The topic of a new file, and of the drafts that name none.
   */
  addDrafts(content: string, drafts: readonly string[], topic: string): string;
}

export interface OutlinedEntry {
  readonly offset: number;
  readonly length: number;
  /** The number of records that the entry produces. */
  readonly repeat: number;
}

export interface CompletionRequest {
  readonly content: string;
  readonly offset: number;
  /** The topic that the text is sent to, if the text is a single draft. */
  readonly draftTopic?: string;
  /** The lookups that need a server. They are absent while no server may be asked. */
  readonly server?: {
    listTopics(typed: string): Promise<readonly string[]>;
    /** The content of the topic's `Template`. */
    readTemplate(topic: string): Promise<string>;
  };
}

export interface RecordCompletion {
  readonly label: string;
  readonly help?: Text;
  /** The text that replaces the range from `start` to `end`, in the snippet syntax of VS Code. */
  readonly snippet: string;
  readonly start: number;
  readonly end: number;
}
