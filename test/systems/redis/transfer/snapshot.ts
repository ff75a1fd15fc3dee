import type { Redis } from "ioredis";
import { chunks } from "../../../../src/core/collections/chunks";

/** What XINFO shows of a stream's storage or only in some versions, and the times of consumers. */
const IGNORED = /^(radix-|recorded-|idmp-|pids-|iids-|nacked-|lag$|seen-time|active-time)/;

const toText = (reply: unknown): unknown =>
  Array.isArray(reply) ? reply.map(toText) : Buffer.isBuffer(reply) ? reply.toString("latin1") : reply;

const toFacts = (reply: readonly unknown[]): object =>
  Object.fromEntries(
    chunks(reply, 2)
      .filter(([name]) => !IGNORED.test(`${name}`))
      .map(([name, value]) => [
        name,
        name === "groups" || name === "consumers" ? (value as unknown[][]).map(toFacts) : value,
      ]),
  );

async function readValue(client: Redis, key: Buffer, type: string): Promise<unknown> {
  const call = async (name: string, ...args: (string | Buffer)[]) =>
    toText(await client.callBuffer(name, args)) as string[];
  if (type === "string") return call("GET", key);
  if (type === "list") return call("LRANGE", key, "0", "-1");
  if (type === "set") return (await call("SMEMBERS", key)).sort();
  if (type === "hash") return chunks(await call("HGETALL", key), 2).toSorted();
  if (type === "stream") return toFacts(await call("XINFO", "STREAM", key, "FULL", "COUNT", "0"));
  const members = chunks((await call("ZRANGE", key, "0", "-1", "WITHSCORES")).flat(), 2);
  return members.map(([member, score]) => [member, Number(`${score}`.replace("inf", "Infinity")) + 0]);
}

/** All keys of some nodes, as their own client reads them. TTLs are in whole days. */
export async function takeSnapshot(...clients: readonly Redis[]): Promise<Record<string, unknown>> {
  const keys: [string, unknown][] = [];
  for (const client of clients)
    await Promise.all(
      (await client.keysBuffer("*")).map(async (key) => {
        const [type, ttl] = [await client.type(key), await client.ttl(key)];
        keys.push([
          key.toString("latin1"),
          { type, days: ttl < 0 ? null : Math.round(ttl / 86_400), value: await readValue(client, key, type) },
        ]);
      }),
    );
  return Object.fromEntries(keys);
}
