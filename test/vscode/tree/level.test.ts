import assert from "node:assert/strict";
import { child, root } from "../../../src/core/address";
import type { Node, Page } from "../../../src/core/contract/system";
import { coverageOf, IN_PROGRESS } from "../../../src/core/coverage";
import { Failure } from "../../../src/core/failure";
import { text } from "../../../src/core/text";
import { Level, MAX_ROWS } from "../../../src/vscode/tree/level";
import { RowChanges } from "../../../src/vscode/tree/row-changes";
import type { ConnectionRow, Row } from "../../../src/vscode/tree/rows";

const parent: ConnectionRow = {
  type: "connection",
  connection: { profile: { id: "p", name: "P", access: "observe" }, name: "hdfs", system: "hdfs", values: {} },
};
const node = (name: string, label = name): Node => ({
  address: child(root("p", "hdfs"), name),
  kind: "hdfs.file",
  label,
  icon: "file",
  expandable: false,
  readable: true,
});
const page = (names: readonly string[], rest: Partial<Page> = {}): Page => ({
  nodes: names.map((name) => node(name)),
  coverage: coverageOf(0),
  ...rest,
});
const said = (rows: readonly Row[]) =>
  rows.map((row) => (row.type === "node" ? row.node.label : row.type === "note" ? row.note.kind : row.type));

describe("Level with joined rows", () => {
  const folder: Node = { ...node("42:"), address: { ...node("").address, path: ["42:", ""] }, expandable: true };
  const joined: Node = { ...node("42:profile"), joinedFolder: folder.address };
  const pageOf = (...nodes: Node[]): Page => ({ nodes, next: "x", coverage: coverageOf(0) });

  it("never has a folder beside the row that it is joined to", () => {
    const level = new Level(parent);
    level.replace(pageOf(node("1")));
    level.pin(folder);
    level.append(pageOf(joined, node("50")));
    assert.deepEqual(said(level.rows()), ["1", "42:profile", "50", "more"]);
    level.pin(folder);
    assert.deepEqual(said(level.rows()), ["1", "42:", "50", "more"]);
    level.replace(pageOf(joined));
    level.update({ page: pageOf(folder), kept: [node("42:profile", "profile")] }, undefined, new RowChanges());
    assert.deepEqual(said(level.rows()), ["42:", "more"]);
  });

  it("keeps the label of a joined row that was read by its name", () => {
    const level = new Level(parent);
    level.replace(pageOf(joined));
    level.update({ page: pageOf(node("1")), kept: [node("42:profile", "profile")] }, undefined, new RowChanges());
    assert.deepEqual(said(level.rows()), ["1", "42:profile", "more"]);
  });

  it("does not mark the last key of a folder as new", () => {
    const level = new Level(parent);
    const changes = new RowChanges();
    level.replace(page([], { nodes: [folder] }));
    level.update({ page: page([], { nodes: [joined, node("50")] }), kept: [] }, undefined, changes);
    assert.deepEqual(said([...changes.added]), ["50"]);
  });
});

describe("Level", () => {
  it("keeps the object of a row while the thing stays, and says the new of it", () => {
    const level = new Level(parent);
    level.replace(page(["a", "b"]));
    const [a, b] = level.rows();
    level.replace({ nodes: [node("b", "b, changed"), node("c")], coverage: coverageOf(0) });
    assert.equal(level.rows()[0], b);
    assert.deepEqual(said(level.rows()), ["b, changed", "c"]);
    level.replace(page(["a"]));
    assert.notEqual(level.rows()[0], a);
  });

  it("appends a page behind the one before, and offers the next", () => {
    const level = new Level(parent);
    level.replace(page(["a", "b"], { next: "b", left: 2 }));
    assert.deepEqual(said(level.rows()), ["a", "b", "more"]);
    assert.equal(level.cursor, "b");
    level.append(page(["c", "d"]));
    assert.deepEqual(said(level.rows()), ["a", "b", "c", "d"]);
    assert.equal(level.cursor, undefined);
  });

  it("shows a thing once, however often a server names it", () => {
    const level = new Level(parent);
    level.replace(page(["a", "a"], { next: "a" }));
    level.append(page(["a", "b"]));
    assert.deepEqual(said(level.rows()), ["a", "b"]);
  });

  it("stops offering more where a tree would suffer", () => {
    const level = new Level(parent);
    level.replace(
      page(
        Array.from({ length: MAX_ROWS }, (_, n) => `${n}`),
        { next: "x", left: 9 },
      ),
    );
    assert.deepEqual(level.rows().at(-1)?.type === "note" && level.rows().at(-1), {
      type: "note",
      parent,
      note: { kind: "full", shown: MAX_ROWS, left: 9 },
    });
    assert.equal(level.cursor, undefined);
  });

  it("keeps what was shown when the next look fails", () => {
    const level = new Level(parent);
    level.replace(page(["a"]));
    level.fail(new Failure({ code: "timeout", what: text("late") }));
    assert.deepEqual(said(level.rows()), ["a", "failure"]);
  });

  it("drops the rows of another filter when the new one fails", () => {
    const level = new Level(parent);
    level.replace(page(["a"]));
    level.fail(new Failure({ code: "invalid", what: text("late") }), "{ n: { $gtt: 1 } }");
    assert.deepEqual(said(level.rows()), ["failure"]);
  });

  it("says that a scan goes on, and offers to go on after it was stopped", () => {
    const level = new Level(parent);
    level.replace(page([], { coverage: coverageOf(0, IN_PROGRESS) }));
    assert.ok(level.scanning);
    assert.deepEqual(said(level.rows()), ["partial"]);
    level.replace(page(["a"], { coverage: coverageOf(0, IN_PROGRESS) }));
    level.stop();
    const note = level.rows().find((row) => row.type === "note");
    assert.ok(note?.type === "note" && note.note.kind === "partial" && note.note.partial.state === "resume");
  });

  it("says why it is empty", () => {
    const level = new Level(parent);
    level.replace(page([]), "x");
    assert.deepEqual(said(level.rows()), ["empty"]);
    level.stop();
    assert.deepEqual(said(level.rows()), ["stopped"]);
  });

  it("shows a pinned row once its page has come only in its place", () => {
    const level = new Level(parent);
    level.replace(page(["a"], { next: "a" }));
    const pinned = level.pin(node("z"));
    assert.deepEqual(said(level.rows()), ["z", "a", "more"]);
    level.append(page(["y", "z"]));
    assert.deepEqual(said(level.rows()), ["a", "y", "z"]);
    assert.equal(level.rows().at(-1), pinned);
  });
});
