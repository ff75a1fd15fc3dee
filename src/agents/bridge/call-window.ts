// The MCP server's end of the bridge. It keeps nothing between calls, so windows may come, reload and go.
import { connect, type Socket } from "node:net";
import { dirname, isAbsolute } from "node:path";
import type { Environment } from "../../connections/profile";
import type { StoredWindow } from "../../connections/stored";
import { isRecord } from "../../core/collections/is-record";
import { errorMessage } from "../../core/failure";
import { rankWindows } from "./choose-window";
import {
  IDLE_TIMEOUT_MS,
  isSameSecret,
  MAX_MESSAGE_BYTES,
  MAX_SECRET_BYTES,
  parseMessage,
  readLine,
  type ToolAnswer,
} from "./protocol";
import { findWindowsFolder, isPrivate, readWindowFiles, WINDOW_VARIABLE } from "./window-files";

export interface CallerOptions {
  readonly environment?: Environment;
  /** the agent's working directory */
  readonly directory?: string;
  readonly idleTimeoutMs?: number;
}

/** Limit of the list of windows in an error, in characters. */
const MAX_LIST_LENGTH = 1_000;

const NO_RESPONSE =
  "The editor's window does not respond. Call again; if that fails, ask the user to reload the window.";

/** Runs a tool in the editor's window that belongs to this process. Never rejects. */
export async function callWindow(
  name: string,
  input: unknown,
  signal: AbortSignal,
  options: CallerOptions = {},
): Promise<ToolAnswer> {
  const sockets: Socket[] = [];
  const closeAll = () => {
    for (const socket of sockets) socket.destroy();
  };
  const open = (path: string) => {
    signal.throwIfAborted();
    const socket = connect(path).on("error", () => socket.destroy());
    sockets.push(socket);
    return socket.setTimeout(options.idleTimeoutMs ?? IDLE_TIMEOUT_MS, () => socket.destroy(new Error(NO_RESPONSE)));
  };
  signal.addEventListener("abort", closeAll, { once: true });
  try {
    const request = JSON.stringify({ name, input });
    if (Buffer.byteLength(request) > MAX_MESSAGE_BYTES)
      throw new Error(`The input is larger than ${MAX_MESSAGE_BYTES} bytes. Shorten it.`);
    const socket = await connectToWindow(options, open);
    socket.write(`${request}\n`);
    const answer = parseMessage(await readResponse(socket, MAX_MESSAGE_BYTES));
    if (isRecord(answer) && typeof answer.text === "string") return { text: answer.text, isError: !!answer.isError };
    throw new Error("The editor's window closed, reloaded or stopped allowing agents during the call. Call again.");
  } catch (error) {
    return { text: `Error: ${signal.aborted ? "The call was canceled." : errorMessage(error)}`, isError: true };
  } finally {
    signal.removeEventListener("abort", closeAll);
    closeAll();
  }
}

async function connectToWindow(options: CallerOptions, open: (path: string) => Socket): Promise<Socket> {
  const { environment = process.env } = options;
  const wanted = environment[WINDOW_VARIABLE] || (options.directory ?? process.cwd());
  const files = await readWindowFiles(findWindowsFolder(environment));
  for (const group of await rankWindows(files, wanted)) {
    const attempts = await Promise.all(group.map(async (window) => ({ window, socket: await logIn(window, open) })));
    const live = attempts.filter(({ socket }) => socket);
    // Windows with the same id show the same workspace, and the newest is first: an old one may outlive a reload.
    if (live.some(({ window }) => window.id !== live[0]?.window.id))
      throw new Error(describeAmbiguity(live.map(({ window }) => window)));
    if (live[0]?.socket) return live[0].socket;
  }
  throw new Error(describeAbsence(wanted));
}

/** Undefined if the file is stale: nothing listens, or the listener does not know the file's secrets. */
async function logIn(window: StoredWindow, open: (path: string) => Socket): Promise<Socket | undefined> {
  const isSafe = process.platform === "win32" || (await isPrivate(dirname(window.socket)).catch(() => false));
  if (!isSafe) return undefined;
  // `connect` would take a number for a port.
  if (!isAbsolute(window.socket)) return undefined;
  const socket = open(window.socket);
  socket.write(`${window.token}\n`);
  return isSameSecret(await readResponse(socket, MAX_SECRET_BYTES), window.proof) ? socket : undefined;
}

/** Throws if the window is there but silent, or if a sandbox forbids the connection. */
async function readResponse(socket: Socket, maxBytes: number): Promise<string | undefined> {
  const line = await readLine(socket, maxBytes);
  const error: NodeJS.ErrnoException | null = socket.errored;
  if (error?.message === NO_RESPONSE) throw error;
  if (error?.code === "EPERM" || error?.code === "EACCES")
    throw new Error(
      `This process may not connect to the editor's window (${error.code}). Ask the user to run the MCP server outside the sandbox, or with --profiles FILE.`,
    );
  return line;
}

function describeAbsence(wanted: string): string {
  const allow = "run “Cluster Observer: Allow Agents…” there";
  if (!isAbsolute(wanted))
    return `The window that registered this server is closed, is reloading or allows no agents. Call again, or ask the user to open it and ${allow}.`;
  return `No editor window with the folder ${wanted} allows agents. Ask the user to open that folder in VS Code, trust it and ${allow}, or to start this server with --profiles FILE. If the window is reloading, call again.`;
}

function describeAmbiguity(windows: readonly StoredWindow[]): string {
  const list = windows.map(({ folders }) => folders.join(" + ") || "(no folder)").join("; ");
  return `Several editor windows fit equally well: ${list.slice(0, MAX_LIST_LENGTH)}. Ask the user to close all but one, or to set ${WINDOW_VARIABLE} in this server's environment to a folder that only one of them has open.`;
}
