// @needs own:redis python

import assert from "node:assert/strict";
import { Cluster } from "ioredis";
import { redisCli } from "../../../../dev/servers/redis";
import { valkeyProgram } from "../../../../dev/servers/valkey";
import type { Session } from "../../../../src/core/contract/system";
import { isComplete } from "../../../../src/core/coverage";
import { listChanges, withApi } from "../../../support/change-lines";
import { FollowedLevels } from "../../../support/followed-levels";
import { facts, NEVER, say } from "../../../support/session";
import { searchAll } from "../../kit/search/search-all";
import { Editor } from "../edits/editing";
import { joinCluster } from "../join-cluster";
import { allRows, below, database, firstPage, keyAt, opened, partialText, ROOT, rowsOf, withSession } from "../opened";
import { cliScan, type OwnServer, ownServer } from "../own-server";
import { analyze } from "../restricted/views";

const KEYS = 3_000;

describe("a cluster of Valkey 9 with several databases", () => {
  let nodes: OwnServer[] = [];
  let editor: Editor;

  before(async () => {
    const program = await valkeyProgram();
    const args = ["--cluster-enabled", "yes", "--cluster-databases", "4"];
    nodes = await Promise.all([1, 2, 3].map((n) => ownServer(args, `valkey-cluster${n}`, program)));
    editor = await Editor.open({ url: (await joinCluster(nodes)).url });
  });

  after(async () => {
    await editor?.close();
    await Promise.all(nodes.map((node) => node.stop()));
  });

  it("is changed, listed and read in each of them", async () => {
    const { session } = editor;
    const names = Array.from({ length: 20 }, (_, n) => `app:${n}`);
    for (const name of names) {
      await editor.do("setKey", database(2), { name, type: "string", value: Buffer.from(`value of ${name}`) });
    }
    assert.deepEqual(rowsOf(await allRows(session, ROOT)), ["db0: 0 keys", "db2: 20 keys"]);
    const rows = await allRows(session, below(2, "app:"));
    assert.deepEqual(rows.map(({ name }) => name).sort(), names.sort());
    assert.equal((await editor.load(keyAt(2, "app:7"))).text, "value of app:7");
    assert.equal(await session.find(keyAt(0, "app:7"), NEVER), undefined);
    const { bytes } = await editor.load(keyAt(2, "app:7"));
    await (await editor.save(keyAt(2, "app:7"), "saved", bytes)).apply(() => {}, NEVER);
    assert.equal((await editor.load(keyAt(2, "app:7"))).text, "saved");
    await editor.do("delete", keyAt(2, "app:7"));
    assert.equal(await session.find(keyAt(2, "app:7"), NEVER), undefined);
  });

  it("has no more of them than it was told", async () => {
    assert.equal(await editor.session.find(database(4), NEVER), undefined);
    await assert.rejects(firstPage(editor.session, database(4)), { code: "notFound" });
  });

  it("begins at the database of the URL", async () => {
    await withSession({ url: `${nodes[0]?.url}/3` }, {}, async (session) => {
      assert.deepEqual(rowsOf(await allRows(session, ROOT)), ["db0: 0 keys", "db2: 19 keys", "db3: 0 keys · default"]);
    });
  });

  it("is followed by a tree on every node", async () => {
    const run = (...command: string[]) => redisCli(nodes[0] ?? assert.fail(), ["-c", ...command]);
    const tree = new FollowedLevels(editor.session, [database(0)]);
    // These tags have the slots 15495, 3300 and 7365.
    const names = ["{a}", "{b}", "{c}"];
    for (const name of names) await run("SET", name, "x");
    await tree.shows(names);
    for (const [at, name] of names.entries()) {
      await run("RENAME", name, `${name}new`);
      names[at] = `${name}new`;
      await tree.shows(names);
    }
    assert.equal(typeof tree.signals[0], "object");
  });
});

describe("a real Redis cluster", () => {
  let nodes: OwnServer[] = [];
  let client: Cluster;
  let session: Session;

  before(async () => {
    nodes = await Promise.all([1, 2, 3].map((n) => ownServer(["--cluster-enabled", "yes"], `cluster${n}`)));
    const first = await joinCluster(nodes);
    client = new Cluster(nodes.map(({ port }) => ({ host: "127.0.0.1", port })));
    await Promise.all(Array.from({ length: KEYS }, (_, i) => client.set(`app:${i % 10}:${i}`, `${i}`)));
    await client.set(Buffer.from([0xff, 0x00]), "binary");
    session = await opened({ url: first.url });
  });

  after(async () => {
    await session?.close();
    client?.disconnect();
    await Promise.all(nodes.map((node) => node.stop()));
  });

  it("is searched on all masters", async () => {
    const { names, coverage, state } = await searchAll(session.search, database(0), { expression: 'value != ""' });
    assert.ok(names.length > 0);
    assert.deepEqual([names.length, state], [coverage.read, "complete"]);
  });

  async function assertValuesFound(): Promise<void> {
    const { names } = await searchAll(session.search, below(0, "app:3:"), { expression: "value < 50" });
    assert.deepEqual(names.toSorted(), ["app:3:13", "app:3:23", "app:3:3", "app:3:33", "app:3:43"]);
  }

  it("assigns the values of all masters to their keys", assertValuesFound);

  it("is recognised, and lists the keys of all masters once", async () => {
    assert.equal(facts(await session.check(NEVER)).Mode, "cluster");
    assert.deepEqual(rowsOf(await allRows(session, ROOT)), ["db0: 3,001 keys"]);
    const rows = await allRows(session, database(0));
    assert.match(rowsOf(rows)[0] ?? "", /^app:: 3,000 keys$/);
    assert.equal(rows.length, 2);
    const names: string[] = [];
    for (const namespace of await allRows(session, below(0, "app:"))) {
      names.push(...(await allRows(session, namespace.address)).map((node) => node.name ?? ""));
    }
    const expected = (await Promise.all(nodes.map((node) => cliScan(node, 0, "--pattern", "app:*")))).flat();
    assert.deepEqual(names.sort(), expected.map((name) => name.toString()).sort());
  });

  it("gives the facts and values of keys on every node", async () => {
    const rows = await allRows(session, below(0, "app:3:"));
    assert.equal(rows.length, 300);
    assert.ok(rowsOf(rows).every((row) => /: \d+ B · no TTL · string$/.test(row)));
    for (const i of [3, 13, 23, 33, 43]) {
      const { bytes } = await session.read(keyAt(0, `app:3:${i}`), { offset: 0, length: 10 }, NEVER);
      assert.equal(Buffer.from(bytes).toString(), `${i}`);
    }
    assert.equal(say((await session.find(keyAt(0, Buffer.from([0xff, 0x00])), NEVER))?.role), "string");
  });

  it("is marked on all masters, and keys of one that fails are a gap", async () => {
    const base = "cluster://p/redis/0/marked:";
    const names = Array.from({ length: 30 }, (_, at) => `${at}`);
    await Promise.all(names.map((name) => client.hset(`marked:${name}`, "f", "1")));
    const [first, second] = nodes;
    assert.ok(first && second);
    await withApi({ system: "redis", url: first.url }, async (api) => {
      const { id, complete, coverage } = await api.mark(`${base}/`, { allowTrace: true });
      const key = await api.mark(`${base}7`, { allowTrace: true });
      assert.deepEqual([complete, coverage.read], [true, names.length]);
      await Promise.all(names.map((name) => client.hset(`marked:${name}`, "f", "2")));
      assert.deepEqual(listChanges(await api.changes(id), base), names.map((name) => `changed ${name}`).sort());
      assert.deepEqual(listChanges(await api.changes(key.id), base), ["changed 7"]);
      const lost = (await cliScan(second, 0, "--pattern", "marked:*")).length;
      await redisCli(second, ["ACL", "SETUSER", "default", "-scan"]);
      const partial = await api.changes(id).finally(() => redisCli(second, ["ACL", "SETUSER", "default", "+scan"]));
      assert.deepEqual(
        [partial.complete, partial.changes.map(({ kind }) => kind)],
        [false, new Array(names.length - lost).fill("changed")],
      );
    });
    await Promise.all(names.map((name) => client.del(`marked:${name}`)));
  });

  it("counts the failed commands of all primaries, without redirections", async () => {
    const names = Array.from({ length: 12 }, (_, n) => `failing:${n}`);
    await Promise.all(names.map((name) => client.set(name, "1")));
    await withApi({ system: "redis", url: nodes[0]?.url }, async (api) => {
      const { id } = await api.mark("cluster://p/redis/0/failing:/");
      for (const name of names) await assert.rejects(client.lpush(name, "x"), /WRONGTYPE/);
      for (const node of nodes) await redisCli(node, ["-c", "GET", "failing:1"]);
      const { failedCommands } = await api.changes(id);
      assert.deepEqual(
        failedCommands?.map(({ text }) => text),
        ["12 LPUSH commands failed (WRONGTYPE)"],
      );
    });
    await Promise.all(names.map((name) => client.del(name)));
  });

  it("has one database", async () => {
    assert.equal(await session.find(database(1), NEVER), undefined);
    await assert.rejects(session.children(database(1), { limit: 1 }, NEVER), { code: "notFound" });
  });

  it("goes where a slot went, also while it is on the move, and says that keys may be missing", async () => {
    const slot = Number(await client.cluster("KEYSLOT", "app:3:3"));
    const owner = await ownerOf(slot);
    const other = nodes.find((node) => node !== owner);
    assert.ok(owner && other);
    const [from, to] = [await idOf(owner), await idOf(other)];
    await redisCli(other, ["CLUSTER", "SETSLOT", `${slot}`, "IMPORTING", from]);
    await redisCli(owner, ["CLUSTER", "SETSLOT", `${slot}`, "MIGRATING", to]);
    await redisCli(owner, ["MIGRATE", "127.0.0.1", `${other.port}`, "app:3:3", "0", "5000"]);
    const asked = await session.read(keyAt(0, "app:3:3"), { offset: 0, length: 10 }, NEVER);
    assert.equal(Buffer.from(asked.bytes).toString(), "3");
    await assertValuesFound();
    await session.children(database(0), { limit: 10, refresh: true }, NEVER);
    const page = await firstPage(session, database(0));
    assert.equal(isComplete(page.coverage), false);
    assert.equal(page.coverage.gaps[0]?.state, "final");
    assert.match(partialText(page), /^Slots moved between nodes/);
    const marked = await withApi({ system: "redis", url: owner.url }, (api) => api.mark("cluster://p/redis"));
    assert.match(marked.why ?? "", /Keys may have moved between the nodes/);
    for (const node of nodes) await redisCli(node, ["CLUSTER", "SETSLOT", `${slot}`, "NODE", to]);
    const moved = await session.read(keyAt(0, "app:3:3"), { offset: 0, length: 10 }, NEVER);
    assert.equal(Buffer.from(moved.bytes).toString(), "3");
    const rows = await allRows(session, database(0), { refresh: true });
    assert.match(rowsOf(rows)[0] ?? "", /^app:: 3,000 keys$/);
  });

  it("is reached where its addresses are translated", async () => {
    const [one, two, three] = nodes;
    assert.ok(one && two && three);
    const away = { [`127.0.0.1:${two.port}`]: "127.0.0.1:1", [`127.0.0.1:${three.port}`]: "127.0.0.1:1" };
    await withSession({ url: one.url, natMap: away }, {}, async (elsewhere) => {
      const page = await firstPage(elsewhere, database(0));
      assert.equal(page.coverage.gaps[0]?.state, "final", "the translations lead nowhere");
    });
    const home = Object.fromEntries(nodes.map(({ port }) => [`127.0.0.1:${port}`, `localhost:${port}`]));
    await withSession({ url: one.url, natMap: home }, {}, async (translated) => {
      assert.equal((await allRows(translated, below(0, "app:"))).length, 10);
    });
  });

  it("shows what is left when a node is down, and says that keys are missing", async () => {
    const [, second] = nodes;
    assert.ok(second);
    await withApi({ system: "redis", url: nodes[0]?.url }, async (api) => {
      const { id } = await api.mark("cluster://p/redis");
      await second.end();
      const { changes, why } = await api.changes(id);
      assert.deepEqual(changes, []);
      assert.ok(why?.includes(`127.0.0.1:${second.port}`), why);
    });
    await withSession({ url: nodes[0]?.url ?? "" }, {}, async (partial) => {
      const page = await firstPage(partial, database(0));
      assert.equal(page.coverage.gaps[0]?.state, "final");
      assert.match(partialText(page), /^Keys are missing from nodes that did not respond: 1\./);
      assert.match(rowsOf(page.nodes)[0] ?? "", /^app:: ≥ \d,\d{3} keys$/);
      assert.match(
        rowsOf((await partial.children(ROOT, { limit: 10 }, NEVER)).nodes)[0] ?? "",
        /^db0: ≥ \d,\d{3} keys$/,
      );
      const told = facts(await partial.describe(ROOT, NEVER));
      assert.match(told[`Node 127.0.0.1:${second.port}`] ?? "", /refused the connection/);
      assert.match(told[`Node 127.0.0.1:${nodes[0]?.port}`] ?? "", /^\d+\./);
      const { entries, warning } = await analyze(partial, database(0));
      assert.ok(entries.length > 0);
      assert.ok(warning.includes(`Keys on 127.0.0.1:${second.port} are missing`), warning);
    });
    await second.start();
  });

  async function ownerOf(slot: number): Promise<OwnServer | undefined> {
    const slots = await client.cluster("SLOTS");
    const port = slots.find(([first, last]) => first <= slot && slot <= last)?.[2]?.[1];
    return nodes.find((node) => node.port === port);
  }

  const idOf = async (node: OwnServer): Promise<string> => (await redisCli(node, ["CLUSTER", "MYID"])).trim();
});
