import { randomBytes } from "node:crypto";
import { Queue, Worker } from "bullmq";
import { Redis } from "ioredis";
import type { RedisServer } from "../shared";

/** A held lock; `value` is what the library wrote. */
export interface Held {
  readonly value: string;
  extend(ms: number): Promise<void>;
  release(): Promise<void>;
}

export interface NodeHolder {
  /** Rejects if the lock cannot be acquired. */
  acquire(name: string, ms: number): Promise<Held>;
  close(): void;
}

/** Plain clients that fail at once if the server is down. The caller disconnects them. */
function clientsOf(servers: readonly RedisServer[]): readonly Redis[] {
  return servers.map(({ port }) => {
    const client = new Redis({
      host: "127.0.0.1",
      port,
      connectionName: `lock-holder-node-${process.pid}`,
      enableOfflineQueue: true,
      maxRetriesPerRequest: 0,
      retryStrategy: () => 100,
    });
    client.on("error", () => {});
    return client;
  });
}

function disconnect(clients: readonly Redis[]): void {
  for (const client of clients) client.disconnect();
}

/** The private method with which node-redlock 4 and 5 make a token. */
interface TokenMaker {
  _random(): string;
}

/**
 * Makes node-redlock skip the tokens that could be a version 1 UUID. One in 2,600 passes for redis-py's, so a test that
 * expects node-redlock would fail by chance.
 */
function skipUuid1Tokens(redlock: TokenMaker): void {
  const random = redlock._random.bind(redlock);
  redlock._random = () => {
    let token = random();
    while (token[12] === "1") token = random();
    return token;
  };
}

/** The part of node-redlock 5 that is used here; its package does not export its types correctly. */
export interface Redlock5 {
  acquire(names: readonly string[], ms: number, settings?: object): Promise<Lock5>;
}
export interface Lock5 {
  readonly value: string;
  /** Each resolves when all masters have responded. */
  readonly attempts: readonly Promise<unknown>[];
  extend(ms: number): Promise<Lock5>;
  release(): Promise<Pick<Lock5, "attempts">>;
}

/** node-redlock 5 over these masters. */
export function redlock5(servers: readonly RedisServer[]): NodeHolder {
  const clients = clientsOf(servers);
  const { default: Redlock }: { default: new (clients: readonly Redis[], settings: object) => Redlock5 & TokenMaker } =
    require("redlock");
  const redlock = new Redlock(clients, { retryCount: 0 });
  skipUuid1Tokens(redlock);
  return {
    async acquire(name, ms) {
      let lock = await redlock.acquire([name], ms);
      // The library returns once it has a quorum. Tests look at every master.
      await Promise.all(lock.attempts);
      return {
        value: lock.value,
        extend: async (more) => {
          lock = await lock.extend(more);
        },
        release: async () => void (await lock.release()),
      };
    },
    close: () => disconnect(clients),
  };
}

/** The part of node-redlock 4 that is used here; it has no types. */
interface Redlock4 extends TokenMaker {
  lock(name: string, ms: number): Promise<Lock4>;
  on(event: "clientError", listener: () => void): void;
}
interface Lock4 {
  readonly value: string;
  extend(ms: number): Promise<unknown>;
  unlock(): Promise<unknown>;
}

/** node-redlock 4 over these masters. */
export function redlock4(servers: readonly RedisServer[]): NodeHolder {
  const clients = clientsOf(servers);
  const Redlock4: new (clients: readonly Redis[], options: object) => Redlock4 = require("redlock-4");
  const redlock = new Redlock4(clients, { retryCount: 0 });
  skipUuid1Tokens(redlock);
  redlock.on("clientError", () => {});
  return {
    async acquire(name, ms) {
      const lock = await redlock.lock(name, ms);
      return {
        value: lock.value,
        extend: async (more) => void (await lock.extend(more)),
        release: async () => void (await lock.unlock()),
      };
    },
    close: () => disconnect(clients),
  };
}

const COMPARE = "if redis.call('GET',KEYS[1])==ARGV[1] then return";

/** A handwritten compare-and-swap lock: SET with NX and PX, changed only while it has the holder's id. */
export function casLock(server: RedisServer, idOf = () => randomBytes(9).toString("base64url")): NodeHolder {
  const [client] = clientsOf([server]);
  if (!client) throw new Error("no client");
  return {
    async acquire(name, ms) {
      const value = idOf();
      if ((await client.set(name, value, "PX", ms, "NX")) !== "OK") throw new Error(`${name} is held`);
      return {
        value,
        extend: async (more) =>
          void (await client.eval(`${COMPARE} redis.call('PEXPIRE',KEYS[1],ARGV[2]) end`, 1, name, value, more)),
        release: async () => void (await client.eval(`${COMPARE} redis.call('DEL',KEYS[1]) end`, 1, name, value)),
      };
    },
    close: () => client.disconnect(),
  };
}

/** A BullMQ worker with one job that stays active until it is released. */
export async function bullmqJob(server: RedisServer, queue: string, lockMs: number) {
  const connection = { host: "127.0.0.1", port: server.port, maxRetriesPerRequest: null };
  let finish: () => void = () => {};
  const finished = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const jobs = new Queue(queue, { connection });
  let began: (token: string) => void = () => {};
  const token = new Promise<string>((resolve) => {
    began = resolve;
  });
  const worker = new Worker(
    queue,
    async (_job, own) => {
      began(own ?? "");
      await finished;
    },
    { connection, lockDuration: lockMs },
  );
  worker.on("error", () => {});
  jobs.on("error", () => {});
  const { id } = await jobs.add("work", {});
  return {
    name: `bull:${queue}:${id}:lock`,
    token: await token,
    async close(): Promise<void> {
      finish();
      await worker.close();
      await jobs.obliterate({ force: true });
      await jobs.close();
    },
  };
}
