import type { Server } from "../../../core/contract/server";
import type { SessionContext, Values } from "../../../core/contract/system";
import { pause, withDeadline } from "../../../core/deadline";
import { Failure, type FailureParts } from "../../../core/failure";
import { advise, type Message, text } from "../../../core/text";
import { nameField } from "../../../core/wording/advice";
import { notAllowed } from "../allowed";
import { fieldList, fieldText } from "../fields";
import { checkScheme, explainFault, requestFailure, serverWords } from "../network-failure";
import type { WebAddress } from "../web-address";
import { readBody } from "./body";
import { buildAuthorization, CachedSecret } from "./login";
import { type HttpRequest, HttpTransport } from "./transport";

/** Describes an HTTP service to `HttpClient`. */
export interface WebService<Request extends string> {
  /** the system's name, for the failure of a request that is not allowed */
  readonly system: string;
  /** the service's name in messages: "The schema registry at localhost:8081" */
  readonly name: Message;
  readonly address: WebAddress;
  /** the server to dial for `address` */
  readonly server: Server;
  /** the allowed requests, such as `GET /schemas/ids/{id}` */
  readonly requests: readonly Request[];
  /** names of the connection's fields for the URL and the login; without a user, the password is a bearer token */
  readonly fields: {
    readonly url: string;
    readonly user: string;
    readonly password: string;
  };
  /** the default login, used if the connection has neither a user nor a password */
  readonly guest?: { readonly user: string; readonly password: string };
  readonly accept: string;
  /** max size of a response in bytes */
  readonly maxBytes: number;
  /** true: sockets stay open until `close` */
  readonly keepAlive?: boolean;
  /** How a GET is retried. Default: not at all. */
  readonly retries?: {
    readonly maxByStatus: Readonly<Record<number, number>>;
    /** milliseconds for all retries of one request */
    time(): number;
  };
  /** Adds the service's own explanation to the failure for an error status and the server's message. */
  explain?(status: number, message: string): Partial<FailureParts> | undefined;
}

export interface RequestOptions {
  readonly query?: Readonly<Record<string, string>>;
  /** the request body, as JSON */
  readonly body?: string;
  /** the path prefix to use instead of the one in the service's address */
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

/** Sends the requests to one service. It allows only listed requests, logs each, and limits the size of responses. */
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
   * Sends a request, with `params` filled into its placeholders in order. Rejects with a "notFound" failure for status
   * 404.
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
      // Every request is a login.
      context.rejectedLogins?.assertAllowed(service.fields.password);
      try {
        return await this.withRetries(prepared, inner);
      } catch (error) {
        const failure = this.toFailure(error);
        context.rejectedLogins?.record(service.fields.password, failure);
        throw failure;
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

  /**
   * Builds the path and query. Refuses a parameter that would change the path (empty, `.` or `..`), or that is not
   * well-formed Unicode and so would name something else.
   */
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
      await pause(wait, signal);
    }
  }

  /**
   * Sends a request with the login, and once more after a 401 if there is a new password. This is safe even for a
   * change, because a request that gets a 401 was not executed.
   */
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

  /** Explains an error that came instead of a response. Node says “socket hang up” if no response had begun. */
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
        login: fields.password === "password" ? undefined : "service",
        what: text("{0} rejected the login.", name),
        fix: advise(text("Correct “{0}” and “{1}” in the profile.", fields.user, field), {
          connectionString:
            "Correct the login in the connection string, or set the variable CLUSTER_OBSERVER_PASSWORD.",
        }),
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

  /** The failure for a response that this service would not send. */
  unexpected(response: string): Failure {
    const { name, fields } = this.service;
    return new Failure({
      code: "protocol",
      what: text("{0} sent an unexpected response.", name),
      why: serverWords(response),
      fix: text("Check the address in {0}.", nameField(fields.url)),
      field: fields.url,
    });
  }

  close(): void {
    this.transport.close();
  }
}

/** The delay in milliseconds that a Retry-After header asks for, as a number of seconds or as a date. */
const requestedDelay = (header = ""): number =>
  (/^[\d.]+$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - Date.now()) || 0;

const parseMethod = (request: string): string => request.slice(0, request.indexOf(" "));

/** The error message in a JSON response; "" if there is none. */
function messageIn(response: string): string {
  try {
    const { message, reason, error }: Readonly<Record<string, unknown>> = JSON.parse(response) ?? {};
    return String(message ?? reason ?? error ?? "");
  } catch {
    return "";
  }
}
