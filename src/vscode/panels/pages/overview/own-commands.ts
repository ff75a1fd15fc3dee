// A server's table leaves out the extension's own commands, unless the user chooses the view with all.
import { getTable, type TabTable } from "../../../../core/contract/place-page";
import { count, text } from "../../../../core/text";
import type { FrameParts } from "../../frame/kind";
import { TableWriter } from "../../frame/table-writer";
import type { PageTab } from "../../frame/tabs/select-tab";
import { createSystemTab, type SystemTabParts } from "../../frame/tabs/system-tab";

const ALL = "allCommands";

export function createServerTab<S>(parts: SystemTabParts): PageTab<S> {
  const table = getTable(parts.content);
  const inView = (view?: string) =>
    createSystemTab<S>({ ...parts, content: parts.content && hideOwnCommands(table, view) });
  return {
    ...createSystemTab(parts),
    frame: (reader, address, snapshot, choices) => ({
      ...inView(choices?.view).frame(reader, address, snapshot, choices),
      views: listCommandViews(table, new TableWriter(reader)),
    }),
    table: (snapshot, view) => inView(view.choices.view).table(snapshot, view),
  };
}

/** Undefined if the table has nothing to hide. */
function listCommandViews({ rows }: TabTable, write: TableWriter): FrameParts["views"] {
  const own = rows.filter(({ isOwn }) => isOwn).length;
  if (!own) return undefined;
  return [
    { id: "otherClients", label: write.say(text("Without Cluster Observer ({0} hidden)", count(own))) },
    { id: ALL, label: write.say(text("All Clients")) },
  ];
}

function hideOwnCommands(table: TabTable, view: string | undefined): TabTable {
  const rows = table.rows.filter(({ isOwn }) => view === ALL || !isOwn);
  if (rows.length === table.rows.length) return table;
  return { ...table, rows, empty: text("All of these commands came from Cluster Observer, and are hidden.") };
}
