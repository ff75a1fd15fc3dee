// A server's table leaves out the extension's own commands, unless the user chooses the view with all.
import type { TabTable } from "../../../core/contract/place-page";
import { count, text } from "../../../core/text";
import type { FrameParts } from "../kind";
import type { TableWriter } from "../table-writer";

const ALL = "allCommands";

/** Undefined if the table has nothing to hide. */
export function listCommandViews({ rows }: TabTable, write: TableWriter): FrameParts["views"] {
  const own = rows.filter(({ isOwn }) => isOwn).length;
  if (!own) return undefined;
  return [
    { id: "otherClients", label: write.say(text("Without Cluster Observer ({0} hidden)", count(own))) },
    { id: ALL, label: write.say(text("All Clients")) },
  ];
}

export function hideOwnCommands(table: TabTable, view: string | undefined): TabTable {
  const rows = table.rows.filter(({ isOwn }) => view === ALL || !isOwn);
  if (rows.length === table.rows.length) return table;
  return { ...table, rows, empty: text("All of these commands came from Cluster Observer, and are hidden.") };
}
