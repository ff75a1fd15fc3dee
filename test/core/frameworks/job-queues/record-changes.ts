// Records what the real libraries write when they retry, promote and remove jobs. It then makes the product's changes
// instead, and checks that a real worker runs each job once:
// npx tsx test/core/frameworks/job-queues/record-changes.ts [PROGRAM…]
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { Redis } from "ioredis";
import { withSession } from "../../../systems/redis/opened";
import { type OwnServer, ownServer, writer } from "../../../systems/redis/own-server";
import {
  applyPlan,
  CHANGES,
  type ChangeRecording,
  compareLines,
  type Difference,
  getChangesPath,
  getQueueId,
  planChange,
} from "./changes";
import { CHANGED_PROGRAMS, copyPrograms, type Launch } from "./programs";
import { describeKeys, readKeys } from "./read-keys";
import { writeRecording } from "./replay";
import type { Mode } from "./scenarios";
import { startWorker } from "./worker";

/** Time for the last attempt to end, and for one too many to begin. */
const ATTEMPT_MS = 2_000;

/** The jobs that a worker fails, and those that are added after it has stopped. */
function listModes(program: string): { failing: Mode[]; others: Mode[] } {
  const isBull = program.startsWith("bull");
  return {
    failing: ["fail", "fail", "retry", ...(isBull ? (["urgent-fail", "lifo-fail"] as const) : [])],
    others: [
      ...(["ok", "later", "later"] as const),
      ...(isBull ? (["urgent", "urgent-later"] as const) : []),
      ...(isBull || program === "asynq" ? (["unique-later"] as const) : []),
    ],
  };
}

const run = ({ command, args, env }: Launch, ...more: string[]) =>
  promisify(execFile)(command, [...args, ...more], { env });

async function work(launch: Launch, attempts: number): Promise<void> {
  const worker = startWorker(launch);
  try {
    await worker.waitForAttempts(attempts);
    await sleep(ATTEMPT_MS);
    await worker.end("SIGTERM");
    assert.equal(worker.countAttempts(), attempts);
  } finally {
    await worker.end("SIGKILL");
  }
}

async function record(launch: Launch, client: Redis, isPaused: boolean): Promise<ChangeRecording> {
  if (isPaused) await run(launch, "send", "pause");
  const start = { isPaused, startedAt: Date.now(), keys: await readKeys(client) };
  const differences: Difference[] = [];
  for (const change of CHANGES) {
    const before = describeKeys(await readKeys(client));
    await run(launch, "change", ...change);
    differences.push(compareLines(before, describeKeys(await readKeys(client))));
    await client.flushall();
    await writeRecording(client, start);
  }
  return { ...start, differences };
}

async function checkWorker(program: string, launch: Launch, server: OwnServer, jobs: number): Promise<void> {
  await withSession({ url: server.url }, { access: "edit" }, async (session) => {
    for (const [action, state] of CHANGES.filter(([one]) => one !== "remove"))
      await applyPlan(await planChange(session, { queue: getQueueId(program), action, state }));
  });
  await work({ ...launch, env: { ...launch.env, OPTION: "fixed" } }, jobs);
  const { finished, workers, ...open } = JSON.parse((await run(launch, "count")).stdout).invoices;
  assert.ok(!Object.values(open).some(Boolean), JSON.stringify(open));
  console.log(`${program}: a worker ran each of ${jobs} jobs once`);
}

async function recordProgram(program: string): Promise<void> {
  const installed = await (CHANGED_PROGRAMS[program] ?? assert.fail(`${program} is unknown.`)).install();
  const server = await ownServer([], program);
  const launch = { ...installed, env: { ...(installed.env ?? process.env), PORT: `${server.port}`, PREFIX: "" } };
  const client = writer(server);
  try {
    const { failing, others } = listModes(program);
    await run(launch, "send", ...failing);
    await work(launch, failing.length);
    await run(launch, "send", ...others);
    const running = await record(launch, client, false);
    await checkWorker(program, launch, server, failing.length + others.length);
    await client.flushall();
    await writeRecording(client, running);
    // Only there does a pause change where a job goes.
    const recordings = [running, ...(program.startsWith("bull") ? [await record(launch, client, true)] : [])];
    writeFileSync(getChangesPath(program), recordings.map((one) => `${JSON.stringify(one)}\n`).join(""));
  } finally {
    client.disconnect();
    await server.stop();
  }
}

copyPrograms();
for (const program of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(CHANGED_PROGRAMS))
  recordProgram(program).catch((error) => {
    console.error(program, error);
    process.exitCode = 1;
  });
