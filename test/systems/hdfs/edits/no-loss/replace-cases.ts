import assert from "node:assert/strict";
import { chmod, readFile, stat, writeFile } from "node:fs/promises";
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { planned, told } from "../../../../support/editor";
import { eventually } from "../../../../support/eventually";
import { NEVER } from "../../../../support/session";
import { at } from "../../opened";
import type { Fixture } from "./fixture";

export function replaceCases(fixture: () => Fixture): void {
  for (const acl of ["user::rw-,group::---,other::---", "user::rw-,user:eve:rw-,group::---,mask::r--,other::---"])
    it(`preserves the attributes of a replaced file with ${acl}`, async () => {
      const { top, x, local, files, admin, dfs } = fixture();
      await files.write([top, "x"], Buffer.from("old"), { replication: "2", blocksize: "2097152" });
      await dfs("-chown", "bob:finance", x);
      await dfs("-setfattr", "-n", "user.binary", "-v", "0x00ff22", x);
      await dfs("-setfattr", "-n", "user.empty", x);
      await dfs("-setfacl", "-m", "default:user:inherited:rwx", `/${top}`);
      const plan = await admin.plan("upload", at(top), { files: [local] });
      await dfs("-setfacl", "--set", acl, x);
      const attributes = async () => [
        await dfs("-stat", "%a %u %g %r %o", x),
        await dfs("-getfacl", x),
        await dfs("-getfattr", "-d", "-e", "hex", x),
      ];
      const before = await attributes();
      assert.deepEqual(told(await plan.apply(() => {}, NEVER)), [`${x} was uploaded.`, "The checksums match."]);
      assert.deepEqual(await attributes(), before);
      assert.deepEqual([await dfs("-cat", x), await files.names(top)], ["new", ["x"]]);
    });

  it("hides the temporary file of a replacement from other users", async () => {
    const { top, local, admin, proxy, dfs } = fixture();
    proxy.spoil = (request) => (/^(PUT (SET|RENAME)|DELETE)/.test(request) ? "refuse" : undefined);
    await admin.do("upload", at(top), { files: [local] });
    assert.equal(await dfs("-stat", "%a", `/${top}/.x.*.part`), "600");
  });

  it("states a new owner, and does not give a group's rights to another group", async () => {
    const { top, x, local, ann, dfs } = fixture();
    const plan = await ann.plan("upload", at(top), { files: [local] });
    assert.match(planned(plan), /you become its owner/);
    assert.deepEqual((await plan.apply(() => {}, NEVER)).failed, []);
    await dfs("-chgrp", "finance", x);
    await dfs("-chmod", "640", x);
    assert.equal((await ann.do("upload", at(top), { files: [local] })).failed[0]?.code, "denied");
    assert.equal(await dfs("-stat", "%u %g %a", x), "ann finance 640");
  });

  for (const failing of [1, 2])
    it(`keeps the old file if a gateway fails at rename ${failing} and at later renames of the new file`, async () => {
      const { top, x, local, files, admin, proxy, dfs } = fixture();
      let renames = 0;
      proxy.spoil = (request) =>
        request.startsWith("PUT RENAME") && ++renames >= failing && request.includes(".part ")
          ? "gatewayTimeout"
          : undefined;
      const { done, failed } = await admin.do("upload", at(top), { files: [local] });
      assert.deepEqual([await files.names(top), done, failed[0]?.unconfirmed], [["x"], [], false]);
      assert.equal(await dfs("-cat", x), "old");
    });

  it("keeps the old file if the quota has no room for both", async () => {
    const { server, top, x, local, admin, dfs } = fixture();
    await fetch(`${server.url}/webhdfs/v1/${top}?op=SETQUOTA&namespacequota=2&user.name=hdfs`, { method: "PUT" });
    assert.match(told(await admin.do("upload", at(top), { files: [local] })).join(), /would exceed the quota/);
    assert.equal(await dfs("-cat", x), "old");
  });

  it("does not replace a file that is being written", async () => {
    const { top, x, local, files, admin, dfs } = fixture();
    const body = new PassThrough();
    const writing = files.write([top, "x"], body).catch(() => {});
    body.write("first");
    while ((await dfs("-stat", "%b", x)) !== "0") await sleep(20);
    const outcome = await admin.do("upload", at(top), { files: [local] }).finally(() => body.end(" last"));
    await writing;
    assert.match(told(outcome).join(), /is still being written/);
    assert.equal(await dfs("-cat", x), "first last");
  });

  it("warns before a file that is being written is deleted", async () => {
    const { top, files, admin } = fixture();
    const deletion = async () => planned(await admin.plan("delete", at(top, "x"), { how: "forever" }));
    const body = new PassThrough();
    const writing = files.write([top, "x"], body);
    // The writer allocates a block once it has a full packet.
    body.write(Buffer.alloc(256 * 1024));
    await eventually(
      "the warning",
      () => deletion().catch(String),
      (plan) => /Still being written/.test(plan),
    ).finally(() => body.end());
    await writing;
    assert.doesNotMatch(await deletion(), /being written/);
  });

  it("states that a replaced file inside the trash is deleted permanently", async () => {
    const { local, files, ann } = fixture();
    await files.write(["user", "ann", ".Trash", "x"], Buffer.from("old"));
    assert.match(
      planned(await ann.plan("upload", at("user", "ann", ".Trash"), { files: [local] })),
      /\? This cannot be undone\. (A file that is replaced inside the trash|.* the trash is off).*Permanently deletes 1 replaced file/,
    );
  });

  it("preserves the mode of a local file that a download replaces", async () => {
    const { top, local, admin } = fixture();
    await chmod(local, 0o640);
    await admin.do("download", at(top, "x"), { file: local });
    assert.deepEqual([await readFile(local, "utf8"), (await stat(local)).mode & 0o777], ["old", 0o640]);
  });

  it("does not replace a local file that has changed since the plan", async () => {
    const { top, local, admin } = fixture();
    const plan = await admin.plan("download", at(top, "x"), { file: local });
    await writeFile(local, "edited");
    assert.equal((await plan.apply(() => {}, NEVER)).failed[0]?.code, "changed");
    assert.equal(await readFile(local, "utf8"), "edited");
  });
}
