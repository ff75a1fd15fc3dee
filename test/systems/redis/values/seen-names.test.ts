import assert from "node:assert/strict";
import { encodeReply } from "../../../../src/systems/redis/client/resp";
import { listEntryStarts } from "../../../../src/systems/redis/values/entries";
import { SeenNames } from "../../../../src/systems/redis/values/seen-names";

describe("the names that a scan has returned", () => {
  it("are left out of later steps", () => {
    const seen = new SeenNames();
    const names = ["", "\0", "\0\0\0\0", ...Array.from({ length: 20_000 }, (_, id) => `{"id":${id}}`)];
    for (let from = 0; from < names.length; from += 1_000) {
      const value = encodeReply(names.slice(0, from + 1_000));
      const starts = listEntryStarts("set", value);
      assert.deepEqual(seen.addEntries({ type: "set", value, starts }), starts.slice(from));
    }
  });
});
