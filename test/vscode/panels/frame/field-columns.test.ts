import assert from "node:assert/strict";
import { Decimal, type Decoded } from "../../../../src/core/values/decoded";
import { buildFieldCells, FieldColumns, listFields } from "../../../../src/vscode/panels/frame/field-columns";
import { KeptFields } from "../../../../src/vscode/panels/frame/kept-fields";
import { cellText, sortRows } from "../../../../src/webview/panel/lines";
import type { Fields } from "../../../../src/webview/panel/protocol/table";

const object = (members: Record<string, Decoded>) => new Map(Object.entries(members));
const row = (members: Record<string, Decoded>) => listFields(object(members));
const labels = ({ columns }: Fields) => columns.map(({ label }) => label);

describe("fields as columns", () => {
  it("are those that the values share, and the others are offered", () => {
    const device = object({ os: "ios" });
    const fields = new FieldColumns().select(
      [row({ id: 1, device }), row({ id: 2, device, rare: 1 }), listFields("text")],
      undefined,
    );
    assert.deepEqual(labels(fields), ["id", "device.os"]);
    assert.deepEqual(
      fields.offered.map(({ name }) => name),
      ["id", "device.os", "rare"],
    );
  });

  it("do not move when new rows have other fields or longer values", () => {
    const memory = new FieldColumns();
    const first = memory.select([row({ id: 1, city: "Oslo" })], undefined);
    assert.deepEqual(
      memory.select([row({ extra: 1, city: "Rio de Janeiro", id: 2 })], undefined).columns,
      first.columns,
    );
  });

  it("are the user's, also if that is none", () => {
    const rows = [row({ a: 1, b: 2 })];
    assert.deepEqual(labels(new FieldColumns().select(rows, ["b", "gone"])), ["b", "gone"]);
    assert.deepEqual(labels(new FieldColumns().select(rows, [])), []);
  });

  it("show numbers with all their digits, and sort them by value", () => {
    const values = [9_007_199_254_740_993n, new Decimal("12.50"), null, "-3.5", 9_007_199_254_740_992n, 12.25].map(
      (n) => row({ n }),
    );
    const fields = new FieldColumns().select(values, undefined);
    const rows = values.map((value, at) => ({ id: `${at}`, cells: buildFieldCells(value, fields) }));
    assert.deepEqual(
      sortRows(rows, { column: "field:n", descending: false }, "en").map(({ cells }) => cellText(cells["field:n"])),
      ["-3.5", "12.25", "12.50", "9007199254740992", "9007199254740993", "null"],
    );
  });

  it("show line breaks, and spaces at the ends of a text", () => {
    const value = row({ status: " paid\r\nin full " });
    const cells = buildFieldCells(value, new FieldColumns().select([value], undefined));
    assert.equal(cellText(cells["field:status"]), "␣paid↵in full␣");
  });

  it("end in a value that contains itself", () => {
    const loop = new Map<Decoded, Decoded>();
    loop.set("self", loop);
    assert.deepEqual(labels(new FieldColumns().select([listFields(loop)], undefined)), ["self.self.self"]);
  });

  it("are stored for each page until they are reset", async () => {
    const stored = new Map();
    const memento = {
      get: (key: string) => stored.get(key),
      update: async (key: string, value: unknown) => void stored.set(key, value),
    };
    await new KeptFields(memento, "orders").write(["city"]);
    await new KeptFields(memento, "plays").write(["show"]);
    await new KeptFields(memento, "plays").write(undefined);
    assert.deepEqual(
      ["orders", "plays"].map((page) => new KeptFields(memento, page).read()),
      [["city"], undefined],
    );
  });
});
