import { createHash } from "node:crypto";
import { join } from "node:path";
import * as vscode from "vscode";
import { AS_NODE, SERVER_NAME, type ServerEntry, writeLauncher } from "../../agents/bridge/launcher";
import { listen } from "../../agents/bridge/listen";
import { FOLDER_VARIABLE, findWindowsFolder, WINDOW_VARIABLE } from "../../agents/bridge/window-files";
import { errorMessage, Failure } from "../../core/failure";
import { text, verbatim } from "../../core/text";
import { logError } from "../notifications";
import type { Services } from "../services";

export interface WindowServer {
  /** How VS Code starts the MCP server for this window. */
  createDefinition(): vscode.McpStdioServerDefinition;
  close(): void;
}

/** `vscode.cursor.mcp`, which only Cursor has. */
interface CursorMcp {
  registerServer(config: { name: string; server: ServerEntry }): void;
  unregisterServer(name: string): void;
}

/** Listens for the calls of MCP servers, and registers one with Cursor. */
export async function startWindowServer(context: vscode.ExtensionContext, services: Services): Promise<WindowServer> {
  const { observer, interruptions, log } = services;
  const id = computeWindowId(context);
  const listener = await listen({
    id,
    folders: (vscode.workspace.workspaceFolders ?? []).map(({ uri }) => uri.fsPath),
    windowsFolder: findWindowsFolder(process.env),
    async call(name, input, signal) {
      const { answerCall } = await import("../../agents/bridge/answer-call");
      return answerCall({ observer, isAskingSsh: () => interruptions.isAnyOpen }, name, input, signal);
    },
  }).catch((error: unknown) => {
    const what = text("Coding agents cannot reach this window.");
    throw new Failure({ code: "forbidden", what, why: verbatim(errorMessage(error)) });
  });
  // Neither a launcher that cannot be written nor Cursor's API may stop the other clients.
  const warn = (error: unknown) => logError(error, log, "warn");
  await updateLauncher(context).catch(warn);
  const useCursor = async (use: (cursor: CursorMcp) => void) => {
    const cursor = (vscode as { cursor?: { mcp?: CursorMcp } }).cursor?.mcp;
    if (cursor) return use(cursor);
  };
  const server: ServerEntry = {
    command: process.execPath,
    args: [findScript(context), "mcp"],
    env: { ...AS_NODE, ...readFolderVariable(), [WINDOW_VARIABLE]: id },
  };
  useCursor((cursor) => cursor.registerServer({ name: SERVER_NAME, server })).catch(warn);
  const { version } = context.extension.packageJSON;
  return {
    createDefinition: () =>
      new vscode.McpStdioServerDefinition(SERVER_NAME, server.command, server.args, server.env, version),
    close() {
      listener.close();
      useCursor((cursor) => cursor.unregisterServer(SERVER_NAME)).catch(() => {});
    },
  };
}

/** Points the launcher at this version of the extension and the editor, and returns the entry for other clients. */
export async function updateLauncher(context: vscode.ExtensionContext): Promise<ServerEntry> {
  const entry = await writeLauncher(context.globalStorageUri.fsPath, process.execPath, findScript(context));
  return { ...entry, env: { ...entry.env, ...readFolderVariable() } };
}

const findScript = ({ extensionPath }: vscode.ExtensionContext): string => join(extensionPath, "dist", "cli.js");

function readFolderVariable(): Record<string, string> {
  const folder = process.env[FOLDER_VARIABLE];
  return folder ? { [FOLDER_VARIABLE]: folder } : {};
}

/** The storage folder tells editors apart. A window without a workspace gets a new id with each reload. */
function computeWindowId({ globalStorageUri }: vscode.ExtensionContext): string {
  const { workspaceFile, workspaceFolders } = vscode.workspace;
  const owner = (workspaceFile ?? workspaceFolders?.[0]?.uri)?.toString() ?? vscode.env.sessionId;
  return createHash("sha256").update(`${globalStorageUri.fsPath}\n${owner}`).digest("hex").slice(0, 16);
}
