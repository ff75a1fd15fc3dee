import assert from "node:assert/strict";
import { formatUuid, listUuidEncodings, parseUuid, UUID_ORDERS } from "../../../src/core/binary/uuid";

const ID = "00112233-4455-6677-8899-aabbccddeeff";
const hex = (bytes: Uint8Array | undefined) => bytes && Buffer.from(bytes).toString("hex");

describe("UUIDs", () => {
  it("are stored in the three orders of MongoDB's specification", () => {
    const stored = listUuidEncodings(ID);
    assert.deepEqual(stored.map(hex), [
      "00112233445566778899aabbccddeeff",
      "33221100554477668899aabbccddeeff",
      "7766554433221100ffeeddccbbaa9988",
    ]);
    assert.deepEqual(
      stored.map((bytes, at) => formatUuid(bytes, UUID_ORDERS[at])),
      [ID, ID, ID],
    );
  });

  it("are read as programs log them, and nothing else is", () => {
    const digits = ID.replaceAll("-", "");
    for (const text of [ID.toUpperCase(), digits, `{${ID}}`, `urn:uuid:${ID}`])
      assert.equal(hex(parseUuid(text)), digits, text);
    for (const text of ["", ID.slice(1), `${ID}0`, `{${ID}`, `${ID}}`, ID.replace("-", ""), ID.replace("0", "g")])
      assert.deepEqual(listUuidEncodings(text), [], text);
  });
});
