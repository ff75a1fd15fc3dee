import { setTimeout as delay } from "node:timers/promises";
import type { Server } from "../../../core/contract/server";
import type { SessionContext, Values } from "../../../core/contract/system";
import { withDeadline } from "../../../core/deadline";
import { Failure, type FailureParts } from "../../../core/failure";
import { type Message, text } from "../../../core/text";
import { notAllowed } from "../allowed";
import { fieldList, fieldText } from "../fields";
import { checkScheme, explainFault, requestFailure, serverWords } from "../network-failure";
import type { WebAddress } from "../web-address";
import { readBody } from "./body";
import { buildAuthorization, CachedSecret } from "./login";
import { type HttpRequest, HttpTransport } from "./transport";

/** A service that answers requests over HTTP. */
export interface WebService<Request extends string> {
  /** of the system, for what is not allowed */
  readonly system: string;
  /** "The schema registry at localhost:8081" */
  readonly name: Message;
  readonly address: WebAddress;
  /** where the address is dialed */
  readonly server: Server;
  /** all that may be sent: `GET /schemas/ids/{id}` */
  readonly requests: readonly Request[];
  /** the fields of the connection with its URL and login; without a user, the password is a bearer token */
  readonly fields: {
    readonly url: string;
    readonly user: string;
    readonly password: string;
  };
  /** the login of those who have neither a user nor a password */
  readonly guest?: { readonly user: string; readonly password: string };
  readonly accept: string;
  /** largest answer in bytes */
  readonly maxBytes: number;
  /** true: sockets stay open until `close` */
  readonly keepAlive?: boolean;
  /** How a GET is retried. Default: not at all. */
  readonly retries?: {
    readonly maxByStatus: Readonly<Record<number, number>>;
    /** milliseconds for all of them */
    time(): number;
  };
  /** The service's own explanation of an error. @param message its message */
  explain?(status: number, message: string): Partial<FailureParts> | undefined;
}

export interface RequestOptions {
  readonly query?: Readonly<Record<string, string>>;
  /** JSON */
  readonly body?: string;
  /** the path in front of that of the request, if it is not the one of the address */
  readonly prefix?: string;
}

export interface ResponseBody {
  readonly bytes: Buffer;
  /** the body as UTF-8, decoded on each access */
  readonly text: string;
  /** the content type, in lower case */
  readonly type: string;
}

interface HttpResponse extends ResponseBody {
  readonly status: number;
  readonly retryAfter?: string;
}

type PreparedRequest = Pick<HttpRequest, "operation" | "method" | "target" | "body">;

const FIRST_RETRY_MS = 100;

/** Sends all requests to a service: only those of its list, each logged, with answers of a limited size. */
export class HttpClient<Request extends string> {
  private readonly transport: HttpTransport;

  constructor(
    readonly service: WebService<Request>,
    private readonly values: Values,
    private readonly context: SessionContext,
    private readonly password = new CachedSecret(context, service.fields.password),
  ) {
    this.transport = new HttpTransport(context, { keepAlive: service.keepAlive ?? false });
  }

  /** A client with the same login that may send other requests. The caller closes it. */
  allowing(requests: readonly Request[]): HttpClient<Request> {
    return new HttpClient({ ...this.service, requests }, this.values, this.context, this.password);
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
  ): Promise<ResponseBody> {
    const { service, context } = this;
    const target = this.buildPath(request, params, options);
    const prepared = { operation: request, method: parseMethod(request), target, body: options.body };
    return withDeadline(service.name, context.timeout(), signal, async (inner) => {
      try {
        return await this.withRetries(prepared, inner);
      } catch (error) {
        throw this.toFailure(error);
      }
    });
  }

  async json(
    request: Request,
    params: readonly string[],
    signal: AbortSignal,
    options: RequestOptions = {},
  ): Promise<unknown> {
    const response = await this.send(request, params, signal, options);
    try {
      return JSON.parse(response.text);
    } catch {
      throw this.unexpected(response.text);
    }
  }

  /** A name that a server would take for a part of the path (`..`), or for another one, is refused. */
  private buildPath(request: Request, params: readonly string[], { query = {}, prefix }: RequestOptions): string {
    const { system, requests, address } = this.service;
    const isWhole = params.every((param) => param.isWellFormed() && !/^\.{0,2}$/.test(param));
    if (!requests.includes(request) || !isWhole) throw notAllowed(system, request);
    let index = 0;
    const path = request
      .slice(parseMethod(request).length + 1)
      .replace(/\{\w+\}/g, () => encodeURIComponent(params[index++] ?? ""));
    const search = Object.entries(query).map(([name, value]) => `${name}=${encodeURIComponent(value.toWellFormed())}`);
    return `${prefix ?? address.prefix}${path}${search.length ? `?${search.join("&")}` : ""}`;
  }

  private async withRetries(request: PreparedRequest, signal: AbortSignal): Promise<ResponseBody> {
    const policy = request.method === "GET" ? this.service.retries : undefined;
    const until = performance.now() + (policy?.time() ?? 0);
    for (let retries = 0; ; retries++) {
      const { status, retryAfter, ...response } = await this.withLogin(request, signal);
      if (status >= 200 && status <= 299) return response;
      const wait = Math.max(FIRST_RETRY_MS * 2 ** retries, requestedDelay(retryAfter));
      if (retries >= (policy?.maxByStatus[status] ?? 0) || performance.now() + wait > until)
        throw this.refusal(status, messageIn(response.text));
      await delay(wait, undefined, { signal });
    }
  }

  /** A request that gets a 401 was not executed, so even a change is sent again if there is a new password. */
  private async withLogin(request: PreparedRequest, signal: AbortSignal, canRetry = true): Promise<HttpResponse> {
    const password = await this.password.get();
    const response = await this.exchange(request, password.value, signal);
    if (response.status === 401 || response.status === 403) password.forget();
    const isRenewed = response.status === 401 && canRetry && (await password.renew());
    return isRenewed ? this.withLogin(request, signal, false) : response;
  }

  private exchange(request: PreparedRequest, password: string | undefined, signal: AbortSignal): Promise<HttpResponse> {
    const { name, address, server, fields, accept, guest, maxBytes } = this.service;
    const login = buildAuthorization(fieldText(this.values[fields.user]), password);
    const headers = {
      accept,
      authorization: login ?? buildAuthorization(guest?.user, guest?.password),
      "content-type": request.body === undefined ? undefined : "application/json",
    };
    const addressed = { ...request, destination: server, authority: address, headers };
    return this.transport.send(addressed, signal, async (response) => {
      const bytes = await readBody(response, maxBytes, name);
      return {
        status: response.statusCode ?? 0,
        retryAfter: response.headers["retry-after"],
        type: (response.headers["content-type"] ?? "").toLowerCase(),
        bytes,
        get text() {
          return bytes.toString();
        },
      };
    });
  }

  /** An error without an answer. Node says “socket hang up” if not even the beginning of one came. */
  private toFailure(error: unknown): Failure {
    const { name, server } = this.service;
    const dialled = { server: name, fields: server.fields };
    const isUnanswered = error instanceof Error && error.message === "socket hang up";
    const { what } = explainFault("unanswered", dialled);
    return requestFailure(error, dialled, isUnanswered ? { closed: { what, fix: checkScheme(dialled.fields) } } : {});
  }

  private refusal(status: number, message: string): Failure {
    const why = serverWords(`HTTP ${status} ${message}`.trim());
    return new Failure({ ...this.explainStatus(status), why, ...this.service.explain?.(status, message) });
  }

  private explainStatus(status: number): FailureParts {
    const { name, fields } = this.service;
    const command = `${fields.password}Command`;
    const field = fieldList(this.values[command]).length ? command : fields.password;
    if (status === 401)
      return {
        code: "authentication",
        what: text("{0} rejected the login.", name),
        fix: text("Correct “{0}” and “{1}” in the profile.", fields.user, field),
        field,
      };
    if (status === 403)
      return {
        code: "denied",
        what: text("{0} denied access to your user.", name),
        fix: text("Ask for this permission, or use another user in the profile."),
      };
    if (status === 429)
      return { code: "unavailable", what: text("{0} is rate-limiting requests.", name), fix: text("Try again later.") };
    if (status >= 500 || status === 408)
      return {
        code: "unavailable",
        what: text("{0} could not process the request.", name),
        fix: text("Try again; if it happens again, check the server's log."),
      };
    const { what, fix } = this.unexpected("");
    const code = status === 404 ? "notFound" : status >= 400 ? "unsupported" : "protocol";
    return { code, what, fix };
  }

  /** The answer is not one of this service. */
  unexpected(response: string): Failure {
    const { name, fields } = this.service;
    return new Failure({
      code: "protocol",
      what: text("{0} sent an unexpected response.", name),
      why: serverWords(response),
      fix: text("Check the address in the field “{0}”.", fields.url),
      field: fields.url,
    });
  }

  close(): void {
    this.transport.close();
  }
}

/** In milliseconds. Retry-After is a number of seconds or a date. */
const requestedDelay = (header = ""): number =>
  (/^[\d.]+$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - Date.now()) || 0;

const parseMethod = (request: string): string => request.slice(0, request.indexOf(" "));

/** The server's own words for an error. */
function messageIn(response: string): string {
  try {
    const { message, reason, error }: Readonly<Record<string, unknown>> = JSON.parse(response) ?? {};
    return String(message ?? reason ?? error ?? "");
  } catch {
    return "";
  }
}
