// A list of topics or queues. Its rows have no details, since a click opens their own pages.
import type { Address } from "../../../../core/address";
import { LIST_TAB, type TabTable } from "../../../../core/contract/place-page";
import { render, text } from "../../../../core/text";
import type { Column } from "../../../../webview/panel/protocol/table";
import type { PageTab } from "./select-tab";
import { createSystemTab, type SystemTabParts } from "./system-tab";

export const SHOW_IN_TREE = { id: "reveal", label: text("Show in Tree"), icon: "list-tree" };

interface ListTabParts extends Pick<SystemTabParts, "label" | "takenAt"> {
  readonly content: TabTable | undefined;
  open(address: Address): unknown;
  reveal(address: Address): unknown;
}

/** The figures stay beside the name. In a narrow panel, the problem gives way only to the first two. */
function arrangeColumns([name, problem, ...figures]: readonly Column[]): readonly Column[] {
  if (!name || !problem) return [];
  const last = { ...problem, minWidth: 240, grow: 4, essential: false, priority: 1 };
  return [{ ...name, grow: 4 }, ...figures.map((one, at) => (at === 1 ? { ...one, priority: 2 } : one)), last];
}

export function createListTab<S>(parts: ListTabParts): PageTab<S> {
  const tab = createSystemTab<S>({ ...parts, id: LIST_TAB, prefix: "" });
  return {
    ...tab,
    frame(reader, address) {
      const { columns, noRows } = tab.frame(reader, address);
      const actions = [{ ...SHOW_IN_TREE, label: render(SHOW_IN_TREE.label, reader) }];
      return { columns: arrangeColumns(columns), actions, noRows };
    },
    async table(snapshot, view) {
      const table = await tab.table(snapshot, view);
      return { ...table, rows: table.rows.map((row) => ({ ...row, link: "open", actions: [SHOW_IN_TREE.id] })) };
    },
    details: () => undefined,
    async act(action, id) {
      const row = parts.content?.rows.find((one) => one.id === id);
      if (row) await (action === "open" && !row.hasNoPage ? parts.open : parts.reveal)(row.address);
    },
  };
}
