import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { SettingsScope } from "../../../../src/connections/profile";
import { checkProfiles } from "../../../../src/connections/profile-check";
import { parseConnectionString } from "../../../../src/systems/connection-strings";
import { systems } from "../../../../src/systems/index";
import {
  checkConnection,
  checkDraft,
  setValue,
  toDraft,
  toRawProfile,
  withReferences,
} from "../../../../src/vscode/setup/wizard/draft";

const url = "redis://127.0.0.1:6379";

/** The draft of the one profile in these settings. */
function draft(raw: Readonly<Record<string, unknown>>, origin: SettingsScope) {
  const { profiles } = checkProfiles([{ origin, value: [raw] }], systems, {});
  const [profile] = profiles;
  assert.ok(profile);
  return toDraft(raw, profile);
}

describe("a profile in the wizard", () => {
  it("stays a stranger's where a workspace has it, so that it is asked about and gets no secret of another", () => {
    const theirs = draft({ name: "p", connections: [{ system: "redis", url }] }, "workspace");
    const [connection] = theirs.connections;
    assert.ok(connection);
    const { checked } = checkConnection(connection, theirs.origin);
    assert.deepEqual(checked?.foreign, { variables: [] });
    assert.deepEqual(connection.before?.foreign, { variables: [] });
    assert.equal(checkConnection(connection, "user").checked?.foreign, undefined);
    assert.ok(checkDraft(theirs).profile?.connections.every(({ foreign }) => foreign));
  });

  it("asks anew for what was typed for a secure connection, once that is no longer so", () => {
    const own = draft({ name: "p", connections: [{ system: "redis", url: "rediss://h:1" }] }, "user");
    const [connection] = own.connections;
    assert.ok(connection);
    connection.secrets = { password: "s" };
    setValue(connection, "ca", "/ca.pem");
    setValue(connection, "url", "rediss://h:2");
    assert.deepEqual(connection.secrets, { password: "s" });
    setValue(connection, "url", "redis://h:1");
    assert.deepEqual(connection.secrets, {});
  });

  it("keeps the rules of decode, also those that it does not understand", () => {
    const decode = { "orders*": "avro", "users*": "avor" };
    const own = draft({ name: "p", decode, connections: [{ system: "redis", url }] }, "user");
    assert.deepEqual(toRawProfile(own).decode, decode);
  });

  it("keeps all that it does not edit, and tests with the profile's route", () => {
    const connections = [{ system: "redis", url, tls: true, password: `\${env:PATH}` }, { system: "pulsar" }];
    const raw = { name: "p", access: "observe", ssh: "bastion", search: ["redis/0"], connections };
    const own = draft(raw, "user");
    assert.deepEqual(toRawProfile(own), raw);
    const [connection] = own.connections;
    assert.ok(connection);
    assert.equal(checkConnection(connection, "user", own.kept).checked?.values.ssh, "bastion");
  });

  it("changes a field under its alias, and drops typed secrets with TLS or the route", () => {
    const entry = { system: "kafka", brokers: ["a:1"], tls: true, ssh: "bastion" };
    const [connection] = draft({ name: "p", connections: [entry] }, "user").connections;
    assert.ok(connection);
    for (const [field, value] of [
      ["ssl", false],
      ["ssh", undefined],
    ] as const) {
      connection.secrets = { password: "s" };
      setValue(connection, field, value);
      assert.deepEqual(connection.secrets, {});
    }
    assert.deepEqual(connection.values, { brokers: ["a:1"], tls: false });
  });

  it("knows which connections were there before, by their names", () => {
    const connections = [
      { system: "redis", url },
      { system: "redis", url, name: " cache " },
      { system: "redis", url: "nonsense", name: "bad" },
    ];
    const before = draft({ name: "p", connections }, "user").connections.map((one) => one.before?.name);
    assert.deepEqual(before, ["redis", "cache", undefined]);
  });

  it("can be made of whatever stands in the settings", async () => {
    const connection = fc.oneof(
      fc.anything({ maxDepth: 2 }),
      fc.record({ system: fc.constantFrom("redis", "kafka", "hdfs"), url: fc.anything({ maxDepth: 1 }) }),
    );
    await fc.assert(
      fc.property(fc.array(connection, { maxLength: 4 }), (connections) => {
        for (const one of draft({ name: "p", connections }, "workspace").connections) {
          for (const value of Object.values(one.values)) assert.notEqual(value, null);
          checkConnection(one, "workspace");
        }
      }),
    );
  });
});

describe("a pasted URL with references", () => {
  const paste = (input: string) => withReferences(parseConnectionString(input)[0] ?? assert.fail(input));

  it("keeps them in the settings, also the password's", () => {
    const { values, secrets } = paste(`redis://:\${env:PW}@\${env:HOST}:7`);
    assert.deepEqual([values, secrets], [{ url: `redis://\${env:HOST}:7`, password: `\${env:PW}` }, {}]);
  });

  it("stores no password of which only a part is known", () => {
    const { values, secrets, notes } = paste(`redis://:a\${env:PW}@h:7`);
    assert.deepEqual([values, secrets, notes.length], [{ url: "redis://h:7" }, {}, 1]);
  });
});
