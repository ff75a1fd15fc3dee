import { once } from "node:events";
import { createServer, type IncomingMessage, type RequestListener, type Server } from "node:http";
import { createServer as createSecureServer, type ServerOptions } from "node:https";
import type { AddressInfo, Socket } from "node:net";

/** Returns a function that starts a recording web server. All of them stop after each test of the calling suite. */
export function webServers() {
  const running: Server[] = [];
  afterEach(() => {
    for (const server of running.splice(0)) server.close().closeAllConnections();
  });
  return async (respond: RequestListener, tls?: ServerOptions, host = "127.0.0.1") => {
    const requests: IncomingMessage[] = [];
    const sockets: Socket[] = [];
    const server: Server = tls ? createSecureServer(tls) : createServer();
    server.keepAliveTimeout = 0;
    server.on("connection", (socket) => sockets.push(socket));
    server.on("request", (request) => requests.push(request)).on("request", respond);
    running.push(server);
    await once(server.listen(0, host), "listening");
    const { port } = server.address() as AddressInfo;
    const hostPort = `${host}:${port}`;
    return { host, port, hostPort, url: `${tls ? "https" : "http"}://${hostPort}`, requests, sockets };
  };
}

export const basic = (login: string): string => `Basic ${Buffer.from(login).toString("base64")}`;
