// @needs own:mongodb @reuse:mongodb

import assert from "node:assert/strict";
import { join } from "node:path";
import { BSON, MongoClient } from "mongodb";
import type { OwnNeighbour } from "../../../../dev/servers/neighbours/neighbour";
import { child, root } from "../../../../src/core/address";
import type { ImportInput, ImportOptions } from "../../../../src/core/contract/transfer";
import { NO_OUTCOME } from "../../../../src/core/edits/edit-plan";
import { inEnglish } from "../../../../src/core/text";
import { compileFilter } from "../../../../src/features/search/filter";
import { openImportFile } from "../../../../src/observer/edits/transfer/import-file";
import { planImport } from "../../../../src/observer/edits/transfer/plan-import";
import type { Observer } from "../../../../src/observer/observer";
import { createPlainObserver } from "../../../../src/observer/plain-host";
import { CutProxy } from "../../../support/cut-proxy";
import { planned, told } from "../../../support/editor";
import { applyPlan, useExportFiles } from "../../../support/export-files";
import { reuseServer } from "../../../support/reused-servers";
import { sample } from "../../../support/sample";
import { NEVER } from "../../../support/session";
import { describeMongodb } from "../own-server";
import { anyDocument } from "./documents";

describeMongodb("exports, imports and checkpoints of a real MongoDB", () => {
  let server: OwnNeighbour;
  let driver: MongoClient;
  let observer: Observer;
  let proxy: CutProxy;
  const { save, toInput, planRestore } = useExportFiles(() => observer);
  const at = (path: string, profile = "edit") => child(root(profile, "mongodb"), ...path.split("/").filter(Boolean));
  const collection = (path: string) => {
    const [db, name = ""] = path.split("/");
    return driver.db(db).collection<{ _id: number | string; [field: string]: unknown }>(name);
  };
  const stored = (path: string) => collection(path).find().sort("_id").toArray();
  const toHex = (bytes: unknown) => Buffer.from(bytes as Uint8Array).toString("hex");
  const raw = (path: string) => collection(path).find({}, { raw: true }).sort("_id").map(toHex).toArray();
  const plan = async (path: string, input: ImportInput | string, options: ImportOptions = {}, profile = "edit") =>
    planImport(observer, at(path, profile), typeof input === "string" ? await toInput(input) : input, options, NEVER);
  const run = async (...args: Parameters<typeof plan>) => told(await applyPlan(plan(...args)));
  const lines = (...documents: readonly object[]) => documents.map((one) => BSON.EJSON.stringify(one)).join("\n");
  const sampleDocuments = (seed: number, numRuns: number) =>
    sample(anyDocument, { seed, numRuns }).map((fields, index) => ({ _id: index % 2 ? index : `${index}`, ...fields }));

  before(async () => {
    server = await reuseServer("mongodb");
    proxy = await new CutProxy(server.port).start();
    driver = await MongoClient.connect(`mongodb://127.0.0.1:${server.port}`, { serverSelectionTimeoutMS: 600_000 });
    const profile = (name: string, access: string, port = server.port) => ({
      name,
      access,
      connections: [{ system: "mongodb", url: `mongodb://127.0.0.1:${port}` }],
    });
    observer = createPlainObserver({
      profiles: [profile("edit", "edit"), profile("read", "observe"), profile("cut", "edit", proxy.port)],
      timeoutMs: 120_000,
    });
  });

  after(async () => {
    await observer?.dispose();
    await driver?.close();
    await proxy?.stop();
    await server?.stop();
  });

  it("copies a database byte for byte, and skips or replaces what exists", async () => {
    await collection("from/a").insertMany(sampleDocuments(1, 1_200));
    await collection("from/b").insertOne({ _id: "", query: { $date: "no date" } });
    await collection("to/a").insertMany(sampleDocuments(2, 200).map((one) => ({ ...one, isOld: true })));
    const input = await save({ places: [at("from", "read"), at("from/a/1", "read")] });
    await assert.rejects(plan("to/a", input), /several collections/);
    await assert.rejects(plan("to", input, {}, "read"), { code: "forbidden" });
    assert.deepEqual(await run("to", input), ["Added 1,001 documents.", "Skipped 200 existing documents."]);
    assert.equal(await collection("to/a").countDocuments({ isOld: true }), 200);
    const replacing = await plan("to", input, { replace: true });
    assert.match(planned(replacing), /Replaces 200 documents\..*Skips 1,001 identical/);
    await applyPlan(replacing);
    for (const name of ["a", "b"]) assert.deepEqual(await raw(`to/${name}`), await raw(`from/${name}`));
  });

  it("confirms a copy as a copy", async () => {
    const ask = async (options: ImportOptions) => {
      const { question, button } = await plan("asked/a", lines({ _id: 1 }), options);
      return [inEnglish(question), inEnglish(button)];
    };
    assert.deepEqual(await ask({ copiedFrom: at("") }), ["Copy 1 document to asked/a?", "Copy"]);
    assert.deepEqual(await ask({}), ["Import 1 document into asked/a?", "Import"]);
  });

  it("replaces documents of which no two fit into a message", async () => {
    for (const name of ["x", "y"])
      await collection(`large/${name}`).insertMany([1, 2].map((_id) => ({ _id, text: name.repeat(8_500_000) })));
    assert.deepEqual(await run("large/y", await save({ places: [at("large/x")] }), { replace: true }), [
      "Replaced 2 documents.",
    ]);
    const { collections } = await driver.db("large").command({ dbHash: 1 });
    assert.equal(collections.y, collections.x);
  });

  it("exports selected documents and matches, and says what is missing", async () => {
    const documents = [1, 2, 3].map((_id) => ({ _id, status: _id === 2 ? "open" : "paid" }));
    await collection("some/all").insertMany(documents);
    await run("some/paid", await save({ places: [at("some")], search: { filter: compileFilter({ text: "paid" }) } }));
    assert.deepEqual(await stored("some/paid"), [documents[0], documents[2]]);
    const { summary } = await save({ places: [at("some/all/2"), at("some/all/9")] });
    assert.deepEqual([summary?.items, summary?.complete], [1, false]);
    for (const path of ["none", "some/none", "some/all/9"]) {
      await assert.rejects(save({ places: [at(path)] }), { code: "notFound" });
      assert.equal((await save({ places: [at(path)], isCheckpoint: true })).summary?.complete, true);
    }
  });

  it("imports a stored export, and Extended JSON in each layout of mongoexport", async () => {
    await run("", await openImportFile(join(__dirname, "export.jsonl"), NEVER));
    const order = { _id: "O-1", count: 2, weight: new BSON.Double(2), version: 2n, at: new Date("2026-01-02") };
    assert.deepEqual(await raw("fixture/orders"), [toHex(BSON.serialize(order))]);
    assert.deepEqual(await raw("fixture/raw"), ["17000000105f6964000100000002610002000000ff0000"]);
    const documents = [1, 2].map((_id) => ({ _id, price: 1.5, at: order.at, text: "}\n{" }));
    for (const relaxed of [true, false])
      for (const indent of [0, 2])
        for (const values of [documents, [documents]]) {
          await collection("fixture/json").deleteMany();
          await run(
            "fixture/json",
            values.map((value) => BSON.EJSON.stringify(value, undefined, indent, { relaxed })).join("\r\n"),
          );
          assert.deepEqual(await stored("fixture/json"), documents);
        }
  });

  it("recognizes lines that were taken out of an export, and counts only what it will write", async () => {
    const line = { db: "picked", collection: "a", document: { _id: 1 } };
    await run("picked", lines(line));
    await run("picked/audit", lines({ _id: 2, ...line }));
    assert.deepEqual([await stored("picked/a"), await stored("picked/audit")], [[{ _id: 1 }], [{ _id: 2, ...line }]]);
    assert.match(planned(await plan("picked/a", lines(line))), /^Import 0 documents/);
  });

  it("says how to rewrite mongosh syntax", async () => {
    for (const line of ["{_id:1}", '{"_id":ObjectId("1")}'])
      await assert.rejects(plan("bad/c", line), /mongosh.*"\$oid"/);
  });

  it("names a bad line, and refuses targets that cannot take the documents", async () => {
    for (const bad of ['\n{"_id":1.0}', '\n{"_id":[]}', "\n7", '{\n"a":{"$oid":"x"}\n}'])
      await assert.rejects(plan("bad/c", `{"_id":1}\n${bad}`), /Line 3 of/);
    await driver.db("bad").createCollection("view", { viewOn: "c", pipeline: [] });
    for (const path of ["bad", "bad/view", "bad/c/1", "bad/system.js", "a b/c"])
      await assert.rejects(plan(path, "{}"), { code: "invalid" });
  });

  it("warns of TTL indexes and capped collections, and adds nothing twice to a time series", async () => {
    const input = lines({ _id: 1, at: new Date(0) }, { _id: 2, at: new Date("2999-01-01") });
    await collection("limits/ttl").createIndex("at", { expireAfterSeconds: 60 });
    await driver.db("limits").createCollection("capped", { capped: true, size: 4_096, max: 1 });
    await driver.db("limits").createCollection("series", { timeseries: { timeField: "at" } });
    assert.match(
      planned(await plan("limits/ttl", input)),
      /TTL on at in limits.ttl deletes 2 documents. Already expired: 1/,
    );
    assert.match(planned(await plan("limits/capped", input)), /deletes its oldest.*do not all fit/);
    assert.deepEqual(
      [await run("limits/series", input), await run("limits/series", input)],
      [["Added 2 documents."], ["Skipped 2 existing documents."]],
    );
  });

  it("reports what indexes and validators reject, and keeps those documents and newer ones", async () => {
    await driver.db("rules").createCollection("users", { validator: { $jsonSchema: { required: ["mail"] } } });
    const users = collection("rules/users");
    await users.createIndex("mail", { unique: true });
    await users.insertMany([1, 2, 3].map((_id) => ({ _id, mail: `private${_id}` })));
    const input = lines(
      { _id: 1 },
      { _id: 2, mail: "private1" },
      { _id: 3, mail: "c" },
      { _id: 4, mail: "private1" },
      { _id: 5, mail: "e" },
    );
    const checked = await plan("rules/users", input, { replace: true });
    await users.replaceOne({ _id: 3 }, { mail: "newer" });
    const report = told(await applyPlan(checked)).join(" ");
    assert.match(
      report,
      /^Added 1 document.*in line 1\..*validator.*: mail\..*in lines 2, 4\..*unique index on mail.*Kept 1 document/,
    );
    assert.doesNotMatch(report, /private/);
    assert.deepEqual(
      (await stored("rules/users")).map(({ mail }) => mail),
      ["private1", "private2", "newer", "e"],
    );
  });

  it("continues a stopped import without adding documents twice", async () => {
    const [input, stop] = [await toInput("{}\n".repeat(1_500)), new AbortController()];
    const [added, left, advice] = told(await (await plan("stop/c", input)).apply(() => stop.abort(), stop.signal));
    assert.deepEqual(
      [added, left, await collection("stop/c").countDocuments()],
      ["Added 1,000 documents.", "Did not send 500 documents.", 1_000],
    );
    await run("stop/c", input, { resumeAt: advice?.match(/--resume-at (\w+)/)?.[1] });
    assert.equal(await collection("stop/c").countDocuments(), 1_500);
  });

  for (const kind of ["import", "restore"])
    it(`tells the truth and can continue, wherever the connection of the ${kind} is cut`, async () => {
      const [items, places] = [collection("cut/c"), [at("cut/c", "cut")] as const];
      const reset = (...documents: { _id: number; v: string }[]) =>
        items.deleteMany().then(() => items.insertMany(documents));
      const wanted = [1, 2].map((_id) => ({ _id, v: "saved" }));
      await reset(...wanted);
      const saved = await save({ places, isCheckpoint: kind === "restore" });
      const prepare = () =>
        kind === "restore" ? planRestore(places, saved) : plan("cut/c", saved, { replace: true }, "cut");
      await proxy.atEachStep(async (arm) => {
        await reset({ _id: 1, v: "run" }, ...(kind === "restore" ? [{ _id: 3, v: "run" }] : []));
        const checked = await prepare();
        arm();
        const outcome = await applyPlan(checked).catch((error) => ({
          ...NO_OUTCOME,
          failed: [error],
          rest: undefined,
        }));
        const [report, now] = [told(outcome).join(" "), await stored("cut/c")];
        assert.equal(now[0]?._id, 1);
        const facts = {
          Replaced: now[0]?.v === "saved",
          Added: now[1]?._id === 2,
          Deleted: kind === "restore" && now.at(-1)?._id !== 3,
        };
        for (const [verb, isDone] of Object.entries(facts))
          assert.ok(report.includes(verb) ? isDone : !isDone || outcome.failed[0]?.unconfirmed, report);
        proxy.restore();
        if (outcome.failed.length) await applyPlan(outcome.rest ?? planRestore([at("cut/c")], saved));
        assert.deepEqual(await stored("cut/c"), wanted);
      });
    });

  it("never calls a cut export complete", async () => {
    await collection("cut/read").insertMany(sampleDocuments(5, 3));
    await proxy.atEachStep(async (arm) => {
      arm();
      const input = await save({ places: [at("cut/read", "cut")] }).catch(() => assert.ok(proxy.isCut));
      if (input) assert.equal(input.summary?.items, 3);
    });
  });
});
