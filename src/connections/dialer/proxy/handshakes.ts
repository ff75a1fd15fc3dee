import { ClientRequest, type IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { SocksClient } from "socks";
import type { ProxyAddress } from "../../../systems/kit/connection/route-fields";
import { formatHostPort, type HostPort } from "../../../systems/kit/fields";

/** Its errors hold the password in a property: keep only their message. */
export async function socksConnect(
  socket: Socket,
  { host, port }: HostPort,
  { protocol, user, password }: Pick<ProxyAddress, "protocol" | "user" | "password">,
  timeout: number,
): Promise<void> {
  await SocksClient.createConnection({
    command: "connect",
    destination: { host, port },
    existing_socket: socket,
    // The library validates the address, but does not use it with an existing socket.
    proxy: { type: protocol === "socks4" ? 4 : 5, host: "unused", port: 1, userId: user, password },
    timeout,
  });
  // The library resumes the socket in the next turn, which would lose the greeting of a server that speaks first.
  const early: Buffer[] = [];
  const keep = (chunk: Buffer) => early.push(chunk);
  socket.on("data", keep);
  await nextTurn();
  // As on a new socket, and unlike after `pause`, data flows as soon as there is a listener.
  Object.assign(socket.off("data", keep), { readableFlowing: null });
  if (socket.destroyed || socket.readableEnded) throw new Error("Socket closed");
  if (early.length) socket.unshift(Buffer.concat(early));
}

/** Sends CONNECT. After a 2xx response, the socket leads to the destination. */
export function httpConnect(socket: Socket, destination: HostPort, authorization?: string): Promise<IncomingMessage> {
  const path = formatHostPort(destination);
  const headers = {
    Host: path,
    Connection: "keep-alive",
    ...(authorization && { "Proxy-Authorization": authorization }),
  };
  return new Promise((resolve, reject) => {
    // Not `http.request`, which VS Code patches to choose a socket itself.
    new ClientRequest({ method: "CONNECT", path, headers, createConnection: () => socket })
      .on("error", reject)
      .on("connect", (response, _socket, early) => {
        if (early.length) socket.unshift(early);
        resolve(response);
      })
      .end();
  });
}
