import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { redisCli } from "../../../dev/servers/redis";
import type { RedisServer } from "../../../dev/servers/shared";
import { tenths } from "../figures";

const CLIENTS = 8;
/** Two of them acquire and release the lock. The two commands within the release script are not counted. */
const COMMANDS_PER_HOLD = 20;
const MAX_HOLDS_PER_WRITE = 50;
const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";

export interface Traffic {
  /** commands per second */
  readonly rate: number;
  readonly seconds: number;
  nameLock(client: number, hold: number): string;
  /** false: the locks stay taken, so each needs a new name */
  readonly releases?: boolean;
}

export interface Sent {
  readonly commandsPerSecond: number;
  /** the server's own count of successful releases, or the locks that were sent to stay */
  readonly trueHolds: number;
  readonly serverMicrosPerCommand: number;
}

const encode = (...words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;

const WORK = Array.from({ length: COMMANDS_PER_HOLD - 2 }, (_, at) =>
  at % 3
    ? encode("GET", `cache:product:${at - (at % 3)}`)
    : encode("SET", `cache:product:${at}`, "v".repeat(100), "EX", "600"),
).join("");

async function readCounters(server: RedisServer): Promise<{ readonly cpu: number; readonly deletes: number }> {
  const info = await redisCli(server, ["INFO", "all"]);
  const read = (pattern: RegExp) => Number(pattern.exec(info)?.[1] ?? 0);
  return { cpu: read(/used_cpu_sys:(\S+)/) + read(/used_cpu_user:(\S+)/), deletes: read(/cmdstat_del:calls=(\d+)/) };
}

/** Uses bare sockets, which leave the cores to the server and the recorder. */
export async function sendTraffic(
  server: RedisServer,
  { rate, seconds, nameLock, releases = true }: Traffic,
): Promise<Sent> {
  const script = (await redisCli(server, ["SCRIPT", "LOAD", RELEASE])).trim();
  const before = await readCounters(server);
  const begin = performance.now();
  const getElapsed = () => (performance.now() - begin) / 1_000;
  let holds = 0;
  async function runClient(client: number): Promise<void> {
    const socket = connect(server.port, "127.0.0.1").setNoDelay().resume();
    do {
      const due = (getElapsed() * rate) / COMMANDS_PER_HOLD;
      let request = "";
      for (const end = Math.min(due, holds + MAX_HOLDS_PER_WRITE); holds < end; holds++) {
        const [name, token] = [nameLock(client, holds), holds.toString(16).padStart(32, "a")];
        request += encode("SET", name, token, "NX", "PX", "600000") + WORK;
        if (releases) request += encode("EVALSHA", script, "1", name, token);
      }
      if (!socket.write(request)) await once(socket, "drain");
      await sleep(holds < due ? 0 : 1 + client);
    } while (getElapsed() < seconds);
    socket.write(encode("QUIT"));
    await once(socket, "close");
  }
  await Promise.all(Array.from({ length: CLIENTS }, (_, client) => runClient(client)));
  const commandsPerSecond = Math.round((holds * COMMANDS_PER_HOLD) / getElapsed());
  const after = await readCounters(server);
  return {
    commandsPerSecond,
    trueHolds: releases ? after.deletes - before.deletes : holds,
    serverMicrosPerCommand: tenths(((after.cpu - before.cpu) * 1e6) / (holds * COMMANDS_PER_HOLD)),
  };
}
