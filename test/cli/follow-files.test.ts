// @needs nothing

import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { eventually } from "../support/eventually";
import { runMain } from "./run-main";
import { startFollow } from "./start-follow";

describe("following a local file", () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), "follow-"));
  });
  after(() => rmSync(folder, { recursive: true }));
  const create = (name: string, content: string | Buffer) => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };

  it("prints each new line once and whole, wherever the writes end", async () => {
    const file = create("error.log", "ERROR old\nERROR half");
    const follow = await startFollow(file, "--text", "error");
    const lines = Array.from({ length: 300 }, (_, n) => `${n % 3 ? "INFO" : "ERROR"} 李 ${n}`);
    const bytes = Buffer.from(` written\n${lines.join("\r\n")}\nERROR last\n`);
    for (let at = 0; at < bytes.length; at += 97) {
      appendFileSync(file, bytes.subarray(at, at + 97));
      await sleep(25);
    }
    assert.deepEqual(
      (await follow.stopAt("last")).map(({ found }) => found),
      ["ERROR half written", ...lines.filter((line) => line.startsWith("ERROR")), "ERROR last"],
    );
  });

  it("tests the fields of JSON lines, and of CSV rows with line breaks", async () => {
    const json = create("events.jsonl", "");
    const csv = create("orders.csv", "id,note,total\n1,old,500\n");
    const flags = ["--expression", "value.total > 100", "--values"];
    const [ofJson, ofCsv] = [await startFollow(json, ...flags), await startFollow(csv, ...flags)];
    appendFileSync(json, '{"total":5}\n{"total":500,"note":"last"}\n');
    appendFileSync(csv, '2,5" disk,7\n3,small,8\n4,"two\n');
    await sleep(600);
    appendFileSync(csv, 'lines",200\n5,last,300\n');
    assert.deepEqual((await ofJson.stopAt("last"))[0]?.value, { total: 500, note: "last" });
    const notes = (await ofCsv.stopAt("last")).map(({ value }) => (value as { note: string }).note);
    assert.deepEqual(notes, ["two\nlines", "last"]);
  });

  it("reads a longer file that has replaced it from the start, and says so", async () => {
    const file = create("rotated.log", "one\n");
    const follow = await startFollow(file);
    renameSync(create("next.log", "second\nlast\n"), file);
    assert.deepEqual(
      (await follow.stopAt("last")).map(({ found }) => found),
      ["second", "last"],
    );
    assert.match(follow.output.stderr, /truncated or replaced/);
  });

  it("skips a line beyond the limit as a whole, and goes on", async () => {
    const file = create("long.log", "");
    const follow = await startFollow(file, "--text", "x");
    appendFileSync(file, `${"x".repeat(9_000_000)}\nx last\n`);
    assert.equal((await follow.stopAt("last")).length, 1);
    assert.match(follow.output.stderr, /line of more than .* was skipped/);
  });

  it("ends after --limit matches", async () => {
    const file = create("limited.log", "");
    const follow = await startFollow(file, "--limit", "2");
    appendFileSync(file, "a\nb\nc\n");
    assert.equal((await follow.ended).code, 0);
    await eventually(async () => assert.equal(follow.listHits().length, 2));
  });

  it("refuses what it cannot follow, and flags that contradict it", async () => {
    const file = create("plain.log", "a\n");
    for (const [args, message] of [
      [[folder], /Name one file/],
      [[join(folder, "*.log")], /Name one file/],
      [[create("a.log.gz", gzipSync("a\n"))], /plain text/],
      [[file, "--from", "1h"], /Leave out --from/],
      [[file, "--json"], /Use --jsonl/],
      [[file, "--wait", "1s"], /first match/],
    ] as const) {
      const { code, stderr } = await runMain(["search", ...args, "--follow"]);
      assert.equal(code, 2, stderr);
      assert.match(stderr, message);
    }
  });

  it("waits for a file that does not exist yet", async () => {
    const file = join(folder, "later.csv");
    const waiting = runMain(["search", file, "--where", "value.id=7", "--wait", "10m", "--jsonl"]);
    await sleep(500);
    create("later.csv", "id,city\n6,Rome\n7,Oslo\n");
    const { code, stdout, stderr } = await waiting;
    assert.equal(code, 0, stderr);
    assert.match(stdout, /Oslo/);
  });
});
