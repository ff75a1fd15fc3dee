import assert from "node:assert/strict";
import type { RedisServer } from "../../../../dev/servers/shared";
import type { Address } from "../../../../src/core/address";
import type { Session } from "../../../../src/core/contract/system";
import type { UsageEntry } from "../../../../src/core/contract/usage";
import { addCoverage, coverageOf, coverageWarning } from "../../../../src/core/coverage";
import { scanFilter } from "../../../../src/features/locks/scan-filter";
import { NEVER, say } from "../../../support/session";
import { locksOf } from "../locks/masters";
import { keyAt } from "../opened";
import { writer } from "../own-server";

export const TOKEN = "0123456789abcdef";

/** Writes a lock, and a key of each type that is named after it. */
export async function writeKeys(server: RedisServer): Promise<void> {
  const client = writer(server);
  const writes = client.pipeline().set("string", "text").hset("hash", "f", "v").rpush("list", "a", "b");
  writes.sadd("set", "m").zadd("zset", 2, "z").xadd("stream", "1-1", "f", "v");
  await writes.set("lock", TOKEN, "EX", 3_000).exec();
  client.disconnect();
}

/** Their documents, without white space. */
export const DOCUMENTS = {
  string: "text",
  hash: '{"f":"v"}',
  list: '["a","b"]',
  set: '["m"]',
  zset: '[{"member":"z","score":2}]',
  stream: '[{"id":"1-1","fields":{"f":"v"}}]',
};

export async function documentOf(session: Session, key: string, db = 0): Promise<string> {
  const { bytes } = await session.read(keyAt(db, key), { offset: 0, length: 1_000 }, NEVER);
  return Buffer.from(bytes).toString().replace(/\s/g, "");
}

export async function analyze({ usage }: Session, address: Address) {
  assert.ok(usage);
  const entries: UsageEntry[] = [];
  let coverage = coverageOf(0);
  let cursor: string | undefined;
  do {
    const step = await usage.measure(address, cursor, NEVER);
    entries.push(...step.entries);
    coverage = addCoverage(coverage, step.coverage);
    cursor = step.cursor;
  } while (cursor !== undefined);
  return { entries, warning: say(coverageWarning(coverage)) };
}

export async function scanLocks(session: Session) {
  const found = await locksOf(session).discover({ patterns: [], filter: scanFilter([]), budget: 100_000 }, NEVER);
  return {
    names: found.names.map(({ name }) => Buffer.from(name).toString()).sort(),
    notes: [say(found.coverage.text), ...found.missing.map(({ what, why }) => `${say(what)}: ${say(why)}`)].join("\n"),
  };
}
