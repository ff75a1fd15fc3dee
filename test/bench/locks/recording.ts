import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { redisCli } from "../../../dev/servers/redis";
import { eventually } from "../../support/eventually";
import { type OwnServer, ownServer } from "../../systems/redis/own-server";
import { median } from "../figures";
import { bundle } from "../locks";
import { type BenchOptions, runParts } from "../options";
import type { Recorded } from "./recorder";
import { type Sent, sendTraffic, type Traffic } from "./traffic";

const MAX_ADDED_MB = 100;
const MAX_BLOCK_MS = 50;

const keepsUp = ({ failure, catchUpMs }: Recorded): boolean => !failure && catchUpMs < 250;

const nameUsual: Traffic["nameLock"] = (client, hold) => `lock:order:${client * 100 + (hold % 100)}`;
const nameWithNewId: Traffic["nameLock"] = (_, hold) => `lock:order:${hold}`;
/** Without digits, the names do not form one pattern. */
const nameWithNewWord: Traffic["nameLock"] = (_, hold) =>
  `lock:${`${hold}`.replace(/\d/g, (digit) => "ghijklmnop".charAt(Number(digit)))}`;

/** A recording of locks, through the feed and the replay, beside traffic of which a tenth is on locks. */
export async function run(options: BenchOptions): Promise<object> {
  const { smoke } = options;
  const server = await ownServer(["--appendonly", "no", "--save", ""], "bench-recording");
  const plan = (seconds: number, nameLock = nameUsual, rate = 20_000): Traffic =>
    smoke ? { rate: 2_000, seconds: 0.1, nameLock } : { rate, seconds, nameLock };
  try {
    const program = await bundle(server.dir, "recorder");
    const record = (traffic: Traffic) => recordTraffic(server, [program, server.url], traffic);
    const judge = async (traffic: Traffic) => {
      const result = await record(traffic);
      const met =
        result.holds === result.trueHolds &&
        keepsUp(result) &&
        result.addedMB <= MAX_ADDED_MB &&
        result.longestBlockMs <= MAX_BLOCK_MS;
      return {
        seconds: traffic.seconds,
        ...result,
        ...(!smoke && { aim: { addedMB: MAX_ADDED_MB, longestBlockMs: MAX_BLOCK_MS, met } }),
      };
    };
    return await runParts(options, {
      steady: () => judge(plan(600)),
      oneMinute: async () => ({
        steadyNames: await judge(plan(60)),
        newNames: await judge(plan(60, nameWithNewId)),
      }),
      newNames: async () => ({
        onePattern: await judge(plan(60, nameWithNewId)),
        noPattern: await judge(plan(60, nameWithNewWord)),
      }),
      async unreleased() {
        const recorded = await record({ ...plan(60, nameWithNewId), releases: false });
        await redisCli(server, ["FLUSHALL"]);
        return recorded;
      },
      async highestRate() {
        const steps: (Sent & Recorded)[] = [];
        for (let rate = 40_000; ; rate *= 1.5) {
          const step = await record(plan(10, nameUsual, rate));
          steps.push(step);
          if (smoke || !keepsUp(step) || step.commandsPerSecond < rate * 0.9) break;
        }
        return {
          commandsPerSecond: Math.max(0, ...steps.filter(keepsUp).map((step) => step.commandsPerSecond)),
          steps,
        };
      },
      async serverCost() {
        const rounds: (readonly Sent[])[] = [];
        const traffic = plan(5);
        while (rounds.length < (smoke ? 1 : 3))
          rounds.push([
            await sendTraffic(server, traffic),
            await sendBesideCli(server, traffic),
            await record(traffic),
          ]);
        const [alone, redisCliMonitor, ours] = [0, 1, 2].map((way) =>
          median(rounds.flatMap((round) => round[way]?.serverMicrosPerCommand ?? [])),
        );
        return { microsPerCommand: { alone, redisCliMonitor, ours } };
      },
    });
  } finally {
    await server.stop();
  }
}

async function recordTraffic(server: OwnServer, args: readonly string[], traffic: Traffic): Promise<Sent & Recorded> {
  const child = spawn(process.execPath, ["--expose-gc", ...args], { stdio: ["pipe", "pipe", "inherit"] });
  try {
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    assert.equal((await lines.next()).value, "ready");
    const sent = await sendTraffic(server, traffic);
    child.stdin.end();
    const recorded: Recorded = JSON.parse((await lines.next()).value);
    assert.equal(recorded.findings, 0, "Healthy locks have findings.");
    if (!recorded.gaps) assert.equal(recorded.holds, sent.trueHolds, "The holds differ from the server's count.");
    return { ...sent, ...recorded };
  } finally {
    child.kill();
  }
}

async function sendBesideCli(server: OwnServer, traffic: Traffic): Promise<Sent> {
  const cli = spawn("redis-cli", ["-p", `${server.port}`, "MONITOR"], { stdio: "ignore" });
  const closed = once(cli, "close");
  try {
    await eventually(
      "the monitor",
      () => redisCli(server, ["CLIENT", "LIST"]),
      (clients) => clients.includes("flags=O"),
    );
    return await sendTraffic(server, traffic);
  } finally {
    cli.kill();
    await closed;
  }
}
