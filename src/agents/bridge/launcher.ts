// How clients that keep their own configuration start the MCP server.

import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { replaceFile } from "../../connections/replace-file";
import { LAUNCHER_FILES } from "../../connections/stored";
import { quoteForShell } from "../../core/input/shell-words";

export const SERVER_NAME = "cluster-observer";

/** A stdio server, as MCP clients configure it. */
export interface ServerEntry {
  readonly command: string;
  readonly args: string[];
  readonly env: Record<string, string>;
}

/** Makes the editor's executable behave as Node. The Node of a remote server ignores it. */
export const AS_NODE = { ELECTRON_RUN_AS_NODE: "1" };

/**
 * Writes a file with a constant path that starts `script` with `node`. Updates change the extension's folder, and on
 * remote machines also that of Node.
 */
export async function writeLauncher(
  folder: string,
  node: string,
  script: string,
  platform: NodeJS.Platform = process.platform,
): Promise<ServerEntry> {
  // On Windows the editor's path is constant, and many clients cannot start a .cmd file.
  const isWindows = platform === "win32";
  const path = join(folder, isWindows ? LAUNCHER_FILES.windows : LAUNCHER_FILES.posix);
  const content = isWindows
    ? `require(${JSON.stringify(script)});\n`
    : `#!/bin/sh\nELECTRON_RUN_AS_NODE=1 exec ${quoteForShell(node)} ${quoteForShell(script)} "$@"\n`;
  const isCurrent = async () => (await readFile(path, "utf8").catch(() => "")) === content;
  if (!(await isCurrent())) {
    await mkdir(folder, { recursive: true });
    await replaceFile(path, content, 0o700).catch(async (error: unknown) => {
      // After an update, all windows write the same file at once.
      if (!(await isCurrent())) throw error;
    });
  }
  return isWindows ? { command: node, args: [path, "mcp"], env: AS_NODE } : { command: path, args: ["mcp"], env: {} };
}

/** The command that adds the server to Claude Code. `--env` takes several values, so the name precedes it. */
export function formatClaudeCommand(
  { command, args, env }: ServerEntry,
  platform: NodeJS.Platform = process.platform,
): string {
  const quote = platform === "win32" ? (word: string) => `"${word}"` : quoteForShell;
  const variables = Object.entries(env).flatMap(([name, value]) => ["--env", `${name}=${value}`]);
  const words = ["claude", "mcp", "add", SERVER_NAME, ...variables, "--", command, ...args];
  return words.map((word) => (/^[\w./=-]+$/.test(word) ? word : quote(word))).join(" ");
}

/** A table of Codex's config.toml. A JSON string is also a TOML string. */
export function formatCodexTable({ command, args, env }: ServerEntry): string {
  const variables = Object.entries(env).map(([name, value]) => `${name} = ${JSON.stringify(value)}`);
  return [
    `[mcp_servers.${SERVER_NAME}]`,
    `command = ${JSON.stringify(command)}`,
    `args = ${JSON.stringify(args)}`,
    ...(variables.length ? [`env = { ${variables.join(", ")} }`] : []),
    "",
  ].join("\n");
}

export const formatJsonEntry = (entry: ServerEntry): string =>
  `${JSON.stringify({ mcpServers: { [SERVER_NAME]: entry } }, undefined, 2)}\n`;
