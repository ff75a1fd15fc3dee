// @needs own:redis python @core

import assert from "node:assert/strict";
import { valkeyProgram } from "../../../dev/servers/valkey";
import type { Node, Session } from "../../../src/core/contract/system";
import { assertAllowed } from "../../../src/systems/redis/allowed";
import { facts, NEVER, readForEditor, say, using } from "../../support/session";
import { monitored } from "./monitored";
import { allRows, keyAt, opened, ROOT } from "./opened";
import { type OwnServer, ownServer, writer } from "./own-server";

/** Goes through everything as a curious person would: opens, points at, reads. */
async function lookAtEverything(session: Session, parent: Node["address"]): Promise<void> {
  await session.describe(parent, NEVER);
  for (const node of await allRows(session, parent)) {
    await session.find(node.address, NEVER);
    if (node.expandable) await lookAtEverything(session, node.address);
    else {
      await session.describe(node.address, NEVER);
      await session.read(node.address, { offset: 0, length: 1_000 }, NEVER);
    }
  }
}

describe("looking at a real Redis", () => {
  let server: OwnServer;

  before(async () => {
    server = await ownServer();
    const client = writer(server);
    await client.set("a:string", "x".repeat(5_000));
    await client.rpush("a:list", "1", "2");
    await client.hset("a:hash", "f", "1");
    await client.sadd("a:b:set", "1");
    await client.zadd("a:b:zset", "1", "m");
    await client.xadd("stream", "*", "f", "1");
    await client.disconnect();
  });

  after(() => server.stop());

  it("sends nothing but what is allowed, and changes nothing", async () => {
    const client = writer(server);
    const before = [
      await client.dbsize(),
      /rdb_changes_since_last_save:(\d+)/.exec(await client.info("persistence"))?.[1],
    ];
    const commands = await monitored(server, async () => {
      const session = await opened({ url: server.url });
      await session.check(NEVER);
      await lookAtEverything(session, ROOT);
      await session.close();
    });
    assert.ok(commands.length > 30);
    for (const [name = "", ...args] of commands) assert.doesNotThrow(() => assertAllowed([name, ...args]), name);
    const names = new Set(commands.map(([name = ""]) => name.toUpperCase()));
    for (const name of ["SCAN", "TYPE", "PTTL", "MEMORY", "INFO", "GETRANGE"]) assert.ok(names.has(name), name);
    const after = [
      await client.dbsize(),
      /rdb_changes_since_last_save:(\d+)/.exec(await client.info("persistence"))?.[1],
    ];
    assert.deepEqual(after, before);
    client.disconnect();
  });

  it("gives the editor the facts of a key, and calls a refused one unknown", async () => {
    const client = writer(server);
    await client.call("ACL", "SETUSER", "ann", "on", "nopass", "~*", "+@all", "-pttl", "-memory");
    const memory = await client.call("MEMORY", "USAGE", "a:list");
    client.disconnect();
    const readFacts = (user: string) =>
      using(opened({ url: server.url, user }, { secrets: { password: "unused-word" } }), async (session) => {
        const part = await session.read(keyAt(0, "a:list"), { offset: 0, length: 1_000, lines: true }, NEVER);
        return part.facts?.map(say);
      });
    assert.deepEqual(await readFacts("default"), ["List", "2 elements", "no TTL", `${memory} B`]);
    assert.deepEqual(await readFacts("ann"), ["List", "2 elements", "TTL unknown"]);
  });

  it("asks for the facts of the rows of one page only, in one go", async () => {
    const client = writer(server, 1);
    for (let i = 0; i < 300; i++) await client.set(`k${i}`, "1");
    client.disconnect();
    const commands = await monitored(server, async () => {
      const session = await opened({ url: `${server.url}/1` });
      await session.children({ ...ROOT, path: ["1"] }, { limit: 20 }, NEVER);
      await session.close();
    });
    const count = (name: string) => commands.filter(([word = ""]) => word.toUpperCase() === name).length;
    assert.deepEqual([count("TYPE"), count("PTTL"), count("MEMORY"), count("SCAN")], [20, 20, 20, 1]);
  });

  it("does not count as a use of the key: neither a row nor a tooltip", async () => {
    const client = writer(server);
    const idle = async () => Number(await client.object("IDLETIME", "a:string"));
    await client.get("a:string");
    while ((await idle()) < 2) await new Promise((resolve) => setTimeout(resolve, 100));
    const session = await opened({ url: server.url });
    await allRows(session, { ...ROOT, path: ["0", "a:", ""] });
    await session.find(keyAt(0, "a:string"), NEVER);
    const described = await session.describe(keyAt(0, "a:string"), NEVER);
    const said = facts(described);
    assert.ok((await idle()) >= 2);
    assert.equal(said.Encoding, "raw");
    assert.equal(said.Expires, "no TTL");
    assert.match(said["Idle for"] ?? "", /^\d+ s$/);
    assert.match(said.Length ?? said["Missing details"] ?? "", /^4\.9 KB$|^the length is not read, .* NO-TOUCH$/);
    assert.deepEqual(
      described.flatMap(({ brief }) => (brief ? [say(brief)] : [])),
      said.Length ? [] : ["Length: not read, as that would count as an access"],
    );
    await session.close();
    client.disconnect();
  });

  it("lets the editor follow a key without a trace only if CLIENT NO-TOUCH keeps the read from counting", async () => {
    // With these settings, each access raises the frequency of a key.
    const countsUses = ["--maxmemory-policy", "allkeys-lfu", "--lfu-decay-time", "0", "--lfu-log-factor", "0"];
    const own = await ownServer([...countsUses, "--maxmemory", "1gb"], "valkey", await valkeyProgram());
    const client = writer(own);
    const read = (user: string) =>
      using(opened({ url: own.url, user }, { secrets: { password: "unused-word" } }), async (session) => {
        const before = await client.object("FREQ", "h");
        const { rereading } = await readForEditor(session, keyAt(0, "h"));
        return { rereading, isCounted: (await client.object("FREQ", "h")) !== before };
      });
    try {
      await client.hset("h", "f", "1");
      await client.call("ACL", "SETUSER", "touching", "on", "nopass", "~*", "+@all", "-client|no-touch");
      await client.call("ACL", "SETUSER", "refused", "on", "nopass", "~*", "+@all", "-memory");
      assert.deepEqual(await read("default"), { rereading: "noTrace", isCounted: false });
      assert.deepEqual(await read("touching"), { rereading: "trace", isCounted: true });
      // Each read would be a line in ACL LOG.
      assert.deepEqual(await read("refused"), { rereading: "trace", isCounted: false });
    } finally {
      client.disconnect();
      await own.stop();
    }
  });

  it("tells the frequency of use where the server counts it", async () => {
    const own = await ownServer(["--maxmemory-policy", "allkeys-lfu", "--maxmemory", "100mb"]);
    const client = writer(own);
    await client.set("k", "1", "EX", 1000);
    const session = await opened({ url: own.url });
    const said = facts(await session.describe(keyAt(0, "k"), NEVER));
    assert.match(said["Frequency of use"] ?? "", /^\d+ of 255$/);
    assert.match(said.Expires ?? "", /\(in 16 min \d+ s\)$/);
    await session.close();
    client.disconnect();
    await own.stop();
  });
});
