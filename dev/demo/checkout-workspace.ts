import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { REPOSITORY } from "../servers/folders";
import type { Servers } from "../servers/shared";

/** What the example service writes to, in the profile `local`. The live workers of the shop write elsewhere. */
export const CHECKOUT_PLACES = [
  "redis/2",
  "kafka/topics/checkout.orders",
  "kafka/topics/checkout.results",
  "hdfs/tmp/checkout",
];

/** kafkajs sets a negative timeout, of which Node warns. */
const NODE_OPTIONS = ["--no-warnings"];

const LAUNCH = {
  version: "0.2.0",
  configurations: [
    {
      name: "Checkout service",
      type: "node",
      request: "launch",
      program: "${workspaceFolder}/checkout/service.js",
      runtimeArgs: NODE_OPTIONS,
      skipFiles: ["<node_internals>/**", "**/node_modules/**"],
      sourceMaps: false,
      // The Debug Console would take half of the room of the Changes panel.
      internalConsoleOptions: "neverOpen",
    },
  ],
};

const TASK = {
  label: "Run checkout",
  type: "process",
  command: "node",
  args: [...NODE_OPTIONS, "${workspaceFolder}/checkout/service.js"],
  problemMatcher: [],
  presentation: { reveal: "silent", close: true },
};

const TASKS = { version: "2.0.0", tasks: [TASK] };

/** Adds the example service to a workspace. Files that exist stay, since the user corrects them; the addresses are renewed. */
export function writeCheckout(workspace: string, { redis, kafka, hdfs }: Servers): void {
  const folder = join(workspace, "checkout");
  cpSync(join(__dirname, "checkout"), folder, { recursive: true, force: false });
  const servers = { redis: `redis://127.0.0.1:${redis.port}/2`, brokers: kafka.brokers, hdfs: hdfs.url };
  writeJson(join(folder, "servers.json"), servers);
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  for (const name of ["ioredis", "kafkajs"]) {
    const link = join(folder, "node_modules", name);
    rmSync(link, { recursive: true, force: true });
    symlinkSync(join(REPOSITORY, "node_modules", name), link, "junction");
  }
  mkdirSync(join(workspace, ".vscode"), { recursive: true });
  for (const [name, content] of Object.entries({ "launch.json": LAUNCH, "tasks.json": TASKS })) {
    const file = join(workspace, ".vscode", name);
    if (!existsSync(file)) writeJson(file, content);
  }
}

export async function runCheckout(workspace: string): Promise<void> {
  await promisify(execFile)(process.execPath, [...NODE_OPTIONS, join(workspace, "checkout", "service.js")]);
}

const writeJson = (file: string, content: unknown): void =>
  writeFileSync(file, `${JSON.stringify(content, undefined, 2)}\n`);
