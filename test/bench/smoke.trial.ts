// @needs own:redis own:kafka own:hdfs python sshd

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { QUICK_JVM } from "../../dev/servers/maven";

// The benchmarks work, whatever their figures are: those are read by people, from a quiet machine.
describe("npm run bench", function () {
  this.timeout(1_800_000);

  // Not "decode" and "neighbours": installing and starting what they need takes a minute, and their parts have tests of their own.
  const names = [
    "redis",
    "hdfs",
    "count",
    "fields:parquet,csv,memory",
    "masking:records.count,hash.text",
    "sweep:changes.redis.small,count.redis.small,cli,api,mcp",
    "kafka",
    "lag",
    "locks",
    "recording",
    "search",
    "tunnel",
    "streams",
    "jobs",
    "entries",
    "health",
    "tables",
    "changes",
    "live",
    "restore",
    "undo",
    "stalls",
    "distance:locks,delete,files",
    // Its other parts install packages.
    "libraries:redis",
  ];
  let result: Record<string, unknown>;

  // In one process, which loads the sources once and lets benchmarks share a broker.
  before(async () => {
    const args = ["scripts/bench.mjs", ...names, "--smoke"];
    // The peers are tuned for long runs, and choose their own collector.
    const JAVA_TOOL_OPTIONS = QUICK_JVM.filter((option) => !option.endsWith("GC")).join(" ");
    const env = { ...process.env, JAVA_TOOL_OPTIONS };
    const { stdout } = await promisify(execFile)(process.execPath, args, { env, maxBuffer: 16 * 1024 * 1024 });
    result = JSON.parse(stdout.slice(stdout.indexOf("{")));
  });

  for (const [name = ""] of names.map((one) => one.split(":"))) {
    it(`${name} --smoke prints its figures as JSON`, () => {
      assert.equal(result.smoke, true);
      const figures = JSON.stringify(result[name]).match(/:\d+(\.\d+)?/g) ?? [];
      assert.ok(figures.length > 3, JSON.stringify(result[name]));
    });
  }

  it("says what there is when it is asked for something else", async () => {
    const run = promisify(execFile)(process.execPath, ["scripts/bench.mjs", "mongo"]);
    await assert.rejects(run, (error: { stderr: string }) =>
      /redis\|hdfs\|kafka\|lag\|locks\|recording\|decode\|search\|count\|fields\|masking\|tunnel\|neighbours\|start/.test(
        error.stderr,
      ),
    );
  });
});
