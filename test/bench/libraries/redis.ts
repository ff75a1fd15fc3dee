import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { Redis } from "ioredis";
import { text } from "../../../src/core/text";
import type { Command } from "../../../src/systems/redis/allowed";
import { Client } from "../../../src/systems/redis/client/client";
import { KeyPipeline } from "../../../src/systems/redis/client/key-pipeline";
import { PackedScan } from "../../../src/systems/redis/client/scan-reply";
import { measureCall, type Sample } from "../rounds";
import { type Job, VALUE_BYTES } from "./job";

const { signal } = new AbortController();
const HOST = "127.0.0.1";
const PAGE_KEYS = 1_000;
/** The commands for each key, which follows the command's name. */
const READS: readonly Command[] = [["TYPE"], ["PTTL"], ["GETRANGE", "0", "999"]];

interface Totals {
  keys: number;
  valueBytes: number;
}

interface Reader {
  /** Scans one page, sends one batch for each of the commands, and returns the next cursor. */
  readPage(cursor: string, commands: readonly Command[], totals: Totals): Promise<string>;
  close(): void;
}

/** Lists all keys. The task `read` also reads each type, TTL and value. */
export async function measureRedis({ task, side, count, port = 0 }: Job): Promise<Sample> {
  const reader = await (side === "ours" ? openOurs : openLibrary)(port);
  const totals: Totals = { keys: 0, valueBytes: 0 };
  const sample = await measureCall(async () => {
    let cursor = "0";
    do cursor = await reader.readPage(cursor, task === "read" ? READS : [], totals);
    while (cursor !== "0");
  });
  reader.close();
  assert.deepEqual(totals, { keys: count, valueBytes: task === "read" ? count * VALUE_BYTES : 0 });
  return sample;
}

async function openOurs(port: number): Promise<Reader> {
  const socket = connect({ host: HOST, port, noDelay: true });
  await once(socket, "connect");
  const hostPort = `${HOST}:${port}`;
  const client = await Client.open(
    {
      server: text("Redis at {0}", hostPort),
      hostPort,
      openSocket: async () => socket,
      db: 0,
      timeout: () => 600_000,
      noTouch: false,
      onLost: assert.ifError,
    },
    signal,
  );
  return {
    async readPage(cursor, commands, totals) {
      const page = await client.scan(["SCAN", cursor, "COUNT", String(PAGE_KEYS)], signal);
      assert.ok(page instanceof PackedScan);
      totals.keys += page.names.length;
      for (const command of page.names.length ? commands : []) {
        const responses = await client.sendForKeys(
          new KeyPipeline(new Array(page.names.length).fill(command), page.names),
          signal,
        );
        assert.ok(responses);
        if (command[0] !== "GETRANGE") continue;
        for (let index = 0; index < responses.length; index++) totals.valueBytes += responses.size(index);
      }
      return page.cursor;
    },
    close: () => client.close(),
  };
}

async function openLibrary(port: number): Promise<Reader> {
  const redis = new Redis({ host: HOST, port, protocol: 2, lazyConnect: true });
  await redis.connect();
  return {
    async readPage(cursor, commands, totals) {
      const [next, keys] = await redis.scanBuffer(cursor, "COUNT", PAGE_KEYS);
      totals.keys += keys.length;
      for (const [name, ...rest] of commands) {
        // Single calls on a corked socket take about half the CPU time of `pipeline()`.
        redis.stream.cork();
        const calls = keys.map((key) => redis.callBuffer(name, key, ...rest));
        redis.stream.uncork();
        const responses = await Promise.all(calls);
        if (name === "GETRANGE") for (const value of responses) totals.valueBytes += (value as Buffer).length;
      }
      return next.toString();
    },
    close: () => redis.disconnect(),
  };
}
