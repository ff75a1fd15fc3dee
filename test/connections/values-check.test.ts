import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { buildConsentQuestion, computeFingerprint } from "../../src/connections/consent";
import type { Environment, SettingsScope } from "../../src/connections/profile";
import { checkProfiles } from "../../src/connections/profile-check";
import { secretKeys } from "../../src/connections/secret-keys";
import { systems } from "../../src/systems/index";
import { redis } from "../../src/systems/redis/system";
import { say } from "../support/session";

const REDIS = { system: "redis", url: "redis://cache:6379" };
const KAFKA = { system: "kafka", brokers: ["broker:9092"] };
const variable = (name: string) => `\${env:${name}}`;

function check(profile: object, env: Environment = {}, origin: SettingsScope = "user") {
  const { profiles, problems } = checkProfiles([{ origin, value: [{ name: "p", ...profile }] }], systems, env);
  return {
    connections: profiles[0]?.connections ?? [],
    problems: problems.map(({ field, why }) => `${field} ${say(why)}`),
  };
}

function valid(connection: object, env?: Environment, origin?: SettingsScope) {
  const { connections, problems } = check({ connections: [connection] }, env, origin);
  assert.deepEqual(problems, []);
  return connections[0] ?? assert.fail();
}

describe("the route of a profile", () => {
  it("applies to each connection that has none of its own", () => {
    const own = [{}, { ssh: "other" }, { proxy: "socks5://p:1080" }, { ssh: "" }, { proxy: "" }];
    const { connections, problems } = check({
      ssh: "bastion",
      sshConfig: "/c",
      connections: own.map((route, index) => ({ ...REDIS, name: `c${index}`, ...route })),
    });
    assert.deepEqual(problems, []);
    assert.deepEqual(
      connections.map(({ values }) => [values.ssh, values.sshConfig, values.proxy].join()),
      ["bastion,/c,", "other,/c,", ",,socks5://p:1080", ",,", "bastion,/c,"],
    );
  });

  it("disables the connections if it is invalid, and is reported once", () => {
    for (const route of [
      { ssh: 22 },
      { ssh: variable("UNSET") },
      { proxy: variable("EMPTY") },
      { proxy: "ftp://p" },
      { shh: "a" },
      { Proxy: "http://p" },
    ]) {
      const { connections, problems } = check({ ...route, connections: [REDIS, KAFKA] }, { EMPTY: "" });
      assert.deepEqual(connections, []);
      assert.deepEqual(
        problems.map((problem) => problem.split(" ")[0]),
        Object.keys(route),
      );
    }
  });

  it("is part of a workspace's consent, without the proxy's password", () => {
    const [routed = assert.fail()] = check(
      { proxy: variable("P"), connections: [REDIS] },
      { P: "http://ann:s3cret@p:3128" },
      "workspace",
    ).connections;
    const question = buildConsentQuestion(routed, redis).detail.map(say).join("\n");
    assert.match(question, /Proxy: http:\/\/ann@p:3128/);
    assert.doesNotMatch(question, /s3cret/);
    const others = [REDIS, { ...REDIS, ssh: "bastion" }].map((fields) => valid(fields, {}, "workspace"));
    assert.equal(new Set([routed, ...others].map((one) => computeFingerprint(one, redis.fields))).size, 3);
  });
});

describe("a stored secret", () => {
  const keys = (fields: object, field = "password") =>
    secretKeys(redis, valid({ ...REDIS, tls: true, ...fields }), field, { id: "m", isRemote: false });

  it("is not read on another route", () => {
    const all = [{}, { ssh: "a" }, { ssh: "b" }, { ssh: "a", sshConfig: "/c" }, { proxy: "http://a:1" }].flatMap(
      (route) => keys(route),
    );
    assert.equal(new Set(all).size, all.length);
  });

  it("is not read after the host name check is turned off", () => {
    assert.ok(!keys({ verifyHostname: false }).includes(keys({})[0] ?? assert.fail()));
  });

  it("for a proxy serves every connection through it", () => {
    const proxy = "http://ann@p:3128";
    assert.deepEqual(keys({ proxy }, "proxyPassword"), keys({ proxy, url: "redis://other" }, "proxyPassword"));
    assert.notDeepEqual(keys({ proxy }, "proxyPassword"), keys({ proxy: "http://ann@q:3128" }, "proxyPassword"));
  });
});

describe("the fields of a connection", () => {
  for (const system of systems) {
    const local = { system: system.id, ...system.localhost.values };

    it(`include tls and hostMap for ${system.title}`, () => {
      const { values } = valid({ ...local, tls: true, trustStore: "/t.jks", hostMap: { "a:1": "b:2" } });
      assert.deepEqual(
        system.servers?.(values).map(({ tls }) => tls?.trustStore),
        ["/t.jks"],
      );
      assert.deepEqual(values.hostMap, { "a:1": "b:2" });
    });

    it(`run no program for ${system.title} from a workspace or a remote machine`, () => {
      const running = system.fields.filter(({ name }) => /Command$|^sshConfig$/.test(name));
      assert.ok(running.length >= 2);
      for (const origin of ["workspace", "machine"] as const)
        for (const { name, type } of running) {
          const { connections, problems } = check(
            { connections: [{ ...local, ssh: "b", [name]: type === "list" ? ["x"] : "x" }] },
            {},
            origin,
          );
          assert.deepEqual(connections, []);
          assert.match(problems.join(), /only in your own user settings/);
        }
    });
  }

  it("are valid in each recipe of the manual", () => {
    const recipes = [
      ...readFileSync(join(__dirname, "../../docs/reference/connections.md"), "utf8").matchAll(/```json\n(.*?)```/gs),
    ];
    assert.ok(recipes.length >= 7);
    for (const [, recipe = ""] of recipes) valid(JSON.parse(recipe));
  });

  it("do not take a pasted option for a host, or repeat its key", () => {
    for (const broker of ["bootstrap.servers=h:9092", "Endpoint=sb://h/;SharedAccessKey=s3cret", "u:s3cret=@h"]) {
      const { connections, problems } = check({ connections: [{ ...KAFKA, brokers: [broker] }] });
      assert.deepEqual(connections, []);
      assert.doesNotMatch(problems.join(), /s3cret/);
    }
  });

  it("keep TLS on if the released spelling says so", () => {
    const { connections, problems } = check({
      connections: [
        { ...KAFKA, ssl: true, tls: false },
        { ...REDIS, url: "rediss://cache", tls: false },
      ],
    });
    assert.deepEqual(
      connections.map(({ values }) => values.ssl ?? values.url),
      [true, "rediss://cache"],
    );
    assert.equal(problems.filter((problem) => /tls is ignored/.test(problem)).length, 2);
  });

  it("take several brokers from one variable, and a mechanism in capitals", () => {
    for (const brokers of [variable("B"), [variable("B")]]) {
      const { values } = valid(
        { ...KAFKA, brokers, sasl: "SCRAM-SHA-512", user: "u", passwordCommand: ["cut", "-d,"] },
        { B: "a:1, b:2" },
      );
      assert.deepEqual(
        [values.brokers, values.sasl, values.passwordCommand],
        [["a:1", "b:2"], "scram-sha-512", ["cut", "-d,"]],
      );
    }
  });

  it("take any login from the environment, in a URL or by itself", async () => {
    const part = fc.string({ minLength: 1 });
    await fc.assert(
      fc.property(part, part, (U, P) => {
        const env = { U, P, URL: `redis://${encodeURIComponent(U)}:${encodeURIComponent(P)}@cache:6379/2` };
        for (const url of [variable("URL"), `redis://${variable("U")}:${variable("P")}@cache:6379/2`]) {
          const { values } = valid({ ...REDIS, url }, env);
          assert.deepEqual([values.url, values.user, values.password], ["redis://cache:6379/2", U, P]);
        }
      }),
    );
  });

  it("refuse a server's password in the settings, and warn of a proxy's", () => {
    const { connections, problems } = check(
      {
        connections: [
          { ...REDIS, url: `redis://:s3cret@${variable("H")}` },
          { ...KAFKA, proxy: "http://u:s3cret@p:1" },
        ],
      },
      { H: "h" },
    );
    assert.deepEqual(
      connections.map(({ values }) => [values.proxy, values.proxyPassword]),
      [["http://u@p:1", "s3cret"]],
    );
    assert.equal(problems.length, 2);
    assert.doesNotMatch(problems.join(), /s3cret/);
  });
});
