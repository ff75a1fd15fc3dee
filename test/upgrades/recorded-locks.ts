// The program that the recorded lock recordings watch. The fixtures of releases depend on it, so it must not change.
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";

const LOCK = "lock:upgrade";
const RELEASE = 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) else return 0 end';
const [LONG_MS, SHORT_MS] = [600_000, 200];

function createWorker(port: number, name: string, token: string) {
  const client = new Redis(port, "127.0.0.1", { connectionName: name });
  return {
    take: (ttlMs: number) => client.set(LOCK, token, "PX", ttlMs, "NX"),
    release: () => client.eval(RELEASE, 1, LOCK, token),
    quit: () => client.quit(),
  };
}

/** Two workers hold a lock in turn. If the first one is `late`, it releases the lock when the second one has it. */
async function run(port: number, isLate: boolean): Promise<void> {
  const first = createWorker(port, "worker-1", "0123456789abcdef0123456789abcdef");
  const second = createWorker(port, "worker-2", "fedcba9876543210fedcba9876543210");
  await first.take(isLate ? SHORT_MS : LONG_MS);
  await (isLate ? sleep(5 * SHORT_MS) : first.release());
  await second.take(LONG_MS);
  if (isLate) await first.release();
  await second.release();
  await Promise.all([first.quit(), second.quit()]);
}

void run(Number(process.argv[2]), process.argv[3] === "late");
