import assert from "node:assert/strict";
import type { RedisServer } from "../../../../dev/servers/shared";
import { writer } from "../own-server";

export const OUT_OF_MEMORY = "Unavailable: Redis is out of memory and refuses writes";

/** Writes 6 MB, or until the server refuses for lack of memory, and disconnects. */
export async function fill(server: RedisServer, { ttl }: { ttl?: number } = {}): Promise<"accepted" | "refused"> {
  const client = writer(server);
  const value = "x".repeat(4_000);
  try {
    for (let n = 0; n < 1_500; n++)
      await (ttl ? client.set(`ttl:${n}`, value, "EX", ttl) : client.set(`key:${n}`, value));
    return "accepted";
  } catch (error) {
    assert.match(String(error), /OOM/);
    return "refused";
  } finally {
    client.disconnect();
  }
}
