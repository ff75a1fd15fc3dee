// Measures the queues on one server. It runs bundled, as the extension does, and prints JSON.
import assert from "node:assert/strict";
import { connect } from "node:net";
import { mock } from "node:test";
import { Redis } from "ioredis";
import type { JobQueueSource } from "../../../src/core/contract/job-queues";
import type { Session } from "../../../src/core/contract/system";
import { getWaitingKey } from "../../../src/core/frameworks/job-queues/queue-ids";
import { LagMonitor } from "../../../src/features/lag/monitor";
import { ServerNode } from "../../../src/systems/redis/client/deployment";
import { NEVER } from "../../support/session";
import { withSession } from "../../systems/redis/opened";
import { tenths, timed } from "../figures";
import { bulk, exchange } from "../redis/bare-socket";
import { alternate, measureCall, planRounds } from "../rounds";

const { port, queues, smoke }: { port: number; queues: number; smoke: boolean } = JSON.parse(process.argv[2] ?? "");
const COUNTS: readonly string[] = ["LLEN", "ZCARD", "ZCOUNT", "HLEN", "SCARD"];
/** The jobs that are added to each queue, and to the first one. */
const [MANY, LONGEST] = smoke ? [10, 10] : [500, 250_000];

const client = new Redis({ host: "127.0.0.1", port });
const socket = connect(port, "127.0.0.1").setNoDelay();

/** Refreshes without a pause, until the scans for streams and queues have ended. */
async function discover(monitor: LagMonitor) {
  const times: number[] = [];
  for (let isDone = false; !isDone;) {
    const { ms, result } = await timed(() => monitor.once(NEVER));
    assert.ok(times.push(ms) < 1_000, "The scan does not end.");
    isDone = !result.missing.length && !result.unchecked?.length;
  }
  return {
    refreshes: times.length,
    ms: tenths(times.reduce((sum, ms) => sum + ms)),
    slowestMs: tenths(Math.max(...times)),
  };
}

async function compare(monitor: LagMonitor, source: JobQueueSource, minLag: number) {
  await monitor.once(NEVER);
  const spy = mock.method(ServerNode.prototype, "sendMixed");
  const { groups } = await monitor.once(NEVER);
  const commands = spy.mock.calls.flatMap((call) => call.arguments[2]);
  spy.mock.restore();
  assert.equal(groups.filter(({ lag }) => (lag.total ?? 0) >= minLag).length, queues);
  const counts = commands.filter(([name]) => COUNTS.includes(name));
  const byClient = (sent: typeof commands) => {
    const named = sent.map(([name, ...args]) => [name.toLowerCase(), ...args]);
    return () => measureCall(() => client.pipeline(named).exec());
  };
  const encoded = counts.map((command) => `*${command.length}\r\n${command.map(bulk).join("")}`).join("");
  const plan = planRounds(smoke, 31, 10);
  const times: number[] = [];
  const sides = {
    async ours() {
      const sample = await measureCall(() => monitor.once(NEVER));
      times.push(sample.ms);
      return sample;
    },
    withoutVerdicts: () => measureCall(() => source.sample({}, NEVER)),
    ioredisCounts: byClient(counts),
    ioredisAllReads: byClient(commands),
    socketCounts: () => measureCall(() => exchange(socket, encoded, counts.length)),
  };
  const medians = await alternate(sides, plan);
  return {
    counts: counts.length,
    reads: commands.length,
    slowestMs: tenths(Math.max(...times.slice(plan.warmUp))),
    ...medians,
  };
}

/** Repeats the waiting jobs. A sorted set gets further IDs with the last score. */
const GROW = `
  local isList = redis.call('TYPE', KEYS[1]).ok == 'list'
  local last = isList and redis.call('LINDEX', KEYS[1], -1) or redis.call('ZRANGE', KEYS[1], -1, -1, 'WITHSCORES')[2]
  for n = 1, ARGV[1] do
    if isList then redis.call('RPUSH', KEYS[1], last) else redis.call('ZADD', KEYS[1], last, 'z' .. n) end
  end`;

async function measure({ lag, jobQueues }: Session): Promise<void> {
  assert.ok(lag && jobQueues);
  const monitor = new LagMonitor({
    run: (signal, call) => call(lag, signal),
    sampleJobs: (signal) => jobQueues.sample({}, signal),
  });
  const discovery = await discover(monitor);
  const few = await compare(monitor, jobQueues, 1);
  const filled = (await jobQueues.sample({}, NEVER)).queues.filter(({ waiting }) => waiting);
  for (const [at, queue] of filled.entries()) await client.eval(GROW, 1, getWaitingKey(queue), at ? MANY : LONGEST);
  console.log(JSON.stringify({ discovery, few, many: await compare(monitor, jobQueues, MANY) }));
  monitor.dispose();
}

void withSession({ url: `redis://127.0.0.1:${port}` }, {}, measure).finally(() => {
  client.disconnect();
  socket.destroy();
});
