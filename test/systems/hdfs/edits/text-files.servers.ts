// @needs hdfs @gate

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { servers } from "../../../../dev/servers/shared";
import { dfsOf } from "../../../../dev/servers/toolbox/toolbox";
import { canBeSaved, explainReadOnly } from "../../../../src/vscode/documents/savable";
import { planned } from "../../../support/editor";
import { NEVER, say } from "../../../support/session";
import { applyUndoOf, applyWithCopy, planUndoOf } from "../../../support/undo";
import { Files } from "../files";
import { startOpenWriter } from "../open-writer/open-writer";
import { at } from "../opened";
import { Editor, openedToEdit, withFolder } from "./editing";

const TOP = "text-files.servers";
/** This user has no home directory, and so no trash. */
const USER = "typist";
const RANGE = { offset: 0, length: 100, lines: true };

describe("text files in HDFS", () => {
  const { hdfs } = servers();
  const files = new Files(hdfs);
  const [file, path] = [at(TOP, "a.txt"), `/${TOP}/a.txt`];
  let editor: Editor;
  const dfs = (...args: string[]) => dfsOf(hdfs, args);
  const write = (content: string | Buffer, more = {}) =>
    files.write([TOP, "a.txt"], Buffer.from(content), { "user.name": USER, permission: "644", ...more });
  const save = async (content: string, loaded: string) =>
    applyWithCopy(editor.edits, file, await editor.planSave(file, content, loaded));

  before(async () => {
    editor = await Editor.open(hdfs, { user: USER });
  });
  beforeEach(async () => {
    await files.mkdir(TOP);
    await dfs("-chown", USER, `/${TOP}`);
  });
  afterEach(() => files.remove(TOP));
  after(() => editor.close());

  it("keeps the permission, owner, replication, block size, ACL and attributes", async () => {
    await write("城市=北京\r\n", { permission: "640", replication: "2", blocksize: "2097152" });
    await dfs("-setfacl", "-m", "user:spark:r--", path);
    await dfs("-setfattr", "-n", "user.source", "-v", "crm", path);
    const readAttributes = async () => [
      await dfs("-stat", "%a %u %g %r %o", path),
      await dfs("-getfacl", path),
      await dfs("-getfattr", "-d", path),
    ];
    const before = await readAttributes();
    await save("城市=上海\r\n", "城市=北京\r\n");
    assert.equal(await dfs("-cat", path), "城市=上海\r\n");
    assert.deepEqual(await readAttributes(), before);
    assert.deepEqual(await files.names(TOP), ["a.txt"]);
  });

  it("says that it cannot keep another owner", async () => {
    await write("old", { permission: "666" });
    await dfs("-chown", "spark", path);
    assert.match(planned(await editor.planSave(file, "new", "old")), /you become its owner/);
  });

  it("refuses a change of the same length, before and after the plan", async () => {
    await write("old");
    const plan = await editor.planSave(file, "mine", "old");
    await write("new");
    await assert.rejects(editor.planSave(file, "mine", "old"), /has changed since it was opened/);
    await assert.rejects(applyWithCopy(editor.edits, file, plan), { code: "changed" });
    assert.equal(await dfs("-cat", path), "new");
  });

  it("refuses a file that is open for writing, even before its first byte", async () => {
    const writer = await startOpenWriter(hdfs);
    try {
      for (const written of ["", "line"]) {
        await writer.write(`/${TOP}/open${written}`, ...(written ? [Buffer.from(written)] : []));
        await dfs("-chmod", "666", `/${TOP}/open${written}`);
        await assert.rejects(editor.planSave(at(TOP, `open${written}`), "mine", written), /is still being written/);
      }
    } finally {
      await writer.close();
    }
  });

  it("names the permission that is missing", async () => {
    await write("old", { permission: "444" });
    await assert.rejects(editor.planSave(file, "new", "old"), /belongs to typist, and has the permission r--r--r--/);
    await dfs("-chmod", "644", path);
    await dfs("-chmod", "555", `/${TOP}`);
    await assert.rejects(editor.planSave(file, "new", "old"), /needs write access to \/text-files\.servers\./);
  });

  it("undoes several saves in reverse order, but never another client's text", async () => {
    await write("");
    const [first, second] = [await save("one", ""), await save("two", "one")];
    await assert.rejects(planUndoOf(first), /so it is left alone/);
    await applyUndoOf(second);
    await applyUndoOf(first);
    assert.equal(await dfs("-cat", path), "");
    const undo = await planUndoOf(await save("ours", ""));
    await write("hers");
    assert.deepEqual((await undo.apply(() => {}, NEVER)).done, []);
    assert.equal(await dfs("-cat", path), "hers");
  });

  it("says why a file cannot be saved", async () => {
    for (const [content, why] of [
      ["x\n".repeat(51), /larger than the setting clusterObserver\.previewSize/],
      [Buffer.from("café", "latin1"), /not UTF-8/],
      [Buffer.from("cafe", "utf16le"), /not UTF-8/],
      ["a\r\nb\n", /line endings/],
    ] as const) {
      await write(content);
      const part = await editor.session.read(file, RANGE, NEVER);
      assert.equal(canBeSaved(part), false);
      assert.match(say(explainReadOnly(file, part)), why);
    }
  });

  it("offers saving only in a profile that allows edits", async () => {
    await write("x\n".repeat(50));
    assert.ok(canBeSaved(await editor.session.read(file, RANGE, NEVER)));
    const observer = new Editor(await openedToEdit({ url: hdfs.url, user: USER }, undefined, "observe"));
    try {
      assert.equal(canBeSaved(await observer.session.read(file, RANGE, NEVER)), false);
      await assert.rejects(observer.planSave(file, "", ""), { code: "forbidden" });
    } finally {
      await observer.close();
    }
  });

  it("replaces a file with a local one of another name", async () => {
    await write("old");
    const superuser = await Editor.open(hdfs);
    await withFolder(async (folder) => {
      writeFileSync(join(folder, "b.txt"), "local");
      await superuser.do("editFile", file, { files: [join(folder, "b.txt")] });
    }).finally(() => superuser.close());
    assert.deepEqual([await files.names(TOP), await dfs("-cat", path)], [["a.txt"], "local"]);
  });

  it("creates an empty file with its directory, and never overwrites one", async () => {
    const { open } = await editor.do("newFile", at(TOP), { name: "conf/报告 1%.txt" });
    assert.deepEqual(open, at(TOP, "conf", "报告 1%.txt"));
    assert.equal((await dfs("-stat", "%a %u %b", `/${TOP}/conf/报告 1%.txt`)).trim(), "644 typist 0");
    const plan = await editor.plan("newFile", at(TOP), { name: "a.txt" });
    await write("theirs");
    await assert.rejects(
      plan.apply(() => {}, NEVER),
      /already exists/,
    );
    assert.equal(await dfs("-cat", path), "theirs");
  });
});
