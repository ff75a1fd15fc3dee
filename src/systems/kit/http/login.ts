import type { SessionContext } from "../../../core/contract/system";
import { fetchSecret } from "../../../core/secrets/known-secrets";

/** The Authorization header. Without a user, the password is a bearer token. */
export function buildAuthorization(user: string | undefined, password = ""): string | undefined {
  if (user !== undefined) return `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}`;
  return password ? `Bearer ${password}` : undefined;
}

/** The value of a secret that one request used. */
export interface UsedSecret {
  readonly value: string | undefined;
  /** Drops the value from the cache, unless another request has already replaced it. */
  forget(): void;
  /**
   * Fetches the secret again, and returns whether it has changed. Repeating a wrong password could lock the account.
   */
  renew(): Promise<boolean>;
}

/** Caches a secret until the server rejects it: every HTTP request logs in, and a password command may take seconds. */
export class CachedSecret {
  private current: Promise<string | undefined> | undefined;

  constructor(
    private readonly context: Pick<SessionContext, "secret">,
    private readonly field: string,
  ) {}

  async get(): Promise<UsedSecret> {
    this.current ??= fetchSecret(this.context, this.field);
    const used = this.current;
    const forget = () => {
      if (this.current === used) this.current = undefined;
    };
    used.catch(forget);
    const value = await used;
    const renew = async () => {
      forget();
      const next = await this.get();
      if (next.value === value) next.forget();
      return next.value !== value;
    };
    return { value, forget, renew };
  }
}
