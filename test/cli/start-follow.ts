import assert from "node:assert/strict";
import { Writable } from "node:stream";
import { eventually } from "../support/eventually";
import { runMain } from "./run-main";

/** Starts `search --follow --jsonl`, and resolves once it follows. */
export async function startFollow(address: string, ...flags: string[]) {
  const output = { stdout: "", stderr: "" };
  const collect = (name: keyof typeof output) =>
    new Writable({
      write(chunk: Buffer, _encoding, done) {
        output[name] += chunk;
        done();
      },
    });
  const stop = new AbortController();
  const io = { stdout: collect("stdout"), stderr: collect("stderr"), signal: stop.signal };
  let hasEnded = false;
  const ended = runMain(["search", address, "--follow", "--jsonl", "--timeout", "5m", ...flags], io).finally(() => {
    hasEnded = true;
  });
  await eventually(async () => assert.ok(hasEnded || output.stderr.includes("Following")));
  assert.match(output.stderr, /Following/);
  const listHits = (): { uri: string; found: string; key?: unknown; value?: unknown }[] =>
    output.stdout
      .split("\n")
      .filter(Boolean)
      .map((line) => JSON.parse(line));
  return {
    output,
    ended,
    listHits,
    /** Waits for a hit that ends the test's writes, stops, and returns all hits. */
    async stopAt(last: string) {
      await eventually(async () => assert.ok(output.stdout.includes(last), output.stderr)).finally(() => stop.abort());
      await ended;
      return listHits();
    },
  };
}
