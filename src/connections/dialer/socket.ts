import { type Socket, connect as tcp } from "node:net";
import type { Destination } from "../../core/contract/server";

/** An open socket without TLS; the caller destroys it. Ends with the signal until it is open. */
export function openSocket(
  server: Pick<Destination, "host" | "port" | "socket">,
  signal: AbortSignal,
): Promise<Socket> {
  const { host, port, socket: path } = server;
  const socket = path === undefined ? tcp({ host, port, autoSelectFamily: true }) : tcp({ path });
  return untilReady(socket, "connect", signal);
}

export function untilReady<T extends Socket>(
  socket: T,
  ready: "connect" | "secureConnect",
  signal: AbortSignal,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const fail = (error: Error) => {
      signal.removeEventListener("abort", onAbort);
      socket.destroy();
      reject(error);
    };
    const onAbort = () => fail(Object.assign(new Error("aborted"), { code: "ETIMEDOUT" }));
    // Stays for the life of the socket, so that later errors are not uncaught.
    socket.on("error", fail);
    socket.once("close", () => fail(Object.assign(new Error("closed"), { code: "ECONNRESET" })));
    socket.once(ready, () => {
      signal.removeEventListener("abort", onAbort);
      resolve(socket);
    });
    if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort, { once: true });
  });
}

/** Destroys the socket if the handshake fails or the signal is aborted before it ends. */
export async function withHandshake<T>(socket: Socket, signal: AbortSignal, handshake: () => Promise<T>): Promise<T> {
  const abort = () => socket.destroy();
  signal.addEventListener("abort", abort, { once: true });
  try {
    signal.throwIfAborted();
    return await handshake();
  } catch (error) {
    socket.destroy();
    throw error;
  } finally {
    signal.removeEventListener("abort", abort);
  }
}
