import assert from "node:assert/strict";
import { dfsOf } from "../../../../../dev/servers/toolbox/toolbox";
import { planned, told } from "../../../../support/editor";
import { NEVER } from "../../../../support/session";
import { applyUndoOf, applyWithCopy } from "../../../../support/undo";
import { at } from "../../opened";
import type { Fixture } from "./fixture";

export function changeCases(fixture: () => Fixture): void {
  for (const mode of ["755", "1777"])
    it(`does not trash another user's directory of mode ${mode}, as hdfs dfs -rm does not`, async () => {
      const { top, files, ann, dfs, shell } = fixture();
      await files.write([top, "d", "bob", "f"], Buffer.from("kept"));
      await dfs("-chown", "-R", "bob", `/${top}/d`);
      await dfs("-chmod", "777", `/${top}/d`);
      await dfs("-chmod", mode, `/${top}/d/bob`);
      await assert.rejects(dfsOf(shell, ["-rm", "-r", `/${top}/d`], "ann"), /Permission denied/);
      const { done, failed } = await ann.do("delete", at(top, "d"), { how: "trash" });
      assert.deepEqual([done, failed[0]?.code], [[], "denied"]);
      assert.equal(await dfs("-cat", `/${top}/d/bob/f`), "kept");
    });

  it("offers the trash whatever the server's interval is", async () => {
    const { top, files, ann, dfs } = fixture();
    await files.write([top, "d", "f"], Buffer.from("mine"));
    await dfs("-chown", "-R", "ann", `/${top}/d`);
    assert.equal((await ann.form("delete", at(top, "d")))[0]?.options?.length, 2);
    assert.deepEqual((await ann.do("delete", at(top, "d"), { how: "trash" })).failed, []);
    assert.equal(await dfs("-cat", `/user/ann/.Trash/Current/${top}/d/f`), "mine");
  });

  it("undoes a move to the trash whatever the server's interval is", async () => {
    const { top, x, admin, dfs } = fixture();
    const plan = await admin.plan("delete", at(top, "x"), { how: "trash" });
    assert.deepEqual(told(await applyUndoOf(await applyWithCopy(admin.edits, at(top), plan))), [
      `Restored ${x} from the trash.`,
    ]);
    assert.equal(await dfs("-cat", x), "old");
  });

  it("does not delete a directory that has taken the place of the planned one", async () => {
    const { top, files, admin } = fixture();
    await files.mkdir(top, "d");
    const plan = await admin.plan("delete", at(top, "d"), { how: "forever" });
    await files.remove(top, "d");
    await files.mkdir(top, "d");
    assert.equal((await plan.apply(() => {}, NEVER)).failed[0]?.code, "changed");
  });

  it("does not delete a directory that has grown since the plan", async () => {
    const { top, files, admin, dfs } = fixture();
    const plan = await admin.plan("delete", at(top), { how: "forever" });
    await files.write([top, "deep", "late"], Buffer.from("late"));
    assert.equal((await plan.apply(() => {}, NEVER)).failed[0]?.code, "changed");
    assert.equal(await dfs("-cat", `/${top}/deep/late`), "late");
  });

  it("does not rename into a directory that has taken the new name", async () => {
    const { top, x, files, admin, dfs } = fixture();
    const plan = await admin.plan("rename", at(top, "x"), { name: "y" });
    await files.mkdir(top, "y");
    await assert.rejects(
      plan.apply(() => {}, NEVER),
      { code: "changed" },
    );
    assert.equal(await dfs("-cat", x), "old");
  });

  it("does not undo a chmod that came after the plan", async () => {
    const { top, x, admin, dfs } = fixture();
    const plan = await admin.plan("setPermission", at(top, "x"), { mode: "g+w" });
    await dfs("-chmod", "600", x);
    assert.match(told(await plan.apply(() => {}, NEVER)).join(), /has changed in the meantime/);
    assert.equal(await dfs("-stat", "%a", x), "600");
  });

  it("states a cleared sticky bit, a changed ACL mask and deleted replicas", async () => {
    const { top, x, admin, dfs } = fixture();
    await dfs("-setfacl", "-m", "user:bob:rwx", `/${top}`);
    await dfs("-chmod", "1777", `/${top}`);
    assert.match(planned(await admin.plan("setPermission", at(top), { mode: "750" })), /sticky bit.*ACL mask/);
    await dfs("-setrep", "3", x);
    const plan = await admin.plan("setReplication", at(top, "x"), { replication: "1" });
    assert.match(planned(plan), /Deletes up to 6 B of replicas/);
  });

  for (const response of ["gatewayTimeout", "webPage"] as const)
    it(`reports a deletion as unconfirmed after a ${response}`, async () => {
      const { top, admin, proxy } = fixture();
      proxy.spoil = (request) => (request.startsWith("DELETE") ? response : undefined);
      const { done, failed } = await admin.do("delete", at(top, "x"), { how: "forever" });
      assert.deepEqual([done, failed[0]?.unconfirmed], [[], true]);
    });
}
