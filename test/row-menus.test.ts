import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { systems } from "../src/systems/index";
import { TRANSFERS } from "../src/vscode/transfer/transfer-rows";
import { filesEnding } from "./support/files";
import { listCommands, listEntries, type MenuRow, PREFIX } from "./support/tree-menus";

const VALUE = "readable bytes copyable";
const STREAM = "readable copyable entries:offered lag:offered search:offered";

/** The fullest `contextValue`s of the kinds that differ from "readable expandable copyable". */
const WORDS: Readonly<Record<string, readonly string[]>> = {
  "hdfs.directory": ["expandable tabular", "expandable tabular trashed"],
  "hdfs.file": ["readable bytes tabular", "readable bytes tabular trashed"],
  "hdfs.symlink": ["", "trashed"],
  "redis.database": ["expandable"],
  "redis.namespace": ["expandable"],
  "redis.key": ["", VALUE, STREAM],
  "redis.entry": [VALUE],
  "redis.message": [VALUE],
  "memcached.namespace": ["expandable"],
  "memcached.key": ["", VALUE],
  "kafka.topics": ["expandable"],
  "kafka.record": ["readable copyable schema"],
  "zookeeper.znode": [`${VALUE} expandable`],
};

/** The kinds that a system's sources name, so that a new one is checked without being listed here. */
function listKinds(system: string): Set<string> {
  const files = filesEnding(join(__dirname, "../src/systems", system), ".ts");
  const kind = new RegExp(`(?<=")${system}\\.[a-zA-Z]+(?=")`, "g");
  return new Set(files.flatMap((file) => readFileSync(file, "utf8").match(kind) ?? []));
}

const view = `${PREFIX}tree`;
const toRow = (system: string, words: string): MenuRow => ({ view, viewItem: `${words} system:${system}` });

function listRows(system: string): MenuRow[] {
  const values = [
    ...["closed", "connected", "failed"].map((state) => `connection.${state}`),
    ...[...listKinds(system)].flatMap((kind) =>
      (WORDS[kind] ?? ["readable expandable copyable"]).map((words) => `node ${kind} ${words}`.trim()),
    ),
  ];
  return values
    .flatMap((value) => ["watched", "unwatched"].map((is) => `${value} lag:${is} locks:${is} health:${is}`))
    .map((viewItem) => toRow(system, viewItem));
}

const withMark = (row: MenuRow, mark: string): MenuRow => ({
  ...row,
  viewItem: row.viewItem.replace(/ lag:(un)?watched/, ` ${mark}$&`),
});

function assertShort(row: MenuRow): void {
  const [top, all] = [listEntries(row), listCommands(row)];
  assert.ok(top.length > 0 && top.length <= 10, `${row.viewItem}: ${top}`);
  assert.deepEqual(all, [...new Set(all)], row.viewItem);
  assert.ok(!top.some((id) => /^copy./.test(id)), row.viewItem);
}

describe("the menu of a row", () => {
  for (const { id, title, offers, edits = [] } of systems) {
    it(`has at most ten entries in ${title}, with either the edits or “Allow Editing…”`, () => {
      const imports = TRANSFERS.filter((one) => one.system === id && one.id === "importItems");
      const changes = [...edits.filter(({ reads }) => !reads), ...imports];
      const listEdits = (row: MenuRow) =>
        listCommands(row).filter((one) => one === "allowEditing" || changes.some((edit) => one === `${id}.${edit.id}`));
      for (const readOnly of listRows(id)) {
        const kind = /^node (\S+)/.exec(readOnly.viewItem)?.[1] ?? "connection";
        const expected = changes
          .filter(({ on }) => on.includes(kind))
          .filter((edit) => !("onlyInTrash" in edit) || readOnly.viewItem.includes("trashed"))
          .map((edit) => `${id}.${edit.id}`);
        assertShort(readOnly);
        assert.deepEqual(listEdits(readOnly), expected.length ? ["allowEditing"] : [], readOnly.viewItem);
        for (const mark of kind === offers?.locks?.row ? ["editable", "editable locks:edit"] : ["editable"]) {
          const editable = withMark(readOnly, mark);
          assertShort(editable);
          assert.deepEqual(listEdits(editable).sort(), expected.sort(), editable.viewItem);
        }
      }
    });
  }

  it("has at most ten entries for a profile, and two for a favorite", () => {
    assert.deepEqual(listEntries({ view, viewItem: "favorite" }), ["renameFavorite", "removeFavorite"]);
    assertShort({ view, viewItem: "profile user" });
    assert.ok(listEntries({ view, viewItem: "profile user" }).includes("allowEditing"));
    assert.ok(!listEntries({ view, viewItem: "profile user editable" }).includes("allowEditing"));
  });

  it("offers to export and copy in any profile, and to import only where it may edit", () => {
    const list = (kind: string, mark = "") =>
      listCommands(toRow(kind.split(".")[0] ?? "", `node ${kind} expandable${mark}`))
        .flatMap((id) => /(exportItems|importItems|copyTo)$/.exec(id)?.[0] ?? [])
        .sort();
    for (const kind of ["redis.database", "kafka.topic", "mongodb.collection"]) {
      assert.deepEqual(list(kind), ["copyTo", "exportItems"], kind);
      assert.deepEqual(list(kind, " editable"), ["copyTo", "exportItems", "importItems"], kind);
    }
    for (const kind of ["redis.namespace", "redis.key", "kafka.partition", "kafka.record", "mongodb.document"])
      assert.deepEqual(list(kind, " editable"), ["copyTo", "exportItems"], kind);
    for (const kind of ["hdfs.file", "hdfs.directory"]) assert.deepEqual(list(kind), ["copyTo"], kind);
    for (const kind of ["kafka.group", "redis.channel", "memcached.key"])
      assert.deepEqual(list(kind, " editable"), [], kind);
  });

  it("offers the console on Redis connections and databases only, outside the submenus", () => {
    for (const { id } of systems)
      for (const row of listRows(id)) {
        const expected = id === "redis" && /^(connection|node redis\.database )/.test(row.viewItem);
        assert.equal(listEntries(row).includes("redis.openConsole"), expected, row.viewItem);
      }
  });

  it("has no bare “Open” beside “Open as Table”, and at most one export", () => {
    for (const row of systems.flatMap(({ id }) => listRows(id))) {
      const all = listCommands(row);
      const hasEntries = row.viewItem.includes("entries:offered");
      const hasTable = all.includes("openAsTable") || hasEntries;
      assert.equal(all.includes("open"), row.viewItem.includes("readable") && !hasTable, row.viewItem);
      assert.equal(all.includes("openAsJson"), hasEntries, row.viewItem);
      assert.ok(all.filter((id) => id.includes("export")).length <= 1, row.viewItem);
    }
  });

  it("does not repeat the page that a click opens", () => {
    const all = ["redis", "kafka"].flatMap(listRows).flatMap((row) => listCommands(row));
    for (const id of ["showEntries", "kafka.browseMessages", "kafka.tailTopic"]) assert.ok(!all.includes(id), id);
  });

  it("offers to disconnect only while connected", () => {
    const offers = (viewItem: string) => listCommands(toRow("redis", viewItem)).includes("disconnect");
    assert.deepEqual(["connection.connected", "connection.closed"].map(offers), [true, false]);
  });
});
