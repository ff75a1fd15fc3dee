import assert from "node:assert/strict";
import { MongoClient, type ServerType } from "mongodb";
import {
  buildCredentials,
  driverUrl,
  FIXED_OPTIONS,
  type Login,
} from "../../../src/systems/mongodb/client/driver-options";
import { ignoredOptions, isLocation, parseUrl } from "../../../src/systems/mongodb/client/location";
import { parseReadPreference, rank } from "../../../src/systems/mongodb/client/read-preference";

function locationOf(query: string) {
  const location = parseUrl(`mongodb://db.invalid/shop?${query}`);
  assert.ok(isLocation(location), query);
  return location;
}

// Nothing here connects: the constructor of a MongoClient only parses its arguments.
describe("the options that reach the MongoDB driver", () => {
  const ann = { user: "ann" };
  function parsed(query: string, login: Login = ann, host = "db.invalid") {
    const url = driverUrl({ host, port: 1 });
    const { options } = new MongoClient(url, { ...FIXED_OPTIONS, ...buildCredentials(locationOf(query), login) });
    // These two hold a promise and a function, which differ between any two clients.
    return { ...options, metadata: undefined, mongoLoggerOptions: undefined };
  }

  const ignored = {
    "read files": "tlsCAFile=/a&tlsCRLFile=/a&tlsCertificateKeyFile=/a&tlsCertificateKeyFilePassword=a",
    "disable checks":
      "tlsInsecure=true&TLSALLOWINVALIDCERTIFICATES=true&tlsAllowInvalidHostnames=true&rejectUnauthorized=false",
    "use the machine's identity": "authMechanismProperties=ENVIRONMENT:k8s",
    "bypass the guard": "connectionType=a&autoEncryption=a&proxyHost=a.invalid&compressors=zlib",
    "send more": "retryWrites=true&retryReads=true&minPoolSize=9&heartbeatFrequencyMS=500",
    "make the driver reject the URL": "misspelt=1&appName=&maxPoolSize=many",
  };
  for (const [effect, query] of Object.entries(ignored))
    it(`exclude those that would ${effect}`, () => {
      assert.deepEqual(parsed(query), parsed(""));
      assert.equal(ignoredOptions(locationOf(query)).length, query.split("&").length);
    });

  it("exclude logins with the machine's identity, in any spelling that the driver accepts", () => {
    for (const mechanism of ["MONGODB-AWS", "MONGODB-OIDC", "GSSAPI", "aws", "oidc", ".*"]) {
      assert.throws(() => parsed(`authMechanism=${mechanism}`), { code: "unsupported" });
      assert.equal(parsed(`authMechanism=${mechanism}`, {}).credentials, undefined);
    }
  });

  it("cannot be smuggled in through a value or a host name", () => {
    assert.deepEqual(parsed("authSource=a%26tlsInsecure%3Dtrue", {}), parsed("", {}));
    for (const host of ["a/?tlsCAFile=/a&appName=", "a,b", "%2Fa.sock", "u:p@a", "fe80::1%eth0"])
      assert.deepEqual(parsed("", ann, host), parsed("", ann, "host.invalid"));
  });

  it("take the user's database from the field, then the option, then the path", () => {
    assert.equal(parsed("authSource=b", { ...ann, authSource: "a" }).credentials?.source, "a");
    assert.equal(parsed("authSource=b").credentials?.source, "b");
    assert.equal(parsed("").credentials?.source, "shop");
    for (const mechanism of ["PLAIN", "MONGODB-X509"])
      assert.equal(parsed(`authMechanism=${mechanism}`).credentials?.source, "$external");
  });
});

describe("a MongoDB read preference", () => {
  const member = (name: string, type: ServerType, dc: string, lag = 0) => ({
    name,
    type,
    tags: { dc },
    lastWriteDate: 1e9 - lag,
  });
  const members = [
    member("arbiter", "RSArbiter", "a"),
    member("stale", "RSSecondary", "b", 100_000),
    member("primary", "RSPrimary", "a"),
    member("fresh", "RSSecondary", "c", 80_000),
  ];
  const cases = {
    "": "primary stale fresh",
    primary: "primary",
    SECONDARY: "stale fresh",
    secondaryPreferred: "stale fresh primary",
    "secondary&maxStalenessSeconds=90": "fresh",
    "secondary&maxStalenessSeconds=-1": "stale fresh",
    "secondary&readPreferenceTags=dc:c&readPreferenceTags=": "fresh stale",
    "secondaryPreferred&readPreferenceTags=dc:c,rack:1": "primary",
    "nearest&readPreferenceTags=dc:a": "primary",
  };
  for (const [written, expected] of Object.entries(cases))
    it(`readPreference=${written} selects: ${expected}`, () => {
      const preference = parseReadPreference(locationOf(`readPreference=${written}`));
      const ranked = members.map((one) => ({ name: one.name, rank: rank(one, preference, members) }));
      const eligible = ranked.filter((one) => one.rank < Infinity).sort((a, b) => a.rank - b.rank);
      assert.equal(eligible.map(({ name }) => name).join(" "), expected);
    });
});
