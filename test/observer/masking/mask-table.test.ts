import assert from "node:assert/strict";
import { openTable } from "../../../src/decoders/open-table";
import { bytesSource } from "../../../src/decoders/table";
import { openDirectory } from "../../../src/decoders/tables/directory";
import { Counter } from "../../../src/features/count/counter";
import { compileMask } from "../../../src/features/masking/mask";
import { decodeEmbedded } from "../../../src/observer/masking/decode-embedded";
import { maskTable } from "../../../src/observer/masking/mask-table";
import { countRows } from "../../../src/tables/count/count-rows";
import { filesOf } from "../../decoders/tables/memory-files";
import { NEVER } from "../../support/session";

describe("a masked table", () => {
  it("masks all parts of a directory by the header of the first", async () => {
    const files = filesOf({ "part-0.csv": "id,card\n1,CANARY\n", "part-1.csv": "2,CANARY\n3,CANARY\n" });
    const table = maskTable(
      await openDirectory(files, "/data", NEVER),
      compileMask({ mask: ["card"] }, decodeEmbedded),
    );
    const { rows } = await table.rows(0, 9, NEVER);
    assert.doesNotMatch(JSON.stringify([table.columns, rows]), /CANARY/);
    assert.equal(rows.length, 3);
  });

  it("withholds a file without a header", async () => {
    const stored = await openTable(bytesSource(Buffer.from("2,CANARY\n3,CANARY\n")), "part-1.csv", NEVER);
    const table = maskTable(stored, compileMask({ mask: [] }, decodeEmbedded));
    await assert.rejects(table.rows(0, 9, NEVER), { code: "forbidden" });
  });

  it("is counted by its scan, except where a cell repeats a masked one", async () => {
    const lines = Array.from({ length: 30_000 }, (_, at) => (at === 20_000 ? "CANARY-7,CANARY-7" : `shipped,c${at}`));
    const stored = await openTable(bytesSource(Buffer.from(`status,card\n${lines.join("\n")}\n`)), "a.csv", NEVER);
    const table = maskTable(stored, compileMask({ mask: ["card"] }, decodeEmbedded));
    const { rows } = table;
    let masked = 0;
    table.rows = async (...range) => {
      const page = await rows(...range);
      masked += page.rows.length;
      return page;
    };
    const counter = new Counter({ by: ["status"] }, {});
    await countRows(table, counter, NEVER);
    const { groups } = await counter.groups.list(0, 9, NEVER);
    assert.match(groups.map(({ values, count }) => `${values} ${count}`).join(), /^shipped 29999,masked-[a-z]+ 1$/);
    assert.ok(masked < lines.length);
  });

  it("withholds an encoded cell, and keeps the file's number format", async () => {
    const body = Buffer.from('{"card":"4111"}').toString("base64");
    const csv = Buffer.from(`id;total;body\n1;1.200,50;${body}\n2;950,00;none\n`);
    const stored = await openTable(bytesSource(csv), "orders.csv", NEVER);
    const table = maskTable(stored, compileMask({ mask: ["card"] }, decodeEmbedded));
    assert.deepEqual((await table.rows(0, 2, NEVER, [2])).rows, [["[withheld]"], ["none"]]);
    assert.equal(table.decimal, "comma");
  });
});
