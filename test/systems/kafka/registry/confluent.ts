import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { python } from "../../../../dev/servers/python";
import { CONFLUENT_KAFKA } from "../librdkafka";

export interface Written {
  readonly name: string;
  readonly topic: string;
  readonly hex: string;
  readonly headers: readonly (readonly [string, string])[];
  readonly means: string;
}

/** Runs a script with Confluent's Python client, and parses the JSON that it prints. */
export async function runScript<T>(path: string, ...args: string[]): Promise<T> {
  const { command, env } = await python(CONFLUENT_KAFKA);
  return JSON.parse((await promisify(execFile)(command, [path, ...args], { env })).stdout);
}

export const serializeExamples = (...args: string[]) =>
  runScript<readonly Written[]>(join(__dirname, "serialize.py"), ...args);
