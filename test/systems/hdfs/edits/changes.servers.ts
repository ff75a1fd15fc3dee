// @needs hdfs @core

import assert from "node:assert/strict";
import { servers } from "../../../../dev/servers/shared";
import { dfsOf } from "../../../../dev/servers/toolbox/toolbox";
import { hasCode } from "../../../../src/core/failure";
import { planned, told } from "../../../support/editor";
import { NEVER, say } from "../../../support/session";
import { Files } from "../files";
import { at } from "../opened";
import { Editor } from "./editing";

const TOP = "changes.servers";
const { hdfs } = servers();
const files = new Files(hdfs);
/** Names that go wrong in some client; HDFS allows no colon. */
const NAMES = [
  "订单 100%+#.csv",
  "a%2Fb",
  "pct%41x",
  "back\\slash",
  "é",
  "e\u0301",
  "a=b&op=DELETE",
  "?x",
  "'q' \"d\"",
];

const paths = async (...args: string[]): Promise<string[]> =>
  (await dfsOf(hdfs, ["-ls", "-C", ...args])).split("\n").filter(Boolean).sort();

describe("changing a real HDFS", () => {
  let editor: Editor;

  before(async () => {
    await files.mkdir(TOP);
    await dfsOf(hdfs, ["-chmod", "777", `/${TOP}`]);
    editor = await Editor.open(hdfs);
  });

  after(async () => {
    await editor.close();
    await files.remove(TOP);
    await files.remove("user", "hdfs", ".Trash", "Current", TOP);
  });

  it("warns of changes inside a table, and of moving an Iceberg table", async () => {
    const paths = ["delta/_delta_log/0.json", "delta/day=1/a", "ice/metadata/v1.metadata.json", "ice/data/a"];
    for (const path of [...paths, "plain/metadata/notes", "plain/a", "plain/_temporary/0"])
      await files.write([TOP, "lake", ...path.split("/")], new Uint8Array());
    const warnings = async (id: string, path: string, answers = {}) =>
      (await editor.plan(id, at(TOP, "lake", ...path.split("/")), answers)).sideEffects.map(say).join("\n");
    const how = { how: "forever" };
    assert.match(await warnings("delete", "delta/day=1/a", how), /changes files of the Delta Lake table \S+\/delta /);
    assert.match(await warnings("delete", "delta/_delta_log", how), /Delta Lake table/);
    assert.match(await warnings("rename", "ice/data", { name: "b" }), /changes files of the Iceberg table/);
    assert.match(await warnings("rename", "ice", { name: "b" }), /absolute paths/);
    assert.match(
      await warnings("move", "plain/a", { directory: `/${TOP}/lake/delta` }),
      /^This adds files to the Delta/,
    );
    assert.match(await warnings("upload", "ice/data", { files: ["package.json"] }), /^This adds files to the Iceberg/);
    assert.match(await warnings("delete", "plain/_temporary", how), /uncommitted output/);
    for (const path of ["delta", "plain", "plain/a"]) {
      assert.equal(await warnings("delete", path, how), "", path);
      assert.equal(await warnings("rename", path, { name: "b" }), "", path);
    }
  });

  it("warns before it breaks a streaming sink", async () => {
    const sink = [TOP, "jobs", "daily", "out"];
    for (const path of ["_spark_metadata/0", "city=Oslo/package.json", "checkpoint/offsets/0"])
      await files.write([...sink, ...path.split("/")], new Uint8Array());
    const answers = { how: "trash", name: "b", directory: "/", files: ["package.json"] };
    const warnings = async (id: string, ...paths: string[][]) =>
      (
        await editor.plan(
          id,
          paths.map((path) => at(...path)),
          answers,
        )
      ).sideEffects
        .map(say)
        .join("\n");
    for (const id of ["rename", "move"])
      for (const path of [sink, [TOP, "jobs"]]) assert.match(await warnings(id, path), /^\S+\/out is a streaming sink/);
    const [partition, checkpoint] = [
      [...sink, "city=Oslo"],
      [...sink, "checkpoint"],
    ];
    const changesFiles = /^This changes files of the streaming sink \S+\/out,/;
    assert.match(await warnings("delete", checkpoint, partition), changesFiles);
    assert.match(await warnings("delete", [...partition, "package.json"]), changesFiles);
    assert.match(await warnings("upload", partition), changesFiles);
    assert.match(await warnings("upload", sink), /^This adds files to the streaming sink/);
    for (const log of [["_spark_metadata"], ["_spark_metadata", "0"]])
      assert.match(await warnings("delete", [...sink, ...log]), /^This changes the log/);
    assert.equal(await warnings("rename", checkpoint), "");
    await Promise.all(Array.from({ length: 100 }, (_, index) => files.mkdir(TOP, "jobs", `${index}`)));
    assert.match(await warnings("rename", [TOP, "jobs"]), /^Not all subdirectories were checked/);
  });

  it("makes directories of any name, and nothing before it was said yes to", async () => {
    await files.mkdir(TOP, "made");
    for (const name of NAMES) {
      const plan = await editor.plan("makeDirectory", at(TOP, "made"), { name });
      assert.match(planned(plan), /^Create the directory \/changes\.servers\/made\//);
      assert.equal(await exists("made", name), false);
      const outcome = await plan.apply(() => {}, NEVER);
      assert.deepEqual(outcome.reveal, at(TOP, "made", name));
      assert.deepEqual(outcome.changed, [at(TOP, "made")]);
      assert.deepEqual(outcome.failed, []);
      await assert.rejects(
        plan.apply(() => {}, NEVER),
        { code: "invalid" },
      );
    }
    assert.deepEqual(await paths(`/${TOP}/made`), NAMES.map((name) => `/${TOP}/made/${name}`).sort());
    await editor.do("makeDirectory", at(TOP, "made"), { name: "deep/er" });
    assert.ok(await exists("made", "deep", "er"));
  });

  it("says what HDFS would not take, before it is asked", async () => {
    const [input] = await editor.form("makeDirectory", at(TOP));
    assert.match(say(input?.check?.("a:b")), /allow colons/);
    assert.match(say(input?.check?.("..")), /not valid names/);
    assert.match(say(input?.check?.("名".repeat(86))), /255 bytes/);
    assert.equal(input?.check?.("名".repeat(85)), undefined);
    assert.match(say(input?.check?.(".snapshot")), /for its snapshots/);
    await assert.rejects(editor.plan("makeDirectory", at(TOP), { name: "made" }), { code: "changed" });
    await assert.rejects(editor.plan("makeDirectory", at(TOP, "missing"), { name: "x" }), { code: "notFound" });
  });

  it("renames, and never onto something", async () => {
    for (const name of NAMES) await files.write([TOP, "names", name], Buffer.from(name));
    for (const [index, name] of NAMES.entries())
      assert.deepEqual((await editor.do("rename", at(TOP, "names", name), { name: `${name}-${index}` })).failed, []);
    assert.deepEqual(await paths(`/${TOP}/names`), NAMES.map((name, index) => `/${TOP}/names/${name}-${index}`).sort());
    await files.write([TOP, "names", "old"], Buffer.from("old"));
    await files.write([TOP, "names", "new"], Buffer.from("new"));
    const old = at(TOP, "names", "old");
    await assert.rejects(editor.plan("rename", old, { name: "new" }), { code: "changed" });
    const plan = await editor.plan("rename", old, { name: "later" });
    await files.mkdir(TOP, "names", "later");
    // A rename onto a directory would move it into that one.
    await assert.rejects(
      plan.apply(() => {}, NEVER),
      { code: "changed" },
    );
    assert.equal(await dfsOf(hdfs, ["-cat", `/${TOP}/names/old`]), "old");
    assert.deepEqual(await paths(`/${TOP}/names/later`), []);
  });

  it("does not go on where the file has changed since it was planned", async () => {
    await files.write([TOP, "moving"], Buffer.from("1"));
    const plan = await editor.plan("delete", at(TOP, "moving"), { how: "forever" });
    const renaming = await editor.plan("rename", at(TOP, "moving"), { name: "moved" });
    await files.append([TOP, "moving"], Buffer.from("2"));
    const { failed } = await plan.apply(() => {}, NEVER);
    assert.deepEqual(
      failed.map(({ code }) => code),
      ["changed"],
    );
    assert.ok(await exists("moving"));
    // Its name has nothing to do with what it holds.
    assert.deepEqual((await renaming.apply(() => {}, NEVER)).failed, []);
  });

  it("moves many, tells of each that failed, and goes on", async () => {
    for (const name of ["a", "b", "c"]) await files.write([TOP, "from", name], Buffer.from(name));
    await files.mkdir(TOP, "to");
    const targets = ["a", "b", "c"].map((name) => at(TOP, "from", name));
    const plan = await editor.plan("move", targets, { directory: `/${TOP}/to` });
    await files.write([TOP, "to", "b"], Buffer.from("in the way"));
    const outcome = await plan.apply(() => {}, NEVER);
    assert.deepEqual(told(outcome), [
      "Moved 2 of 3 entries to /changes.servers/to.",
      "/changes.servers/to/b already exists. Refresh to see it. Choose another name or location, or move it first.",
    ]);
    assert.deepEqual(await paths(`/${TOP}/from`), [`/${TOP}/from/b`]);
    await assert.rejects(editor.plan("move", at(TOP), { directory: `/${TOP}/to` }), { code: "invalid" });
    await assert.rejects(editor.plan("move", at(TOP, "from"), { directory: "/nowhere/x" }), { code: "notFound" });
  });

  it("sets permissions, octal and symbolic, as hdfs dfs shows them", async () => {
    await files.write([TOP, "mode"], Buffer.from("x"));
    await files.mkdir(TOP, "mode-d");
    await dfsOf(hdfs, ["-chmod", "640", `/${TOP}/mode`]);
    const both = [at(TOP, "mode"), at(TOP, "mode-d")];
    const plan = await editor.plan("setPermission", both, { mode: "u+x,go=rX" });
    assert.match(
      planned(plan),
      /changes\.servers\/mode from rw-r----- \(0640\) to rwxr--r-- \(0744\)\? 1 entry already has/,
    );
    await plan.apply(() => {}, NEVER);
    assert.equal(
      (await dfsOf(hdfs, ["-stat", "%a", `/${TOP}/mode`, `/${TOP}/mode-d`])).replace(/\s+/g, " "),
      "744 755 ",
    );
    await editor.do("setPermission", at(TOP, "mode-d"), { mode: "1777" });
    assert.equal((await dfsOf(hdfs, ["-stat", "%a", `/${TOP}/mode-d`])).trim(), "1777");
    await assert.rejects(editor.plan("setPermission", at(TOP, "mode-d"), { mode: "1777" }), { code: "invalid" });
  });

  it("understands a symbolic permission as hdfs dfs does", async () => {
    await files.write([TOP, "ours"], Buffer.from("x"));
    await files.write([TOP, "theirs"], Buffer.from("x"));
    for (const mode of ["u+x,go-r", "a=rX,u+w", "g=rw,o=r", "ug+rwX"]) {
      await editor.do("setPermission", at(TOP, "ours"), { mode });
      await dfsOf(hdfs, ["-chmod", mode, `/${TOP}/theirs`]);
      const [ours, theirs] = (await dfsOf(hdfs, ["-stat", "%a", `/${TOP}/ours`, `/${TOP}/theirs`])).split(/\s+/);
      assert.equal(ours, theirs, mode);
    }
  });

  it("sets the replication of files", async () => {
    await files.write([TOP, "replicated"], Buffer.from("x"));
    const outcome = await editor.do("setReplication", at(TOP, "replicated"), { replication: "3" });
    assert.deepEqual(outcome.failed, []);
    assert.equal((await dfsOf(hdfs, ["-stat", "%r", `/${TOP}/replicated`])).trim(), "3");
    await assert.rejects(editor.plan("setReplication", at(TOP), { replication: "3" }), { code: "invalid" });
    await assert.rejects(editor.plan("setReplication", at(TOP, "replicated"), { replication: "0" }), {
      code: "invalid",
    });
  });

  it("deletes into the trash of its user, and keeps what lay there", async () => {
    for (const round of ["first", "second"]) {
      await files.write([TOP, "trashed", "数据%.txt"], Buffer.from(round));
      const plan = await editor.plan("delete", at(TOP, "trashed"));
      assert.match(
        planned(plan),
        /^Move \/changes\.servers\/trashed \(1 file, \d B\) to the trash\? Deletes 1 file and 1 directory \(\d+ B\)/,
      );
      assert.match(planned(plan), /It will be moved to \/user\/hdfs\/\.Trash\/Current\/changes\.servers\/trashed\./);
      assert.deepEqual((await plan.apply(() => {}, NEVER)).failed, []);
      assert.equal(await exists("trashed"), false);
    }
    const trash = `/user/hdfs/.Trash/Current/${TOP}`;
    const [first, second = ""] = await paths(trash);
    assert.equal(first, `${trash}/trashed`);
    assert.match(second, /\/trashed\d{13}$/);
    assert.equal(await dfsOf(hdfs, ["-cat", `${first}/数据%.txt`, `${second}/数据%.txt`]), "firstsecond");
    const inTrash = at("user", "hdfs", ".Trash", "Current", TOP, "trashed");
    await assert.rejects(editor.plan("delete", inTrash, { how: "trash" }), { code: "invalid" });
    await editor.do("delete", inTrash, { how: "forever" });
    assert.deepEqual(await paths(trash), [second]);
  });

  it("deletes into the trash as hdfs dfs does where a file lies there under the name of a directory", async () => {
    await files.write([TOP, "once"], Buffer.from("a file"));
    await editor.do("delete", at(TOP, "once"), { how: "trash" });
    await files.write([TOP, "once", "in it"], Buffer.from("in a directory"));
    const outcome = await editor.do("delete", at(TOP, "once", "in it"), { how: "trash" });
    assert.deepEqual(outcome.failed, []);
    const [, lies = ""] = /this one was saved there as (.*)\.$/.exec(told(outcome).join()) ?? [];
    assert.match(lies, /^\/user\/hdfs\/\.Trash\/Current\/changes\.servers\/once\d{13}\/in it$/);
    assert.equal(await files.content(...lies.slice(1).split("/")), "in a directory");
  });

  it("does not trash what holds a directory that is closed to its user", async () => {
    await files.write([TOP, "mine", "closed", "f"], Buffer.from("x"));
    await files.set("SETOWNER", [TOP, "mine"], { owner: "bob" });
    await files.set("SETPERMISSION", [TOP, "mine", "closed"], { permission: "700" });
    await files.mkdir("user", "bob");
    await files.set("SETOWNER", ["user", "bob"], { owner: "bob" });
    const bob = await Editor.open(hdfs, { user: "bob" });
    try {
      const plan = await bob.plan("delete", at(TOP, "mine"), { how: "trash" });
      assert.match(planned(plan), /The amount of data lost is unknown\. Permission denied to read/);
      assert.equal((await plan.apply(() => {}, NEVER)).failed[0]?.code, "denied");
      assert.ok(await exists("mine", "closed", "f"));
    } finally {
      await bob.close();
      await files.remove("user", "bob");
    }
  });

  it("deletes for ever where that is wanted; never the root; a nested target once", async () => {
    await files.write([TOP, "gone", "x"], Buffer.from("12345"));
    const targets = [at(TOP, "gone", "x"), at(TOP, "gone")];
    const plan = await editor.plan("delete", targets, { how: "forever" });
    assert.match(
      planned(plan),
      /^Delete \/changes\.servers\/gone permanently\? This cannot be undone\. .*Deletes 1 file and 1 directory \(5 B\)/,
    );
    assert.deepEqual(told(await plan.apply(() => {}, NEVER)), ["/changes.servers/gone was deleted."]);
    assert.equal(await exists("gone"), false);
    await assert.rejects(editor.plan("delete", at(), { how: "forever" }), { code: "invalid" });
  });

  it("is refused by HDFS in words that name the path and the cause", async () => {
    await files.mkdir(TOP, "closed");
    await dfsOf(hdfs, ["-chmod", "755", `/${TOP}/closed`]);
    const stranger = await Editor.open(hdfs, { user: "stranger" });
    try {
      const error: unknown = await stranger
        .do("makeDirectory", at(TOP, "closed"), { name: "x" })
        .catch((cause) => cause);
      assert.ok(hasCode(error, "denied"), String(error));
      assert.match(String(error), /stranger may not write to \/changes\.servers\/closed, which \S+ owns\. Ask/);
      const outcome = await stranger.do("setPermission", at(TOP, "closed"), { mode: "777" });
      assert.deepEqual(
        outcome.failed.map(({ code, field }) => [code, field]),
        [["denied", "user"]],
      );
      assert.match(String(outcome.failed[0]), /stranger may not change \S+closed: only its owner may/);
      assert.deepEqual(outcome.done, []);
    } finally {
      await stranger.close();
    }
  });

  const exists = (...path: string[]): Promise<boolean> =>
    dfsOf(hdfs, ["-test", "-e", `/${[TOP, ...path].join("/")}`]).then(
      () => true,
      () => false,
    );
});
