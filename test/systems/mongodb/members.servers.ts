// @needs own:mongodb

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { startMongodb, tellMongodb } from "../../../dev/servers/neighbours/mongodb";
import { type OwnNeighbour, startOwn, stopIn } from "../../../dev/servers/neighbours/neighbour";
import { freePort } from "../../../dev/servers/process";
import { child, root } from "../../../src/core/address";
import { SentLog } from "../../../src/core/contract/sent";
import type { Session } from "../../../src/core/contract/system";
import { compileFilter } from "../../../src/features/search/filter";
import { documentsIn, isTrue, valueAt } from "../../../src/systems/mongodb/bson/elements";
import { mongodb } from "../../../src/systems/mongodb/system";
import { withCount } from "../../support/count";
import { CutProxy } from "../../support/cut-proxy";
import { SessionEditor } from "../../support/editor";
import { eventually } from "../../support/eventually";
import { healthOf } from "../../support/health";
import { measureMetrics } from "../../support/metrics";
import { type PublishedPorts, rejectionOf, withPublishedPorts } from "../../support/published-ports";
import { facts, NEVER, openSystem, using } from "../../support/session";
import { Tunnel } from "../../support/tunnel";
import { describeMongodb, MEMBER, startReplicaSet } from "./own-server";
import { judgeMongodbPaging } from "./paging";

const ITEMS = child(root("p", "mongodb"), "shop", "items");

describeMongodb("a replica set of real MongoDBs", () => {
  const servers: OwnNeighbour[] = [];

  before(async () => {
    for (let index = 0; index < 3; index++)
      servers.push(await startOwn({ id: "mongodb", start: (place) => startMongodb(place, MEMBER) }));
    const [first, second, third] = servers.map(({ port }) => port);
    const members = [
      { _id: 0, host: `127.0.0.1:${first}` },
      { _id: 1, host: `127.0.0.1:${second}`, priority: 0, tags: { dc: "east" } },
      { _id: 2, host: `127.0.0.1:${third}`, arbiterOnly: true },
    ];
    await tellMongodb(first ?? 0, "admin", { replSetInitiate: { _id: "rs0", members } });
    const has = async (port: number | undefined, role: string) =>
      isTrue(valueAt((await tellMongodb(port ?? 0, "admin", { hello: 1 }))[0], role));
    while (!(await has(first, "isWritablePrimary")) || !(await has(second, "secondary"))) await sleep(100);
    while (!(await has(third, "arbiterOnly"))) await sleep(100);
  });

  after(async () => {
    for (const server of servers) await server.stop();
  });

  const [primary, secondary, arbiter] = [0, 1, 2].map((index) => () => `127.0.0.1:${servers[index]?.port}`);
  const open = (address: string, sent?: SentLog) =>
    openSystem(mongodb, "mongodb", { url: `mongodb://${address}` }, { access: "edit", sent });
  const role = (address: string) => using(open(address), async (session) => facts(await session.check(NEVER)).Role);

  it("is asked at its primary, unless the URL says otherwise", async () => {
    assert.ok(primary && secondary);
    assert.equal(await role(secondary()), "primary of the replica set rs0");
    const closedPort = await freePort();
    assert.equal(await role(`127.0.0.1:${closedPort},${secondary()}`), "primary of the replica set rs0");
    assert.match((await role(`${secondary()}/?directConnection=true`)) ?? "", /^secondary/);
    assert.match((await role(`${secondary()}/?readPreference=secondaryPreferred`)) ?? "", /^secondary/);
  });

  /** The servers that get anything but a handshake and the question for their replica set. */
  async function readFrom(address: string): Promise<string> {
    const sent = new SentLog();
    await using(open(address, sent), (session) => session.children(root("p", "mongodb"), { limit: 1 }, NEVER));
    return [
      ...new Set(
        sent.after(0).flatMap(({ operation, to }) => (/^(ismaster|replSetGetConfig)$/.test(operation) ? [] : [to])),
      ),
    ].join();
  }

  it("follows the read preference, whichever members the URL lists", async () => {
    assert.ok(primary && secondary && arbiter);
    for (const hosts of [primary(), secondary(), arbiter(), `${arbiter()},${primary()},${secondary()}`]) {
      for (const mode of ["secondary", "secondaryPreferred", "secondary&maxStalenessSeconds=900"])
        assert.equal(await readFrom(`${hosts}/?readPreference=${mode}`), secondary());
      assert.equal(await readFrom(`${hosts}/?readPreference=primary`), primary());
    }
  });

  it("counts the writes that a secondary replicates", async () => {
    const documents = Array.from({ length: 300 }, (_, n) => ({ n }));
    const { writes } = await using(open(`${secondary?.()}/?readPreference=secondary`), (session) =>
      measureMetrics(session, () =>
        tellMongodb(servers[0]?.port ?? 0, "metrics", { insert: "items", documents, writeConcern: { w: 2 } }),
      ),
    );
    // Now and then, the server also writes its sessions.
    assert.ok(Number(writes?.value) >= 300 && Number(writes?.value) < 400, `${writes?.value}`);
  });

  it("follows read preference tags", async () => {
    assert.ok(primary && secondary);
    const tagged = (mode: string, dc: string) =>
      readFrom(`${primary()}/?readPreference=${mode}&readPreferenceTags=dc:${dc}`);
    assert.equal(await tagged("nearest", "east"), secondary());
    assert.equal(await tagged("secondaryPreferred", "west"), primary());
    await assert.rejects(tagged("secondary", "west"), { code: "unavailable", message: /read preference secondary/ });
  });

  it("gives the rows of one read in pages at a secondary", () =>
    judgeMongodbPaging(`mongodb://${primary?.()}/?replicaSet=rs0&readPreference=secondary&w=2`, 4));

  it("keeps the hits of a step that is canceled while it checks whether the secondary lags", async () => {
    const documents = [1, 2, 3].map((_id) => ({ _id }));
    await tellMongodb(servers[0]?.port ?? 0, "steps", { insert: "items", documents, writeConcern: { w: 2 } });
    const port = servers[1]?.port ?? 0;
    const tunnel = await new Tunnel(port).start();
    const values = { url: `mongodb://${primary?.()}/?replicaSet=rs0&readPreference=secondary` };
    await withPublishedPorts(mongodb, values, { [port]: tunnel.port }, async ({ search = assert.fail() }) => {
      const items = child(root("p", "mongodb"), "steps", "items");
      const request = { filter: compileFilter({ expression: "_id > 0" }), limit: 1, table: {} };
      let step = await search.search(items, request, NEVER);
      const hits = [...step.hits];
      while (step.cursor) {
        const next = { ...request, cursor: step.cursor };
        const cancel = new AbortController();
        tunnel.rewrite = (response) => {
          if (response.includes("lastWrite")) cancel.abort();
          return response;
        };
        await assert.rejects(search.search(items, next, cancel.signal), { code: "cancelled" });
        step = await search.search(items, next, NEVER);
        hits.push(...step.hits);
      }
      const found = hits.map(({ item }) => JSON.parse(item.text("value") ?? ""));
      assert.deepEqual([found.toSorted((a, b) => a._id - b._id), step.coverage.gaps], [documents, []]);
    }).finally(() => tunnel.stop());
  });

  it("is marked at its primary, or says that it was not", async () => {
    assert.ok(secondary);
    const mark = (query: string) =>
      withCount([{ system: "mongodb", url: `mongodb://${secondary()}/?${query}` }], (_, api) =>
        api.mark("cluster://p"),
      );
    assert.equal((await mark("readPreference=secondary")).complete, true);
    assert.match((await mark("directConnection=true")).why ?? "", /is a secondary/);
  });

  it("is refused if the URL names another replica set", async () => {
    assert.ok(primary);
    await assert.rejects(open(`${primary()}/?replicaSet=prod`), /not a member of the replica set prod/);
  });

  it("is read through a forwarded port, not at the address that it announces", async () => {
    const tunnel = await new CutProxy(servers[0]?.port ?? 0).start();
    const address = `127.0.0.1:${tunnel.port}`;
    try {
      for (const query of ["", "replicaSet=rs0"]) assert.equal(await readFrom(`${address}/?${query}`), address);
    } finally {
      await tunnel.stop();
    }
  });

  const atSecondary = (ports: PublishedPorts, use: (session: Session) => Promise<void>) =>
    withPublishedPorts(mongodb, { url: `mongodb://${secondary?.()}` }, ports, use);
  const insertOne = (session: Session) =>
    new SessionEditor(session).do("insertDocument", ITEMS, { document: Buffer.from("{ _id: 9 }") });

  it("proposes a map for a primary that cannot be reached at the address that it announces", async () =>
    atSecondary({ [servers[0]?.port ?? 0]: await freePort() }, async (session) => {
      const { message, mapping } = await rejectionOf(insertOne(session));
      assert.match(message, /advertises this address/);
      assert.doesNotMatch(message, /readPreference/);
      assert.deepEqual(mapping, { field: "hostMap", entries: { [`${primary?.()}`]: "" } });
      const finding = (await healthOf(session)).findings.find(({ rule }) => rule === "node-unreachable");
      assert.match(finding?.text ?? "", /The primary .* is unreachable from here/);
    }));

  it("is not confused with another replica set that has the same name and lists the same member", async () => {
    const stranger = await startReplicaSet();
    const twin = await new Tunnel(stranger.port).start();
    twin.rewrite = (response) => response.replaceAll(`127.0.0.1:${stranger.port}`, `${secondary?.()}`);
    const port = servers[0]?.port ?? 0;
    const tunnel = await new Tunnel(port).start();
    const ports = { [port]: tunnel.port };
    try {
      await atSecondary(ports, async (session) => {
        const readRole = async () => facts(await session.check(NEVER)).Role ?? "";
        assert.match(await readRole(), /^primary/);
        ports[port] = twin.port;
        await tunnel.stop();
        await eventually("the secondary", readRole, (role) => role.startsWith("secondary"));
        await assert.rejects(insertOne(session), /belongs to another cluster.*“hostMap”/);
        assert.equal((await healthOf(session)).quorums[0]?.members.length, 3);
      });
      const [found] = await tellMongodb(stranger.port, "shop", { find: "items" });
      assert.deepEqual(documentsIn(valueAt(found, "cursor", "firstBatch")), []);
    } finally {
      await Promise.all([twin.stop(), stranger.stop()]);
    }
  });

  it("is changed at its primary, and can still be read when that is gone", async () => {
    assert.ok(secondary);
    await using(open(secondary()), async (session) => {
      const insert = async (document: string) => {
        const plan = await session.edits?.plan("insertDocument", [ITEMS], { document: Buffer.from(document) }, NEVER);
        return plan?.apply(() => {}, NEVER);
      };
      assert.equal((await insert("{ _id: 1 }"))?.done.length, 1);
      const copied = async () => {
        const [answer] = await tellMongodb(servers[1]?.port ?? 0, "shop", {
          find: "items",
          $readPreference: { mode: "secondary" },
        });
        return documentsIn(valueAt(answer, "cursor", "firstBatch")).length;
      };
      while (!(await copied())) await sleep(50);
      await stopIn(servers[0]?.dir ?? "");
      assert.deepEqual(
        (await session.children(ITEMS, { limit: 5 }, NEVER)).nodes.map(({ label }) => label),
        ["1"],
      );
      await assert.rejects(insert("{ _id: 2 }"), { code: "unavailable", message: /no primary/ });
    });
  });
});
