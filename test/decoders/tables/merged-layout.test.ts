import assert from "node:assert/strict";
import type { Table } from "../../../src/decoders/table";
import { MergedLayout } from "../../../src/decoders/tables/directory/merged-layout";
import type { Part } from "../../../src/decoders/tables/parts";

describe("the columns of a directory", () => {
  it("do not ask further files for their types, which a CSV file would have to detect", () => {
    const layout = new MergedLayout();
    const asked = new Set<string>();
    for (const path of ["a.csv", "b.csv", "c.csv"]) {
      const column = {
        name: "amount",
        get type() {
          asked.add(path);
          return "number";
        },
      };
      layout.bind(
        { format: ["csv"], columns: [column] } as unknown as Table,
        { path, keys: new Map() } as unknown as Part,
      );
    }
    assert.deepEqual([...asked], ["a.csv"]);
  });
});
