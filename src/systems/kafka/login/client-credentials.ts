import * as oauth from "oauth4webapi";
import { isRecord } from "../../../core/collections/is-record";
import type { Server } from "../../../core/contract/server";
import type { SessionContext, Values } from "../../../core/contract/system";
import { withDeadline } from "../../../core/deadline";
import { Failure } from "../../../core/failure";
import { remembered } from "../../../core/secrets/known-secrets";
import { type Message, text } from "../../../core/text";
import { fieldText, formatHostPort } from "../../kit/fields";
import { readBody } from "../../kit/http/body";
import { HttpTransport } from "../../kit/http/transport";
import { requestFailure, serverWords } from "../../kit/network-failure";
import { TOKEN_REQUEST } from "../allowed";
import { isSafeForSecret, tokenServer } from "../connection/login-fields";
import { givenToken, type TokenSource } from "./bearer";
import { requiredSecret } from "./required-secret";
import { sharedToken, type Token } from "./shared-token";

const MAX_RESPONSE_BYTES = 256 * 1024;
/** Less than one broker gets, so that a timeout names the token server. */
const SHARE_OF_TIMEOUT = 0.5;

/** The tokens for oauthbearer: from `oauth.tokenUrl` if that is set. */
export function oauthTokens(values: Values, context: SessionContext, closed: AbortSignal): TokenSource {
  const server = tokenServer(values);
  if (!server) return givenToken(values, context);
  const client = new OAuthClient(server, values, context);
  const fix = text(
    "The token server issued a token, but the broker does not accept it. Check “oauth.scope”, “oauth.extensions”, and the issuer and audience that the broker expects.",
  );
  return { ...sharedToken(() => client.requestToken(closed)), advice: { fix, field: "oauth.scope" } };
}

/** An error response (RFC 6749, section 5.2). */
interface Rejection {
  readonly status: number;
  readonly error?: string;
  readonly description?: string;
}

/** The client credentials grant (RFC 6749, section 4.4). */
class OAuthClient {
  private readonly name: Message;
  private readonly transport: HttpTransport;
  /** the way of sending the secret that last worked */
  private method = oauth.ClientSecretBasic;

  constructor(
    private readonly server: Server,
    private readonly values: Values,
    private readonly context: SessionContext,
  ) {
    this.name = text("The token server at {0}", formatHostPort(server));
    // The transport would allow the editor's proxy also without TLS.
    this.transport = new HttpTransport({ sent: context.sent, dial: (_, signal) => context.dial(server, signal) });
  }

  async requestToken(closed: AbortSignal): Promise<Token> {
    const secret = await requiredSecret(this.context, "oauth.clientSecret");
    try {
      const timeout = this.context.timeout() * SHARE_OF_TIMEOUT;
      return await withDeadline(this.name, timeout, closed, (signal) => this.tryBothMethods(secret, signal));
    } catch (error) {
      throw requestFailure(error, { server: this.name, fields: this.server.fields });
    }
  }

  /** Some servers take the secret only in the body, or do not decode the escapes that the RFC requires in the header. */
  private async tryBothMethods(secret: string, signal: AbortSignal): Promise<Token> {
    const first = await this.grant(this.method(secret), signal);
    if ("value" in first) return first;
    if (![400, 401, 403].includes(first.status) || first.error === "invalid_scope") throw this.failure(first);
    const other = this.method === oauth.ClientSecretBasic ? oauth.ClientSecretPost : oauth.ClientSecretBasic;
    const second = await this.grant(other(secret), signal);
    if (!("value" in second)) throw this.failure(second.error === "invalid_client" && first.error ? first : second);
    this.method = other;
    return second;
  }

  private async grant(authentication: oauth.ClientAuth, signal: AbortSignal): Promise<Token | Rejection> {
    const url = fieldText(this.values["oauth.tokenUrl"]) ?? "";
    const issuer = { issuer: url, token_endpoint: url };
    const client = { client_id: fieldText(this.values["oauth.clientId"]) ?? "" };
    const scope = fieldText(this.values["oauth.scope"]);
    const response = await oauth.clientCredentialsGrantRequest(issuer, client, authentication, scope ? { scope } : {}, {
      [oauth.allowInsecureRequests]: isSafeForSecret(this.server, this.values),
      [oauth.customFetch]: (target, { headers, body }) => this.post(new URL(target), headers, String(body), signal),
    });
    const { status } = response;
    const body: unknown = await response.json().catch(() => undefined);
    if (!isRecord(body)) return { status };
    // Kafka's own client also accepts 201.
    if (status !== 200 && status !== 201)
      return { status, error: asString(body.error), description: asString(body.error_description) };
    return parseToken(body) ?? { status };
  }

  private post(url: URL, headers: Record<string, string>, body: string, signal: AbortSignal): Promise<Response> {
    rememberEncodedSecret(headers.authorization, body);
    const request = {
      destination: this.server,
      method: "POST",
      target: url.pathname + url.search,
      operation: TOKEN_REQUEST,
      headers: { ...headers, host: url.host },
      body,
    };
    return this.transport.send(request, signal, async (response) => {
      const bytes = await readBody(response, MAX_RESPONSE_BYTES, this.name);
      return new Response(bytes.toString() || null, { status: response.statusCode });
    });
  }

  private failure({ status, error, description }: Rejection): Failure {
    const what = text("{0} did not issue a token.", this.name);
    const why = serverWords([`HTTP ${status}`, error, description].filter(Boolean).join(": "));
    if (status >= 500 || status === 429)
      return new Failure({ code: "unavailable", what, why, fix: text("Try again later.") });
    const parts = { code: "authentication", what, why } as const;
    if (error === "invalid_scope")
      return new Failure({ ...parts, fix: text("Correct “oauth.scope” in the profile."), field: "oauth.scope" });
    if (status === 401 || (error && (status === 400 || status === 403))) {
      const fix = text(
        "Check “oauth.clientId” and the client secret, and that this client may use the client credentials grant.",
      );
      return new Failure({ ...parts, fix, field: "oauth.clientSecret" });
    }
    const fix = text("Set “oauth.tokenUrl” to the provider's token endpoint. Redirects are not followed.");
    return new Failure({ ...parts, fix, field: "oauth.tokenUrl" });
  }
}

/** Reads only the two fields that a login uses. The library would reject a token over others, such as `"scope": null`. */
function parseToken({ access_token: value, expires_in: expiry }: Readonly<Record<string, unknown>>): Token | undefined {
  if (typeof value !== "string" || !/^[!-~]+$/.test(value)) return undefined;
  const seconds = Number(expiry);
  return { value, lifetimeMs: Number.isFinite(seconds) && seconds > 0 ? seconds * 1_000 : 0 };
}

const asString = (value: unknown): string | undefined => (typeof value === "string" ? value : undefined);

/** An error response may repeat the secret as it was sent, with more escapes than the redaction expects. */
function rememberEncodedSecret(authorization: string | undefined, body: string): void {
  const basic = remembered(authorization?.replace("Basic ", ""));
  remembered(basic ? atob(basic).split(":")[1] : /(?:^|&)client_secret=([^&]*)/.exec(body)?.[1]);
}
