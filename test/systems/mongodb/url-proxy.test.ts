import assert from "node:assert/strict";
import { checkProfiles } from "../../../src/connections/profile-check";
import { inEnglish } from "../../../src/core/text";
import { systems } from "../../../src/systems/index";

const URL = "mongodb://db.invalid/?PROXYHOST=gate.invalid&proxyPort=1081";
const PROXY = "socks5://gate.invalid:1081";

function check(connection: object, profile: object = {}) {
  const value = [{ name: "p", ...profile, connections: [{ system: "mongodb", url: URL, ...connection }] }];
  const { profiles, problems } = checkProfiles([{ origin: "user", value }], systems, { MONGO_URL: URL });
  return { connections: profiles[0]?.connections ?? [], problems: problems.map(({ why }) => inEnglish(why)) };
}

describe("a MongoDB URL that names a proxy", () => {
  it("gives no connection that would be direct", () => {
    const { connections, problems } = check({});
    assert.deepEqual(connections, []);
    assert.match(problems.join(), /names a proxy, which would be bypassed. Set the field “proxy”/);
  });

  it("gives none from a variable either", () => {
    const { connections } = check({ url: "${env:MONGO_URL}" });
    assert.deepEqual(
      connections.filter(({ values }) => values.proxy !== PROXY),
      [],
    );
  });

  it("is taken with the proxy of its connection or its profile", () => {
    for (const { connections } of [check({ proxy: PROXY }), check({}, { proxy: PROXY })])
      assert.equal(connections[0]?.values.proxy, PROXY);
  });
});
