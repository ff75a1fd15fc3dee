import assert from "node:assert/strict";
import { PanelModel } from "../../../src/webview/panel/model";
import { clearPanelFilter, refreshPanel } from "../../../src/webview/panel/panel-commands";
import type { Choices, Frame, FromPanel } from "../../../src/webview/panel/protocol/messages";
import type { SearchChoices } from "../../../src/webview/panel/protocol/search";
import { EVERYTHING } from "../../../src/webview/panel/search/choices";
import { choices, frame } from "./example";

function open(chosen: Partial<Choices>, parts: Partial<Frame> = { filtering: "search" }) {
  const sent: FromPanel[] = [];
  const model = new PanelModel({ post: (message) => sent.push(message), keep: () => {} });
  model.receive({ type: "frame", frame: { ...frame, ...parts }, choices: { ...choices, ...chosen } });
  sent.length = 0;
  return { model, sent };
}

describe("the palette's commands in a page", () => {
  it("read a table or a search again, but restart no live search", () => {
    const pages = [open({}, {}), open({}), open({ search: { ...EVERYTHING, live: true } })];
    assert.deepEqual(
      pages.map(({ model, sent }) => `${refreshPanel(model)} ${sent.at(-1)?.type}`),
      ["true now", "true search", "false undefined"],
    );
  });

  it("clear the text and the facets of a table", () => {
    for (const chosen of [{ filter: "a" }, { facets: { state: ["stuck"] } }]) {
      const { model } = open(chosen, {});
      assert.deepEqual([clearPanelFilter(model), clearPanelFilter(model)], [true, false]);
    }
  });

  it("clear each part that narrows a search, and keep its order and columns", () => {
    const kept: SearchChoices = { ...EVERYTHING, order: "oldest", fields: ["value.total"] };
    const parts: Partial<SearchChoices>[] = [
      { text: "total > 1", isCondition: true },
      { conditions: ["total > 1"] },
      { key: "k" },
      { partitions: "0" },
      { from: { kind: "ago", ms: 1 } },
      { to: { kind: "offset", offset: "7" } },
    ];
    for (const part of parts) {
      const { model } = open({ search: { ...kept, ...part } });
      assert.deepEqual([clearPanelFilter(model), clearPanelFilter(model)], [true, false]);
      assert.deepEqual(model.state.choices.search, kept);
    }
  });

  it("leave a stopped profiler stopped", () => {
    const search = { ...EVERYTHING, text: "GET", live: true };
    const { model, sent } = open(
      { search, paused: true },
      { filtering: "search", search: { profiler: { summary: "", by: [] } } },
    );
    assert.deepEqual([refreshPanel(model), clearPanelFilter(model)], [false, true]);
    assert.ok(!sent.some((message) => message.type === "search" && message.query.live));
  });
});
