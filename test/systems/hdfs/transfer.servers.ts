// @needs hdfs

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { SUPERUSER } from "../../../dev/servers/hdfs-configuration";
import { servers } from "../../../dev/servers/shared";
import { dfsOf } from "../../../dev/servers/toolbox/toolbox";
import { child, root } from "../../../src/core/address";
import { inEnglish, verbatim } from "../../../src/core/text";
import { planFileCopy } from "../../../src/observer/edits/transfer/copy-files";
import { openImportFile } from "../../../src/observer/edits/transfer/import-file";
import type { Observer } from "../../../src/observer/observer";
import { createPlainObserver } from "../../../src/observer/plain-host";
import { describeOutcome } from "../../../src/vscode/checkpoints/restore-report";
import { Checkpoints, confirmationOf, itemsOf } from "../../support/checkpoints";
import { CutProxy } from "../../support/cut-proxy";
import { planned, told } from "../../support/editor";
import { applyPlan, useExportFiles } from "../../support/export-files";
import { NEVER } from "../../support/session";
import { dataPort } from "./edits/editing";
import { NameNodeProxy } from "./edits/name-node-proxy";
import { Files } from "./files";

describe("checkpoints and copies of a real HDFS", () => {
  const TOP = `transfer-${randomUUID()}`;
  let files: Files;
  let observer: Observer;
  let saves: Checkpoints;
  let cut: CutProxy;
  let dataCut: CutProxy;
  let spoiler: NameNodeProxy;
  const { save, planRestore } = useExportFiles(() => observer);
  const path = (name: string) => [TOP, ...name.split("/")];
  const at = (name: string, profile = "edit") => child(root(profile, "hdfs"), ...path(name));
  const write = (name: string, content = name, params = {}) => files.write(path(name), Buffer.from(content), params);
  const names = (name: string) => files.names(...path(name));
  const content = (name: string) => files.content(...path(name));
  const move = (from: string, to: string) => files.set("RENAME", path(from), { destination: `/${TOP}/${to}` });
  const trash = ["user", SUPERUSER, ".Trash", "Current", TOP];

  before(async () => {
    const { url } = servers().hdfs;
    files = new Files(servers().hdfs);
    saves = new Checkpoints([{ system: "hdfs", url, user: SUPERUSER }]);
    cut = await new CutProxy(Number(new URL(url).port)).start();
    const port = dataPort(servers().hdfs);
    dataCut = await new CutProxy(port).start();
    spoiler = await new NameNodeProxy(url).start();
    const profile = (name: string, access: string, more = {}) => ({
      name,
      access,
      connections: [{ system: "hdfs", url, user: SUPERUSER, ...more }],
    });
    const profiles = [
      profile("edit", "edit"),
      profile("read", "observe"),
      profile("guest", "observe", { user: "guest" }),
      profile("cut", "edit", { url: `http://127.0.0.1:${cut.port}` }),
      profile("data", "observe", { hostMap: { [`localhost:${port}`]: `127.0.0.1:${dataCut.port}` } }),
      profile("spoilt", "edit", { url: spoiler.url }),
    ];
    observer = createPlainObserver({ profiles, timeoutMs: 120_000 });
  });

  after(async () => {
    await observer.dispose();
    await saves.close();
    await Promise.all([cut.stop(), dataCut.stop(), spoiler.stop(), files.remove(TOP), files.remove(...trash)]);
  });

  it("points to the download instead of exporting files", async () => {
    await assert.rejects(save({ places: [at("any")] }), { code: "unsupported", message: /Download/ });
  });

  it("trashes new files, keeps old ones wherever they are, and lists what it cannot take back", async () => {
    for (const name of ["r/same", "r/renamed", "r/replaced", "r/deleted", "outside"]) await write(name);
    const checkpoint = await saves.save(at("r", "p"), at("r/same", "p"), at("later", "p"));
    assert.equal(checkpoint.parts[0]?.items, 5);
    for (const name of ["r/new 中%", "r/mixed/new", "later/deep/new", "r/replaced"]) await write(name, "run");
    await move("r/renamed", "r/mixed/old");
    await move("outside", "r/inside");
    await files.remove(...path("r/deleted"));
    const plan = await saves.plan(checkpoint);
    const lasting = ["deleted", "inside", "mixed/old", "renamed", "replaced"].map((name) => `keep /${TOP}/r/${name}`);
    assert.deepEqual(itemsOf(plan).slice(0, 5), lasting);
    assert.deepEqual(told(await saves.apply(plan)), [
      "Moved 3 files and 2 directories (9 B) to the trash.",
      "Not restored, as the plan said: 5 files.",
    ]);
    assert.deepEqual([await names("r"), await names("r/mixed")], [["inside", "mixed", "replaced", "same"], ["old"]]);
    assert.equal(await files.content(...trash, "later", "deep", "new"), "run");
  });

  it("knows the newest saved file by its ID after it was renamed and touched", async () => {
    await write("n/newest");
    const checkpoint = await saves.save(at("n", "p"));
    await move("n/newest", "n/renamed");
    const later = `${Date.now() + 3_600_000}`;
    await files.set("SETTIMES", path("n/renamed"), { modificationtime: later, accesstime: later });
    await saves.restore(checkpoint);
    assert.deepEqual(await names("n"), ["renamed"]);
  });

  it("fetches the files of an undo from the trash, also beside namesakes and after HDFS has aged the trash", async () => {
    await write("u/old");
    const checkpoint = await saves.save(at("u", "p"));
    const run = async (name: string) => {
      for (const file of ["u/result", "u/out/part-0", `u/only-${name}`]) await write(file, name);
    };
    await run("first");
    await saves.restore(checkpoint);
    await run("second");
    const plan = await saves.plan(checkpoint);
    await write("u/late", "second");
    const outcome = await saves.apply(plan);
    assert.deepEqual(await names("u"), ["old"]);
    const aged = [...trash.slice(0, -2), "261229100000", TOP];
    await files.mkdir(...aged);
    await files.set("RENAME", [...trash, "u"], { destination: `/${aged.join("/")}/u` });
    await run("third");
    const undone = await saves.undo(outcome).finally(() => files.remove(...aged));
    assert.deepEqual([undone.state, await names("u")], ["restored", ["late", "old", "only-second", "out", "result"]]);
    assert.deepEqual([await content("u/result"), await content("u/out/part-0")], ["second", "second"]);
    assert.equal(await files.content(...trash, "u", "result"), "third");
  });

  it("fetches what was deleted before its directory, and warns of what has joined that in the trash", async () => {
    for (const name of ["w/t/day=1/a", "w/t/day=2/a"]) await write(name);
    const checkpoint = await saves.save(at("w", "p"));
    for (const name of ["t/day=1", "t"]) await dfsOf(servers().hdfs, ["-rm", "-r", `/${TOP}/w/${name}`]);
    const plan = await saves.plan(checkpoint);
    assert.doesNotMatch(confirmationOf(plan).join(" "), /does not have/);
    assert.deepEqual([(await saves.apply(plan)).state, await names("w/t")], ["restored", ["day=1", "day=2"]]);
    await files.remove(...trash, "w");
    await dfsOf(servers().hdfs, ["-rm", "-r", `/${TOP}/w/t`]);
    await write("w/t/broken");
    await dfsOf(servers().hdfs, ["-rm", `/${TOP}/w/t/broken`]);
    await files.remove(...path("w/t"));
    assert.match(confirmationOf(await saves.plan(checkpoint)).join(" "), /the checkpoint does not have: \S+\/w\/t/);
  });

  it("warns of a move that its user may not make, and reports the refusal before all else", async () => {
    const guest = new Checkpoints([{ system: "hdfs", url: servers().hdfs.url, user: "guest" }]);
    try {
      await write("theirs/old");
      const [ofGuest, ofOwner] = [await guest.save(at("theirs", "p")), await saves.save(at("theirs", "p"))];
      await write("theirs/new");
      const plan = await guest.plan(ofGuest);
      assert.match(confirmationOf(plan).join(" "), /HDFS will refuse to move the new files in \S+theirs,/);
      const { lines } = describeOutcome(
        await guest.apply(plan),
        { isUndo: false, program: verbatim("Payouts") },
        inEnglish,
      );
      const [headline, cause = ""] = lines.map(inEnglish);
      assert.equal(headline, "The restore is incomplete, so Payouts was not started.");
      assert.match(cause, /permission/i);
      const allowed = await saves.plan(ofOwner);
      assert.doesNotMatch(confirmationOf(allowed).join(" "), /refuse/);
      assert.deepEqual(told(await saves.apply(allowed)), ["Moved 1 file (10 B) to the trash."]);
    } finally {
      await guest.close();
    }
  });

  it("leaves an excluded directory, also inside a new one", async () => {
    await files.mkdir(...path("x"));
    const checkpoint = await saves.save(at("x", "p"));
    for (const name of ["x/new/ours", "x/new/logs/theirs"]) await write(name);
    const { state } = await saves.restore(checkpoint, { excluded: [at("x/new/logs", "p")] });
    assert.deepEqual([state, await names("x/new"), await names("x/new/logs")], ["restored", ["logs"], ["theirs"]]);
  });

  it("keeps what has changed since the undo copy, and everything if the checkpoint has a gap", async () => {
    await write("g/private/old");
    await files.set("SETPERMISSION", path("g/private"), { permission: "700" });
    const partial = await save({ places: [at("g", "guest")], isCheckpoint: true });
    const saved = await save({ places: [at("g")], isCheckpoint: true });
    await files.mkdir(...path("g/new/deep"));
    const { differences } = await planRestore([at("g")], partial);
    assert.deepEqual([differences.count("trash"), differences.count("keep")], [0, 3]);
    const plan = await planRestore([at("g")], saved);
    await move("g/private/old", "g/new/deep/old");
    assert.match(told(await applyPlan(plan)).join(), /new has changed in the meantime/);
    assert.deepEqual(await names("g/new/deep"), ["old"]);
  });

  it("reads a stored checkpoint", async () => {
    const saved = await openImportFile(join(__dirname, "checkpoint.jsonl"), NEVER);
    const { warnings } = await planRestore([child(root("edit", "hdfs"), "stored-checkpoint")], saved);
    const said = warnings.map(({ text }) => inEnglish(text)).join();
    assert.match(said, /Cannot bring back .*2 entries.*\/stored-checkpoint\/part-0/);
  });

  it("loses no file, wherever a restore is cut", async () => {
    await cut.atEachStep(async (arm, step) => {
      const place = at(`c${step}`, "cut");
      await files.mkdir(...path(`c${step}`));
      const saved = await save({ places: [place], isCheckpoint: true });
      await write(`c${step}/new`, "");
      const plan = await planRestore([place], saved);
      arm();
      const { done, failed } = await applyPlan(plan).catch((error) => ({ done: [], failed: [error] }));
      if ((await names(`c${step}`)).length) return assert.deepEqual([done.length, failed.length], [0, 1]);
      assert.deepEqual(await files.names(...trash, `c${step}`), ["new"]);
      assert.ok(done.length || failed[0]?.unconfirmed);
    });
  });

  it("copies directories from a read-only profile, and skips or replaces existing files", async () => {
    const large = Array.from({ length: 500_000 }, (_, index) => index).join();
    await write("from/d/large", large, { blocksize: "1048576" });
    await write("from/d/sub/中 %41", "");
    await files.mkdir(...path("from/d/empty"));
    await write("from/d/both", "new");
    await write("to/d/both", "old");
    const plan = await planFileCopy(observer, [at("from/d", "read")], at("to"), {}, NEVER);
    assert.match(planned(plan), /^Copy 2 files(?!.*Nothing is deleted).*Skips 1 existing file/);
    assert.deepEqual(told(await applyPlan(plan)), [
      `Copied 2 files to /${TOP}/to.`,
      "The checksums match.",
      "Skipped 1 existing file.",
    ]);
    assert.deepEqual([await names("to/d"), await names("to/d/sub")], [["both", "empty", "large", "sub"], ["中 %41"]]);
    assert.deepEqual([(await content("to/d/large")) === large, await content("to/d/both")], [true, "old"]);
    await applyPlan(planFileCopy(observer, [at("from/d/both", "read")], at("to/d"), { replace: true }, NEVER));
    assert.equal(await content("to/d/both"), "new");
    await assert.rejects(planFileCopy(observer, [at("from/d")], at("to", "read"), {}, NEVER), { code: "forbidden" });
    for (const target of ["from", "from/d/sub"])
      await assert.rejects(planFileCopy(observer, [at("from/d")], at(target), {}, NEVER), /itself/);
  });

  it("leaves the version that it reports, wherever the connection to the source's DataNode is cut", async () => {
    await write("broken/f", "new");
    await dataCut.atEachStep(
      async (arm, step) => {
        await write(`broken/${step}/f`, "old");
        const plan = await planFileCopy(
          observer,
          [at("broken/f", "data")],
          at(`broken/${step}`),
          { replace: true },
          NEVER,
        );
        arm();
        const { failed } = await applyPlan(plan);
        assert.equal(await content(`broken/${step}/f`), failed.length ? "old" : "new");
      },
      { staysDown: false },
    );
  });

  it("keeps the old file if either end fails, the source changes, or the copy is stopped", async () => {
    await write("source/f", "x".repeat(4_000_000), { permission: "600" });
    await write("target/f", "old");
    const plan = (from: string, to = "edit") =>
      planFileCopy(observer, [at("source/f", from)], at("target", to), { replace: true }, NEVER);
    assert.match(told(await applyPlan(plan("guest"))).join(), /^Could not read .*source\/f at the source/);
    spoiler.spoil = (request) => (/^PUT RENAME \S+\.part /.test(request) ? "refuse" : undefined);
    assert.equal((await applyPlan(plan("read", "spoilt"))).failed.length, 1);
    const stop = new AbortController();
    assert.equal((await (await plan("read")).apply(() => stop.abort(), stop.signal)).failed[0]?.code, "cancelled");
    const outdated = await plan("read");
    await write("source/f", "other");
    assert.equal((await applyPlan(outdated)).failed[0]?.code, "changed");
    assert.equal(await content("target/f"), "old");
  });
});
