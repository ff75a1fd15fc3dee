import assert from "node:assert/strict";
import { english, render, text } from "../../../src/core/text";
import { explainFault, requestFailure } from "../../../src/systems/kit/network-failure";

describe("a request that failed", () => {
  const dialled = { server: text("Redis at {0}", "cache:6379"), fields: { host: "url" } };
  const error = (code: string) => Object.assign(new Error(`it says ${code}`), { code });

  it("is a failure that says what the error means, whatever it is", () => {
    assert.equal(requestFailure(error("ECONNREFUSED"), dialled).code, "refused");
    assert.match(requestFailure(error("X"), dialled).message, /^The request to Redis at cache:6379 failed\. it says X/);
    const failure = requestFailure("no error at all", dialled);
    assert.equal(failure.code, "unknown");
    assert.equal(requestFailure(failure, dialled), failure);
  });

  it("names the key usage that a server with a client's certificate lacks", () => {
    const { code, message } = requestFailure(error("INVALID_PURPOSE"), dialled);
    assert.equal(code, "tls");
    assert.match(message, /not meant for servers.*serverAuth/);
  });

  it("mentions the Local Network permission for an unreachable host, only on macOS", () => {
    const advise = (platform: NodeJS.Platform) =>
      render(explainFault("unreachable", dialled, platform).fix ?? assert.fail(), english());
    assert.match(advise("darwin"), /^Correct the host.*Local Network\.$/);
    assert.doesNotMatch(advise("win32"), /Local Network/);
  });

  it("is in the system's own words where it has some", () => {
    const own = { refused: { fix: text("Start it.") }, unknown: { code: "protocol" } } as const;
    assert.match(requestFailure(error("ECONNREFUSED"), dialled, own).message, /refused the connection.*Start it\.$/);
    assert.equal(requestFailure(error("X"), dialled, own).code, "protocol");
  });
});
