import assert from "node:assert/strict";
import { Failure } from "../../../../src/core/failure";
import { text } from "../../../../src/core/text";
import type { KeyAccess } from "../../../../src/systems/redis/client/deployment";
import { KeySummaries } from "../../../../src/systems/redis/keys/summaries";
import { NEVER } from "../../../support/session";

describe("what rows say of keys in a cluster", () => {
  it("is known of those whose nodes answer, where another node has died since the scan", async () => {
    const down = new Failure({ code: "refused", what: text("down") });
    const access: KeyAccess = {
      mode: "cluster",
      nodes: async () => [],
      batch: async (_, commands) =>
        commands.map(({ key, command: [name] }) => (key.toString() === "away" ? down : name === "TYPE" ? "set" : "-1")),
    };
    const keys = ["here", "away"].map((name) => Buffer.from(name));
    const [here, away] = await new KeySummaries().read(access, 0, keys, ["type", "ttl"], NEVER);
    assert.equal(here && "type" in here && here.type, "set");
    assert.equal(away, down);
  });
});
