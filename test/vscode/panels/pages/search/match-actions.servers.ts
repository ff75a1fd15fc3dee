// @needs own:redis @gate

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { redisCli } from "../../../../../dev/servers/redis";
import { type Address, child, formatAddress, root } from "../../../../../src/core/address";
import type { Answers, EditPlan } from "../../../../../src/core/contract/edit";
import type { SearchFilter } from "../../../../../src/core/contract/search";
import { isFailure } from "../../../../../src/core/failure";
import { english } from "../../../../../src/core/text";
import { compileFilter } from "../../../../../src/features/search/filter";
import type { Observer } from "../../../../../src/observer/observer";
import { createPlainObserver } from "../../../../../src/observer/plain-host";
import { namespaceAt } from "../../../../../src/systems/kit/names/name-address";
import { findPlaceOffer } from "../../../../../src/vscode/panels/frame/place-offer";
import { TableWriter } from "../../../../../src/vscode/panels/frame/table-writer";
import type { MatchEdits } from "../../../../../src/vscode/panels/pages/search/actions/edit-matches";
import {
  buildMatchButtons,
  listMatchActions,
  openMatchEdits,
} from "../../../../../src/vscode/panels/pages/search/actions/match-actions";
import { KeySearch } from "../../../../../src/vscode/panels/pages/search/kinds/key-search";
import { PanelSearch } from "../../../../../src/vscode/panels/pages/search/reading/panel-search";
import { findPatternHint } from "../../../../../src/vscode/panels/pages/search/rows/pattern-hint";
import { searchLastingKeys } from "../../../../../src/vscode/panels/pages/usage/lasting-keys";
import type { SearchChoices } from "../../../../../src/webview/panel/protocol/search";
import { buildQuery, EVERYTHING } from "../../../../../src/webview/panel/search/choices";
import { CutProxy } from "../../../../support/cut-proxy";
import { eventually } from "../../../../support/eventually";
import { NEVER, say } from "../../../../support/session";
import { planned, told } from "../../../../systems/redis/edits/editing";
import { type OwnServer, ownServer, writer } from "../../../../systems/redis/own-server";

const TOP = root("p", "redis");
const DB = child(TOP, "0");
const PASSWORD = `\${env:MATCHES_PASSWORD}`;
const LASTING = { conditions: ["key.ttl = null"] };

describe("the edits of a search's Redis keys", () => {
  let server: OwnServer;
  let client: Redis;
  let observer: Observer;
  let panel: PanelSearch | undefined;

  async function connect(values = {}, access = "edit"): Promise<void> {
    panel?.dispose();
    await observer?.dispose();
    const connections = [{ system: "redis", url: server.url, allowTrace: true, ...values }];
    observer = createPlainObserver({ profiles: [{ name: "p", access, connections }] });
  }

  before(async () => {
    server = await ownServer([], "matches");
    client = writer(server);
    process.env.MATCHES_PASSWORD = "k7-matches";
  });
  beforeEach(async () => {
    await client.flushall();
    await connect();
  });
  after(async () => {
    panel?.dispose();
    await observer?.dispose();
    delete process.env.MATCHES_PASSWORD;
    client?.disconnect();
    await server?.stop();
  });

  const getSnapshot = () => panel?.state.snapshot ?? assert.fail(panel?.state.failure);
  async function search(choices: Partial<SearchChoices>, place: Address = DB, rules: string[] = []): Promise<void> {
    panel?.dispose();
    const Search = findPlaceOffer(observer, place)?.hasKeyTable ? KeySearch : PanelSearch;
    panel = new Search(observer, place, () => rules, { intervalMs: 0, listener() {} });
    panel.search(buildQuery({ ...EVERYTHING, ...choices }, true));
    await eventually(async () => assert.notEqual(getSnapshot().places[0]?.state, "searching"));
    assert.ifError(panel.state.failure);
  }
  function openEdits(id: string, checked?: readonly string[]): MatchEdits {
    const action = listMatchActions(observer, getSnapshot()).find((one) => one.id === id) ?? assert.fail(id);
    const hits = checked && action.hits.filter(({ item }) => checked.includes(item.text("key") ?? ""));
    return openMatchEdits(observer, getSnapshot(), action, hits) ?? assert.fail();
  }
  const plan = (id: string, answers: Answers = {}, checked?: readonly string[]): Promise<EditPlan> =>
    openEdits(id, checked).plan(id, [], answers, NEVER);
  /** The plan after “Include…”. */
  async function planWithValues(id: string): Promise<EditPlan> {
    const edits = openEdits(id);
    await edits.plan(id, [], {}, NEVER).catch((error: unknown) => assert.ok(isFailure(error)));
    return edits.leftOut?.include?.(NEVER) ?? assert.fail();
  }
  const apply = async (edit: EditPlan) => told(await edit.apply(() => {}, NEVER));
  const getButtons = () => buildMatchButtons(new TableWriter(english()), observer, getSnapshot());
  const listKeys = async (db = 0) =>
    (await redisCli(server, ["-n", `${db}`, "KEYS", "*"])).split("\n").filter(Boolean).sort();
  const fill = (length: number) => client.mset(Array.from({ length }, (_, at) => [`c:${at}`, "stale"]).flat());
  async function restrict(...rules: readonly string[]): Promise<void> {
    await client.call("ACL", "SETUSER", "someone", "reset", "on", ">k7-matches", "+@all", ...rules);
    await connect({ user: "someone", password: PASSWORD });
  }

  it("deletes all counted matches, also unloaded ones, but none that has changed or is new", async () => {
    await fill(1_200);
    await client.set(Buffer.from("c:\xff\0", "latin1"), "binary");
    await client.multi().set("c:timed", "1", "EX", 1_000).set("other", "1").exec();
    const { place, conditions } = searchLastingKeys(TOP, DB, { filter: "c:*" });
    await search({ conditions }, place);
    assert.equal(getButtons().toolbar?.at(-1)?.label, "Delete All Matches…");
    const edit = await plan("delete");
    assert.match(
      planned(edit),
      /^Delete 1,201 keys from db0\?\nFound in db0\/c: by: key.ttl = null\n.*Keys to delete: c:/s,
    );
    await client.multi().expire("c:7", 1_000).del("c:8").set("c:new", "1").exec();
    assert.equal(
      await apply(edit),
      "1,199 of 1,201 keys were deleted.\n1 key was already gone.\n1 key no longer matched, and was left alone: c:7.",
    );
    assert.deepEqual(await listKeys(), ["c:7", "c:new", "c:timed", "other"]);
    await eventually(async () => assert.equal(getButtons().toolbar?.at(-1)?.label, "Delete 1 Key…"));
  });

  it("sets and removes the time to live of checked keys, without reading their values", async () => {
    await fill(3);
    await search(LASTING);
    const edit = await plan("setTtl", { ttl: "1h" }, ["c:0", "c:2"]);
    panel?.dispose();
    await client.config("RESETSTAT");
    assert.equal(await apply(edit), "2 keys will expire in 1 h.");
    assert.doesNotMatch(await client.info("commandstats"), /cmdstat_(get|strlen)/);
    assert.match(await redisCli(server, [], "TTL c:0\nTTL c:1\nTTL c:2\n"), /^\d{4}\n-1\n\d{4}/);
    await search({}, namespaceAt(DB, "c:"));
    const removal = await plan("setTtl", { ttl: "none" });
    assert.match(planned(removal), /There is no condition: this is all of db0\/c:/);
    assert.equal(await apply(removal), "2 keys no longer expire.\n1 key had no time to live, or was gone.");
    assert.match(await client.info("keyspace"), /keys=3,expires=0/);
  });

  it("tests the size of keys again, and needs no consent to read values for that", async () => {
    await client.mset("large", "x".repeat(5_000), "shrunk", "x".repeat(5_000), "small", "x");
    await connect({ allowTrace: false });
    await search({ conditions: ["key.size > 1000"] });
    const edit = await plan("delete");
    await client.set("shrunk", "x");
    await apply(edit);
    assert.deepEqual(await listKeys(), ["shrunk", "small"]);
  });

  it("tests large values, and keys that were created again with another type", async () => {
    const fields = Array.from({ length: 1_500 }, (_, at) => [`f${at}`, "x"]).flat();
    for (const key of ["big", "changed", "retyped"]) await client.hset(key, ...fields, "state", "stale");
    await client.set("json", JSON.stringify({ pad: "x".repeat(1_100_000), state: "stale" }));
    await client.set("broken", '{"state":"stale"}');
    await search({ conditions: ["state = stale"] });
    const edit = await plan("delete");
    await client.multi().hset("changed", "state", "fresh").set("retyped", "1").set("broken", '{"state":"stale').exec();
    assert.match(
      await apply(edit),
      /^2 of 5 keys were deleted.\n2 keys no longer.*Not changed: broken.*not valid JSON/s,
    );
    assert.deepEqual(await listKeys(), ["broken", "changed", "retyped"]);
  });

  it("leaves a key that is written between its test and its deletion, and one that is always busy", async () => {
    await fill(20);
    const inner = compileFilter({ expression: "value = stale" });
    const filter: SearchFilter = {
      ...inner,
      async matches(item) {
        const result = await inner.matches(item);
        if (result && item.text("key") === "c:3") await client.set("c:3", "fresh");
        if (item.text("key") === "c:15") await client.set("c:15", "stale");
        return result;
      },
    };
    const targets = (await listKeys()).map((key) => child(DB, key));
    const edits = await observer.withEdits(DB, NEVER, async (all) => all.ifMatching?.({ filter, readsValues: true }));
    const report = await apply(await (edits ?? assert.fail()).plan("delete", targets, {}, NEVER));
    assert.deepEqual(await listKeys(), ["c:15", "c:3"]);
    assert.match(report, /^18 of 20 .*c:15. Other clients write too often.*c:3. Another client has written/s);
  });

  it("keeps the databases of a connection apart, and leaves out truncated names", async () => {
    await client.mset("a", "stale", "b", "fresh", "stale".repeat(2_000), "1");
    await redisCli(server, ["-n", "1", "MSET", "a", "fresh", "b", "stale"]);
    await search({ text: "stale" }, TOP);
    const edit = await planWithValues("delete");
    assert.match(planned(edit), /^Delete 2 keys.*truncated.*several databases: db0, db1/s);
    await apply(edit);
    assert.deepEqual([await listKeys(0), await listKeys(1)], [["b", "stale".repeat(2_000)], ["a"]]);
  });

  it("deletes the keys that match by name in their own databases", async () => {
    await client.mset("old:a", "1", "both:old:", "1");
    await redisCli(server, ["-n", "1", "MSET", "old:b", "1", "both:old:", "1", "new", "1"]);
    await search({ text: "old:" }, TOP);
    assert.match(await apply(await plan("delete")), /^4 of 4 keys were deleted\.$/);
    assert.deepEqual([await listKeys(0), await listKeys(1)], [[], ["new"]]);
  });

  describe("beside keys that mention the text", () => {
    const MENTIONING = ["app:settings", "queue:mail"];
    const getLabel = () => getButtons().toolbar?.at(-1)?.label;
    const listHits = () => getSnapshot().hits.map(({ item }) => item.text("key"));
    async function fillCache(length: number): Promise<void> {
      // The first one matches both by its name and by its value.
      await client.mset(Array.from({ length }, (_, at) => [`cache:page:${at}`, at ? "html" : "cache:"]).flat());
      await client.multi().hset("app:settings", "prefix", "cache:").rpush("queue:mail", "purge cache:page:7").exec();
    }

    it("deletes only the matches by name, and names the others although they are not loaded", async () => {
      await fillCache(1_000);
      await search({ text: "cache:" });
      assert.ok(!listHits().includes("app:settings"));
      const edit = await plan("delete");
      assert.match(
        planned(edit),
        /^Delete 1,000 keys from db0\?.*2 keys match only by their value, and are left out: app:settings, queue:mail\./s,
      );
      await apply(edit);
      assert.deepEqual(await listKeys(), MENTIONING);
    });

    it("counts only those on its buttons, and gives only them a time to live, also with a condition", async () => {
      await fillCache(30);
      for (const more of [{}, LASTING]) {
        await search({ text: "cache:", ...more });
        assert.deepEqual([listHits().length, getLabel()], [32, "Delete 30 Keys…"]);
      }
      await apply(await plan("setTtl", { ttl: "1h" }));
      assert.match(await client.info("keyspace"), /keys=32,expires=30/);
      assert.deepEqual(await Promise.all(MENTIONING.map((key) => client.ttl(key))), [-1, -1]);
    });

    it("includes the others on request, if they still match at the write", async () => {
      await fillCache(30);
      await search({ text: "cache:" });
      const edit = await planWithValues("delete");
      assert.match(
        planned(edit),
        /^Delete 32 keys from db0\?.*includes 2 keys that match only by their value: app:settings, q/s,
      );
      await client.hset("app:settings", "prefix", "other:");
      await apply(edit);
      assert.deepEqual(await listKeys(), ["app:settings"]);
    });

    it("plans nothing by itself if no name matches", async () => {
      await fillCache(3);
      await search({ text: "purge" });
      assert.equal(getLabel(), "Delete All Matches…");
      await assert.rejects(plan("delete"), /No key has the text in its name.*queue:mail/s);
    });

    it("takes checked keys and the matches of a condition, however they match", async () => {
      await fillCache(2);
      await search({ text: "cache:" });
      const edit = await plan("delete", {}, ["cache:page:1", "queue:mail"]);
      assert.match(planned(edit), /This includes 1 key that matches only by its value: queue:mail\./);
      await apply(edit);
      await search({ conditions: ['value contains "cache:"'] });
      await apply(await plan("delete"));
      assert.deepEqual(await listKeys(), []);
    });

    for (const [name, place] of Object.entries({ database: DB, connection: TOP }))
      it(`matches a pattern against the names in a ${name}, without needing a value`, async () => {
        await fillCache(12);
        await client.mset("CACHE:page:1", "1", "old:cache:page:1", "1", "note", "cache:page:?");
        await client.call("ACL", "SETUSER", "plain", "reset", "on", ">k7-matches", "~*", "+@all", "-client");
        await connect({ user: "plain", password: PASSWORD, allowTrace: false });
        await search({ text: "cache:page:?", isPattern: true }, place);
        assert.equal(getLabel(), "Delete 11 Keys…");
        await search({ text: "cache:page:?", isPattern: true, matchCase: true }, place);
        const edit = await plan("delete");
        assert.doesNotMatch(planned(edit), /incomplete|value, and/);
        await apply(edit);
        const kept = ["CACHE:page:1", "cache:page:10", "cache:page:11", "note", "old:cache:page:1", ...MENTIONING];
        assert.deepEqual(await listKeys(), kept.sort());
      });

    it("narrows a pattern by conditions and by the rules that hide keys, also in a count", async () => {
      await fillCache(4);
      const pattern = { text: "cache:*", isPattern: true };
      await search({ ...pattern, count: { by: ["key.type"], onlyDuplicates: false } });
      await eventually(async () => assert.deepEqual(getSnapshot().count?.listed?.total, 4));
      await search({ ...pattern, conditions: ["value contains cache"] });
      assert.deepEqual(listHits(), ["cache:page:0"]);
      await search(pattern, DB, ['key = "cache:page:2"']);
      await apply(await plan("delete"));
      assert.deepEqual(await listKeys(), ["app:settings", "cache:page:2", "queue:mail"]);
    });

    it("leads from a pattern to its prefix, and between a pattern and its literal text", async () => {
      await fillCache(2);
      await client.set("cron", "*/5 * * * *");
      const getLink = () => findPatternHint(getSnapshot())?.link;
      const prefix = namespaceAt(DB, "cache:");
      await search({ text: "cache:*", isPattern: true });
      assert.equal(getLink()?.row, formatAddress(prefix));
      await search({ text: "cache:*", isPattern: true }, prefix);
      assert.equal(getLink(), undefined);
      await search({ text: "cache:*" });
      assert.deepEqual([getSnapshot().hint, say(getLink()?.label)], [undefined, "Match Key Names"]);
      await search({ text: "*/5", isPattern: true });
      assert.equal(say(getLink()?.label), "Search as Text");
      await search({ text: "*/5" });
      assert.deepEqual(listHits(), ["cron"]);
    });
  });

  it("spares a value that is too large to show that it lacks a text, in the search and at the write", async () => {
    const [huge, long] = [`keep ${"x".repeat(17_000_000)}`, `${"x".repeat(200_000)} keep`];
    await client.multi().mset("huge", huge, "grown", "old", "plain", "old").hset("hash", "body", long).exec();
    await search({ conditions: ["not value contains keep"] });
    const edit = await plan("delete");
    assert.match(planned(edit), /^Delete 2 keys from db0\?.*The search is incomplete/s);
    await client.set("grown", huge);
    assert.match(await apply(edit), /Not changed: grown\..*larger than 16/s);
    assert.deepEqual(await listKeys(), ["grown", "hash", "huge"]);
  });

  it("says that a search is incomplete, and reads no values that the user has not agreed to", async () => {
    await client.mset("stale:1", "1", "other", "stale");
    await client.call("ACL", "SETUSER", "plain", "reset", "on", ">k7-matches", "~*", "+@all", "-client");
    await connect({ user: "plain", password: PASSWORD, allowTrace: false });
    await search({ text: "stale" });
    assert.equal(getButtons().toolbar?.at(-1)?.label, "Delete All Matches…");
    const edit = await plan("delete");
    assert.match(
      planned(edit),
      /^Delete stale:1 \(string, 1 B\) from db0\?.*The search is incomplete.*Searched key names only/s,
    );
    await apply(edit);
    assert.deepEqual(await listKeys(), ["other"]);
  });

  for (const [by, choices] of Object.entries({ condition: LASTING, name: { text: "c:" } })) {
    it(`deletes what a restricted user may, by ${by}`, async () => {
      await fill(11);
      await restrict("%R~*", "~c:?", "-unlink");
      await search(choices);
      assert.match(await apply(await plan("delete")), /^10 of 11 keys were deleted.\nNot changed: c:10\./);
      assert.deepEqual(await listKeys(), ["c:10"]);
    });

    it(`reports exactly what was deleted before Cancel, by ${by}`, async () => {
      await fill(900);
      await search(choices);
      const cancel = new AbortController();
      const report = told(await (await plan("delete")).apply(() => cancel.abort(), cancel.signal));
      const { length } = await listKeys();
      assert.equal(report, `${900 - length} of 900 keys were deleted.\nDid not change ${length} of 900 keys.`);
    });

    it(`reports the truth wherever the connection is cut, by ${by}`, async () => {
      const proxy = await new CutProxy(server.port).start();
      const trial = async (arm: () => void) => {
        await fill(2);
        await connect({ url: `redis://127.0.0.1:${proxy.port}` });
        await search(choices);
        const edit = await plan("delete");
        panel?.dispose();
        arm();
        const outcome = await edit.apply(() => {}, NEVER).catch((error: unknown) => void assert.ok(isFailure(error)));
        if (outcome?.failed.some(({ unconfirmed }) => unconfirmed)) return assert.deepEqual(outcome.left, []);
        assert.equal(await client.dbsize(), outcome && /^2 of 2 keys were deleted/.test(told(outcome)) ? 0 : 2);
      };
      await proxy.atEachStep(trial, { staysDown: false }).finally(() => proxy.stop());
    });
  }

  for (const command of ["watch", "multi", "exec"])
    it(`changes nothing without the right to ${command.toUpperCase()}`, async () => {
      await fill(3);
      await restrict("~*", `-${command}`);
      await search(LASTING);
      assert.match(await apply(await plan("delete")), new RegExp(`^Not changed: .*'${command}'`));
      assert.equal(await client.dbsize(), 3);
    });

  it("has no check boxes for the fields of a key, or in a read-only profile", async () => {
    await client.hset("h", "f", "1");
    await search({}, child(DB, "h"));
    assert.deepEqual(getButtons(), {});
    await connect({}, "observe");
    await search(LASTING);
    assert.deepEqual([getSnapshot().hits.length, getButtons()], [1, {}]);
  });

  it("finds the lasting keys of a pattern, and explains a mistaken condition", async () => {
    await client.mset("u:1:cart", "1", "u:1:name", "1", "v:1:cart", "1");
    const { place, conditions } = searchLastingKeys(DB, DB, { filter: "u:*:cart" });
    await search({ conditions }, place);
    assert.deepEqual(
      getSnapshot().hits.map(({ item }) => item.text("key")),
      ["u:1:cart"],
    );
    for (const condition of ["ttl = -1", "key.ttl = -1"]) {
      await search({ conditions: [condition] });
      assert.match(say(getSnapshot().hint ?? assert.fail()), /use “key.ttl = null”/);
    }
  });
});
