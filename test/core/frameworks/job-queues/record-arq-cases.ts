// Records programs/arq_cases.py for arq.servers.ts: npx tsx test/core/frameworks/job-queues/record-arq-cases.ts
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { ownServer } from "../../../systems/redis/own-server";
import { copyPrograms, PROGRAMS } from "./programs";
import { getRecordingPath } from "./replay";

async function record(): Promise<void> {
  copyPrograms();
  const { command, args, env } = await (PROGRAMS.arq ?? assert.fail()).install();
  const program = args.map((path) => path.replace("arq_jobs", "arq_cases"));
  const server = await ownServer([], "arq-cases");
  try {
    const options = { env: { ...env, PORT: `${server.port}`, PREFIX: "" }, stdio: "pipe", timeout: 60_000 } as const;
    writeFileSync(getRecordingPath("arq-cases"), execFileSync(command, program, options));
  } finally {
    await server.stop();
  }
}

void record();
