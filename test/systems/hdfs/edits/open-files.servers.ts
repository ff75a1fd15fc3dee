// @needs hdfs @gate

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { SUPERUSER } from "../../../../dev/servers/hdfs-configuration";
import { servers } from "../../../../dev/servers/shared";
import { child, root } from "../../../../src/core/address";
import type { Answers, EditPlan } from "../../../../src/core/contract/edit";
import { acceptSideLosses, nameOutcome } from "../../../../src/core/edits/side-losses";
import { applyRestore } from "../../../../src/observer/edits/checkpoints/apply-restore";
import { listSideLosses } from "../../../../src/observer/edits/checkpoints/plan-restore";
import type { Observer } from "../../../../src/observer/observer";
import { createPlainObserver } from "../../../../src/observer/plain-host";
import { partName } from "../../../../src/systems/hdfs/edits/transfer/local-files";
import { Checkpoints } from "../../../support/checkpoints";
import { planned, told } from "../../../support/editor";
import { NEVER, say } from "../../../support/session";
import { Undos } from "../../../support/undo";
import { Files, forEach } from "../files";
import { type OpenWriter, startOpenWriter } from "../open-writer/open-writer";
import { withFolder } from "./editing";
import { NameNodeProxy } from "./name-node-proxy";

describe("HDFS edits of files that a program still writes", () => {
  const { hdfs } = servers();
  const TOP = `open-files-${randomUUID()}`;
  const files = new Files(hdfs);
  const gateway = new NameNodeProxy(hdfs.url);
  let writer: OpenWriter;
  let observer: Observer;
  let undos: Undos;
  let directory: string;
  const at = (name: string, profile = "direct") => child(root(profile, "hdfs"), TOP, directory, ...name.split("/"));
  const toPath = (name: string) => `/${TOP}/${directory}/${name}`;
  const open = (name: string) => writer.write(toPath(name), Buffer.from("sent so far"));
  const write = (name: string) => files.write([TOP, directory, ...name.split("/")], Buffer.from("closed"));
  const read = (name: string) => files.content(TOP, directory, ...name.split("/"));
  const describeOpen = (name: string) => `Still being written, so the writer may fail or lose data: ${toPath(name)}`;
  const listLosses = ({ sideLosses = [] }: Pick<EditPlan, "sideLosses">) =>
    sideLosses.map(({ kind, what }) => [kind, say(what)]);

  before(async () => {
    writer = await startOpenWriter(hdfs);
    await gateway.start();
    gateway.spoil = (request) => (request === "GET /fsck" ? "webPage" : undefined);
    const profiles = Object.entries({ direct: hdfs.url, gateway: gateway.url }).map(([name, url]) => ({
      name,
      access: "edit",
      connections: [{ system: "hdfs", url, user: SUPERUSER }],
    }));
    observer = createPlainObserver({ profiles, timeoutMs: 120_000 });
    undos = new Undos(observer);
  });

  beforeEach(async () => {
    directory = randomUUID();
    await write("logs/app/old.log");
  });

  after(async () => {
    await writer?.close();
    undos?.close();
    await Promise.all([observer?.dispose(), gateway.stop()]);
    await Promise.all([files.remove(TOP), files.remove("user", SUPERUSER, ".Trash", "Current", TOP)]);
  });

  /** A plain yes changes nothing, and the choice by name goes ahead. */
  async function assertNeedsChoice(plan: EditPlan, name: string): Promise<void> {
    assert.deepEqual(listLosses(plan), [["openFiles", describeOpen(name)]]);
    assert.match(say(nameOutcome(plan.button, plan.sideLosses)), / and Break the Writers$/);
    await assert.rejects(
      plan.apply(() => {}, NEVER),
      { code: "forbidden" },
    );
    assert.equal(await read(name), "sent so far");
    const { failed, done } = await acceptSideLosses(plan, ["openFiles"]).apply(() => {}, NEVER);
    assert.deepEqual([failed, done.length > 0], [[], true]);
    assert.notEqual(await read(name).catch(String), "sent so far");
  }

  const EDITS: readonly (readonly [id: string, answers: Answers])[] = [
    ["delete", { how: "forever" }],
    ["delete", { how: "trash" }],
    ["rename", { name: "renamed" }],
    ["move", { directory: `/${TOP}` }],
  ];

  for (const [id, answers] of EDITS) {
    const title = `${id} ${answers.how ?? ""}`.trim();

    for (const profile of ["direct", "gateway"])
      it(`${title} names an open file below a directory (${profile})`, async () => {
        await open(`logs/${profile}/day=1/now.log`);
        const plan = await undos.plan(id, [at(`logs/${profile}`, profile)], answers);
        await assertNeedsChoice(plan, `logs/${profile}/day=1/now.log`);
      });

    for (const selected of ["logs", "logs/app/now.log"])
      it(`${title} of ${selected} goes ahead if the named file has grown by a block`, async () => {
        await open("logs/app/now.log");
        const plan = await undos.plan(id, [at(selected)], answers);
        await writer.write(`+${toPath("logs/app/now.log")}`, Buffer.alloc(1_500_000));
        const { failed, done } = await acceptSideLosses(plan, ["openFiles"]).apply(() => {}, NEVER);
        assert.deepEqual([failed, done.length > 0], [[], true]);
        await assert.rejects(read("logs/app/now.log"));
        await files.remove(TOP, selected.split("/").at(-1) ?? "");
      });

    it(`${title} leaves a directory in which a file was opened after the plan`, async () => {
      const plan = await undos.plan(id, [at("logs")], answers);
      assert.deepEqual(listLosses(plan), []);
      await open("logs/app/now.log");
      const report = await plan.apply(() => {}, NEVER).then(told, (error: Error) => [error.message]);
      assert.match(report.join(), /logs has files that are still being written.*now\.log/);
      assert.equal(await read("logs/app/now.log"), "sent so far");
    });
  }

  for (const [how, button] of [
    ["forever", "Delete Anyway"],
    ["trash", "Move to Trash Anyway"],
  ] as const)
    it(`offers ${button} for a directory that keeps gaining files, and asks again about a writer`, async () => {
      const plan = await undos.plan("delete", [at("logs")], { how });
      await write("logs/app/1.log");
      const refused = await undos.apply(at("logs"), plan);
      assert.match(told(refused).join(), /logs has changed in the meantime.*app\/1\.log is new/);
      assert.ok(refused.rest);
      assert.deepEqual([say(refused.rest.button), listLosses(refused.rest)], [button, []]);
      await open("logs/app/2.log");
      const { rest } = await undos.apply(at("logs"), refused.rest);
      assert.ok(rest);
      await write("logs/app/3.log");
      await assertNeedsChoice(rest, "logs/app/2.log");
      assert.deepEqual(await files.names(TOP, directory), []);
    });

  it("does not delete anyway a directory that has replaced the planned one", async () => {
    const plan = await undos.plan("delete", [at("logs")], { how: "forever" });
    await write("logs/app/1.log");
    const { rest } = await undos.apply(at("logs"), plan);
    await files.remove(TOP, directory, "logs");
    await write("logs/theirs.log");
    assert.equal((await undos.apply(at("logs"), rest ?? assert.fail())).rest, undefined);
    assert.equal(await read("logs/theirs.log"), "closed");
  });

  it("leaves a directory in which another file than the named one has changed", async () => {
    await open("logs/app/now.log");
    const plan = await undos.plan("delete", [at("logs")], { how: "forever" });
    await files.remove(TOP, directory, "logs", "app", "old.log");
    await write("logs/app/old.log");
    const outcome = await acceptSideLosses(plan, ["openFiles"]).apply(() => {}, NEVER);
    assert.match(told(outcome).join(), /old\.log was written to or replaced/);
    assert.equal(await read("logs/app/old.log"), "closed");
  });

  it("finds an open file that has no block yet", async () => {
    await writer.write(toPath("logs/empty.log"));
    const plan = await undos.plan("delete", [at("logs/empty.log")], { how: "forever" });
    assert.deepEqual(listLosses(plan), [["openFiles", describeOpen("logs/empty.log")]]);
  });

  for (const many of [25, 60])
    it(`checks all of ${many} selected files, and no others`, async () => {
      const names = Array.from({ length: many }, (_, index) => `logs/${index}`);
      await forEach(names, 8, (name) => files.write([TOP, directory, ...name.split("/")], Buffer.alloc(0)));
      for (const name of ["logs/last", "logs/unselected"]) await open(name);
      const plan = await undos.plan("delete", [at("logs/last"), ...names.map((name) => at(name))]);
      assert.deepEqual(listLosses(plan), [["openFiles", describeOpen("logs/last")]]);
    });

  it("says that only the newest files were checked without fsck", async () => {
    const names = Array.from({ length: 16 }, (_, index) => `${index}`);
    await forEach(names, 8, (name) => files.write([TOP, directory, "logs", name], Buffer.alloc(0)));
    const planIn = async (profile: string) => planned(await undos.plan("delete", [at("logs", profile)]));
    assert.match(await planIn("gateway"), /only the 16 newest files/);
    assert.doesNotMatch(await planIn("direct"), /newest files/);
  });

  it("names an open file that an upload replaces", () =>
    withFolder(async (folder) => {
      await open("logs/now.log");
      await writeFile(join(folder, "now.log"), "new");
      await assertNeedsChoice(
        await undos.plan("upload", [at("logs")], { files: [join(folder, "now.log")] }),
        "logs/now.log",
      );
    }));

  it("keeps the temporary file of an upload that is still running", () =>
    withFolder(async (folder) => {
      const part = `logs/${partName("x")}`;
      await open(part);
      await writeFile(join(folder, "x"), "new");
      assert.deepEqual((await undos.edit("upload", [at("logs")], { files: [join(folder, "x")] })).failed, []);
      assert.equal(await read(part), "sent so far");
    }));

  it("names an open file that the undo of a rename moves", async () => {
    await undos.edit("rename", [at("logs")], { name: "new" });
    await open("new/now.log");
    await assertNeedsChoice(await undos.planLast(), "new/now.log");
  });

  it("names an open file that the restore of a checkpoint moves to the trash", async () => {
    const saves = new Checkpoints([{ system: "hdfs", url: hdfs.url, user: SUPERUSER }]);
    try {
      const checkpoint = await saves.save(at("logs", "p"));
      await open("logs/new/now.log");
      const restore = await saves.plan(checkpoint);
      assert.deepEqual(listLosses({ sideLosses: listSideLosses(restore) }), [
        ["openFiles", describeOpen("logs/new/now.log")],
      ]);
      await assert.rejects(saves.apply(restore), { code: "forbidden" });
      assert.equal(await read("logs/new/now.log"), "sent so far");
      await applyRestore(saves.call, restore, ["openFiles"]);
      assert.deepEqual(await files.names(TOP, directory, "logs"), ["app"]);
    } finally {
      await saves.close();
    }
  });
});
