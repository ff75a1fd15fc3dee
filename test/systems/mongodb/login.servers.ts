// @needs own:mongodb openssl

import assert from "node:assert/strict";
import dns from "node:dns/promises";
import { writeFileSync } from "node:fs";
import { MongoClient } from "mongodb";
import { Authority } from "../../../dev/servers/certificates";
import { startMongodb, tellMongodb } from "../../../dev/servers/neighbours/mongodb";
import { type OwnNeighbour, startOwn, stopIn } from "../../../dev/servers/neighbours/neighbour";
import { child, root } from "../../../src/core/address";
import { SentLog } from "../../../src/core/contract/sent";
import type { Values } from "../../../src/core/contract/system";
import { mongodb } from "../../../src/systems/mongodb/system";
import { withCount } from "../../support/count";
import { healthOf } from "../../support/health";
import { expandLevel } from "../../support/polled-level";
import { facts, NEVER, openSystem, type SessionOptions, using } from "../../support/session";
import { assertSurvivesRotation } from "../kit/rotation";
import { DnsServer } from "./dns-server";
import { describeMongodb } from "./own-server";
import { searchAll } from "./reading";

const PASSWORD = "pässword, with = ½";
const ESCAPED_USERS = {
  "CN=änn,OU=ops,O=shop": ["SCRAM-SHA-1", "SCRAM-SHA-256"],
  "a=2C=3D==": ["SCRAM-SHA-256"],
  "a,b": ["SCRAM-SHA-1"],
};
const ann: SessionOptions = { secrets: { password: PASSWORD } };
const open = (values: Values, options: SessionOptions = {}) => openSystem(mongodb, "mongodb", values, options);

describeMongodb("a MongoDB with users and TLS", () => {
  let server: OwnNeighbour;
  let authority: Authority;
  let url = "";

  before(async () => {
    authority = new Authority();
    for (const name of ["localhost", "reader"]) authority.sign(name);
    const both = authority.file("both.pem");
    writeFileSync(both, Buffer.concat(["localhost.crt", "localhost.key"].map((name) => authority.read(name))));
    const tls = ["--tlsMode", "preferTLS", "--tlsCertificateKeyFile", both, "--tlsCAFile", authority.file("ca.crt")];
    const mechanisms = "authenticationMechanisms=SCRAM-SHA-1,SCRAM-SHA-256,MONGODB-X509";
    server = await startOwn({
      id: "mongodb",
      async start(place) {
        await startMongodb(place);
        const ann = { createUser: "ann", pwd: PASSWORD, roles: ["root"] };
        await tellMongodb(place.port, "admin", ann);
        const roles = [{ role: "read", db: "shop" }];
        await tellMongodb(place.port, "$external", { createUser: "CN=reader", roles });
        for (const [createUser, mechanisms] of Object.entries(ESCAPED_USERS))
          await tellMongodb(place.port, "shop", { createUser, pwd: PASSWORD, roles, mechanisms });
        await stopIn(place.dir);
        const options = ["--auth", ...tls, "--tlsAllowConnectionsWithoutCertificates", "--setParameter", mechanisms];
        await startMongodb(place, options);
      },
    });
    url = `mongodb://localhost:${server.port}/`;
  });

  after(async () => {
    await server?.stop();
    authority?.remove();
  });

  const rights = (values: Values, options?: SessionOptions) =>
    using(open(values, options), async (session) => facts((await session.rights?.(NEVER)) ?? []));

  it("logs in with each mechanism, with TLS and without", async () => {
    const tls = { url: `${url}?tls=true`, ca: authority.file("ca.crt") };
    for (const values of [{ url }, { url: `${url}?authMechanism=SCRAM-SHA-1` }, tls])
      assert.deepEqual(await rights({ ...values, user: "ann" }, ann), { User: "ann (admin)", Roles: "root (admin)" });
    const certificate = { cert: authority.file("reader.crt"), key: authority.file("reader.key") };
    const values = { ...tls, ...certificate, url: `${url}?tls=true&authMechanism=MONGODB-X509` };
    assert.deepEqual(await rights(values), { User: "CN=reader ($external)", Roles: "read (shop)" });
    const { state, missing } = await using(open(values), healthOf);
    assert.deepEqual(
      [state, ...missing.map(({ why }) => why)],
      ["available", "The command serverStatus requires the role clusterMonitor."],
    );
  });

  it("accepts authMechanism=DEFAULT, and applies SASLprep to the password", async () => {
    const withSoftHyphen = { secrets: { password: `${PASSWORD}\u00ad` } };
    assert.equal(
      (await rights({ url: `${url}?authMechanism=DEFAULT`, user: "ann" }, withSoftHyphen)).User,
      "ann (admin)",
    );
  });

  for (const [user, mechanisms] of Object.entries(ESCAPED_USERS))
    it(`logs in as ${user}, which SCRAM must escape`, async () => {
      for (const mechanism of ["DEFAULT", ...mechanisms]) {
        const values = { url: `${url}shop?authMechanism=${mechanism}`, user };
        const password = mechanism === "SCRAM-SHA-256" ? `${PASSWORD}\u00ad` : PASSWORD;
        assert.equal((await rights(values, { secrets: { password } })).User, `${user} (shop)`);
        await assert.rejects(open(values, { secrets: { password: "bad-71c" } }), /refused the login/);
      }
    });

  it("marks what a restricted user may read, and takes no lost privilege for a deletion", async () => {
    const admin = await MongoClient.connect(url, { auth: { username: "ann", password: PASSWORD } });
    const grant = (...names: readonly string[]) =>
      names.map((collection) => ({ resource: { db: "run", collection }, actions: ["find"] }));
    const collection = (name: string) => admin.db("run").collection<{ _id: number }>(name);
    try {
      await admin.db("admin").command({ createRole: "some", privileges: grant("kept", "lost", "new"), roles: [] });
      await admin.db("admin").command({ createUser: "marker", pwd: PASSWORD, roles: ["some"] });
      for (const name of ["kept", "lost", "hidden"]) await collection(name).insertOne({ _id: 1 });
      await withCount(
        [{ system: "mongodb", url, user: "marker", password: "${env:PASSWORD}" }],
        async (_, api) => {
          const { id } = await api.mark("cluster://p/mongodb");
          await admin.db("admin").command({ updateRole: "some", privileges: grant("kept", "new", "hidden") });
          await collection("kept").drop();
          await collection("new").insertOne({ _id: 1 });
          const { changes, why } = await api.changes(id);
          assert.deepEqual(
            changes.map(({ kind, uri }) => `${kind} ${uri}`),
            ["added cluster://p/mongodb/run/new/1", "deleted cluster://p/mongodb/run/kept/1"],
          );
          assert.match(why ?? "", /may not list all databases.*may not list all collections of run/s);
          await assert.rejects(api.mark("cluster://p/mongodb/run/lost"), { code: "denied" });
        },
        { environment: { PASSWORD } },
      );
    } finally {
      await admin.close();
    }
  });

  it("follows a database without repeating a denied request", async () => {
    const admin = await MongoClient.connect(url, { auth: { username: "ann", password: PASSWORD } });
    try {
      const privileges = [{ resource: { db: "followed", collection: "a" }, actions: ["find"] }];
      await admin.db("admin").command({ createRole: "finder", privileges, roles: [] });
      await admin.db("admin").command({ createUser: "follower", pwd: PASSWORD, roles: ["finder"] });
      await admin.db("followed").createCollection("a");
      const sent = new SentLog();
      const countStatistics = () => sent.after(0).filter(({ operation }) => operation.includes("aggregate")).length;
      await using(open({ url, user: "follower" }, { ...ann, sent }), async (session) => {
        const level = await expandLevel(session, child(root("p", "mongodb"), "followed"));
        assert.deepEqual([await level.probe(), await level.poll(), countStatistics()], ["list", ["a unknown"], 1]);
        const address = child(root("p", "mongodb"), "followed", "a");
        await session.pages?.readSummary?.(address, NEVER);
        assert.equal(countStatistics(), 1);
        await admin
          .db("followed")
          .collection("a")
          .insertMany([1, 2, 2].map((n) => ({ a: { n } })));
        assert.equal((await searchAll(session, address, { expression: "a.n = 2" }, { table: {}, limit: 1 })).length, 2);
        assert.equal((await searchAll(session, address, {}, { statement: "[{ $sortByCount: '$a.n' }]" })).length, 2);
      });
      await admin.db("followed").dropDatabase();
    } finally {
      await admin.close();
    }
  });

  it("names the URL options that it ignores", () =>
    using(open({ url: `${url}?retryWrites=true&w=1&replcaSet=a`, user: "ann" }, ann), async (session) =>
      assert.equal(facts(await session.check(NEVER))["Ignored URL options"], "retrywrites, replcaset"),
    ));

  describe("behind mongodb+srv://", () => {
    // "127.0.0.1" is within the domain of this name, so the system's resolver is never needed.
    const NAME = "cluster.0.0.1";
    const systemServers = dns.getServers();
    let records: DnsServer;

    before(async () => {
      records = new DnsServer(NAME, server.port);
      dns.setServers([await records.start()]);
    });

    after(() => {
      dns.setServers(systemServers);
      records.stop();
    });

    it("has a health", async () => {
      const values = {
        url: `mongodb+srv://${NAME}`,
        user: "ann",
        ca: authority.file("ca.crt"),
        serverName: "localhost",
      };
      const { critical, missing } = await using(open(values, ann), healthOf);
      assert.deepEqual([critical, missing], [[`127.0.0.1:${server.port}`], []]);
    });

    const user = async (address: string) => {
      const values = {
        url: `mongodb+srv://${address}`,
        user: "ann",
        ca: authority.file("ca.crt"),
        serverName: "localhost",
      };
      return (await rights(values, ann)).User;
    };

    it("takes authSource from the TXT record, unless the URL has its own", async () => {
      records.txt = [["authSou", "rce=admin"]];
      assert.equal(await user(`${NAME}/shop`), "ann (admin)");
      await assert.rejects(user(`${NAME}/?authSource=shop`), { code: "authentication" });
    });

    it("takes replicaSet from the TXT record", async () => {
      records.txt = [["authSource=admin&replicaSet=prod"]];
      await assert.rejects(user(NAME), /not a member of the replica set prod/);
    });

    it("connects if the TXT record is missing, fails or holds anything else", async () => {
      for (const txt of [[], undefined, [["v=spf1 -all"], ["authMechanism=PLAIN"]]]) {
        records.txt = txt;
        assert.equal(await user(NAME), "ann (admin)");
        await assert.rejects(user(`${NAME}/shop`), { code: "authentication" });
      }
    });

    it("says that a route does not apply to the SRV lookup", () =>
      assert.rejects(open({ url: "mongodb+srv://other.0.0.1", proxy: `socks5://127.0.0.1:${server.port}` }), {
        field: "url",
        message: /looked up on this machine/,
      }));

    it("explains a name without SRV records", () => assert.rejects(user("other.0.0.1"), { code: "unresolvable" }));
  });

  it("refuses a standalone server if the URL names a replica set", async () => {
    for (const query of ["replicaSet=prod", "replicaSet=prod&directConnection=true"])
      await assert.rejects(open({ url: `${url}?${query}`, user: "ann" }, ann), /not a member of the replica set prod/);
  });

  it("explains what is missing or wrong", async () => {
    await assert.rejects(open({ url }), { code: "authentication", message: /requires a login/ });
    await assert.rejects(open({ url, user: "ann" }, { secrets: { password: "bad-71c" } }), { code: "authentication" });
    const otherSource = open({ url, user: "ann", authSource: "shop" }, ann);
    await assert.rejects(otherSource, { code: "authentication", message: /authSource/ });
    await assert.rejects(open({ url: `${url}?authMechanism=GSSAPI`, user: "ann" }, ann), { code: "unsupported" });
    await assert.rejects(open({ url, user: "ann", tls: true }, ann), { code: "tls", message: /not trusted/ });
  });

  it("shows nothing of a database that the user may not read, and says why", async () => {
    const certificate = { cert: authority.file("reader.crt"), key: authority.file("reader.key") };
    const tls = { ...certificate, ca: authority.file("ca.crt"), url: `${url}?tls=true&authMechanism=MONGODB-X509` };
    await using(open(tls), async (session) => {
      const top = root("p", "mongodb");
      assert.deepEqual((await session.children(top, { limit: 9 }, NEVER)).nodes, []);
      const version = { ...top, path: ["admin", "system.version"] };
      await assert.rejects(session.children(version, { limit: 9 }, NEVER), { code: "denied" });
    });
  });

  it("reconnects through a host map with a rotated password", async () => {
    const admin = new MongoClient(url, { auth: { username: "ann", password: PASSWORD } });
    try {
      await admin.db("admin").command({ createUser: "rotating", pwd: PASSWORD, roles: ["root"] });
      await assertSurvivesRotation({
        system: mongodb,
        values: { url: `mongodb://localhost:${server.port}/?tls=true`, user: "rotating", ca: authority.file("ca.crt") },
        port: server.port,
        setPassword: (pwd) => admin.db("admin").command({ updateUser: "rotating", pwd }),
      });
    } finally {
      await admin.close();
    }
  });

  it("names the field that replaces an ignored URL option", () =>
    using(open({ url: `${url}?tlsCAFile=ca.pem`, user: "ann" }, ann), async (session) =>
      assert.equal(facts(await session.check(NEVER))["Fields to use instead"], "tlsCAFile → ca"),
    ));
});
