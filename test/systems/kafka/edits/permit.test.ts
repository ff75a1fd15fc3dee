import assert from "node:assert/strict";
import { assertAllowed } from "../../../../src/systems/kafka/allowed";
import { api } from "../../../../src/systems/kafka/client/protocol/schema";
import { RequestGuard } from "../../../../src/systems/kafka/client/transport/request-guard";
import { NOTHING, type Permit, permitFor } from "../../../../src/systems/kafka/permits";

const APIS = [
  "CreatePartitions",
  "CreateTopics",
  "DeleteGroups",
  "DeleteRecords",
  "DeleteTopics",
  "IncrementalAlterConfigs",
  "OffsetCommit",
  "OffsetDelete",
  "Produce",
] as const;

function frame(name: (typeof APIS)[number]): Buffer {
  const bytes = Buffer.alloc(12);
  bytes.writeInt16BE(api(name).key, 4);
  return bytes;
}

const pass = (name: (typeof APIS)[number], permit: Permit) => () =>
  new RequestGuard("a:1", undefined, permit).request(frame(name));

describe("what an edit may send", () => {
  it("is nothing where the profile observes", () => {
    for (const name of APIS) {
      assert.throws(() => permitFor("observe", name), { code: "forbidden" });
      assert.throws(pass(name, NOTHING), { code: "forbidden" });
      assert.throws(() => assertAllowed(name, {}), { code: "forbidden" });
    }
  });

  it("is the one request that it was permitted", () => {
    for (const permitted of APIS) {
      const permit = permitFor("edit", permitted);
      for (const name of APIS) {
        if (name === permitted) assert.doesNotThrow(pass(name, permit));
        else assert.throws(pass(name, permit), { code: "forbidden" });
      }
    }
  });
});
