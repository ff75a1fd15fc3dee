// An engine without containers of its own, for tests without root and for faults that a real engine cannot be made to show.
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ContainerEngine, type EngineHost } from "../../../src/connections/containers/engine";
import type { EngineAddress } from "../../../src/connections/containers/find-engine";
import { TIMEOUT_MS } from "../eventually";
import { IS_WINDOWS } from "../platform";
import {
  type ContainerSpec,
  ENGINE_FORMS,
  type EngineForm,
  formatEvent,
  formatInspection,
  formatSummary,
  idOf,
} from "./engine-forms";

export const sendJson = (response: ServerResponse, status: number, body: unknown): void =>
  void response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));

export class FakeEngine {
  containers: readonly ContainerSpec[] = [];
  /** Each request so far, such as `GET /v1.52/containers/json`, without its query. */
  readonly requests: string[] = [];
  /** The responses that take the place of the usual ones, by the path without its version. */
  readonly faults = new Map<string, (response: ServerResponse) => void>();
  /** The open responses to `GET /events`. */
  readonly streams = new Set<ServerResponse>();
  readonly sockets = new Set<Socket>();
  private readonly name = `engine-${randomUUID().slice(0, 13)}`;
  readonly path = IS_WINDOWS ? `\\\\.\\pipe\\${this.name}` : join(tmpdir(), `${this.name}.sock`);
  readonly address: EngineAddress = { host: "localhost", port: 0, socket: this.path };
  readonly server = createServer((request, response) => this.respond(request, response));

  constructor(private readonly form: EngineForm = "Docker 29") {
    this.server.on("connection", (socket) => {
      this.sockets.add(socket);
      socket.once("close", () => this.sockets.delete(socket));
    });
  }

  async start(): Promise<this> {
    await once(this.server.listen(this.path), "listening");
    return this;
  }

  async stop(): Promise<void> {
    const closed = new Promise((resolve) => this.server.close(resolve));
    for (const socket of this.sockets) socket.destroy();
    await closed;
  }

  /** The product's view of this engine. With `DOCKER_HOST`, it tries no other socket. */
  connect(host: Partial<Omit<EngineHost, "environment">> = {}): ContainerEngine {
    const environment = { DOCKER_HOST: `${IS_WINDOWS ? "npipe" : "unix"}://${this.path}` };
    return new ContainerEngine({ isEnabled: () => true, timeout: () => TIMEOUT_MS, ...host, environment });
  }

  count(path: string): number {
    return this.requests.filter((request) => request.endsWith(path)).length;
  }

  /** Sends events in one piece. */
  emit(container: ContainerSpec, ...actions: readonly string[]): void {
    const lines = actions.map((action) => `${JSON.stringify(formatEvent(container, action, this.form))}\n`);
    for (const stream of this.streams) stream.write(lines.join(""));
  }

  private respond(request: IncomingMessage, response: ServerResponse): void {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://localhost");
    this.requests.push(`${request.method} ${pathname}`);
    const { version, minVersion, libpod } = ENGINE_FORMS[this.form];
    const [, asked = version, path = ""] = /^(?:\/v([\d.]+))?(.*)$/.exec(pathname) ?? [];
    response.setHeader("Api-Version", version);
    if (libpod) response.setHeader("Libpod-Api-Version", libpod);
    const fault = this.faults.get(path);
    if (fault) fault(response);
    else if (asked < minVersion || (asked > version && this.form !== "Podman 4"))
      sendJson(response, 400, { message: `version ${asked} is refused` });
    else if (path === "/_ping") response.end("OK");
    else if (path === "/containers/json") sendJson(response, 200, this.list(searchParams));
    else if (path === "/events") this.openStream(response);
    else {
      const container = this.containers.find((one) => path === `/containers/${idOf(one)}/json`);
      if (container) sendJson(response, 200, formatInspection(container, this.form));
      else sendJson(response, 404, { message: "not found" });
    }
  }

  private list(query: URLSearchParams): readonly object[] {
    const { id }: { id?: readonly string[] } = JSON.parse(query.get("filters") ?? "{}");
    return this.containers
      .filter((one) => (query.get("all") === "1" || one.state !== "exited") && (!id || id.includes(idOf(one))))
      .map((one) => formatSummary(one, this.form));
  }

  private openStream(response: ServerResponse): void {
    this.streams.add(response);
    response.once("close", () => this.streams.delete(response));
    // Podman may hold back the headers until the first event.
    if (this.form !== "Podman 4") response.flushHeaders();
  }
}
