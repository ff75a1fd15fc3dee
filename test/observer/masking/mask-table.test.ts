import assert from "node:assert/strict";
import { openTable } from "../../../src/decoders/open-table";
import { bytesSource } from "../../../src/decoders/table";
import { compileMask } from "../../../src/features/masking/mask";
import { decodeEmbedded } from "../../../src/observer/masking/decode-embedded";
import { maskTable } from "../../../src/observer/masking/mask-table";
import { NEVER } from "../../support/session";

describe("a masked table", () => {
  it("withholds an encoded cell, and keeps the file's number format", async () => {
    const body = Buffer.from('{"card":"4111"}').toString("base64");
    const csv = Buffer.from(`id;total;body\n1;1.200,50;${body}\n2;950,00;none\n`);
    const stored = await openTable(bytesSource(csv), "orders.csv", NEVER);
    const table = maskTable(stored, compileMask({ mask: ["card"] }, decodeEmbedded));
    assert.deepEqual((await table.rows(0, 2, NEVER, [2])).rows, [["[withheld]"], ["none"]]);
    assert.equal(table.decimal, "comma");
  });
});
