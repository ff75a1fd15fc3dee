import assert from "node:assert/strict";
import { child, root } from "../../../../../src/core/address";
import type { TabRow } from "../../../../../src/core/contract/place-page";
import { english, verbatim } from "../../../../../src/core/text";
import { createListTab } from "../../../../../src/vscode/panels/frame/tabs/list-tab";
import { type PageTab, selectTab, type TabbedKind } from "../../../../../src/vscode/panels/frame/tabs/select-tab";
import { createSystemTab } from "../../../../../src/vscode/panels/frame/tabs/system-tab";
import { choices } from "../../../../webview/panel/example";

const TOP = root("p", "c");
const reader = english();

describe("a page of tabs", () => {
  let calls: string[];
  beforeEach(() => {
    calls = [];
  });
  const createTab = (id: string): PageTab<number> => ({
    ...createSystemTab({ id, label: verbatim(id), listToolbar: () => [{ id: `add to ${id}`, label: "Add" }] }),
    act: async (action) => void calls.push(`${id}: ${action}`),
  });
  const page: TabbedKind<number> = {
    id: "queues",
    title: verbatim("Page"),
    subscribe: () => assert.fail(),
    listTabs: () => [
      { ...createTab("first"), edit: async () => true, actOnAll: async () => {}, readCell: async () => undefined },
      { ...createTab("second"), count: 1_200 },
      { ...createTab("optional"), isHidden: true },
    ],
    addHeading: (frame) => ({ ...frame, heading: { name: "Page", icon: "table", facts: [] } }),
    act: async (action) => void calls.push(`page: ${action}`),
  };
  const select = (tab: string) => selectTab(page, TOP, 0, tab);

  it("shows its first tab for an unknown one, and lists a hidden tab only while it is chosen", () => {
    const { all, selected } = select("removed").frame(reader, TOP).tabs ?? assert.fail();
    assert.deepEqual([selected, all.map(({ count }) => count)], ["first", [undefined, "1,200"]]);
    assert.equal(select("optional").frame(reader, TOP).tabs?.all.length, 3);
  });

  it("never lets one tab edit or read the rows of another", () => {
    for (const member of ["edit", "actOnAll", "readCell"] as const)
      assert.deepEqual([typeof select("first")[member], select("second")[member]], ["function", undefined]);
  });

  it("gives the chosen tab the actions of rows and of its toolbar, and keeps the others", async () => {
    const act = (action: string, row: string) => select("second").act(action, row, TOP, 0, reader);
    await act("delete", "a row");
    await act("add to second", "");
    await act("delete", "");
    assert.deepEqual(calls, ["second: delete", "second: add to second", "page: delete"]);
  });

  describe("with a list", () => {
    const createRow = (id: string, value: bigint | "unlimited"): TabRow => ({
      id,
      title: verbatim(id),
      address: child(TOP, id),
      cells: { name: { text: verbatim(id) }, size: { text: verbatim(`≤ ${value}`), value } },
    });
    const label = verbatim("List");
    const problem = { text: verbatim("offline"), severity: "warning" } as const;
    const rows = [createRow("a", "unlimited"), { ...createRow("b", 2n ** 63n), hasNoPage: true, problem }];
    const list = createListTab({
      label,
      takenAt: 1,
      content: {
        columns: [
          { id: "name", label, content: "text" },
          { id: "size", label },
        ],
        rows,
        missing: [],
      },
      open: ({ path }) => calls.push(`open ${path}`),
      reveal: ({ path }) => calls.push(`reveal ${path}`),
    });

    it("opens the page of a row, or shows it in the tree if it has none", async () => {
      const table = await list.table(0, { reader, connection: TOP, choices });
      for (const { id, link = "" } of table.rows) await list.act?.(link, id, TOP, 0, reader);
      assert.deepEqual(calls, ["open a", "reveal b"]);
    });

    it("exports each figure with its exact value and its text", async () => {
      const { header, lines } = await list.exported(0, ["b"]);
      assert.deepEqual(header, ["name", "size", "sizeText", "problem"]);
      assert.deepEqual(lines, [["b", "9223372036854775808", "≤ 9223372036854775808", "offline"]]);
    });
  });
});
