// Runs commands on the oldest Node that the README allows.
import assert from "node:assert/strict";
import { exec } from "node:child_process";
import { delimiter, dirname } from "node:path";
import { promisify } from "node:util";
import mochaOptions from "../../.mocharc.json";
import { OLDEST_NODE } from "../../scripts/install.mjs";
import { fetchNode } from "../../scripts/setup/node.mjs";

export const OLDEST_VERSION = `${OLDEST_NODE}.0`;

export const fetchOldestNode = (): Promise<string> => fetchNode(OLDEST_VERSION);

/** Fails with the command's output. It uses a shell, because npm is a batch file on Windows. */
export async function runOnOldestNode(cwd: string, command: string, variables = {}) {
  const env = { ...process.env, ...variables, PATH: dirname(await fetchOldestNode()) + delimiter + process.env.PATH };
  return promisify(exec)(command, { cwd, env, timeout: mochaOptions.timeout }).catch(({ message, stdout }) =>
    assert.fail(message + stdout),
  );
}
