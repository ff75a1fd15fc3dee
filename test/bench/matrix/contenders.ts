import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { LOCAL, REPOSITORY } from "../../../dev/servers/folders";
import { type Python, type PythonPackages, python } from "../../../dev/servers/python";
import { bundle } from "../bundle";
import type { Contender } from "./cell";

export const execute = promisify(execFile);

export const CLI = join(REPOSITORY, "dist", "cli.js");

/** The production build of the command line. A partial result fails the cell, by its exit code. */
export function toCli(args: readonly string[], parse: Contender["parse"]): Contender {
  return { command: process.execPath, args: [CLI, ...args], parse };
}

/** Bundles the `floor.ts` of a system's folder. */
export async function toFloor(
  system: string,
  folder: string,
  args: readonly string[],
  parse: Contender["parse"],
): Promise<Contender> {
  const script = await bundle(`test/bench/matrix/${system}/floor.ts`, folder);
  return { command: process.execPath, args: [script, ...args], parse };
}

export const splitLines = (output: Buffer): string[] => output.toString().split("\n").filter(Boolean);

export const parseLines = <Row>(output: Buffer): Row[] => splitLines(output).map((line) => JSON.parse(line));

/** Python's own executable. The launcher of a version manager would add to the peer's time. */
export async function findPython(packages?: PythonPackages): Promise<Python> {
  const { command, env } = await python(packages);
  const { stdout } = await execute(command, ["-c", "import sys; print(sys.executable)"]);
  return { command: stdout.trim(), env };
}

/** A folder of generated data that later runs reuse. */
export async function provideFolder(name: string, write: (draft: string) => Promise<unknown>): Promise<string> {
  const folder = join(LOCAL, "bench", name);
  if (existsSync(folder)) return folder;
  const draft = `${folder}.${process.pid}`;
  try {
    await mkdir(draft, { recursive: true });
    await write(draft);
    if (!existsSync(folder)) await rename(draft, folder);
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
  return folder;
}

/** Runs `provide` at the first call only. */
export function once<T>(provide: () => Promise<T>): () => Promise<T> {
  let provided: Promise<T> | undefined;
  return () => {
    provided ??= provide();
    return provided;
  };
}
