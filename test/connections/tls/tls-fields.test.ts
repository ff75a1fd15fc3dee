import assert from "node:assert/strict";
import type { Values } from "../../../src/core/contract/system";
import { isRelevantSecret } from "../../../src/systems/kit/connection/relevant-secrets";
import { checkTls, readTlsSettings } from "../../../src/systems/kit/connection/tls-fields";
import { redis } from "../../../src/systems/redis/system";

describe("the TLS fields", () => {
  it("of the registry inherit files by group, but not the name check", () => {
    const values = { ca: "a", keyStore: "k", serverName: "broker", verifyHostname: false };
    assert.deepEqual(readTlsSettings(values), values);
    assert.deepEqual(readTlsSettings(values, "registry."), { ca: "a", keyStore: "k" });
    const own = readTlsSettings({ ...values, "registry.trustStore": "t" }, "registry.");
    assert.deepEqual(own, { trustStore: "t", trustPrefix: "registry.", keyStore: "k" });
  });

  it("are rejected without TLS or in conflict", () => {
    assert.equal(checkTls({ trustStore: "t" }, false, "")?.field, "trustStore");
    assert.equal(checkTls({ verifyHostname: false }, false, "")?.field, "verifyHostname");
    assert.equal(checkTls({ verifyHostname: true }, false, ""), undefined);
    assert.equal(checkTls({ keyStore: "s", cert: "c", key: "k" }, true, "")?.field, "keyStore");
    assert.equal(checkTls({ "registry.cert": "c", key: "k" }, true, "", "registry.")?.field, "registry.key");
  });

  it("decide which secrets are asked for", () => {
    const asked = (values: Values) =>
      redis.fields.filter((field) => isRelevantSecret(field, { url: "u", ...values })).map(({ name }) => name);
    assert.deepEqual(asked({ ca: "ca.pem", proxy: "http://proxy:1" }), ["password"]);
    assert.deepEqual(asked({ keyStore: "k", passwordCommand: ["c"] }), ["keyPassword", "keyStorePassword"]);
    assert.deepEqual(asked({ ca: "ca.p12", proxy: "http://me@proxy:1" }), [
      "password",
      "trustStorePassword",
      "proxyPassword",
    ]);
  });
});
