import assert from "node:assert/strict";
import * as fc from "fast-check";
import { proxyFromPac, proxyFromSettings } from "../../../src/connections/dialer/proxy/choose-proxy";
import { checkRoute, parseProxy } from "../../../src/systems/kit/connection/route-fields";

describe("route settings", () => {
  it("accepts SSH destinations, but no options, shell syntax or passwords", () => {
    for (const ssh of ["", "bastion", "a.b@corp@host", "CORP\\al@host", "ssh://al@host:22", "ssh://[::1]:22", "::1"])
      assert.equal(checkRoute({ ssh }), undefined, ssh);
    for (const ssh of ["-v", "host -p 22", "al@-v", "a;b", "$(a)@b", "host:22", "ssh://al:secret@host", "ssh://"])
      assert.equal(checkRoute({ ssh })?.field, "ssh", ssh);
  });

  it("refuses a malformed proxy, and two routes", () => {
    for (const proxy of ["host:1080", "ftp://host", "http://host/proxy.pac", "http://%@host", "socks5://host:0"])
      assert.equal(checkRoute({ proxy })?.field, "proxy", proxy);
    assert.equal(checkRoute({ ssh: "a", proxy: "http://b" })?.field, "proxy");
    assert.equal(checkRoute({ ssh: "", proxy: "http://b" }), undefined);
  });

  it("decodes any login in a proxy URL", async () => {
    const part = fc.string({ minLength: 1 });
    await fc.assert(
      fc.property(part, part, (user, password) => {
        const parsed = parseProxy(`socks5h://${encodeURIComponent(user)}:${encodeURIComponent(password)}@[::1]`);
        assert.deepEqual(parsed, { protocol: "socks5", host: "::1", port: 1080, user, password });
      }),
    );
  });

  it("takes the first known entry of a PAC result", () => {
    const results = [undefined, "DIRECT; PROXY a:1", "QUIC b:2; PROXY a:1; DIRECT", "SOCKS a:1"];
    assert.deepEqual(results.map(proxyFromPac), [undefined, undefined, "http://a:1", "socks5://a:1"]);
  });

  it("prefers the editor's settings to the environment", () => {
    const env = { HTTP_PROXY: "http://env", NO_PROXY: "a.test, .b.test:443" };
    for (const url of ["http://localhost", "http://x.a.test", "https://b.test"])
      assert.equal(proxyFromSettings(url, {}, env), undefined, url);
    for (const url of ["http://xa.test", "http://b.test"])
      assert.equal(proxyFromSettings(url, {}, env), "http://env", url);
    assert.equal(proxyFromSettings("http://a.test", { proxy: "http://set", noProxy: ["c.test"] }, env), "http://set");
  });
});
