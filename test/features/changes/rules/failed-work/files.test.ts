import assert from "node:assert/strict";
import type { FileChange } from "../../../../../src/features/changes/file-change";
import { findOverwrittenFiles } from "../../../../../src/features/changes/rules/failed-work/overwritten-file";
import { findUnfinishedOutput } from "../../../../../src/features/changes/rules/failed-work/unfinished-output";
import { added, changed, finish, item, times } from "../sample-changes";

/** A path that ends with a slash is a directory, and one that ends with `!` an empty file. */
const entry = (path: string) =>
  item(
    { path: path.replace(/[/!]$/, ""), delimiter: "/" },
    path.endsWith("/") ? { type: "directory" } : { type: "file", size: path.endsWith("!") ? 0 : 9 },
  );

function findSubjects(written: string, marked = "", deleted = "", depth = 0): string[] {
  const parse = (paths: string) => paths.split(" ").filter(Boolean).map(entry);
  const gone = parse(deleted).map(({ state, ...rest }) => ({ ...rest, kind: "deleted" as const, before: state }));
  const changes = [...parse(written).map(added), ...gone];
  return finish(findUnfinishedOutput(changes, parse(`${marked} ${deleted}`), depth)).map(({ subject }) => subject);
}

describe("unfinished output", () => {
  it("is a file under a temporary name", () => {
    for (const name of [
      "a.csv._COPYING_",
      "a.csv.tmp",
      "a.tmp.csv",
      ".part-0-0.inprogress.7f3a",
      "a.csv.part",
      "a.temp-1798445849",
      "_tmp/a",
      "+tmp/t/a",
      "day_tmp/a",
      ".spark-staging-7f/d=1/a",
      "_staging/a",
    ])
      assert.deepEqual(findSubjects(`/out/${name}`), ["/out"], name);
  });

  it("is not an ordinary name, an emptied directory, the trash or an old remnant", () => {
    for (const paths of [
      "/tmp/a",
      "/staging/a",
      "/out/sensor_temp/a",
      "/out/a.tmpl",
      "/out/_templates/a",
      "/out/_tmp/",
      "/out/_impala_insert_staging/",
      "/out/_temporary/ /out/d=1/a",
      "/user/a/.Trash/Current/_temporary/a",
    ])
      assert.deepEqual(findSubjects(paths), [], paths);
    assert.deepEqual(findSubjects("/out/a", "/out/_temporary/ /out/_temporary/a"), []);
    assert.deepEqual(findSubjects("/.tmp/test/a", "", "", 2), []);
  });

  it("lacks a marker that it had, or that its siblings have", () => {
    const day = "/t/d=1/ /t/d=1/_SUCCESS!";
    assert.deepEqual(findSubjects("/t/a", "", "/t/_SUCCESS!"), ["/t"]);
    assert.deepEqual(findSubjects("/t/d=2/r=eu/a /t/d=3/r=eu/a", day), ["/t/d=*"]);
    assert.deepEqual(findSubjects("/t/d=2/a /t/_SUCCESS!", day), []);
    assert.deepEqual(findSubjects("/t/d=2/a", `${day} /t/d=0/`), []);
    assert.deepEqual(findSubjects("/t/input/a /t/d=1/b", day), []);
    assert.deepEqual(findSubjects("", "", `${day} /t/d=1/a`), []);
  });

  it("is an empty file only where content is usual", () => {
    for (const paths of [
      "/t/a.csv!",
      "/t/part-00000! /t/_SUCCESS!",
      "/t/a.csv /t/b.csv /t/c.csv!",
      "/t/a /t/b.parquet!",
    ])
      assert.deepEqual(findSubjects(paths), ["/t"], paths);
    for (const paths of [
      "/t/a.done!",
      "/t/READY!",
      "/t/a.csv /t/late.csv!",
      "/t/a.csv /t/b.csv /t/rejected.csv!",
      "/t/part-0 /t/part-1 /t/part-2!",
    ])
      assert.deepEqual(findSubjects(paths), [], paths);
    assert.deepEqual(findSubjects("/t/b.csv!", "/t/a.csv!"), []);
  });

  it("is one finding for one job", () =>
    assert.deepEqual(findSubjects("/t/_temporary/0/a /t/d=1/a /t/d=2/a.parquet!", "", "/t/_SUCCESS!"), ["/t"]));
});

describe("an overwritten file", () => {
  const rows = (from: number, length: number, day = 1) =>
    times(length, (at) => `P-${from + at},C-${at % 3},2026-10-0${day}\n`).join("");
  const HEADER = "purchase,customer,day\n";
  const isFound = (before: string, after: string, ...others: FileChange[]) =>
    finish(findOverwrittenFiles([{ ...changed(entry("/a.csv"), {}), text: { before, after } }, ...others])).length > 0;

  it("has fewer rows that continue the old ones, or has lost its header", () => {
    assert.ok(isFound(HEADER + rows(1, 30), HEADER + rows(31, 10)));
    assert.ok(isFound(HEADER + rows(1, 5), rows(6, 20)));
    assert.ok(isFound(times(9, (id) => `{"id": ${id}, "ok": true}\n`).join(""), '{"id": 10, "ok": true}\n'));
  });

  it("is not a snapshot, the latest batch, a filtered file, a checkpoint or a rotated log", () => {
    for (const after of [rows(1, 10, 2), rows(31, 28), rows(25, 10), rows(1, 40), ""])
      assert.ok(!isFound(HEADER + rows(1, 30), HEADER + after), after);
    assert.ok(!isFound("41\n", "42\n"));
    assert.ok(!isFound(rows(1, 30), rows(31, 5), { ...added(entry("/a.1.csv")), text: { after: rows(1, 30) } }));
  });
});
