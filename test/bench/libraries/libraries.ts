// The tasks for which speed is our reason not to use a library. docs/contributing/dependencies.md has the figures.
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LOCAL } from "../../../dev/servers/folders";
import { redisCli } from "../../../dev/servers/redis";
import { npm } from "../../../scripts/install.mjs";
import { ownServer } from "../../systems/redis/own-server";
import { bundle } from "../bundle";
import { type BenchOptions, runParts } from "../options";
import { measureProcess } from "../processes";
import { alternate, planRounds, type Side } from "../rounds";
import { formatCsvRow, type Job, VALUE_BYTES } from "./job";

/** Each sample is a new process, which measures only its task, and then checks the result. */
export async function run(options: BenchOptions): Promise<object> {
  const count = options.smoke ? 5_000 : 1_000_000;
  const dir = mkdtempSync(join(tmpdir(), "bench-libraries-"));
  try {
    const program = await bundle("test/bench/libraries/run-job.ts", dir);
    const compare = (job: Omit<Job, "side">): Promise<object> => {
      const prepare =
        (side: Job["side"]): Side =>
        async () => {
          const args = [program, JSON.stringify({ ...job, side })];
          return JSON.parse((await measureProcess({ command: process.execPath, args })).output);
        };
      return alternate({ ours: prepare("ours"), library: prepare("library") }, planRounds(options.smoke, 3, 0));
    };
    return await runParts(options, {
      async csv() {
        const file = join(dir, "orders.csv");
        const rows = Array.from({ length: count }, (_, index) => formatCsvRow(index));
        writeFileSync(file, `id,customer,time,status,total,items,email,note\n${rows.join("")}`);
        return compare({ task: "csv", count, file, packages: await installPackage("csv-parse", "7.0.3") });
      },
      async redis() {
        const server = await ownServer(["--appendonly", "no", "--enable-debug-command", "local"], "bench-libraries");
        try {
          await redisCli(server, ["DEBUG", "POPULATE", String(count), "key", String(VALUE_BYTES)]);
          const { port } = server;
          return {
            list: await compare({ task: "list", count, port }),
            read: await compare({ task: "read", count, port }),
          };
        } finally {
          await server.stop();
        }
      },
      cbor: async () => compare({ task: "cbor", count: count / 10, packages: await installPackage("cbor2", "2.4.1") }),
    });
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Installs a package that only this benchmark needs, once, and returns the folder from which it resolves. */
export async function installPackage(name: string, version: string): Promise<string> {
  const folder = join(LOCAL, `npm-${name}-${version}`);
  // npm writes this file last.
  if (existsSync(join(folder, "node_modules/.package-lock.json"))) return folder;
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), JSON.stringify({ dependencies: { [name]: version } }));
  await npm(["install", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"], folder);
  return folder;
}
