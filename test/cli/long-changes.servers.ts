// @needs own:redis

import assert from "node:assert/strict";
import { Writable } from "node:stream";
import type { Redis } from "ioredis";
import type { ApiChanges } from "../../src/api";
import { EXIT } from "../../src/cli/exit-codes";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { runMain } from "./run-main";

const KEYS = 300;
const VALUE = { note: "x".repeat(600) };

describe("changes that are printed in several parts", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer();
    client = writer(server);
  });
  beforeEach(() => client.multi().flushall().set("cart:1", JSON.stringify(VALUE), "EX", 86_400).exec());
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  /** Writes all keys, which removes the time to live of the first. */
  function toArguments(...flags: string[]): string[] {
    const lua = `for n = 1, ${KEYS} do redis.call("set", "cart:" .. n, '${JSON.stringify(VALUE)}') end`;
    const script = `const redis = new (require("ioredis"))(${server.port}, "127.0.0.1"); redis.eval(${JSON.stringify(lua)}, 0).then(() => redis.quit())`;
    return [
      "changes",
      `${server.url}/0`,
      "--allow-trace",
      "--timeout",
      "5m",
      ...flags,
      "--",
      process.execPath,
      "-e",
      script,
    ];
  }

  it("are one JSON document", async () => {
    const { code, stdout } = await runMain(toArguments("--json", "--limit", "250"));
    const { changes, total, findings }: ApiChanges<string> = JSON.parse(stdout);
    assert.deepEqual([code, total, findings[0]?.rule], [EXIT.partial, KEYS, "no-expiry"]);
    assert.deepEqual(
      changes.map(({ after }) => after),
      Array(250).fill(VALUE),
    );
  });

  it("are one sorted table", async () => {
    const { stdout } = await runMain(toArguments());
    assert.deepEqual(
      stdout.match(/(?<=^[+~] \S+cart:)\d+/gm),
      Array.from({ length: KEYS }, (_, at) => `${at + 1}`),
    );
  });

  it("fail a check even if the reader leaves after the first", async () => {
    const closed = new AbortController();
    const stdout = new Writable({
      write(_chunk, _encoding, done) {
        closed.abort();
        done();
      },
    });
    const { code } = await runMain(toArguments("--check", "--jsonl"), { stdout, signal: closed.signal });
    assert.equal(code, EXIT.bad);
  });
});
