// @needs own:redis python @core

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { gzipSync } from "node:zlib";
import type { Redis } from "ioredis";
import { valkeyProgram } from "../../../../dev/servers/valkey";
import { type Address, child } from "../../../../src/core/address";
import type { Answers, EditPlan } from "../../../../src/core/contract/edit";
import { ANY_VERSION } from "../../../../src/core/contract/entries";
import { isRoutine } from "../../../../src/core/edits/edit-plan";
import { isFailure } from "../../../../src/core/failure";
import { CutProxy } from "../../../support/cut-proxy";
import { NEVER, say } from "../../../support/session";
import { applyUndoOf, applyWithCopy, planUndoOf } from "../../../support/undo";
import { Editor, planned, saidBy, told } from "../edits/editing";
import { keyAt, ROOT } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { allEntries, namesOf } from "./read-entries";

describe("edits of one entry", () => {
  let server: OwnServer;
  let client: Redis;
  let editor: Editor;

  before(async () => {
    server = await ownServer([], "valkey", await valkeyProgram());
    client = writer(server);
    editor = await Editor.open({ url: server.url });
  });

  beforeEach(async () => {
    await client.flushdb();
    await client.hset("h", { a: "1", b: "2" });
    await client.rpush("l", "x", "y", "x");
    await client.sadd("s", "one");
    await client.zadd("z", 1, "low", 2, "high");
    await client.xadd("x", "1-1", "f", "v");
  });

  after(async () => {
    await editor?.close();
    client?.disconnect();
    await server?.stop();
  });

  const apply = (plan: EditPlan) => applyWithCopy(editor.edits, ROOT, plan);

  async function entry(key: string, name: string) {
    const entries = await allEntries(editor.session, key);
    return (entries[namesOf(entries).indexOf(name)] ?? assert.fail(name)).target();
  }

  it("adds, changes and deletes a field, and keeps both kinds of time to live", async () => {
    await client.expire("h", 1_000);
    await client.call("HEXPIRE", "h", 500, "FIELDS", 1, "a");
    assert.equal((await editor.form("changeEntry", await entry("h", "a")))[0]?.fallback, "1");
    await editor.do("changeEntry", await entry("h", "a"), { value: " one " });
    await editor.do("addEntry", keyAt(0, "h"), { field: "c", value: Uint8Array.of(0xff) });
    await editor.do("deleteEntry", await entry("h", "b"));
    assert.deepEqual(await client.hgetallBuffer("h"), { a: Buffer.from(" one "), c: Buffer.of(0xff) });
    assert.ok((await client.ttl("h")) > 0);
    assert.ok(Number(await client.call("HTTL", "h", "FIELDS", 1, "a")) > 0);
  });

  it("changes one of several equal elements of a list", async () => {
    await editor.do("deleteEntry", await entry("l", "2"));
    await editor.do("changeEntry", await entry("l", "1"), { value: "" });
    await editor.do("addEntry", keyAt(0, "l"), { end: "head", value: "first" });
    await editor.do("addEntry", keyAt(0, "l"), { end: "tail", value: "last" });
    assert.deepEqual(await client.lrange("l", 0, -1), ["first", "x", "", "last"]);
  });

  it("does not take a new, equal element for one that was unique", async () => {
    await client.rpush("k", "X", "a", "b");
    const target = await entry("k", "0");
    await client.lpush("k", "c", "X");
    for (const edit of ["changeEntry", "deleteEntry"])
      assert.match(await saidBy(editor.do(edit, target, { value: "NEW" })), /^changed.*may have shifted/);
    assert.deepEqual(await client.lrange("k", 0, -1), ["X", "c", "X", "a", "b"]);
  });

  /** Opens the document of an element of `k`, and returns its address as the editor saves it. */
  async function openElement(index: number): Promise<Address> {
    const address = child(keyAt(0, "k"), `${index}`);
    const { anchor } = await editor.session.read(address, { offset: 0, length: 1_000, lines: true }, NEVER);
    return { ...address, part: anchor };
  }

  it("does not save an element's document over an equal one, before or after the plan", async () => {
    await client.rpush("k", "a", "X", "b", "X", "c");
    const element = await openElement(1);
    const plan = await editor.save(element, "NEW", Buffer.from("X"));
    await client.lpop("k", 2);
    await assert.rejects(editor.save(element, "NEW", Buffer.from("X")), /may have shifted/);
    await assert.rejects(apply(plan), /may have shifted/);
    assert.deepEqual(await client.lrange("k", 0, -1), ["b", "X", "c"]);
  });

  it("changes an element at any index, and then saves it, while others are appended", async () => {
    await client.rpush("k", ...Array(202).fill("old"));
    for (const index of [201, 200, 199, 5, 0]) {
      const [row, element] = [await entry("k", `${index}`), await openElement(index)];
      await client.rpush("k", "later");
      await editor.do("changeEntry", row, { value: "changed" });
      await apply(await editor.save(element, "saved", Buffer.from("changed")));
      assert.equal(await client.lindex("k", index), "saved");
    }
  });

  const cli = (...command: string[]) =>
    execFileSync("redis-cli", ["-p", `${server.port}`, "--raw", ...command], { encoding: "latin1" }).slice(0, -1);
  const list = () => cli("LRANGE", "k", "0", "-1").split("\n");
  const series = (prefix: string, length: number) => Array.from({ length }, (_, n) => `${prefix}${n}`);
  const change = async (target: Address, answers: Answers) => apply(await editor.plan("changeEntry", target, answers));

  it("changes, undoes, saves and deletes an element that moves before each step", async () => {
    for (const [length, shift] of [
      [1, 1],
      [20, 3],
      [3_000, 2_100],
    ] as const) {
      let expected = series("e", length);
      await client
        .multi()
        .del("k")
        .rpush("k", ...expected)
        .exec();
      const index = Math.floor(length / 2);
      const [row, document] = [await entry("k", `${index}`), await openElement(index)];
      const applyMoved = async (plan: EditPlan, old: string, ...now: string[]) => {
        const pushed = series(`p${expected.length}-`, shift);
        await client.lpush("k", ...pushed);
        const outcome = await apply(plan);
        expected = [...pushed.reverse(), ...expected.flatMap((one) => (one === old ? now : one))];
        assert.deepEqual(list(), expected);
        return outcome;
      };
      const old = `e${index}`;
      const changed = await applyMoved(await editor.plan("changeEntry", row, { value: "new" }), old, "new");
      await applyMoved(await planUndoOf(changed), "new", old);
      await applyMoved(await editor.save(document, "saved", Buffer.from(old)), old, "saved");
      await applyMoved(await editor.plan("deleteEntry", await entry("k", `${expected.indexOf("saved")}`)), "saved");
    }
  });

  it("keeps the document of a row on its element through shifts and saves", async () => {
    await client.rpush("k", ...series("e", 30));
    const row = await entry("k", "12");
    for (const [old, typed] of [
      ["e12", "first"],
      ["first", "second"],
    ] as const) {
      await client.lpush("k", `before ${old}`);
      const { anchor, bytes } = await editor.session.read(row, { offset: 0, length: 1_000, lines: true }, NEVER);
      assert.equal(`${Buffer.from(bytes)}`, old);
      await client.lpush("k", `after ${old}`);
      await apply(await editor.save({ ...row, part: anchor }, typed, bytes));
    }
    assert.deepEqual(list().slice(4), series("e", 30).with(12, "second"));
  });

  it("does not take the twin of a consumed element, whether on another page or made by the edit", async () => {
    await client.rpush("k", "X", "Y", ...series("e", 300), "X");
    const row = await entry("k", "0");
    const changed = await change(await entry("k", "1"), { value: "e200" });
    await client.lpop("k", 2);
    await assert.rejects(editor.do("deleteEntry", row), /cannot be told apart/);
    await assert.rejects(applyUndoOf(changed), /cannot be told apart/);
    assert.deepEqual(list(), [...series("e", 300), "X"]);
  });

  it("undoes to the exact bytes that were overwritten, and keeps each time to live", async () => {
    const plan = await editor.plan("changeEntry", { ...(await entry("h", "a")), part: ANY_VERSION }, { value: "mine" });
    await client.hset("h", "a", Buffer.of(0xff, 0, 0x0d));
    await client.call("HEXPIRE", "h", 5_000, "FIELDS", 1, "a");
    await client.zadd("z", "0.30000000000000004", "low");
    for (const key of ["h", "s", "z"]) await client.expire(key, 9_000);
    await applyUndoOf(await apply(plan));
    await applyUndoOf(await change(await entry("s", "one"), { value: "two" }));
    await applyUndoOf(await change(await entry("z", "low"), { score: "inf" }));
    assert.deepEqual(
      [cli("HGET", "h", "a"), cli("SMEMBERS", "s"), cli("ZSCORE", "z", "low")],
      ["\xff\0\r", "one", "0.30000000000000004"],
    );
    for (const key of ["h", "s", "z"]) assert.ok(Number(cli("TTL", key)) > 0);
    assert.ok(Number(cli("HTTL", "h", "FIELDS", "1", "a")) > 0);
  });

  it("refuses to undo after another client's change", async () => {
    for (const [key, name, interfere] of [
      ["h", "a", () => client.hset("h", "a", "theirs")],
      ["h", "b", () => client.hdel("h", "b")],
      ["l", "1", () => client.lset("l", 1, "theirs")],
      ["z", "low", () => client.zincrby("z", 1, "low")],
      ["s", "one", () => client.sadd("s", "one")],
    ] as const) {
      const changed = await change(await entry(key, name), { value: "mine", score: "7" });
      await interfere();
      const before = cli("DUMP", key);
      assert.match(await saidBy(applyUndoOf(changed)), /^changed.*not undone/);
      assert.equal(cli("DUMP", key), before);
    }
  });

  it("undoes at a second attempt if the server refused the first, but only once", async () => {
    const changed = await change(await entry("h", "a"), { value: "mine" });
    await client.config("SET", "min-replicas-to-write", 1);
    await assert.rejects(applyUndoOf(changed)).finally(() => client.config("SET", "min-replicas-to-write", 0));
    await applyUndoOf(changed);
    assert.equal(cli("HGET", "h", "a"), "1");
    await assert.rejects(applyUndoOf(changed), /already as it was/);
  });

  it("needs a question after a conflict, and for another format", async () => {
    const row = await entry("h", "a");
    const plan = (target: Address, value: string) => editor.plan("changeEntry", target, { value });
    const plans = [await plan(row, "2"), await plan({ ...row, part: ANY_VERSION }, "2"), await plan(row, "2\n")];
    assert.deepEqual(plans.map(isRoutine), [true, false, false]);
  });

  it("undoes the change of a value that is too long to be compared by its version", async () => {
    await client.hset("h", "a", "old ".repeat(400_000));
    await applyUndoOf(await change(await entry("h", "a"), { value: "new ".repeat(400_000) }));
    assert.equal(await client.hget("h", "a"), "old ".repeat(400_000));
  });

  it("deletes many entries, except those that change before or after the plan", async () => {
    const names = series("1-", 251).slice(1);
    for (const [add, interfere, read, left] of [
      [(n: string) => client.hset("k", n, "v"), (n: string) => client.hset("k", n, "w"), "HKEYS k", "1-1,1-7,1-8"],
      [(n: string) => client.zadd("k", 1, n), (n: string) => client.zadd("k", 2, n), "ZRANGE k 0 -1", "1-1,1-7,1-8"],
      [(n: string) => client.sadd("k", n), (n: string) => client.srem("k", n), "SMEMBERS k", "1-1"],
      [(n: string) => client.xadd("k", n, "f", "v"), (n: string) => client.xdel("k", n), "XRANGE k - +", "1-1,f,v"],
    ] as const) {
      await client.del("k");
      await Promise.all(names.map((name) => add(name)));
      const rows = (await allEntries(editor.session, "k")).filter((row) => namesOf([row])[0] !== "1-1");
      await interfere("1-7");
      const plan = await editor.plan(
        "deleteEntry",
        rows.map((row) => row.target()),
      );
      assert.match(planned(plan), /^Delete 248 .*1 row is left alone/s);
      await interfere("1-8");
      assert.match(told(await apply(plan)), /^Deleted 247 .*\n2 rows are left alone/);
      assert.equal(
        `${cli(...read.split(" "))
          .split("\n")
          .sort()}`,
        left,
      );
    }
  });

  it("deletes many elements of a list that moves, and equal ones only while it stands still", async () => {
    await client.rpush("k", "twin", "twin", "twin", ...series("e", 1_500));
    const planAfter = async (first: number) =>
      editor.plan(
        "deleteEntry",
        (await allEntries(editor.session, "k")).slice(first).map((row) => row.target()),
      );
    const plan = await planAfter(1);
    await client.multi().lset("k", 50, "theirs").lpush("k", "new").exec();
    assert.match(told(await apply(plan)), /^Deleted 1,499 elements of k.\n3 rows are left alone/);
    assert.deepEqual(list(), ["new", "twin", "twin", "twin", "theirs"]);
    await apply(await planAfter(2));
    assert.deepEqual(list(), ["new", "twin"]);
  });

  it("changes members, scores and streams", async () => {
    await client.expire("s", 1_000);
    await editor.do("changeEntry", await entry("s", "one"), { value: "two" });
    assert.deepEqual([await client.smembers("s"), (await client.ttl("s")) > 0], [["two"], true]);
    await editor.do("changeEntry", await entry("z", "low"), { score: "-inf" });
    await editor.do("addEntry", keyAt(0, "z"), { value: "new", score: "１.5" });
    await editor.do("deleteEntry", await entry("z", "high"));
    assert.deepEqual(await client.zrange("z", "0", "-1", "WITHSCORES"), ["low", "-inf", "new", "1.5"]);
    await editor.do("addEntry", keyAt(0, "x"), { value: '{"kind":"paid"}' });
    await editor.do("deleteEntry", await entry("x", "1-1"));
    assert.deepEqual(
      (await client.xrange("x", "-", "+")).map(([, fields]) => fields),
      [["kind", "paid"]],
    );
  });

  it("changes a member that was found by name, although ZSCAN writes its score differently", async () => {
    for (const padding of [0, 500]) {
      await client.zadd("z", ...Array.from({ length: padding + 1 }, (_, n) => [n, `m${n}`]).flat());
      for (const score of ["1.1", "1e30", "-inf", "1234567890123456789"]) {
        await client.zadd("z", score, "needle");
        const [found] = await allEntries(editor.session, "z", { find: "needl" });
        await editor.do("changeEntry", found?.target() ?? assert.fail(), { score: "7" });
        assert.equal(await client.zscore("z", "needle"), "7");
      }
    }
  });

  const warnings = async (id: string, target: Address, answers: Answers) =>
    (await editor.plan(id, target, answers)).sideEffects.map(say).join("\n");
  const ids = async () => (await client.xrange("x", "-", "+")).map(([id]) => id);
  /** A string as Java's ObjectOutputStream writes it. */
  const java = (value: string) => Buffer.from([0xac, 0xed, 0, 5, 0x74, 0, value.length, ...Buffer.from(value)]);

  it("leaves producers their next ID if they count, use another unit or write ahead", async () => {
    const now = Date.now();
    for (const last of [2, Math.floor(now / 1_000), now * 1_000, now + 30 * 86_400_000]) {
      await client.multi().del("x").xadd("x", `${last}-0`, "t", "paid").xdel("x", `${last}-0`).exec();
      assert.equal((await editor.form("addEntry", keyAt(0, "x")))[1]?.name, "id");
      const plan = await editor.plan("addEntry", keyAt(0, "x"), { value: '{"t":"mine"}' });
      assert.match(planned(plan), new RegExp(`lowest free ID, now ${last}-1,`));
      await client.xadd("x", `${last + 1}-0`, "t", "meanwhile");
      await apply(plan);
      await client.xadd("x", `${last + 2}-0`, "t", "next");
      assert.deepEqual(await ids(), [`${last + 1}-0`, `${last + 1}-1`, `${last + 2}-0`]);
    }
  });

  it("warns of an ID that producers need, and requires one if they count in its second part", async () => {
    const value = '{"f":"w"}';
    assert.match(await warnings("addEntry", keyAt(0, "x"), { value, id: "7" }), /reject all IDs up to 7-0/);
    for (const id of ["1-1", "*", "2-*", "18446744073709551616"])
      assert.match(await saidBy(editor.plan("addEntry", keyAt(0, "x"), { value, id })), /must be an ID above 1-1/);
    const late = await editor.plan("addEntry", keyAt(0, "x"), { value, id: "1-2" });
    for (const id of ["1-2", "1-3"]) await client.xadd("x", id, "f", "v");
    assert.match(await saidBy(apply(late)), /^changed.*now 1-3/);
    assert.match(await saidBy(editor.plan("addEntry", keyAt(0, "x"), { value })), /needs an ID/);
    await editor.do("addEntry", keyAt(0, "x"), { value, id: "1-4" });
    assert.deepEqual(await ids(), ["1-1", "1-2", "1-3", "1-4"]);
  });

  it("leaves producers their next ID if they write whole minutes, or count within an epoch", async () => {
    const value = '{"f":"w"}';
    for (const minute of [1_700_000_040_000, 1_700_000_100_000]) await client.xadd("bars", `${minute}`, "f", "v");
    await editor.do("addEntry", keyAt(0, "bars"), { value });
    assert.equal(await client.xadd("bars", "1700000160000", "f", "v"), "1700000160000-0");
    for (const id of ["1-2", "2-1", "2-2"]) await client.xadd("x", id, "f", "v");
    assert.match(await saidBy(editor.plan("addEntry", keyAt(0, "x"), { value })), /needs an ID/);
  });

  it("adds to a stream of times in the typed order, and compares its fields with the newest", async () => {
    for (const n of [1, 2, 3]) await client.xadd("t", "*", "t", "paid", "body", `{"n":${n}}`);
    assert.equal((await editor.form("addEntry", keyAt(0, "t"))).length, 1);
    const add = (value: string) => warnings("addEntry", keyAt(0, "t"), { value });
    assert.equal(await add('{"t":"new","body":"{}"}'), "Consumers of the stream will get it.");
    assert.match(await add('{"body":"x"}'), /Field body .*plain text instead of JSON.*\n.*newest entries have: t\n/);
    await editor.do("addEntry", keyAt(0, "t"), { value: '{"t":"a","10":"b","2":"c"}' });
    assert.deepEqual((await client.xrevrange("t", "+", "-"))[0]?.[1], ["t", "a", "10", "b", "2", "c"]);
  });

  it("warns of plain text among serialized values and names", async () => {
    await client.hset("j", java("name"), java("old"));
    await client.sadd("js", java("one"));
    await client.rpush("gz", gzipSync('{"n":1}'));
    const [field] = await allEntries(editor.session, "j");
    const changed = field?.target() ?? assert.fail();
    assert.match(
      await warnings("changeEntry", changed, { value: "new" }),
      /current one: plain text instead of Java object/,
    );
    assert.equal(await warnings("changeEntry", changed, { value: java("new") }), "");
    const both =
      /^Field name has another format .* Java object.*\n(Value|Field name) has another format .* Java object/;
    assert.match(await warnings("addEntry", keyAt(0, "j"), { field: "name", value: "new" }), both);
    assert.match(
      await warnings("replaceValue", keyAt(0, "j"), { type: "hash", value: Buffer.from('{"name":"new"}') }),
      both,
    );
    assert.match(await warnings("addEntry", keyAt(0, "js"), { value: "two" }), /^Member .* instead of Java object/);
    assert.match(
      await warnings("addEntry", keyAt(0, "gz"), { end: "tail", value: "{}" }),
      /JSON instead of gzip > json/,
    );
    const { bytes, text } = await editor.load(keyAt(0, "js"));
    assert.match(
      planned(await editor.save(keyAt(0, "js"), text.replace("[", '["two",'), bytes)),
      /instead of Java object/,
    );
    assert.equal(await warnings("addEntry", keyAt(0, "h"), { field: "name", value: "Ada" }), "");
    assert.equal(await warnings("addEntry", keyAt(0, "s"), { value: "2" }), "");
  });

  it("warns of the values that INCR then refuses, unless they have a fraction", async () => {
    for (const value of ["8", "-8", "0", "8\n", "08", "+8", "8,0", "", "9223372036854775808", "-9223372036854775808"]) {
      await client.set("n", 7);
      const plan = await editor.plan("replaceValue", keyAt(0, "n"), { type: "string", value: Buffer.from(value) });
      await apply(plan);
      assert.equal(
        /not a 64-bit integer/.test(planned(plan)),
        (await client.incr("n").catch(() => null)) === null,
        value,
      );
    }
  });

  it("warns of a score that is a time in another unit", async () => {
    await client.zadd("due", 1_767_225_600_000, "job");
    const add = (score: string) => warnings("addEntry", keyAt(0, "due"), { value: "new", score });
    assert.match(await add("1767225600"), /time in seconds, but .* times in milliseconds/);
    assert.deepEqual([await add("1767225700000"), await add("0")], ["", ""]);
  });

  it("compares a new key with the others of its namespace, and leaves their idle time", async () => {
    for (const n of [1, 2, 3]) {
      await client.set("model", java(`user${n}`));
      await client.restore(`cache:${n}`, 600_000, await client.dumpBuffer("model"), "IDLETIME", 5_000);
      await client.set(java(`spring:${n}`), "x");
      await client.hset(`user:${n}`, java("name"), java("Ada"));
      await client.hset(`item:${n}`, { name: "Tea", price: 10, tags: "[]" });
    }
    const fresh = await Editor.open({ url: server.url });
    const database = { ...keyAt(0, "h"), path: ["0"] };
    const create = async (name: string, type: string, value: string | Buffer, ttl = "") =>
      (await fresh.plan("setKey", database, { name, type, value: Buffer.from(value), ttl })).sideEffects
        .map(say)
        .join("\n");
    try {
      assert.match(
        await create("cache:4", "string", "x"),
        /instead of Java object.*\nIt gets no time to live, but all 3/,
      );
      assert.match(await create("cache:4", "list", '["x"]', "1h"), /^Its type is list, but all 3 .* string\.$/);
      assert.match(await create("spring:4", "string", "x"), /names of its neighbors are Java objects/);
      assert.match(await create("user:4", "hash", '{"name":"Bob"}'), /^Field name .*Java object.*\n.*Java object/);
      assert.equal(await create("item:4", "hash", '{"name":"Rice","price":"2.5","color":"white"}'), "");
      assert.equal(await create("cache:4", "string", java("x"), "1h"), "");
      assert.equal(await create("cache:sub:1", "string", "x"), "");
      assert.equal(await create("top", "string", "x"), "");
      assert.ok(Number(await client.object("IDLETIME", "cache:1")) >= 5_000);
    } finally {
      await fresh.close();
    }
  });

  it("says what is lost", async () => {
    assert.match(
      planned(await editor.plan("deleteEntry", await entry("h", "b"))),
      /field “b” of h\?\nDeletes one value: 2/,
    );
    assert.match(
      planned(await editor.plan("deleteEntry", await entry("s", "one"))),
      /last entry, so the key is deleted/,
    );
    assert.match(
      planned(await editor.plan("changeEntry", await entry("z", "low"), { score: "5" })),
      /of z\?\nScore: 1 → 5$/,
    );
  });

  it("refuses an entry that has changed since it was read, also after the confirmation", async () => {
    const cases = [
      ["h", "a", () => client.hset("h", "a", "other")],
      ["l", "0", () => client.lpop("l")],
      ["z", "low", () => client.zincrby("z", 1, "low")],
      ["s", "one", () => client.multi().del("s").set("s", "text").exec()],
      ["x", "1-1", () => client.xdel("x", "1-1")],
    ] as const;
    for (const [key, name, interfere] of cases) {
      const target = await entry(key, name);
      const plan = await editor.plan("deleteEntry", target);
      await interfere();
      const before = await client.dumpBuffer(key);
      assert.match(await saidBy(apply(plan)), /^changed/, key);
      assert.match(await saidBy(editor.plan("changeEntry", target, { value: "new", score: "7" })), /^changed/, key);
      assert.deepEqual(await client.dumpBuffer(key), before);
    }
  });

  it("accepts changes of other entries", async () => {
    const plan = await editor.plan("changeEntry", await entry("h", "a"), { value: "mine" });
    await client.hset("h", "b", "theirs");
    await apply(plan);
    assert.deepEqual(await client.hgetall("h"), { a: "mine", b: "theirs" });
  });

  it("never overwrites or creates a key by adding", async () => {
    assert.match(await saidBy(editor.plan("addEntry", keyAt(0, "h"), { field: "a", value: "9" })), /already exists/);
    const late = await editor.plan("addEntry", keyAt(0, "h"), { field: "c", value: "mine" });
    await client.hset("h", "c", "theirs");
    assert.match(await saidBy(apply(late)), /already exists/);
    assert.equal(await client.hget("h", "c"), "theirs");
    for (const key of ["h", "l", "s", "z", "x"]) {
      const plan = await editor.plan("addEntry", keyAt(0, key), {
        field: "d",
        value: '{"a":"b"}',
        score: "1",
        end: "tail",
      });
      await client.del(key);
      assert.match(await saidBy(apply(plan)), /no longer exists/, key);
    }
    assert.equal(await client.dbsize(), 0);
  });

  it("refuses scores that would be stored as another number", async () => {
    for (const score of ["9007199254740993", "1,5", "NaN", "", "0x10", "1e999"])
      assert.match(await saidBy(editor.plan("changeEntry", await entry("z", "low"), { score })), /^invalid/, score);
  });

  it("saves the document of a field exactly, unless the field has changed", async () => {
    const field = child(keyAt(0, "h"), "a");
    const { bytes, writable } = await editor.load(field);
    assert.ok(writable);
    await apply(await editor.save(field, '{"total":1.50}', bytes));
    assert.deepEqual(await client.hgetall("h"), { a: '{"total":1.50}', b: "2" });
    assert.match(await saidBy(editor.save(field, "again", bytes)), /has changed since it was read/);
  });

  it("changes nothing in an observing profile, or for a user who lacks one of the commands", async () => {
    await client.acl("SETUSER", "limited", "on", ">pw", "~*", "+@all", "-lrem");
    const observer = await Editor.open({ url: server.url }, "observe");
    const limited = await Editor.open({ url: server.url, user: "limited" }, "edit", { password: "pw" });
    try {
      assert.match(await saidBy(observer.do("deleteEntry", await entry("l", "0"))), /^forbidden/);
      assert.match(await saidBy(limited.do("deleteEntry", await entry("l", "0"))), /^denied/);
      assert.deepEqual(await client.lrange("l", 0, -1), ["x", "y", "x"]);
    } finally {
      await Promise.all([observer.close(), limited.close()]);
    }
  });

  it("appends at most once when the connection is cut, and says if it is unsure", async () => {
    const proxy = await new CutProxy(server.port).start();
    try {
      await proxy.atEachStep(
        async (arm) => {
          await client.ltrim("l", 0, 2);
          const proxied = await Editor.open({ url: `redis://127.0.0.1:${proxy.port}` });
          const plan = await proxied.plan("addEntry", keyAt(0, "l"), { end: "tail", value: "once" });
          arm();
          const result = await apply(plan).catch((error: unknown) => error);
          await proxied.close();
          const added = (await client.llen("l")) - 3;
          assert.ok(isFailure(result) ? added <= Number(result.unconfirmed ?? 0) : added === 1, `${added} ${result}`);
        },
        { staysDown: false },
      );
    } finally {
      await proxy.stop();
    }
  });
});
