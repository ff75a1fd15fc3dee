import { createServer, type Server } from "node:net";

/**
 * Below the ephemeral ports, which outgoing connections take. The cluster bus of Redis listens 10,000 ports higher,
 * between the two ranges.
 */
const FIRST_PORT = 10_000;
const BLOCK_SIZE = 50;
const BLOCKS = 200;

/**
 * Yields ports that no other process of this project is given. A port can stay unbound for minutes, while its server is
 * downloaded or stopped, so finding it free is not enough. A process owns a block of ports by listening on the first one,
 * which the system releases when the process ends.
 */
export async function* ownedPorts(firstBlock = Math.floor(Math.random() * BLOCKS)): AsyncGenerator<number, void> {
  for (let tried = 0; tried < BLOCKS; tried++) {
    const first = FIRST_PORT + ((firstBlock + tried) % BLOCKS) * BLOCK_SIZE;
    const claim = await tryListen(first);
    if (!claim) continue;
    claim.unref();
    for (let port = first + 1; port < first + BLOCK_SIZE; port++) if (await isFree(port)) yield port;
  }
}

/** Servers that an ended process has started, or other programs, may use ports of a block. */
async function isFree(port: number): Promise<boolean> {
  const server = await tryListen(port);
  if (server) await new Promise((resolve) => server.close(resolve));
  return server !== undefined;
}

function tryListen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once("error", () => resolve(undefined));
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
}
