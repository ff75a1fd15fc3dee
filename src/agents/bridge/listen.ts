// The window's end of the bridge.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { connect, createServer, type Server, type Socket } from "node:net";
import { hostname } from "node:os";
import { join } from "node:path";
import type { StoredWindow } from "../../connections/stored";
import { isRecord } from "../../core/collections/is-record";
import {
  IDLE_TIMEOUT_MS,
  isSameSecret,
  MAX_MESSAGE_BYTES,
  MAX_SECRET_BYTES,
  parseMessage,
  readLine,
  type ToolAnswer,
} from "./protocol";
import { assertPrivateFolder, readWindowFiles } from "./window-files";

export interface ListenOptions extends Pick<StoredWindow, "id" | "folders"> {
  /** where the window's file is written */
  readonly windowsFolder: string;
  call(name: string, input: unknown, signal: AbortSignal): Promise<ToolAnswer>;
}

export interface Listener {
  /** Cancels all calls and deletes the files. Synchronous, because the extension host may end right afterwards. */
  close(): void;
}

/** The limit of macOS; Linux allows 107. Node would cut a longer path, and so listen in another folder. */
const MAX_SOCKET_PATH_BYTES = 103;
const MAX_CONNECTIONS = 256;
const HEARTBEAT_MS = IDLE_TIMEOUT_MS / 6;

/** Listens on a new socket or pipe, with a new token, and announces both in a file. */
export async function listen(options: ListenOptions): Promise<Listener> {
  const { windowsFolder, id, folders } = options;
  await mkdir(windowsFolder, { recursive: true, mode: 0o700 });
  await assertPrivateFolder(windowsFolder);
  await removeStaleFiles(windowsFolder);

  const name = randomBytes(8).toString("hex");
  const file = join(windowsFolder, `${name}.json`);
  const secrets = { token: randomBytes(32).toString("hex"), proof: randomBytes(32).toString("hex") };
  const created = [file, `${file}.new`];
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => socket.destroy()).on("close", () => sockets.delete(socket));
    serve(socket, secrets, options).catch(() => socket.destroy());
  });
  server.maxConnections = MAX_CONNECTIONS;
  // A connection that cannot be accepted fails for its client; it must not end the extension host.
  server.on("error", () => {});
  const close = () => {
    server.close();
    for (const socket of sockets) socket.destroy();
    for (const path of created) rmSync(path, { recursive: true, force: true });
  };
  try {
    const socket = await bind(server, windowsFolder, name, created);
    const stored: StoredWindow = { id, folders, host: hostname(), since: Date.now(), socket, ...secrets };
    await writeFile(`${file}.new`, JSON.stringify(stored), { mode: 0o600, flag: "wx" });
    await rename(`${file}.new`, file);
  } catch (error) {
    close();
    throw error;
  }
  return { close };
}

/** Returns the path of the socket. @param created gets what must be deleted afterwards */
async function bind(server: Server, folder: string, name: string, created: string[]): Promise<string> {
  const listenAt = async (path: string) => {
    await once(server.listen(path), "listening");
    return path;
  };
  if (process.platform === "win32") return listenAt(`\\\\.\\pipe\\cluster-observer-${name}`);
  const beside = join(folder, `${name}.sock`);
  // Some network file systems have no sockets.
  if (Buffer.byteLength(beside) <= MAX_SOCKET_PATH_BYTES && (await listenAt(beside).catch(() => false))) return beside;
  // Not `tmpdir()`, which can be long too. `mkdtemp` creates a new folder with mode 0700.
  const short = await mkdtemp("/tmp/cluster-observer-");
  created.push(short);
  return listenAt(join(short, `${name}.sock`));
}

async function serve(
  socket: Socket,
  { token, proof }: Pick<StoredWindow, "token" | "proof">,
  options: ListenOptions,
): Promise<void> {
  const controller = new AbortController();
  // Not an idle timeout, which a peer could extend byte by byte. A client may wait that long for another window.
  const deadline = setTimeout(() => socket.destroy(), 2 * IDLE_TIMEOUT_MS);
  socket.on("close", () => {
    clearTimeout(deadline);
    controller.abort();
  });
  if (!isSameSecret(await readLine(socket, MAX_SECRET_BYTES), token)) return void socket.destroy();
  socket.write(`${proof}\n`);
  const request = parseMessage(await readLine(socket, MAX_MESSAGE_BYTES));
  if (!isRecord(request) || typeof request.name !== "string") return void socket.destroy();
  clearTimeout(deadline);
  const heartbeat = setInterval(() => socket.write(" "), HEARTBEAT_MS);
  try {
    const answer = await options.call(request.name, request.input, controller.signal);
    socket.end(`${JSON.stringify(answer)}\n`);
  } finally {
    clearInterval(heartbeat);
  }
}

/** Deletes what crashed windows have left. Those of other machines that share the home cannot be checked from here. */
async function removeStaleFiles(folder: string): Promise<void> {
  for (const { host, socket, path } of await readWindowFiles(folder)) {
    if (host !== hostname() || !(await isAbandoned(socket))) continue;
    await Promise.all([path, path.replace(/json$/, "sock")].map((stale) => rm(stale, { force: true })));
  }
}

async function isAbandoned(path: string): Promise<boolean> {
  const socket = connect({ path });
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(1_000) });
    return false;
  } catch (error) {
    return isRecord(error) && (error.code === "ENOENT" || error.code === "ECONNREFUSED");
  } finally {
    socket.destroy();
  }
}
