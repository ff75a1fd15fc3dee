// @needs hdfs

import assert from "node:assert/strict";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { servers } from "../../../../../dev/servers/shared";
import { child, root } from "../../../../../src/core/address";
import { english } from "../../../../../src/core/text";
import { MAX_SURVEYED } from "../../../../../src/observer/pages/directory-survey";
import { createFilesTab } from "../../../../../src/vscode/panels/pages/directory/files-tab";
import { writeHeading } from "../../../../../src/vscode/panels/pages/directory/heading";
import {
  DirectoryReading,
  type DirectorySnapshot,
  hasData,
} from "../../../../../src/vscode/panels/pages/directory/reading";
import { cellText } from "../../../../../src/webview/panel/lines";
import { lakeTable } from "../../../../decoders/tables/lake-tables";
import { linesDuring } from "../../../../safety/fixtures/log-file";
import { eventually } from "../../../../support/eventually";
import { say } from "../../../../support/session";
import { Files, forEach } from "../../../../systems/hdfs/files";
import { createView, observeHdfs } from "./opened";

const TOP = "directory-page";

describe("the page of a directory in a real HDFS", () => {
  const { hdfs } = servers();
  const files = new Files(hdfs);
  const opened: { dispose(): unknown }[] = [];
  afterEach(() => Promise.all(opened.splice(0).map((one) => one.dispose())));
  after(() => files.remove(TOP));

  async function open(path: readonly string[], profile: object = {}) {
    const observer = observeHdfs({ url: hdfs.url, user: "stranger" }, profile);
    const address = child(root("p", "hdfs"), TOP, ...path);
    const reading = new DirectoryReading(observer, address, () => {}, { wantsSizes: true });
    opened.push(reading, observer);
    reading.set({ paused: false });
    const readSettled = async (): Promise<DirectorySnapshot> => {
      const { status, snapshot } = reading.state;
      assert.ok(status === "done" && snapshot, status);
      return snapshot;
    };
    const settle = () =>
      eventually("the end of all reads", readSettled, ({ survey, root: table, log, quotas, openFiles }) =>
        [survey, table, log, quotas, openFiles].every((side) => !side?.isRunning),
      );
    const readHeading = async () => {
      const { badge, facts } = writeHeading(english(), address, await settle());
      const lines = facts.map(
        ({ text, value, tone }) =>
          (tone ? `${tone}: ` : "") + text.replace("{0}", typeof value === "string" ? value : "…"),
      );
      return [badge, ...lines];
    };
    const readCells = async (...columns: string[]) => {
      const { rows } = await createFilesTab().table(await settle(), createView(address));
      return rows.map(({ cells }) => columns.map((id) => cellText(cells[id])));
    };
    return { address, reading, settle, readHeading, readCells, snapshot: await settle() };
  }

  async function listCommands(action: () => Promise<unknown>): Promise<Set<string | undefined>> {
    const lines = await linesDuring(join(hdfs.dir, "hdfs-audit.log"), async () => void (await action()));
    return new Set(lines.filter((line) => line.includes(`src=/${TOP}`)).map((line) => /cmd=(\S+)/.exec(line)?.[1]));
  }

  it("names the format, the partitions, the newest file and an unfinished job, without opening a file", async () => {
    const newest = [TOP, "clicks", "day=9", "city=Oslo", "part-0.snappy.parquet"];
    await files.write(newest, Buffer.alloc(100));
    await files.write([TOP, "clicks", "day=10", "city=Rome", "part-0.snappy.parquet"], Buffer.alloc(300));
    await files.mkdir(TOP, "clicks", "day=10", "_temporary");
    const at = Date.now() + 3_600_000;
    await files.set("SETTIMES", newest, { modificationtime: `${at}` });
    const commands = await listCommands(async () => {
      const { readHeading, readCells, snapshot } = await open(["clicks"]);
      assert.deepEqual(await readHeading(), [
        "Parquet",
        "400 B in 2 files",
        "2 partitions by day, 9 to 10, then by city",
        "Last written … ago",
        "warning: A job has not finished",
      ]);
      assert.equal(snapshot.survey?.value?.written?.at, at);
      assert.ok(hasData(snapshot));
      assert.deepEqual(await readCells("name", "average", "owner", "permission", "note"), [
        ["day=10", "300 B", "hdfs", "rwxr-xr-x", "A job has not finished here"],
        ["day=9", "100 B", "hdfs", "rwxr-xr-x", ""],
      ]);
    });
    assert.deepEqual(commands, new Set(["contentSummary", "getfileinfo", "listStatus"]));
  });

  it("gives only a bound for the last write if it has not listed all subdirectories", async () => {
    await forEach([...Array(MAX_SURVEYED + 1).keys()], 8, (name) => files.mkdir(TOP, "homes", `${name}`));
    const { readHeading, snapshot } = await open(["homes"]);
    assert.deepEqual(await readHeading(), [undefined, "0 B in 0 files", "Last written … ago or later"]);
    assert.ok(!hasData(snapshot));
  });

  it("names a checkpoint of Spark", async () => {
    await files.write([TOP, "query", "metadata"], Buffer.alloc(0));
    await files.mkdir(TOP, "query", "offsets");
    assert.equal((await (await open(["query"])).readHeading())[0], "Spark Checkpoint");
  });

  it("reads again after an edit that concerns it, but not while it is hidden", async () => {
    await files.mkdir(TOP, "edited", "a");
    const { address, reading, readCells } = await open(["edited"]);
    await files.mkdir(TOP, "edited", "b");
    reading.showEdited([{ ...address, path: [TOP, "other"] }]);
    assert.equal((await readCells("name")).length, 1);
    reading.showEdited([child(address, "b")]);
    assert.equal((await readCells("name")).length, 2);
    reading.set({ paused: true, isHidden: true });
    await files.mkdir(TOP, "edited", "c");
    reading.showEdited([address]);
    assert.equal((await readCells("name")).length, 2);
    reading.set({ paused: false });
    assert.equal((await readCells("name")).length, 3);
  });

  it("walks no subtree in production until the user asks", async () => {
    await files.write([TOP, "production", "logs", "a"], Buffer.alloc(70));
    const commands = await listCommands(() => open(["production"], { production: true }));
    assert.deepEqual(commands, new Set(["getfileinfo", "listStatus"]));
    const { reading, readCells } = await open(["production"], { production: true });
    assert.deepEqual(await readCells("name", "bytes"), [["logs", "–"]]);
    reading.measure();
    assert.deepEqual(await readCells("name", "bytes"), [["logs", "70 B"]]);
  });

  it("warns of a quota that is nearly used, and of one in which HDFS refuses a small file", async () => {
    await forEach([..."abcdefgh"], 8, (name) => files.mkdir(TOP, "quotas", "names", name));
    await files.set("SETQUOTA", [TOP, "quotas", "names"], { namespacequota: "10" });
    for (const [name, spare] of [
      ["fits", 0],
      ["full", -1],
    ] as const) {
      await files.write([TOP, "quotas", name, "a"], Buffer.alloc(10));
      await files.set("SETQUOTA", [TOP, "quotas", name], { storagespacequota: `${2 ** 27 + 10 + spare}` });
    }
    assert.deepEqual(await (await open(["quotas"])).readCells("name", "note"), [
      ["fits", "Space quota 0% used"],
      ["full", "Space quota has no room for a block"],
      ["names", "Name quota 90% used"],
    ]);
    assert.equal((await (await open(["quotas", "names"])).readHeading()).at(-1), "warning: Name quota 90% used");
    assert.equal(
      (await (await open(["quotas", "full"])).readHeading()).at(-1),
      "error: Space quota has no room for a block",
    );
    await files.write([TOP, "quotas", "fits", "b"], Buffer.alloc(3));
    await assert.rejects(files.write([TOP, "quotas", "full", "b"], Buffer.alloc(3)), /quota/i);
  });

  it("lists the open files below it on request, with the user's own permissions", async () => {
    const folder = "open 100%=+中";
    const names = ["a & b.log", "deep/line\nbreak", "deep/中文 1 bytes, .log"];
    await files.write([TOP, folder, "closed"], Buffer.alloc(5), { replication: "3" });
    const body = new PassThrough();
    const writes = names.map((name) => files.write([TOP, folder, ...name.split("/")], body.pipe(new PassThrough())));
    body.write("unfinished");
    const { reading, settle, snapshot } = await open([folder]);
    const list = async () => {
      reading.listOpenFiles();
      return (await settle()).openFiles;
    };
    try {
      assert.equal(snapshot.openFiles, undefined);
      await eventually(async () =>
        assert.equal([...(await files.names(TOP, folder)), ...(await files.names(TOP, folder, "deep"))].length, 5),
      );
      const { value, failure } = (await list()) ?? {};
      assert.ifError(failure);
      assert.deepEqual(
        value?.files.map(({ name, owner }) => [name, owner]).sort(),
        names.map((name) => [name, "hdfs"]),
      );
    } finally {
      body.end();
      await Promise.all(writes);
    }
    assert.deepEqual((await list())?.value?.files, []);
    await files.set("SETPERMISSION", [TOP, folder, "deep"], { permission: "700" });
    assert.match(say((await list())?.failure?.why), /Permission denied: user=stranger/);
  });

  it("explains why it cannot list the open files of a path that Hadoop would escape", async () => {
    await files.mkdir(TOP, "R&D");
    const { reading, settle } = await open(["R&D"]);
    reading.listOpenFiles();
    assert.equal(say((await settle()).openFiles?.failure?.why), "Hadoop's fsck does not accept “&” in a path.");
  });

  it("reads the log of a Delta table only once the user wants its data", async () => {
    await forEach(Object.entries(lakeTable("delta").files), 8, ([path, content]) =>
      files.write([TOP, "delta", ...path.split("/").filter(Boolean)], Buffer.from(content as Uint8Array)),
    );
    const log =
      Object.keys(lakeTable("delta").files)
        .filter((path) => path.endsWith(".json"))
        .sort()
        .at(-1) ?? "";
    const [, folder = "", version] = /^(.*)_delta_log\/(\d+)/.exec(log) ?? [];
    const { reading, readHeading } = await open(["delta", ...folder.split("/").filter(Boolean)]);
    assert.equal((await readHeading())[0], "Delta Lake");
    reading.choose({ tab: "rows" });
    const [badge, ...facts] = await readHeading();
    assert.equal(badge, `Delta Lake, version ${Number(version)}`);
    assert.match(facts.join(), /Last commit … ago \(\w/);
  });
});
