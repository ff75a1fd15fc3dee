import assert from "node:assert/strict";
import { running, signalGroup } from "../../../../dev/servers/process";
import { redisCli } from "../../../../dev/servers/redis";
import type { RedisServer } from "../../../../dev/servers/shared";
import type { Connection, Values } from "../../../../src/core/contract/system";
import type { RedisHealth } from "../../../../src/systems/redis/health/source";
import { redis } from "../../../../src/systems/redis/system";
import { eventually } from "../../../support/eventually";
import { healthOf } from "../../../support/health";
import { NEVER, type SessionOptions, sessionContext } from "../../../support/session";

export type Verdict = Awaited<ReturnType<typeof healthOf>>;

export const connectionTo = (values: Values): Connection => ({
  profile: { id: "p", name: "P", access: "observe" },
  name: "redis",
  system: "redis",
  values,
});

/** A session of which only the health is read. The caller closes it. */
export async function observe(values: Values, options: SessionOptions = {}) {
  const connection = connectionTo(values);
  const session = await redis.open(connection, sessionContext(values, options), NEVER);
  const now = () => healthOf(session);
  return {
    connection,
    now,
    until: (what: string, accept: (health: Verdict) => boolean) => eventually(what, now, accept),
    async close() {
      (session.health as RedisHealth).close();
      await session.close();
    },
  };
}

export type Observer = Awaited<ReturnType<typeof observe>>;

/** One verdict from a new session. */
export async function healthAt(values: Values, options: SessionOptions = {}): Promise<Verdict> {
  const observer = await observe(values, options);
  try {
    return await observer.now();
  } finally {
    await observer.close();
  }
}

export const idOf = ({ port }: Pick<RedisServer, "port">): string => `127.0.0.1:${port}`;
export const rulesOf = ({ findings }: Verdict): string[] => findings.map(({ rule, severity }) => `${severity} ${rule}`);
export const hasRule = (rule: string) => (health: Verdict) => health.findings.some((found) => found.rule === rule);
export const membersOf = ({ quorums }: Verdict) => quorums.flatMap(({ members }) => members);

/** What redis-cli prints, also for an error. */
export const cli = (server: RedisServer, ...args: string[]): Promise<string> =>
  redisCli(server, args).then(
    (printed) => printed.trim(),
    (error: Error) => error.message,
  );

export function signal({ dir }: RedisServer, name: NodeJS.Signals): void {
  signalGroup(running("redis", dir)?.pid ?? assert.fail("The server is not running."), name);
}
