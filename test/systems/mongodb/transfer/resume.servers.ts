// @needs own:mongodb @reuse:mongodb

import assert from "node:assert/strict";
import { MongoClient } from "mongodb";
import type { OwnNeighbour } from "../../../../dev/servers/neighbours/neighbour";
import { child, root } from "../../../../src/core/address";
import type { ImportOptions } from "../../../../src/core/contract/transfer";
import { inEnglish } from "../../../../src/core/text";
import { planImport } from "../../../../src/observer/edits/transfer/plan-import";
import type { Observer } from "../../../../src/observer/observer";
import { createPlainObserver } from "../../../../src/observer/plain-host";
import { told } from "../../../support/editor";
import { applyPlan, useExportFiles } from "../../../support/export-files";
import { reuseServer } from "../../../support/reused-servers";
import { NEVER } from "../../../support/session";
import { describeMongodb } from "../own-server";

const listDocuments = (month: string) => Array.from({ length: 1_500 }, (_, nth) => ({ nth, month }));

describeMongodb("resuming an import of documents without an _id", () => {
  let server: OwnNeighbour;
  let driver: MongoClient;
  let observer: Observer;
  const { toInput } = useExportFiles(() => observer);
  const collection = (name: string) => driver.db("shop").collection(name);
  const stored = (name: string) => collection(name).find().project({ _id: 0 }).sort("nth").toArray();

  async function plan(name: string, documents: readonly object[], options: ImportOptions = {}) {
    const input = await toInput(documents.map((document) => JSON.stringify(document)).join("\n"));
    return planImport(observer, child(root("p", "mongodb"), "shop", name), input, options, NEVER);
  }

  before(async () => {
    server = await reuseServer("mongodb");
    const url = `mongodb://127.0.0.1:${server.port}`;
    driver = await MongoClient.connect(url, { serverSelectionTimeoutMS: 600_000 });
    const profiles = [{ name: "p", access: "edit", connections: [{ system: "mongodb", url }] }];
    observer = createPlainObserver({ profiles, timeoutMs: 120_000 });
  });

  after(async () => {
    await observer?.dispose();
    await driver?.close();
    await server?.stop();
  });

  it("tells its position before it writes, and takes it only for the same file", async () => {
    const stop = new AbortController();
    const events: string[] = [];
    const first = await plan("new", listDocuments("jan"), { onResumable: (advice) => events.push(inEnglish(advice)) });
    const outcome = await first.apply(() => {
      events.push("written");
      stop.abort();
    }, stop.signal);
    const resumeAt = /--resume-at (\w+)/.exec(told(outcome).join(" "))?.[1];
    for (const replace of [false, true])
      await assert.rejects(plan("new", listDocuments("feb"), { resumeAt, replace }), /does not belong/);
    assert.ok(events[0]?.endsWith(`--resume-at ${resumeAt}`), events[0]);
    await collection("new").updateOne({ nth: 0 }, { $set: { month: "changed" } });
    await applyPlan(plan("new", listDocuments("jan"), { resumeAt }));
    assert.deepEqual(await stored("new"), listDocuments("jan").with(0, { nth: 0, month: "changed" }));
  });

  it("refuses a position that does not identify its file", () =>
    assert.rejects(plan("old", listDocuments("jan"), { resumeAt: "6b33a1c0deadbeef" }), /does not belong/));
});
