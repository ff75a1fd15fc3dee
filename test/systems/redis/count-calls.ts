import type { Redis } from "ioredis";

/** The commands that a server runs during some work, by their names in INFO, and their sum as `all`. */
export async function countCalls(
  client: Redis,
  work: () => Promise<unknown>,
): Promise<Partial<Record<string, number>>> {
  await client.config("RESETSTAT");
  await work();
  const stats = [...(await client.info("commandstats")).matchAll(/^cmdstat_(.+?):calls=(\d+)/gm)];
  const calls = stats.map(([, name = "", number]) => [name, Number(number)] as const);
  return { ...Object.fromEntries(calls), all: calls.reduce((sum, [, number]) => sum + number, 0) };
}
