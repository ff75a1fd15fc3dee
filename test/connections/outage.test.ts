import assert from "node:assert/strict";
import { describeNotRunning, findOutage } from "../../src/connections/outage";
import type { Connection } from "../../src/core/contract/system";
import { Failure } from "../../src/core/failure";
import { verbatim } from "../../src/core/text";
import { redis } from "../../src/systems/redis/system";
import { say } from "../support/session";

function describeRefused(composeFile?: string): string {
  const profile = { id: "dev", name: "dev", access: "observe" } as const;
  const connection: Connection = {
    profile,
    name: "redis",
    system: "redis",
    values: { url: "redis://localhost:28450" },
  };
  const refused = new Failure({ code: "refused", what: verbatim("refused") });
  const outage = findOutage(refused, connection, redis, { findComposeFile: () => composeFile });
  assert.ok(outage?.kind === "notRunning");
  return say(describeNotRunning([{ name: "Redis", outage }]));
}

describe("a local port that refuses connections", () => {
  it("may be a dropped port forward", () => {
    assert.equal(describeRefused(), "Nothing answers at localhost:28450. Is the server or the port forward running?");
  });

  it("is a stopped server if a Compose file defines it", () => {
    assert.equal(describeRefused("compose.yaml"), "Redis is not running. It is defined in compose.yaml.");
  });
});
