import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/** Sits in front of a real server and cuts all connections at a chosen request or response. */
export class CutProxy {
  port = 0;
  /** true from the cut until `restore` */
  isCut = false;
  /** Sees each chunk before it is passed on. If it returns a promise, all traffic waits for that. */
  onChunk: ((chunk: Buffer, isRequest: boolean) => Promise<void> | undefined) | undefined;
  private held: Promise<void> | undefined;
  private stepsLeft = Number.POSITIVE_INFINITY;
  private staysDown = true;
  private readonly sockets = new Set<Socket>();
  private readonly server = createServer({ noDelay: true }, (client) => this.serve(client));

  constructor(private readonly targetPort: number) {}

  async start(port = 0): Promise<this> {
    await once(this.server.listen(port, "127.0.0.1"), "listening");
    this.port = (this.server.address() as AddressInfo).port;
    return this;
  }

  /**
   * Runs `trial` with a cut at the first step, then at the second, until it gets through. A step is a change of
   * direction on a connection, so that each request and each response is lost once.
   * @param trial sets up its data, calls `arm`, applies the edit, and checks the server without the proxy
   * @param staysDown false: new connections work at once, which shows what a retry does
   */
  async atEachStep(trial: (arm: () => void, step: number) => Promise<void>, { staysDown = true } = {}): Promise<void> {
    this.staysDown = staysDown;
    for (let step = 0; ; step++) {
      try {
        await trial(() => {
          this.stepsLeft = step;
        }, step);
        if (this.stepsLeft >= 0) return assert.ok(step >= 2, "The edit did not go through the proxy.");
      } finally {
        this.stepsLeft = Number.POSITIVE_INFINITY;
        this.restore();
      }
    }
  }

  /** Cuts all connections after this number of further steps, as `atEachStep` counts them. */
  cutAt(step: number): void {
    this.stepsLeft = step;
  }

  restore(): void {
    this.isCut = false;
  }

  async stop(): Promise<void> {
    this.cut();
    await once(this.server.close(), "close");
  }

  /** Cuts all connections now. */
  cut(): void {
    this.isCut = true;
    for (const socket of this.sockets) socket.destroy();
  }

  private serve(client: Socket): void {
    if (this.isCut && this.staysDown) return void client.destroy();
    const server = connect({ port: this.targetPort, host: "127.0.0.1", noDelay: true });
    let sender: Socket | undefined;
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      this.sockets.add(from);
      from.on("error", () => {});
      from.on("close", () => {
        this.sockets.delete(from);
        to.end();
      });
      from.on("data", (chunk) => {
        if (sender !== from && this.stepsLeft-- === 0) return this.cut();
        sender = from;
        this.held ??= this.onChunk?.(chunk, from === client)?.finally(() => {
          this.held = undefined;
        });
        if (this.held) void this.held.then(() => to.write(chunk));
        else to.write(chunk);
      });
    }
  }
}
