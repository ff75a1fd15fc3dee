import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";

/** A server that speaks first and then echoes, under a name that only the far side of a route resolves. */
export async function startFarServer(greeting = "hello ") {
  let accepted = 0;
  const server = createServer((socket) => {
    accepted++;
    socket.on("error", () => {}).write(greeting);
    socket.pipe(socket);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  return { host: "db.corp.test", port, accepted: () => accepted, stop: () => void server.close() };
}

export type FarServer = Awaited<ReturnType<typeof startFarServer>>;

/** Resolves to "hello world" if no byte is lost. */
export function exchange(socket: Socket): Promise<string> {
  return new Promise((resolve) => {
    let received = "";
    socket.on("close", () => resolve(received));
    socket.on("data", (chunk) => {
      received += chunk;
      if (received.endsWith("world")) socket.destroy();
    });
    socket.write("world");
  });
}
