import { stat } from "node:fs/promises";
import { ClientRequest, type IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { isRecord } from "../../core/collections/is-record";
import { Failure, type FailureCode, isFailure } from "../../core/failure";
import { advise, type Text, text, verbatim } from "../../core/text";
import { serverWords, systemWords } from "../../systems/kit/network-failure";
import { openSocket } from "../dialer/socket";
import { ENGINE_REQUESTS, type EngineRequestName, isEngineId } from "./allowed";
import { EngineClock } from "./engine-clock";
import { ENGINE_FACTS, type EngineMaker } from "./engine-facts";
import type { EngineAddress } from "./find-engine";

export const ENGINE = text("The container engine");

/** A list of a thousand containers has about 2 MB. */
const MAX_RESPONSE_BYTES = 32 * 1024 * 1024;

const STATUS_CODES: Readonly<Record<number, FailureCode>> = {
  401: "denied",
  403: "denied",
  404: "notFound",
  501: "unsupported",
};

export interface EngineRequest {
  readonly name: EngineRequestName;
  readonly id?: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: object;
}

/** Speaks the HTTP API that Docker and Podman share. The caller's signal has the deadline. */
export class EngineClient {
  private constructor(
    private readonly address: EngineAddress,
    /** The engine's own version, such as `/v1.41`. Docker refuses old ones, and has deprecated paths without one. */
    private readonly prefix = "",
    /** It is undefined until the engine has responded. */
    private readonly knownMaker?: EngineMaker,
    readonly clock = new EngineClock(),
  ) {}

  get maker(): EngineMaker {
    return this.knownMaker ?? "Docker";
  }

  /**
   * Rejects with a `Failure` unless an engine responds at the address.
   * @param clock The clock of the last connection, which is kept while it is right.
   */
  static async connect(address: EngineAddress, signal: AbortSignal, clock = new EngineClock()): Promise<EngineClient> {
    const sentAt = Date.now();
    const response = await new EngineClient(address).open({ name: "ping" }, signal);
    response.destroy();
    const version = String(response.headers["api-version"]);
    if (!/^\d+\.\d+$/.test(version)) throw engineFailure("protocol", text("It names no version of its API."));
    const maker = response.headers["libpod-api-version"] ? "Podman" : "Docker";
    return new EngineClient(address, `/v${version}`, maker, clock.adjust(response.headers.date, sentAt, Date.now()));
  }

  /** The socket of a rootless Podman, or of one in a virtual machine, belongs to its user. */
  async isRootPodman(): Promise<boolean> {
    const { socket } = this.address;
    if (ENGINE_FACTS[this.maker].bridgeNames !== "number" || !socket) return false;
    return (await stat(socket).catch(() => undefined))?.uid === 0;
  }

  async readJson(request: EngineRequest, signal: AbortSignal): Promise<unknown> {
    return readBody(await this.open(request, signal), this.knownMaker);
  }

  /** Resolves with a successful response, whose body ends with the signal. */
  async open(request: EngineRequest, signal: AbortSignal): Promise<IncomingMessage> {
    return (await this.send(request, {}, signal)).response;
  }

  /** Resolves with the two-way stream that follows the response. The signal applies until then. */
  async upgrade(request: EngineRequest, signal: AbortSignal): Promise<Socket> {
    const { response, socket } = await this.send(request, { connection: "Upgrade", upgrade: "tcp" }, signal);
    if (socket) return socket;
    response.destroy();
    throw engineFailure("protocol", text("It does not open a stream to the program."), this.knownMaker);
  }

  private async send(
    request: EngineRequest,
    headers: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<Exchange> {
    const path = this.formatPath(request);
    const { method } = ENGINE_REQUESTS[request.name];
    const body = request.body && JSON.stringify(request.body);
    const content = body && { "content-type": "application/json", "content-length": Buffer.byteLength(body) };
    let exchange: Exchange;
    try {
      const socket = await openSocket(this.address, signal);
      const options = { method, path, headers: { host: "localhost", ...content, ...headers } };
      // VS Code patches `http.request` to use its proxy, but leaves the constructor alone.
      exchange = await awaitResponse(
        new ClientRequest({ ...options, createConnection: () => socket }).end(body),
        signal,
      );
    } catch (error) {
      throw engineFailure("closed", systemWords(error), this.knownMaker);
    }
    const status = exchange.response.statusCode ?? 0;
    if (status < 300) return exchange;
    const answer = await readBody(exchange.response).catch(() => undefined);
    const words = isRecord(answer) && typeof answer.message === "string" ? answer.message : `HTTP ${status}`;
    throw engineFailure(STATUS_CODES[status] ?? "unavailable", serverWords(words), this.knownMaker);
  }

  private formatPath({ name, id, query }: EngineRequest): string {
    const { path } = ENGINE_REQUESTS[name];
    if (path.includes("ID") && !isEngineId(id))
      throw engineFailure("protocol", text("It has sent an invalid ID."), this.knownMaker);
    return `${this.prefix}${path.replace("ID", id ?? "")}${query ? `?${new URLSearchParams(query)}` : ""}`;
  }
}

interface Exchange {
  readonly response: IncomingMessage;
  /** The stream that follows an upgrade. */
  readonly socket?: Socket;
}

function awaitResponse(request: ClientRequest, signal: AbortSignal): Promise<Exchange> {
  return new Promise((resolve, reject) => {
    const abort = () => request.destroy();
    signal.addEventListener("abort", abort, { once: true });
    request.on("error", reject).once("close", () => signal.removeEventListener("abort", abort));
    request.once("response", (response) => resolve({ response: response.on("error", () => {}) }));
    request.once("upgrade", (response, socket, head) => {
      if (head.length) socket.unshift(head);
      resolve({ response, socket });
    });
    if (signal.aborted) abort();
  });
}

async function readBody(response: IncomingMessage, maker?: EngineMaker): Promise<unknown> {
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    for await (const chunk of response as AsyncIterable<Buffer>) {
      size += chunk.length;
      if (size > MAX_RESPONSE_BYTES) throw engineFailure("unavailable", text("Its response is too large."), maker);
      chunks.push(chunk);
    }
    return JSON.parse(Buffer.concat(chunks).toString());
  } catch (error) {
    if (isFailure(error)) throw error;
    // The parser's message would quote the response, which has the containers' secrets.
    throw engineFailure("unavailable", text("Its response is incomplete, or is not JSON."), maker);
  }
}

export function engineFailure(code: FailureCode, why: Text, maker?: EngineMaker): Failure {
  const setting = verbatim("clusterObserver.containers.enabled");
  const fix = maker
    ? advise(text("Check {1}, or turn off the setting {0}.", setting, maker), {
        outside: "Check {1}, or set {0} to false in the file that --profiles names.",
      })
    : advise(text("Check Docker or Podman, or turn off the setting {0}.", setting), {
        outside: "Check Docker or Podman, or set {0} to false in the file that --profiles names.",
      });
  return new Failure({ code, what: text("The container engine cannot be asked."), why, fix });
}
