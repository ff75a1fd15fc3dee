// @needs own:mongodb python

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { startMongodb, tellMongodb } from "../../../dev/servers/neighbours/mongodb";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { isFailure } from "../../../src/core/failure";
import { isTrue, valueAt } from "../../../src/systems/mongodb/bson/elements";
import type { Fields } from "../../../src/systems/mongodb/bson/write";
import { CutProxy } from "../../support/cut-proxy";
import { told } from "../../support/editor";
import { describeMongodb, MEMBER, startReplicaSet } from "./own-server";
import { apply, pymongo, shopEditors } from "./shop-editor";

describeMongodb("outcomes of edits on a replica set whose secondary is stalled", () => {
  let primary: OwnNeighbour;
  let secondary: OwnNeighbour;
  let proxy: CutProxy;
  const open = shopEditors();
  const add = (insert: string, w: number, ...ids: number[]) =>
    tellMongodb(primary.port, "shop", { insert, documents: ids.map((_id) => ({ _id })), writeConcern: { w } });
  const stored = (name: string) => pymongo(primary.port, `list(db.${name}.find().sort("_id"))`);

  before(async () => {
    const failPoints = ["--setParameter", "enableTestCommands=1"];
    primary = await startReplicaSet(...failPoints);
    secondary = await startOwn({ id: "mongodb", start: (place) => startMongodb(place, [...MEMBER, ...failPoints]) });
    const members = [
      { _id: 0, host: `127.0.0.1:${primary.port}` },
      { _id: 1, host: `127.0.0.1:${secondary.port}`, priority: 0, votes: 0 },
    ];
    await tellMongodb(primary.port, "admin", { replSetReconfig: { _id: "rs0", version: 2, members }, force: true });
    while (!isTrue(valueAt((await tellMongodb(secondary.port, "admin", { hello: 1 }))[0], "secondary")))
      await sleep(100);
    await add("stale", 2, 1);
    await tellMongodb(primary.port, "admin", { setDefaultRWConcern: 1, defaultWriteConcern: { w: 2 } });
    await tellMongodb(secondary.port, "admin", { configureFailPoint: "stopReplProducer", mode: "alwaysOn" });
    proxy = await new CutProxy(primary.port).start();
  });

  after(async () => {
    await proxy?.stop();
    if (secondary) await tellMongodb(secondary.port, "admin", { configureFailPoint: "stopReplProducer", mode: "off" });
    await secondary?.stop();
    await primary?.stop();
  });

  const UNCONFIRMED = { unconfirmed: true, message: /written, but not confirmed/ };

  it("reports a missed default write concern as unconfirmed", async () => {
    await add("plain", 1, 1);
    let timeout = 60_000;
    const plan = await (await open(primary.port, "", { timeout: () => timeout })).save("plain", 1, "n: 1");
    timeout = 5_000;
    await assert.rejects(apply(plan), { unconfirmed: true });
    assert.deepEqual(await stored("plain"), [{ _id: 1, n: 1 }]);
  });

  it("uses the URL's write concern for every edit, and stops at an unconfirmed deletion", async () => {
    await add("items", 1, 1, 2);
    const editor = await open(primary.port, "w=2&wtimeoutMS=50&journal=true");
    await assert.rejects(apply(editor.insert("items", "{ _id: 3 }")), UNCONFIRMED);
    await assert.rejects(apply(editor.save("items", 2, "n: 1")), UNCONFIRMED);
    assert.match(
      told(await apply(editor.delete("items", 1, 2))).join(" "),
      /^The change to the document 1 was written.*waiting for replication timed out.* Did not delete 1 of 2 documents.$/,
    );
    assert.deepEqual(await stored("items"), [{ _id: 2, n: 1 }, { _id: 3 }]);
  });

  it("sees errors with w=0, and refuses invalid options", async () => {
    await tellMongodb(primary.port, "shop", { create: "strict", validator: { n: 1 }, writeConcern: { w: 1 } });
    const editor = await open(primary.port, "w=0");
    await assert.rejects(apply(editor.insert("strict", "{ n: 2 }")), /validator/);
    await apply(editor.insert("strict", "{ _id: 1, n: 1 }"));
    for (const query of ["w=-1", "w=", "wtimeoutMS=5s", "journal=yes"])
      await assert.rejects((await open(primary.port, query)).insert("strict", "{ n: 1 }"), /Accepted forms/);
    assert.deepEqual(await stored("strict"), [{ _id: 1, n: 1 }]);
  });

  it("does not overwrite what a secondary has not seen yet", async () => {
    await tellMongodb(primary.port, "shop", {
      update: "stale",
      updates: [{ q: {}, u: { n: 1 } }],
      writeConcern: { w: 1 },
    });
    const editor = await open(secondary.port, "readPreference=secondary&w=1");
    await assert.rejects(apply(editor.save("stale", 1, "n: 2")), { code: "changed" });
    assert.deepEqual(await stored("stale"), [{ _id: 1, n: 1 }]);
  });

  it("reports an interrupted write as unconfirmed", async () => {
    const editor = await open(primary.port, "w=1");
    for (const errorCode of [50, 11602]) {
      const data: Fields = { failCommands: ["insert"], appName: "Cluster Observer", errorCode };
      await tellMongodb(primary.port, "admin", { configureFailPoint: "failCommand", mode: { times: 1 }, data });
      await assert.rejects(apply(editor.insert("interrupted", "{}")), { unconfirmed: true, message: /interrupted/ });
    }
  });

  it("stops waiting for a frozen server", async () => {
    let timeout = 60_000;
    const plan = await (await open(primary.port, "w=1", { timeout: () => timeout })).insert("frozen", "{}");
    const data = { failCommands: ["insert"], appName: "Cluster Observer", blockConnection: true, blockTimeMS: 6_000 };
    await tellMongodb(primary.port, "admin", { configureFailPoint: "failCommand", mode: { times: 1 }, data });
    timeout = 2_000;
    await assert.rejects(apply(plan), { unconfirmed: true });
  });

  for (const edit of ["insert", "save", "delete"] as const)
    it(`${edit}: the report matches the server wherever the connection is cut`, async () => {
      const reports: { done: number; unconfirmed: number }[] = [];
      await proxy.atEachStep(async (arm, step) => {
        const name = `${edit}${step}`;
        await add(name, 1, 1, 2);
        const editor = await open(proxy.port, "w=1&directConnection=true");
        const plan = await {
          insert: () => editor.insert(name, "{ _id: 3, n: 1 }"),
          save: () => editor.save(name, 1, "n: 1"),
          delete: () => editor.delete(name, 1, 2),
        }[edit]();
        arm();
        const outcome = await apply(plan).catch((error: unknown) => {
          assert.ok(isFailure(error));
          return { done: [], failed: [error], left: [], changed: [] };
        });
        reports.push({
          done: Number(/(\d) documents? (?:was|were) deleted/.exec(told(outcome).join())?.[1] ?? outcome.done.length),
          unconfirmed: outcome.failed.filter(({ unconfirmed }) => unconfirmed).length,
        });
      });
      const changes = edit === "delete" ? "2 - c.count_documents({})" : 'c.count_documents({"n": 1})';
      const actual = await pymongo(
        primary.port,
        `[${changes} for c in [db[f"${edit}{i}"] for i in range(${reports.length})]]`,
      );
      assert.ok(Array.isArray(actual));
      for (const [step, { done, unconfirmed }] of reports.entries())
        assert.ok(actual[step] >= done && actual[step] <= done + unconfirmed, `step ${step}`);
      // Only the request and the response of a write leave doubt.
      assert.equal(reports.filter(({ unconfirmed }) => unconfirmed).length, edit === "delete" ? 4 : 2);
    });
});
