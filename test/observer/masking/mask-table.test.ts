import assert from "node:assert/strict";
import { openTable } from "../../../src/decoders/open-table";
import { bytesSource } from "../../../src/decoders/table";
import { openDirectory } from "../../../src/decoders/tables/directory";
import { compileMask } from "../../../src/features/masking/mask";
import { decodeEmbedded } from "../../../src/observer/masking/decode-embedded";
import { maskTable } from "../../../src/observer/masking/mask-table";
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

  it("withholds an encoded cell, and keeps the file's number format", async () => {
    const body = Buffer.from('{"card":"4111"}').toString("base64");
    const csv = Buffer.from(`id;total;body\n1;1.200,50;${body}\n2;950,00;none\n`);
    const stored = await openTable(bytesSource(csv), "orders.csv", NEVER);
    const table = maskTable(stored, compileMask({ mask: ["card"] }, decodeEmbedded));
    assert.deepEqual((await table.rows(0, 2, NEVER, [2])).rows, [["[withheld]"], ["none"]]);
    assert.equal(table.decimal, "comma");
  });
});
