// @needs hdfs @gate

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdir, readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { servers } from "../../../../../dev/servers/shared";
import { dfsOf } from "../../../../../dev/servers/toolbox/toolbox";
import { hasCode } from "../../../../../src/core/failure";
import { planned, told } from "../../../../support/editor";
import { NEVER, say } from "../../../../support/session";
import { SlowProxy } from "../../../../support/slow-proxy";
import { Tunnel } from "../../../../support/tunnel";
import { eventually } from "../../../../workbench/eventually";
import { Files } from "../../files";
import { at } from "../../opened";
import { dataPort, Editor, withFolder } from "../editing";

const TOP = "upload.servers";
const MB = 1024 * 1024;
const { hdfs } = servers();
const files = new Files(hdfs);

const names = async (path: string): Promise<string[]> =>
  (await dfsOf(hdfs, ["-ls", "-C", path]))
    .split("\n")
    .filter(Boolean)
    .map((line) => line.slice(path.length + 1))
    .sort();
const exists = (path: string): Promise<boolean> =>
  dfsOf(hdfs, ["-test", "-e", path]).then(
    () => true,
    () => false,
  );

describe("uploading to a real HDFS", () => {
  const proxy = new SlowProxy(dataPort(hdfs));
  let editor: Editor;
  /** whose DataNode is behind the proxy */
  let slow: Editor;
  let slowTimeout = 60_000;

  before(async () => {
    await proxy.start();
    await files.mkdir(TOP);
    editor = await Editor.open(hdfs);
    slow = await Editor.open(
      hdfs,
      { hostMap: { [`localhost:${dataPort(hdfs)}`]: `127.0.0.1:${proxy.port}` } },
      () => slowTimeout,
    );
  });

  beforeEach(() => {
    proxy.rate = Number.POSITIVE_INFINITY;
    proxy.cuts = [];
    slowTimeout = 60_000;
  });

  after(async () => {
    await Promise.all([editor.close(), slow.close()]);
    await proxy.stop();
    await files.remove(TOP);
    await files.remove("user", "hdfs", ".Trash", "Current", TOP);
  });

  it("sends files of any name, byte by byte, and says how far it is", () =>
    withFolder(async (folder) => {
      const contents = new Map([
        ["订单 100%+#&?.csv", randomBytes(3 * MB + 17)],
        ["a%2Fb", Buffer.from("percent")],
        ["back\\slash", Buffer.from("slash")],
        ["e\u0301", Buffer.from("accent")],
        ["empty", Buffer.alloc(0)],
        ["名".repeat(85), Buffer.from("long")],
      ]);
      for (const [name, bytes] of contents) await writeFile(join(folder, name), bytes);
      await files.mkdir(TOP, "any");
      const steps: number[] = [];
      const chosen = [...contents.keys()].map((name) => join(folder, name));
      const plan = await editor.plan("upload", at(TOP, "any"), { files: chosen });
      assert.match(planned(plan), /^Upload 6 files \(3 MB\) to \/upload\.servers\/any\?/);
      assert.deepEqual(await names(`/${TOP}/any`), []);
      const outcome = await plan.apply(({ fraction }) => steps.push(fraction ?? -1), NEVER);
      assert.deepEqual(told(outcome).slice(0, 1), ["Uploaded 6 files to /upload.servers/any."]);
      assert.deepEqual(await names(`/${TOP}/any`), [...contents.keys()].sort());
      for (const [name, bytes] of contents) {
        // The tool takes a backslash for its own.
        if (name.includes("\\")) continue;
        await dfsOf(hdfs, ["-get", "-f", `/${TOP}/any/${name}`, join(folder, "back")]);
        assert.ok((await readFile(join(folder, "back"))).equals(bytes), name);
      }
      assert.equal(steps.at(-1), 1);
      assert.deepEqual(
        steps,
        [...steps].sort((a, b) => a - b),
      );
    }));

  it("sends nothing to a DataNode of another block pool, which has taken over the address", () =>
    withFolder(async (folder) => {
      const tunnel = await new Tunnel(dataPort(hdfs)).start();
      const mapped = await Editor.open(hdfs, {
        hostMap: { [`localhost:${dataPort(hdfs)}`]: `127.0.0.1:${tunnel.port}` },
      });
      const upload = async (name: string) => {
        await writeFile(join(folder, name), name);
        return mapped
          .do("upload", at(TOP, "pools"), { files: [join(folder, name)] })
          .then((outcome) => told(outcome).join(), String);
      };
      try {
        await files.mkdir(TOP, "pools");
        await upload("first");
        const requests: string[] = [];
        tunnel.onRequest = (request) => requests.push(request);
        tunnel.rewrite = (response) => response.replace(/BP-\d/g, "BP-0");
        assert.match(await upload("second"), /belongs to another cluster/);
        assert.doesNotMatch(requests.join(), /webhdfs/);
        assert.deepEqual(await names(`/${TOP}/pools`), ["first"]);
      } finally {
        await Promise.all([mapped.close(), tunnel.stop()]);
      }
    }));

  it("compares the checksum", () =>
    withFolder(async (folder) => {
      const file = join(folder, "summed");
      await writeFile(file, randomBytes(1_000_001));
      const outcome = await editor.do("upload", at(TOP), { files: [file] });
      assert.deepEqual(told(outcome), ["/upload.servers/summed was uploaded.", "The checksums match."]);
      assert.deepEqual(outcome.reveal, at(TOP, "summed"));
    }));

  it("sends folders with all that is in them, but no links", () =>
    withFolder(async (folder) => {
      await mkdir(join(folder, "tree", "深", "empty"), { recursive: true });
      await writeFile(join(folder, "tree", "a"), "a");
      await writeFile(join(folder, "tree", "深", "b"), "b");
      await symlink("/etc", join(folder, "tree", "link"));
      await files.write([TOP, "tree", "深", "b"], Buffer.from("old b"));
      const plan = await editor.plan("uploadFolder", at(TOP), { folder: join(folder, "tree") });
      assert.match(
        planned(plan),
        /and replace 1 there\? 1 link or special file is left out.*to the trash.*Creates 1 directory/,
      );
      const outcome = await plan.apply(() => {}, NEVER);
      assert.deepEqual(outcome.failed, []);
      const all = (await dfsOf(hdfs, ["-ls", "-R", "-C", `/${TOP}/tree`])).split("\n").filter(Boolean).sort();
      assert.deepEqual(
        all,
        ["/tree/a", "/tree/深", "/tree/深/b", "/tree/深/empty"].map((path) => `/${TOP}${path}`).sort(),
      );
      assert.equal(await dfsOf(hdfs, ["-cat", `/${TOP}/tree/深/b`]), "b");
      assert.equal(await dfsOf(hdfs, ["-cat", `/user/hdfs/.Trash/Current/${TOP}/tree/深/b`]), "old b");
    }));

  it("gives the permissions that hdfs dfs -put gives, also where the directory has a default ACL", () =>
    withFolder(async (folder) => {
      await writeFile(join(folder, "file"), "x");
      await mkdir(join(folder, "folder"));
      const chosen = ["file", "folder"].map((name) => join(folder, name));
      for (const place of ["plain", "shared"]) {
        await files.mkdir(TOP, place, "ours");
        await files.mkdir(TOP, place, "tool");
        if (place === "shared") {
          const entries = "default:user:bob:rwx,default:group::rwx,default:mask::rwx";
          await dfsOf(hdfs, ["-setfacl", "-R", "-m", entries, `/${TOP}/${place}`]);
        }
        await editor.do("upload", at(TOP, place, "ours"), { files: chosen });
        await dfsOf(hdfs, ["-put", ...chosen, `/${TOP}/${place}/tool`]);
        const permissions = async (below: string) =>
          (await dfsOf(hdfs, ["-ls", `/${TOP}/${place}/${below}`])).match(/^[d-]\S+/gm);
        const given = await permissions("ours");
        assert.equal(given?.length, 2);
        assert.deepEqual(given, await permissions("tool"));
      }
    }));

  it("says what HDFS cannot hold before anything is sent", () =>
    withFolder(async (folder) => {
      await mkdir(join(folder, "bad"));
      await writeFile(join(folder, "bad", "a:b"), "");
      await assert.rejects(editor.plan("upload", at(TOP), { files: [join(folder, "bad", "a:b")] }), (error: Error) => {
        assert.match(error.message, /does not allow the name of .*a:b.*does not allow colons/);
        return hasCode(error, "invalid");
      });
      await writeFile(join(folder, "bad", "good"), "");
      const rest = await editor.plan("uploadFolder", at(TOP), { folder: join(folder, "bad") });
      assert.match(planned(rest), /a:b is left out because of its name: HDFS does not allow colons/);
      await assert.rejects(editor.plan("upload", at(TOP), { files: [join(folder, "missing")] }), { code: "notFound" });
      await files.mkdir(TOP, "dir");
      await writeFile(join(folder, "dir"), "");
      await assert.rejects(editor.plan("upload", at(TOP), { files: [join(folder, "dir")] }), { code: "invalid" });
      assert.equal(await exists(`/${TOP}/bad`), false);
    }));

  it("never shows half a file under its name, and keeps the old one until the new one is complete", () =>
    withFolder(async (folder) => {
      const file = join(folder, "slow");
      const bytes = randomBytes(2 * MB);
      await writeFile(file, bytes);
      await files.write([TOP, "slow", "slow"], Buffer.from("old"));
      proxy.rate = MB;
      const plan = await slow.plan("upload", at(TOP, "slow"), { files: [file] });
      assert.match(planned(plan), /Moves 1 replaced file \(3 B\) to the trash/);
      let over = false;
      const applying = plan
        .apply(() => {}, NEVER)
        .finally(() => {
          over = true;
        });
      const seen = new Set<string>();
      while (!over) {
        const { FileStatuses } = (await (
          await fetch(`${hdfs.url}/webhdfs/v1/${TOP}/slow?op=LISTSTATUS&user.name=hdfs`)
        ).json()) as { FileStatuses: { FileStatus: { pathSuffix: string; length: number }[] } };
        for (const { pathSuffix, length } of FileStatuses.FileStatus)
          seen.add(pathSuffix === "slow" ? `slow ${length}` : pathSuffix.replace(/[0-9a-f]{8}/, "…"));
        await sleep(20);
      }
      assert.deepEqual((await applying).failed, []);
      seen.add(`slow ${bytes.length}`);
      assert.deepEqual([...seen].sort(), [".slow.cluster-observer-….part", `slow ${bytes.length}`, "slow 3"]);
    }));

  it("goes on where it was when the connection breaks", () =>
    withFolder(async (folder) => {
      const file = join(folder, "broken");
      const bytes = randomBytes(4 * MB + 5);
      await writeFile(file, bytes);
      proxy.cuts = [MB, MB];
      const outcome = await slow.do("upload", at(TOP), { files: [file] });
      assert.deepEqual(told(outcome), ["/upload.servers/broken was uploaded.", "The checksums match."]);
      assert.equal(proxy.cuts.length, 0);
      await dfsOf(hdfs, ["-get", `/${TOP}/broken`, join(folder, "back")]);
      assert.ok((await readFile(join(folder, "back"))).equals(bytes));
    }));

  it("leaves nothing behind when it is cancelled", () =>
    withFolder(async (folder) => {
      for (const name of ["one", "two", "three"]) await writeFile(join(folder, name), randomBytes(16 * MB));
      await files.mkdir(TOP, "cancelled");
      proxy.rate = 8 * MB;
      const stop = new AbortController();
      const chosen = ["one", "two", "three"].map((name) => join(folder, name));
      const outcome = await slow.do(
        "upload",
        at(TOP, "cancelled"),
        { files: chosen },
        ({ fraction = 0 }) => fraction > 0.45 && stop.abort(),
        stop.signal,
      );
      assert.deepEqual(
        outcome.failed.map(({ code }) => code),
        ["cancelled"],
      );
      assert.deepEqual(told(outcome), [
        "Uploaded 1 of 3 files to /upload.servers/cancelled.",
        "The checksums match.",
        "The upload was canceled, and the partial file was deleted.",
        "Did not upload 1 of 3 files.",
      ]);
      assert.deepEqual(await names(`/${TOP}/cancelled`), ["one"]);
      // The proxy first passes on what the client had already sent.
      await eventually(
        "the end of the upload",
        async () => proxy.connections,
        (open) => open === 0,
      );
      await sleep(1_000);
      assert.deepEqual(await names(`/${TOP}/cancelled`), ["one"]);
    }));

  it("may take any time as long as it moves, and fails when it stands still", () =>
    withFolder(async (folder) => {
      const file = join(folder, "still");
      await writeFile(file, randomBytes(MB * 3));
      await files.mkdir(TOP, "still");
      slowTimeout = 3_000;
      proxy.rate = MB / 2;
      // At this rate the file needs six seconds, which is longer than the timeout.
      const outcome = await slow.do("upload", at(TOP, "still"), { files: [file] });
      assert.deepEqual(outcome.failed, []);
      await writeFile(file, randomBytes(MB * 32));
      proxy.rate = 8 * MB;
      let frozen = false;
      const failed = await slow.do("upload", at(TOP, "still"), { files: [file] }, ({ fraction = 0 }) => {
        if (fraction > 0.02 && !frozen) proxy.rate = 0;
        frozen ||= proxy.rate === 0;
      });
      assert.deepEqual(
        failed.failed.map(({ code }) => code),
        ["timeout"],
      );
      assert.deepEqual(await names(`/${TOP}/still`), ["still"]);
      assert.equal(Number((await dfsOf(hdfs, ["-stat", "%b", `/${TOP}/still/still`])).trim()), 3 * MB);
    }));

  it("is refused by a quota and a lack of permission in clear words, with nothing left", () =>
    withFolder(async (folder) => {
      const file = join(folder, "x");
      await writeFile(file, randomBytes(100));
      await files.mkdir(TOP, "closed");
      const stranger = await Editor.open(hdfs, { user: "stranger" });
      const outcome = await stranger.do("upload", at(TOP, "closed"), { files: [file] });
      await stranger.close();
      assert.deepEqual(
        outcome.failed.map(({ code }) => code),
        ["denied"],
      );
      assert.match(outcome.failed[0]?.message ?? "", /stranger may not write to/);
      assert.deepEqual(await names(`/${TOP}/closed`), []);
      await files.mkdir(TOP, "quota");
      await fetch(`${hdfs.url}/webhdfs/v1/${TOP}/quota?op=SETQUOTA&namespacequota=1&user.name=hdfs`, { method: "PUT" });
      const full = await editor.do("upload", at(TOP, "quota"), { files: [file] });
      assert.deepEqual(
        full.failed.map(({ code }) => code),
        ["denied"],
      );
      assert.match(full.failed[0]?.message ?? "", /would exceed the quota/);
    }));

  it("explains that a space quota needs room for a whole block", () =>
    withFolder(async (folder) => {
      const file = join(folder, "x");
      await writeFile(file, "abc");
      await files.mkdir(TOP, "block");
      const upload = async (quota: number) => {
        const query = `op=SETQUOTA&storagespacequota=${quota}&user.name=hdfs`;
        await fetch(`${hdfs.url}/webhdfs/v1/${TOP}/block?${query}`, { method: "PUT" });
        const plan = await editor.plan("upload", at(TOP, "block"), { files: [file] });
        const { failed } = await plan.apply(() => {}, NEVER);
        return [plan.warnings?.map(say).join(" ") ?? "", failed.map(({ message }) => message).join()] as const;
      };
      const [warning, failure] = await upload(128 * MB - 1);
      assert.match(warning, /needs 128 MB of the space quota .* whole block/);
      assert.match(failure, /whole block .* quota of \S+\/block by at least 1 B\./);
      assert.deepEqual(await upload(128 * MB), ["", ""]);
    }));

  it("does not replace what has changed, or has come, since it was planned", () =>
    withFolder(async (folder) => {
      const file = join(folder, "late");
      await writeFile(file, "new");
      const plan = await editor.plan("upload", at(TOP), { files: [file] });
      await files.write([TOP, "late"], Buffer.from("came"));
      assert.deepEqual(
        (await plan.apply(() => {}, NEVER)).failed.map(({ code }) => code),
        ["changed"],
      );
      const again = await editor.plan("upload", at(TOP), { files: [file] });
      await files.write([TOP, "late"], Buffer.from("changed"));
      assert.deepEqual(
        (await again.apply(() => {}, NEVER)).failed.map(({ code }) => code),
        ["changed"],
      );
      assert.equal(await dfsOf(hdfs, ["-cat", `/${TOP}/late`]), "changed");
    }));
});
