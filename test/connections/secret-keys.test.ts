import assert from "node:assert/strict";
import { checkProfiles } from "../../src/connections/profile-check";
import { secretKeys } from "../../src/connections/secret-keys";
import type { Values } from "../../src/core/contract/system";
import { english, render } from "../../src/core/text";
import { systems } from "../../src/systems/index";

describe("a connection that uses TLS for some of its servers only", () => {
  const check = (connection: object) =>
    checkProfiles([{ origin: "user", value: [{ name: "p", connections: [connection] }] }], systems, {});

  const masters = (...urls: readonly string[]) => ({ locks: { masters: urls } });
  const https = { system: "hdfs", url: "https://nn1:9871" };
  const rediss = { system: "redis", url: "rediss://redis-1:6379" };

  for (const [connection, field, place] of [
    [{ ...https, standby: ["https://nn2:9871", "http://nn3:9870"] }, "standby", "nn3:9870"],
    [{ ...https, url: "http://nn1:9870", standby: ["https://nn2:9871"] }, "url", "nn1:9870"],
    [{ ...rediss, ...masters("rediss://redis-1", "redis://redis-2") }, "locks.masters", "redis-2:6379"],
    [{ ...rediss, ...masters("redis://redis-1", "rediss://redis-2") }, "locks.masters", "redis-1:6379"],
    [{ ...rediss, url: "redis://redis-1", ...masters("rediss://redis-1") }, "url", "redis-1:6379"],
    [{ ...rediss, url: "unix:///run/redis", ...masters("rediss://a", "redis://b") }, "locks.masters", "b:6379"],
  ] as const) {
    it(`is refused, so that no login goes there, and the field is named: ${JSON.stringify(connection)}`, () => {
      const { profiles, problems } = check(connection);
      assert.deepEqual(profiles[0]?.connections, []);
      assert.deepEqual(
        problems.map((problem) => problem.field),
        [`connections[0].${field}`],
      );
      const [problem] = problems;
      assert.ok(problem);
      assert.match(render(problem.why, english()), new RegExp(`^points to ${place} without TLS`));
    });
  }

  it("is accepted if all servers use TLS, or none does", () => {
    for (const connection of [
      { ...https, standby: ["https://nn2:9871"] },
      { ...https, url: "http://nn1:9870", standby: ["http://nn2:9870"] },
      { ...rediss, ...masters("rediss://redis-1", "rediss://redis-2") },
      { ...rediss, url: "redis://a", ...masters("redis://a", "redis://b") },
      { ...rediss, url: "unix:///run/redis", ...masters("rediss://a") },
    ]) {
      assert.deepEqual(check(connection).problems, []);
    }
  });
});

describe("the password of a schema registry", () => {
  const kafka = systems.find(({ id }) => id === "kafka");
  const keys = (field: string, values: Values) => {
    assert.ok(kafka);
    const profile = { id: "p", name: "P", access: "observe" } as const;
    const connection = { profile, name: "kafka", system: "kafka", values: { brokers: ["b:1"], ...values } };
    return secretKeys(kafka, connection, field, { id: "machine", isRemote: false });
  };
  const registry = { "registry.url": "https://registry", "registry.user": "ana" };

  it("stays valid beside Kafka Connect, whose password belongs to its own URL", () => {
    const both = { ...registry, "connect.url": "https://connect" };
    for (const field of ["password", "registry.password"]) assert.deepEqual(keys(field, both), keys(field, registry));
    assert.notDeepEqual(keys("connect.password", both), keys("connect.password", { "connect.url": "https://other" }));
  });

  it("belongs to that registry and its user, and to no other", () => {
    const own = keys("registry.password", registry);
    assert.deepEqual(keys("registry.password", { ...registry, brokers: ["other:1"] }), own);
    for (const other of [
      { "registry.url": "http://registry" },
      { "registry.url": "https://evil" },
      { "registry.user": "bob" },
    ])
      assert.ok(
        !keys("registry.password", { ...registry, ...other }).some((key) => own.includes(key)),
        JSON.stringify(other),
      );
    assert.deepEqual(keys("password", registry), keys("password", {}));
  });
});
