import * as http from "node:http";
import * as https from "node:https";
import { setTimeout as delay } from "node:timers/promises";
import { rootCertificates } from "node:tls";
import type { SessionContext, Values } from "../../core/contract/system";
import { withDeadline } from "../../core/deadline";
import { Failure, type FailureParts } from "../../core/failure";
import { secretOf } from "../../core/known-secrets";
import { type Message, size, text } from "../../core/text";
import { notAllowed } from "./allowed";
import { formatHostPort, textOf } from "./fields";
import { logRequest } from "./http/sent-requests";
import { checkScheme, codeOf, explainFault, requestFailure, serverWords } from "./network-failure";
import { readTls } from "./tls";
import type { WebAddress } from "./web-address";

/** A service that answers requests over HTTP. */
export interface WebService<Request extends string> {
  /** of the system, for what is not allowed */
  readonly system: string;
  /** "The schema registry at localhost:8081" */
  readonly name: Message;
  readonly address: WebAddress;
  /** all that may be sent: `GET /schemas/ids/{id}` */
  readonly requests: readonly Request[];
  /** the fields of the connection with its URL and login; without a user, the password is a bearer token */
  readonly fields: {
    readonly url: string;
    readonly user: string;
    readonly password: string;
    readonly serverName?: string;
  };
  /** the login of those who have neither a user nor a password */
  readonly guest?: { readonly user: string; readonly password: string };
  readonly accept: string;
  /** largest answer in bytes */
  readonly most: number;
  /** true: sockets stay open until `close` */
  readonly keepAlive?: boolean;
  /** Milliseconds for which a GET is retried while the service is rate-limiting or restarting. Default: no retries. */
  retryTime?(): number;
  /** The service's own explanation of an error. @param said its message */
  explain?(status: number, said: string): Partial<FailureParts> | undefined;
}

export interface RequestOptions {
  readonly query?: Readonly<Record<string, string>>;
  /** JSON */
  readonly body?: string;
  /** the path in front of that of the request, if it is not the one of the address */
  readonly prefix?: string;
}

export interface HttpAnswer {
  readonly text: string;
  /** the content type, in lower case */
  readonly type: string;
}

interface HttpResponse extends HttpAnswer {
  readonly status: number;
  readonly retryAfter?: string;
}

/** by status */
const MAX_RETRIES: Readonly<Record<number, number>> = { 408: 2, 429: 6, 502: 2, 503: 2, 504: 2 };
const FIRST_RETRY_MS = 100;

/** Sends all requests to a service: only those of its list, each logged, with answers of a limited size. */
export class HttpClient<Request extends string> {
  private readonly agent: http.Agent;
  private options: Promise<https.RequestOptions> | undefined;

  constructor(
    readonly service: WebService<Request>,
    private readonly values: Values,
    private readonly context: SessionContext,
  ) {
    const { address, keepAlive = false } = service;
    this.agent = new (address.protocol === "https:" ? https : http).Agent({ maxSockets: 4, keepAlive });
  }

  /**
   * Sends a request after filling in its placeholders, in their order. Rejects with a failure "notFound" if the service
   * does not have it.
   */
  async send(
    request: Request,
    params: readonly string[],
    signal: AbortSignal,
    options: RequestOptions = {},
  ): Promise<HttpAnswer> {
    const { service, context } = this;
    const path = this.pathOf(request, params, options);
    return withDeadline(service.name, context.timeout(), signal, async (inner) => {
      this.options ??= this.secured();
      try {
        const secured = { ...(await this.options), method: methodOf(request), path, signal: inner };
        return await this.withRetries(request, secured, options.body);
      } catch (error) {
        // Read them again next time: the user may correct a file or enter a password.
        this.options = undefined;
        throw this.failureOf(error);
      }
    });
  }

  async json(
    request: Request,
    params: readonly string[],
    signal: AbortSignal,
    options: RequestOptions = {},
  ): Promise<unknown> {
    const answer = await this.send(request, params, signal, options);
    try {
      return JSON.parse(answer.text);
    } catch {
      throw this.unexpected(answer.text);
    }
  }

  /** A name that a server would take for a part of the path (`..`), or for another one, is refused. */
  private pathOf(request: Request, params: readonly string[], { query = {}, prefix }: RequestOptions): string {
    const { system, requests, address } = this.service;
    const isWhole = params.every((param) => param.isWellFormed() && !/^\.{0,2}$/.test(param));
    if (!requests.includes(request) || !isWhole) throw notAllowed(system, request);
    let index = 0;
    const path = request
      .slice(methodOf(request).length + 1)
      .replace(/\{\w+\}/g, () => encodeURIComponent(params[index++] ?? ""));
    const search = Object.entries(query).map(([name, value]) => `${name}=${encodeURIComponent(value.toWellFormed())}`);
    return `${prefix ?? address.prefix}${path}${search.length ? `?${search.join("&")}` : ""}`;
  }

  /** Reads the certificates and the login. */
  private async secured(): Promise<https.RequestOptions> {
    const { values, context } = this;
    const { address, fields, accept, guest } = this.service;
    const { ca, ...tls } = address.protocol === "https:" ? await readTls(values) : {};
    const user = textOf(values[fields.user]);
    const password = await secretOf(context, fields.password);
    const bearer = password ? `Bearer ${password}` : guest && basic(guest.user, guest.password);
    const login = user === undefined ? bearer : basic(user, password);
    const headers = { accept, ...(login ? { authorization: login } : {}) };
    return { ...tls, ...(ca ? { ca: [...rootCertificates, ca.toString()] } : {}), headers };
  }

  private async withRetries(request: Request, options: https.RequestOptions, body?: string): Promise<HttpAnswer> {
    const until = performance.now() + (options.method === "GET" ? (this.service.retryTime?.() ?? 0) : 0);
    for (let retries = 0; ; retries++) {
      const { status, retryAfter, ...answer } = await this.exchange(request, options, body);
      if (status >= 200 && status <= 299) return answer;
      const wait = Math.max(FIRST_RETRY_MS * 2 ** retries, requestedDelay(retryAfter));
      if (retries >= (MAX_RETRIES[status] ?? 0) || performance.now() + wait > until)
        throw this.refusal(status, messageIn(answer.text));
      await delay(wait, undefined, { signal: options.signal });
    }
  }

  /** The server may have closed a socket that was kept open: then a request that only reads is sent once more. */
  private async exchange(operation: Request, options: https.RequestOptions, body?: string): Promise<HttpResponse> {
    // Changes are sent only once, on a new socket.
    if (options.method !== "GET") return this.read(await this.open(operation, { ...options, agent: false }, body).head);
    const { request, head } = this.open(operation, { ...options, agent: this.agent });
    try {
      return await this.read(await head);
    } catch (error) {
      const isStale = request.reusedSocket && /^(ECONNRESET|EPIPE)$/.test(codeOf(error));
      if (!isStale || options.signal?.aborted) throw error;
      return this.read(await this.open(operation, { ...options, agent: false }).head);
    }
  }

  private open(operation: Request, options: https.RequestOptions, body?: string) {
    const { host, port, protocol } = this.service.address;
    const type = body === undefined ? {} : { "content-type": "application/json" };
    const headers = { ...options.headers, ...type };
    const request = (protocol === "https:" ? https : http).request({ ...options, headers, host, port });
    const { sent } = this.context;
    if (sent) logRequest(request, sent, formatHostPort(this.service.address), operation);
    const head = new Promise<http.IncomingMessage>((resolve, reject) => {
      request.once("response", resolve).on("error", reject).end(body);
    });
    return { request, head };
  }

  private async read(message: http.IncomingMessage): Promise<HttpResponse> {
    const { most, name } = this.service;
    const chunks: Buffer[] = [];
    let length = 0;
    for await (const chunk of message as AsyncIterable<Buffer>) {
      length += chunk.length;
      // Leaving the loop closes the socket.
      if (length > most)
        throw new Failure({ code: "tooLarge", what: text("{0} sent more than {1}.", name, size(most)) });
      chunks.push(chunk);
    }
    const answer = Buffer.concat(chunks).toString();
    const { statusCode: status = 0, headers } = message;
    return {
      status,
      retryAfter: headers["retry-after"],
      text: answer,
      type: (headers["content-type"] ?? "").toLowerCase(),
    };
  }

  /** An error without an answer. Node says “socket hang up” if not even the beginning of one came. */
  private failureOf(error: unknown): Failure {
    const { name, fields } = this.service;
    const dialled = { server: name, fields: { host: fields.url, ca: "ca", serverName: fields.serverName } };
    const isUnanswered = error instanceof Error && error.message === "socket hang up";
    const { what } = explainFault("unanswered", dialled);
    return requestFailure(error, dialled, isUnanswered ? { closed: { what, fix: checkScheme(dialled.fields) } } : {});
  }

  private refusal(status: number, said: string): Failure {
    const why = serverWords(`HTTP ${status} ${said}`.trim());
    return new Failure({ ...this.meaningOf(status), why, ...this.service.explain?.(status, said) });
  }

  private meaningOf(status: number): FailureParts {
    const { name, fields } = this.service;
    if (status === 401)
      return {
        code: "authentication",
        what: text("{0} rejected the login.", name),
        fix: text("Correct “{0}” and “{1}” in the profile.", fields.user, fields.password),
      };
    if (status === 403)
      return {
        code: "denied",
        what: text("{0} denied access to your user.", name),
        fix: text("Ask for this permission, or use another user in the profile."),
      };
    if (status === 429)
      return { code: "unavailable", what: text("{0} is rate-limiting requests.", name), fix: text("Try again later.") };
    const { what, fix } = this.unexpected("");
    const code =
      status === 404
        ? "notFound"
        : status >= 500 || status === 408
          ? "unavailable"
          : status >= 400
            ? "unsupported"
            : "protocol";
    return { code, what, fix };
  }

  /** The answer is not one of this service. */
  unexpected(answer: string): Failure {
    const { name, fields } = this.service;
    return new Failure({
      code: "protocol",
      what: text("{0} sent an unexpected response.", name),
      why: serverWords(answer),
      fix: text("Check the address in the field “{0}”.", fields.url),
    });
  }

  close(): void {
    this.agent.destroy();
  }
}

/** In milliseconds. Retry-After is a number of seconds or a date. */
const requestedDelay = (header = ""): number =>
  (/^[\d.]+$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - Date.now()) || 0;

const methodOf = (request: string): string => request.slice(0, request.indexOf(" "));

const basic = (user: string, password = ""): string => `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}`;

/** The server's own words for an error. */
function messageIn(answer: string): string {
  try {
    const { message, reason, error }: Readonly<Record<string, unknown>> = JSON.parse(answer) ?? {};
    return String(message ?? reason ?? error ?? "");
  } catch {
    return "";
  }
}
