import { once } from "node:events";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { REPOSITORY } from "../../dev/workbench/install";
import { eventually, TIMEOUT_MS } from "../support/eventually";

/** What driver-main.cjs does on request. */
type Request =
  | [name: "activate" | "deactivate" | "clearState" | "closeEditors"]
  | [name: "execute", command: string, ...args: unknown[]]
  | [name: "configure", target: "Global" | "Workspace", key: string, value?: unknown];

const EXTENSION_PARTS = ["dist", "media", "l10n", "package.nls.json"];
const MAIN = "driver-main.cjs";

/** A copy of the built extension whose entry point is driver-main.cjs, and the connection to it. */
export class Driver {
  /** the folder of the copy */
  readonly extension: string;
  private readonly server: Server;
  private socket: Socket | undefined;

  /** @param scratch an existing folder with a short path */
  constructor(scratch: string) {
    this.extension = join(scratch, "extension");
    const socket = join(scratch, "driver.sock");
    // Not links: VS Code tells by the real path of a module to which extension it belongs.
    const options = { recursive: true, filter: (path: string) => !path.endsWith(".map") };
    for (const part of EXTENSION_PARTS) cpSync(join(REPOSITORY, part), join(this.extension, part), options);
    cpSync(join(__dirname, MAIN), join(this.extension, MAIN));
    const manifest = JSON.parse(readFileSync(join(REPOSITORY, "package.json"), "utf8")) as { main: string };
    const changed = { ...manifest, main: MAIN, driver: { main: manifest.main, socket } };
    writeFileSync(join(this.extension, "package.json"), JSON.stringify(changed));
    this.server = createServer((connected) => {
      this.disconnect();
      this.socket = connected.on("error", () => connected.destroy());
    }).listen(socket);
  }

  /** Waits until the extension host has activated the extension. */
  async connected(): Promise<Socket> {
    await eventually("the extension to be activated", () => this.socket !== undefined);
    if (!this.socket) throw new Error("unreachable");
    return this.socket;
  }

  /** Sends a request and waits for its response. One at a time. */
  async send(...request: Request): Promise<void> {
    const socket = await this.connected();
    const lines = createInterface(socket);
    try {
      socket.write(`${JSON.stringify(request)}\n`);
      const [line] = (await once(lines, "line", { signal: AbortSignal.timeout(TIMEOUT_MS) })) as [string];
      const { error } = JSON.parse(line) as { error?: string };
      if (error) throw new Error(error);
    } catch (cause) {
      throw new Error(`The driver failed at ${request.slice(0, 3).join(" ")}: ${cause}`, { cause });
    } finally {
      lines.close();
    }
  }

  /** Drops the connection to an extension host that is about to end. */
  disconnect(): void {
    this.socket?.destroy();
    this.socket = undefined;
  }

  close(): void {
    this.disconnect();
    this.server.close();
  }
}
