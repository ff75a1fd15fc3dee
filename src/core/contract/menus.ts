// What a system declares about the editor's commands and menus, so that the editor names no system.

import type { Address } from "../address";
import type { Text } from "../text";
import type { RecordsLanguage } from "./records-language";

/** A system's own commands and menu choices. Lists of rows name them by their kinds (`Node.kind`). */
export interface SystemMenus {
  /** The palette's commands for rows directly below a connection, by the last part of their names. */
  readonly fixedRows?: Readonly<Record<string, FixedRow>>;
  /**
   * The rows with more than ten commands, whose rare ones move to “More”. A key is a pattern for the start of a row's
   * `contextValue` after the system's ID. Its value has the commands that move besides the usual ones.
   */
  readonly crowded?: Readonly<Record<string, readonly string[]>>;
  /** The rows that have no button for their document, because a click opens a panel. */
  readonly withoutOpenButton?: readonly string[];
  /** The rows that offer “Decode As…” although their document is not their raw bytes. */
  readonly decodable?: readonly string[];
  /** The rows that offer “Compare With…” although they have neither a document nor rows of files. */
  readonly compared?: readonly string[];
  /** The rows that open the console, in addition to the connection's own row. */
  readonly console?: readonly string[];
}

interface FixedRow {
  /** The only segment of the row's path. */
  readonly segment: string;
  /** The field that a connection must set to have this row. */
  readonly needs?: string;
  /** The kind of the rows below it. The palette lists their edits only if a connection has the needed field. */
  readonly childKind?: string;
}

/** Declares where a system offers “Export…”, “Import…” and “Copy To…”. */
export interface TransferOffer {
  /** The kinds of rows that can be copied and exported. */
  readonly sources: readonly string[];
  /**
   * The kinds of rows that offer an import. They may include "connection", because an empty database has no row. The
   * list is absent if the items are files, which are only copied.
   */
  readonly importers?: readonly string[];
  /** True if items are appended to a log, so they replace nothing and can get new timestamps. */
  readonly areRecords?: boolean;
  /** Declares that items can be kept as drafts in a records file. `rows` are the kinds that offer “Save to File…”. */
  readonly recordsFiles?: { readonly rows: readonly string[]; loadLanguage(): Promise<RecordsLanguage> };
  readonly target: TransferTarget;
}

/** The place that items are written to. The user types it as for the system's first `GoTo`, unless it is a number. */
interface TransferTarget {
  readonly help: Text;
  readonly placeholder: string;
  /** The number of segments in the target's path. By default, any number is accepted. */
  readonly depth?: number;
  /** The choices for items that may come from several such places: each keeps its own, or all go to one. */
  readonly choices?: { readonly one: Text; readonly own: Text; readonly detail?: Text };
  /**
   * What the user may type. By default, that is the name of something that exists.
   * - `anyName`: the first write creates it.
   * - `number`: it is a database with a number instead of a name.
   */
  readonly accepts?: "anyName" | "number";
  /** Returns the text that a user would type for the target that contains a path. */
  format(path: Address["path"]): string;
}
