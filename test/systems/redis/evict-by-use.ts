import type { Redis } from "ioredis";

/** Makes a server one whose idle times the editor asks about. The limit is too high to be reached. */
export async function evictByUse(client: Redis, policy = "allkeys-lru"): Promise<void> {
  await client.config("SET", "maxmemory", "16gb");
  await client.config("SET", "maxmemory-policy", policy);
}
