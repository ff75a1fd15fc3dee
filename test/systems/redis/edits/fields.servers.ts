// @needs own:redis python @core

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { valkeyProgram } from "../../../../dev/servers/valkey";
import { facts, NEVER } from "../../../support/session";
import { allEntries } from "../entries/read-entries";
import { keyAt } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { Editor, planned } from "./editing";

// Redis 7.4 has them, too.
describe("fields of a Valkey 9 that have a time to live of their own", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer([], "valkey", await valkeyProgram());
    client = writer(server);
  });

  beforeEach(async () => {
    await client.flushdb();
    await client.hset("h", { a: "1", b: "2", "c d": "3", never: "4" });
    await client.call("HPEXPIRE", "h", "500000", "FIELDS", "3", "a", "b", "c d");
  });

  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  const lives = async () => {
    const answer = await client.call("HPTTL", "h", "FIELDS", "4", "a", "b", "c d", "never");
    return (Array.isArray(answer) ? answer : []).map((ms) => (Number(ms) > 400_000 ? "lives on" : Number(ms)));
  };
  const edit = async (editor: Editor, change: (text: string) => string) => {
    const { bytes, text } = await editor.load(keyAt(0, "h"));
    const plan = await editor.save(keyAt(0, "h"), change(text), bytes);
    const outcome = await plan.apply(() => {}, NEVER);
    assert.deepEqual(outcome.failed, []);
    return planned(plan);
  };

  it("keep it when the whole value is replaced", async () => {
    const editor = await Editor.open({ url: server.url });
    try {
      const value = Buffer.from('{ "a": "5", "b": "2", "never": "6" }');
      const plan = await editor.plan("replaceValue", keyAt(0, "h"), { type: "hash", value });
      await plan.apply(() => {}, NEVER);
      assert.equal(await client.hget("h", "a"), "5");
      assert.deepEqual(await lives(), ["lives on", "lives on", -2, -1]);
    } finally {
      await editor.close();
    }
  });

  it("keep it where their value is changed, and where it is not", async () => {
    const editor = await Editor.open({ url: server.url });
    try {
      const said = await edit(editor, (text) => text.replace('"1"', '"9"').replace('"3"', '"7"').replace('"4"', '"5"'));
      assert.match(said, /Overwrites 3 of 4 fields\.\n2 fields keep their own time to live\./);
      assert.deepEqual(await client.hgetall("h"), { a: "9", b: "2", "c d": "7", never: "5" });
      assert.deepEqual(await lives(), ["lives on", "lives on", "lives on", -1]);
      // One that is new has none, also where it has the name of one that is removed at the same time.
      await edit(editor, () => '{ "a": "9", "new": "1" }');
      assert.deepEqual(await lives(), ["lives on", -2, -2, -2]);
    } finally {
      await editor.close();
    }
  });

  it("keep it under a new name, and warn if that cannot be told from a new field", async () => {
    const editor = await Editor.open({ url: server.url });
    const readTtl = async (field: string) => Number(await client.call("HPTTL", "h", "FIELDS", "1", field));
    try {
      assert.match(await edit(editor, (text) => text.replace('"a"', '"renamed"')), /1 field keeps its own time/);
      assert.ok((await readTtl("renamed")) > 0);
      const said = await edit(editor, (text) => text.replace('"b"', '"other"').replace('"2"', '"8"'));
      assert.match(said, /A deleted field had its own time to live/);
      assert.equal(await readTtl("other"), -1);
    } finally {
      await editor.close();
    }
  });

  it("are shown in the table and counted in the tooltip", async () => {
    const editor = await Editor.open({ url: server.url });
    const expiring = async () => facts(await editor.session.describe(keyAt(0, "h"), NEVER))["Fields with a TTL"];
    const addition = async () => planned(await editor.plan("addEntry", keyAt(0, "h"), { field: "new", value: "5" }));
    try {
      const expiry = Number(await client.call("HPEXPIRETIME", "h", "FIELDS", "1", "a"));
      const entries = await allEntries(editor.session, "h");
      const shown = new Map(entries.map(({ name, expiresAt }) => [name?.text, expiresAt]));
      assert.ok(Number(shown.get("a")) >= expiry - 1 && Number(shown.get("a")) <= Date.now() + 500_000);
      assert.deepEqual([shown.has("never"), shown.get("never")], [true, undefined]);
      assert.equal(await expiring(), "3");
      assert.doesNotMatch(await addition(), /time to live/);
      await client.hdel("h", "never");
      assert.match(await addition(), /It gets no time to live, but all 3 neighbors/);
      await client.call("HPERSIST", "h", "FIELDS", "3", "a", "b", "c d");
      assert.equal(await expiring(), undefined);
      await client.hset("h", Object.fromEntries(Array.from({ length: 5_000 }, (_, n) => [n, n])));
      assert.match(`${await expiring()}`, /^0 of [\d,]+ checked$/);
    } finally {
      await editor.close();
    }
  });

  it("lose it where the user may not ask for it, and that is said before", async () => {
    await client.call("ACL", "SETUSER", "some", "reset", "on", ">secret", "~*", "&*", "+@all", "-hpttl");
    const editor = await Editor.open({ url: server.url, user: "some" }, "edit", { password: "secret" });
    try {
      assert.match(
        await edit(editor, (text) => text.replace('"1"', '"9"')),
        /lose their own time to live.*your user is not authorized to read it/,
      );
      assert.deepEqual(await lives(), [-1, "lives on", "lives on", -1]);
      assert.equal((await allEntries(editor.session, "h"))[0]?.expiresAt, "unknown");
    } finally {
      await editor.close();
    }
  });
});
