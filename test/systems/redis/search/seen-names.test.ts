import assert from "node:assert/strict";
import { SeenNames } from "../../../../src/systems/redis/search/seen-names";
import { listEntryStarts } from "../../../../src/systems/redis/values/elements";
import { encodeReply } from "../../../../src/systems/redis/values/encoding";

describe("the names that a scan has returned", () => {
  it("are left out of later steps, unless their step has failed", () => {
    const seen = new SeenNames();
    const names = ["", "\0", "\0\0\0\0", ...Array.from({ length: 20_000 }, (_, id) => `{"id":${id}}`)];
    for (let from = 0; from < names.length; from += 1_000) {
      const value = encodeReply(names.slice(0, from + 1_000));
      const starts = listEntryStarts("set", value);
      seen.selectNew(value, starts);
      const step = seen.selectNew(value, starts);
      assert.deepEqual(step.starts, starts.slice(from));
      step.remember();
    }
  });
});
