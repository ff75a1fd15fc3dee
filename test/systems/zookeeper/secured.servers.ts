// @needs own:zookeeper openssl

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { Authority } from "../../../dev/servers/certificates";
import { type OwnNeighbour, type Place, startOwn, stopIn } from "../../../dev/servers/neighbours/neighbour";
import { startZooKeeper } from "../../../dev/servers/neighbours/zookeeper";
import { freePort } from "../../../dev/servers/process";
import { child, root } from "../../../src/core/address";
import type { Values } from "../../../src/core/contract/system";
import { isComplete } from "../../../src/core/coverage";
import { english, renderAll } from "../../../src/core/text";
import { zookeeper } from "../../../src/systems/zookeeper/system";
import { healthOf } from "../../support/health";
import { facts, NEVER, openSystem, say, using } from "../../support/session";
import { assertSurvivesRotation } from "../kit/rotation";
import { zkCli } from "./tools";

const ROOT = root("p", "zookeeper");
const EDIT = { access: "edit", secrets: { password: "s3cret-观察" } } as const;

describe("a ZooKeeper with TLS and logins", () => {
  const authority = new Authority();
  let server: OwnNeighbour;
  let secure = 0;
  let start: (place: Place, rotating?: string) => Promise<void>;

  before(async () => {
    authority.sign("localhost");
    authority.sign("elsewhere");
    secure = await freePort();
    const both = Buffer.concat([authority.read("localhost.key"), authority.read("localhost.crt")]);
    writeFileSync(authority.file("localhost.pem"), both);
    const login = "org.apache.zookeeper.server.auth.DigestLoginModule";
    const lines = [
      "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
      `ssl.keyStore.location=${authority.file("localhost.pem")}`,
      "ssl.keyStore.type=PEM",
      `ssl.trustStore.location=${authority.file("ca.crt")}`,
      "ssl.trustStore.type=PEM",
      "ssl.clientAuth=none",
      "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
    ];
    const jvm = [`-Djava.security.auth.login.config=${authority.file("jaas.conf")}`];
    start = (place, rotating = "unused") => {
      const users = `user_observer="s3cret-观察" user_rotating="${rotating}"`;
      writeFileSync(authority.file("jaas.conf"), `Server { ${login} required ${users}; };\n`);
      return startZooKeeper(place, { lines, jvm, tls: { port: secure, ca: authority.read("ca.crt") } });
    };
    server = await startOwn({ id: "zookeeper", start });
    await zkCli(
      server,
      "addauth digest observer:s3cret-观察",
      "create /digest one",
      "setAcl /digest auth::cdrwa",
      "create /digest/below x",
      "create /sasl two",
      "setAcl /sasl sasl:observer:r",
    );
  });

  after(async () => {
    await server?.stop();
    authority.remove();
  });

  const open = (values: Values, password = "s3cret-观察") =>
    openSystem(zookeeper, "zookeeper", { servers: [`localhost:${server.port}`], ...values }, { secrets: { password } });
  const read = (values: Values, name: string, password?: string) =>
    using(open(values, password), async (session) => {
      const { bytes } = await session.read(child(ROOT, name), { offset: 0, length: 9 }, NEVER);
      return Buffer.from(bytes).toString();
    });

  it("is read with TLS, if its certificate is good", async () => {
    const tls = { servers: [`localhost:${secure}`], tls: true, ca: authority.file("ca.crt") };
    await using(open(tls), async (session) => {
      assert.equal(facts(await session.check(NEVER)).Version, "3.9.4");
      assert.equal((await session.children(ROOT, { limit: 9 }, NEVER)).nodes.length, 3);
      assert.deepEqual((await healthOf(session)).critical, ["0"]);
    });
    await assert.rejects(open({ ...tls, ca: "" }), { code: "tls" });
    await assert.rejects(open({ ...tls, serverName: "elsewhere" }), { code: "tls" });
    await assert.rejects(open({ ...tls, servers: [`localhost:${server.port}`] }), { name: "Failure" });
    await assert.rejects(open({ servers: [`localhost:${secure}`] }), { code: "closed" });
  });

  it("shows what an ACL protects to its user only, and says so to others", async () => {
    assert.equal(await read({ user: "observer" }, "digest"), "one");
    await assert.rejects(read({}, "digest"), { code: "denied" });
    await assert.rejects(read({ user: "observer" }, "digest", "bad-71c"), { code: "denied" });
    await using(open({}), async (session) => {
      const { nodes } = await session.children(ROOT, { limit: 9 }, NEVER);
      assert.deepEqual([nodes[0]?.label, renderAll(nodes[0]?.detail, english())], ["digest", "access denied"]);
      await assert.rejects(session.children(child(ROOT, "digest"), { limit: 9 }, NEVER), { code: "denied" });
      await assert.rejects(session.describe(child(ROOT, "sasl"), NEVER), { code: "denied" });
    });
    const listRoot = using(open({ chroot: "/digest" }), (session) => session.children(ROOT, { limit: 9 }, NEVER));
    await assert.rejects(listRoot, { code: "denied", message: /“chroot” to start at a znode/ });
  });

  it("says where locks could not be looked for", async () => {
    await using(open({}), async ({ locks }) => {
      const filter = { name: () => "no" as const, shape: () => false };
      const first = await locks?.discover({ patterns: [], filter, budget: 100 }, NEVER);
      const { missing, coverage } =
        (await locks?.discover({ patterns: [], filter, budget: 100, cursor: first?.cursor }, NEVER)) ?? assert.fail();
      assert.deepEqual([missing.length, isComplete(coverage)], [1, false]);
      assert.match(say(missing[0]?.what), /^\/(digest|sasl) and 1 more$/);
    });
  });

  it("gives a new znode the ACL of the one above it, or creates none", async () => {
    await zkCli(
      server,
      "addauth digest observer:s3cret-观察",
      "create /shared x",
      "setAcl /shared world:anyone:cr,auth::cdrwa",
    );
    const creating = (values: Values) =>
      using(
        openSystem(zookeeper, "zookeeper", { servers: [`localhost:${server.port}`], ...values }, EDIT),
        async (one) => {
          const plan = await one.edits?.plan("create", [child(ROOT, "shared")], { name: "new" }, NEVER);
          await plan?.apply(() => {}, NEVER);
          return facts(await one.describe(child(ROOT, "shared", "new"), NEVER)).Access;
        },
      );
    await assert.rejects(creating({}), { code: "denied", message: /administrators/ });
    assert.match((await creating({ user: "observer" })) ?? "", /world:anyone cr, digest:observer:\S{20,} cdrwa/);
  });

  it("takes a login by SASL, and refuses a wrong one", async () => {
    const login = { user: "observer", sasl: "digest-md5" };
    assert.equal(await read(login, "sasl"), "two");
    await using(open(login), async (session) => {
      assert.match(facts((await session.rights?.(NEVER)) ?? [])["Logged in as"] ?? "", /sasl:observer/);
    });
    await assert.rejects(open(login, "bad-71c"), { code: "authentication" });
  });

  it("has no health after a refused login, so that polling does not repeat it", async () => {
    await using(open({ user: "rotating", sasl: "digest-md5" }, "unused"), async (session) => {
      await stopIn(server.dir);
      await start(server, "another");
      await assert.rejects(healthOf(session), { code: "authentication" });
    });
  });

  it("reconnects through a host map with a rotated password", () =>
    assertSurvivesRotation({
      system: zookeeper,
      values: {
        servers: [`localhost:${secure}`],
        user: "rotating",
        sasl: "digest-md5",
        tls: true,
        ca: authority.file("ca.crt"),
      },
      port: secure,
      // The version comes from `srvr`, on a socket of its own.
      use: async (session) => assert.equal(facts(await session.check(NEVER)).Version, "3.9.4"),
      async setPassword(password) {
        await stopIn(server.dir);
        await start(server, password);
      },
    }));
});
