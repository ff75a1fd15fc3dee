import type { SessionContext } from "../../../core/contract/system";
import { buildAuthorization, CachedSecret } from "../../kit/http/login";
import type { Authenticator, Authorization, AuthRequest } from "./authenticator";
import { SessionCookies } from "./session-cookies";

/** Logs in with a user name or a delegation token, and with a password at a gateway such as Knox. */
export class SimpleAuthenticator implements Authenticator {
  private readonly password: CachedSecret;
  private readonly token: CachedSecret;
  private readonly cookies = new SessionCookies();
  namesUser = true;

  constructor(
    private readonly user: string | undefined,
    context: Pick<SessionContext, "secret">,
  ) {
    this.password = new CachedSecret(context, "password");
    this.token = new CachedSecret(context, "token");
  }

  async authorize({ endpoint, operation }: AuthRequest): Promise<Authorization> {
    const { user, cookies } = this;
    const [password, token] = await Promise.all([this.password.get(), this.token.get()]);
    this.namesUser = !token.value;
    const cookie = cookies.get(endpoint);
    return {
      query: token.value ? { delegation: token.value } : user ? { "user.name": user } : {},
      // The cookie spares the gateway a directory lookup. The password goes along, so that an expired session fails no upload.
      headers: password.value ? { authorization: buildAuthorization(user, password.value), cookie } : {},
      onResponse({ statusCode = 0, headers }) {
        if (password.value && statusCode < 400) cookies.update(endpoint, headers);
      },
      async onRejected({ code }, canRetry) {
        // These pages may be closed to valid credentials.
        if (code !== "authentication" || ["JMX", "CONF", "FSCK"].includes(operation)) return false;
        cookies.delete(endpoint);
        password.forget();
        token.forget();
        if (!canRetry) return false;
        return cookie !== undefined || (await Promise.all([password.renew(), token.renew()])).includes(true);
      },
    };
  }
}
