import assert from "node:assert/strict";
import { listDetails } from "../../../../src/core/contract/system";
import { type FileStatus, parseStatus } from "../../../../src/systems/hdfs/client/path";
import { partName } from "../../../../src/systems/hdfs/edits/transfer/local-files";
import { buildNode, childNode } from "../../../../src/systems/hdfs/tree/nodes";
import { say } from "../../../support/session";
import { at, detail } from "../opened";

function status(json: Record<string, unknown>): FileStatus {
  const parsed = parseStatus({ pathSuffix: "x", type: "FILE", ...json });
  assert.ok(parsed);
  return parsed;
}

const fiveMinutesAgo = () => Date.now() - 5 * 60_000;

describe("a row of HDFS", () => {
  it("of a file says size, age, owner, permission and replication", () => {
    const file = {
      length: 1_572_864,
      modificationTime: fiveMinutesAgo(),
      owner: "li",
      permission: "640",
      replication: 3,
    };
    const node = childNode(at("d"), status(file));
    assert.equal(detail(listDetails(node)), "1.5 MB · 5m ago · li · rw-r----- · replication 3");
    assert.equal(detail(node.detail), "1.5 MB · 5m ago");
    assert.deepEqual([node.kind, node.icon, node.expandable, node.readable], ["hdfs.file", "file", false, true]);
    assert.deepEqual(node.address.path, ["d", "x"]);
  });

  it("of a file of Spark has a short label beside its name", () => {
    const start = "part-00007-1a2b3c4d-0000-4000-8000-0123456789ab";
    for (const [name, short] of [
      [`${start}.c000.snappy.parquet`, "part-7-1a2b…"],
      [`${start.replace("00007", "00000")}-c000.orc`, "part-0-1a2b…"],
      [`${start}-c000.csv.gz`, "part-7-1a2b….csv.gz"],
      [`${start}.c001.orc`, "part-7-1a2b…c001"],
      [`${start}-c012.snappy.parquet`, "part-7-1a2b…c012"],
      [`${start}_00003.c000.zstd.parquet`, "part-7-1a2b…_00003"],
      [`${start}.c000.parquet.bak`, "part-7-1a2b….parquet.bak"],
      ["part-00007-c000.snappy.parquet", undefined],
    ]) {
      const { label, shortLabel } = childNode(at("d"), status({ pathSuffix: name }));
      assert.deepEqual([label, shortLabel], [name, short]);
    }
  });

  it("can be restored only below a checkpoint of a trash", () => {
    const deleted = ["user/li/.Trash/Current", "user/li/.Trash/270101030000/d", "zone/.Trash/li/Current"];
    for (const parent of [...deleted, "user/li/.Trash", "zone/.Trash/li", "data/Current"]) {
      const { isTrashed = false } = childNode(at(...parent.split("/")), status({ pathSuffix: "Current" }));
      assert.equal(isTrashed, deleted.includes(parent), parent);
    }
  });

  it("of what an interrupted upload has left says so first", () => {
    const row = (name: string) => detail(listDetails(childNode(at("d"), status({ pathSuffix: name, length: 5 }))));
    assert.equal(row(partName("data.csv")), "unfinished upload · 5 B");
    assert.equal(row(partName("long".repeat(100))), "unfinished upload · 5 B");
    assert.equal(row("data.csv.part"), "5 B");
    // In a narrow sidebar the long name leaves no room for words.
    assert.equal(childNode(at("d"), status({ pathSuffix: partName("data.csv") })).icon, "cloud-upload");
  });

  it("of a directory says age, owner and permission", () => {
    const node = childNode(
      at(),
      status({ type: "DIRECTORY", modificationTime: fiveMinutesAgo(), owner: "li", permission: "1777" }),
    );
    assert.equal(detail(listDetails(node)), "5m ago · li · rwxrwxrwt");
    assert.deepEqual([node.kind, node.icon, node.expandable, node.readable], ["hdfs.directory", "folder", true, false]);
    assert.equal(say(node.role), "directory");
  });

  it("of a link says where it leads", () => {
    const node = childNode(at(), status({ type: "SYMLINK", symlink: "/data/\u202ecurrent", owner: "li" }));
    assert.equal(detail(listDetails(node)), "→ /data/\\u{202e}current · li");
    assert.deepEqual([node.kind, node.expandable, node.readable], ["hdfs.symlink", false, false]);
  });

  it("leaves out what the server did not say", () => {
    assert.equal(detail(listDetails(childNode(at(), status({})))), "");
    assert.equal(
      detail(listDetails(childNode(at(), status({ length: 0, modificationTime: 0, replication: 0 })))),
      "0 B",
    );
  });

  it("shows a name safely and keeps it for the clipboard", () => {
    const node = childNode(at("d"), status({ pathSuffix: "a\nb" }));
    assert.deepEqual([node.label, node.name], ["a\\nb", "a\nb"]);
    assert.equal(childNode(at("d"), status({ pathSuffix: "plain" })).name, undefined);
  });

  it("is the same by its own address, without the part of a document", () => {
    const json = { length: 3, modificationTime: fiveMinutesAgo() };
    const own = buildNode({ ...at("d", "x"), part: "5" }, ["d", "x"], status({ ...json, pathSuffix: "" }));
    assert.deepEqual(own, childNode(at("d"), status(json)));
    assert.equal(buildNode(at(), [], status({ type: "DIRECTORY", pathSuffix: "" })).label, "/");
  });
});
