// Runs the `console` blocks of the manual in a shell, and compares the output with the one on the page.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { REPOSITORY } from "../../dev/servers/folders";

const MANUAL = join(REPOSITORY, "docs");
const SAVED_FILE = /Save this as `([\w.]+)`:\n\n```\w+\n(.*?)```/gs;
/** A command, its output, and the exit code if `echo $?` follows. */
const STEP = /^\$ (.+)\n((?:(?!\$ |```).*\n)*)(?:\$ echo \$\?\n(\d+)\n)?/gm;

export const readPage = (name: string) => readFileSync(join(MANUAL, name), "utf8");

/** The guide comes first, since it expects a new shop. */
const PAGES_WITH_COMMANDS = ["guide", "reference", "rules", "systems"]
  .flatMap((folder) => readdirSync(join(MANUAL, folder)).map((name) => `${folder}/${name}`))
  .filter((name) => readPage(name).includes("```console"));

const NEIGHBOUR = /(?:cassandra|memcached|mongodb|rabbitmq|zookeeper)(?=\.md$)/;

/** The pages about a system that only `npm start -- --with` starts, or without an argument all others. */
export const listPages = (neighbour?: string) =>
  PAGES_WITH_COMMANDS.filter((name) => NEIGHBOUR.exec(name)?.[0] === neighbour);

/** How the manual writes the server of each system. */
const SERVERS = {
  redis: /localhost:6379|(?<=redis:\/\/)localhost/g,
  kafka: /localhost:9092/g,
  hdfs: /localhost:9870/g,
  cassandra: /(?<=cassandra:\/\/)localhost/g,
  memcached: /(?<=memcached:\/\/)localhost/g,
  mongodb: /(?<=mongodb:\/\/)localhost/g,
  rabbitmq: /localhost:15672/g,
  zookeeper: /(?<=zookeeper:\/\/)localhost/g,
};

const normalize = (output: string) =>
  output
    .replace(/\d{4}-\d\d-\d\d[ T][\d:.]+Z?/g, "TIME")
    .replace(/\d+ h( \d+ min)?/g, "HOURS")
    .replace(/ +/g, " ")
    .replace(/^ | $/gm, "");

/** Whether a page shows this output. `…` stands for a part of a line, or alone on its line for any number of lines. */
export function showsOutput(shown: string, output: string): boolean {
  const source = normalize(shown)
    .replace(/[$()*+.?[\\\]^{|}]/g, "\\$&")
    .replace(/^…\n/gm, "(?:.*\n)*")
    .replaceAll("…", ".*");
  return new RegExp(`^${source}$`).test(normalize(output));
}

/** Saves the page's files, and runs its commands. Only the ports differ from what a reader types. */
export async function followPage(
  name: string,
  ports: Readonly<Record<string, number>>,
  shell: { readonly cwd: string; readonly env: NodeJS.ProcessEnv },
): Promise<void> {
  let page = readPage(name);
  for (const [system, server] of Object.entries(SERVERS))
    if (ports[system]) page = page.replace(server, `localhost:${ports[system]}`);
  for (const [, file = "", content = ""] of page.matchAll(SAVED_FILE)) writeFileSync(join(shell.cwd, file), content);
  const steps = [...page.matchAll(STEP)];
  assert.ok(steps.length > 0);
  for (const [, command, shown = "", expectedCode = "0"] of steps) {
    // The guide shows that npx finds the command. It would double the time of all other pages.
    const line = name.startsWith("guide/") ? command : command?.replaceAll("npx ", "node_modules/.bin/");
    const child = spawn("sh", ["-c", `exec 2>&1; ${line}`], { ...shell, stdio: ["ignore", "pipe", "inherit"] });
    const [output, [code]] = await Promise.all([text(child.stdout), once(child, "close")]);
    assert.ok(showsOutput(shown, output), `$ ${command}\n${output}\nThe page shows:\n${shown}`);
    assert.equal(`${code}`, expectedCode, command);
  }
}
