import type { SessionContext } from "../../../core/contract/system";
import { secretOf } from "../../../core/known-secrets";

/** The Authorization header. Without a user, the password is a bearer token. */
export function buildAuthorization(user: string | undefined, password = ""): string | undefined {
  if (user !== undefined) return `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}`;
  return password ? `Bearer ${password}` : undefined;
}

/** A secret as one request has used it. */
export interface UsedSecret {
  readonly value: string | undefined;
  /** Drops it from the cache, unless another request has already replaced it. */
  forget(): void;
  /** Returns whether there is another value to try. Repeating a wrong password could lock the account. */
  renew(): Promise<boolean>;
}

/** Every HTTP request is a login, so a secret is kept until it is rejected: its command may take seconds. */
export class CachedSecret {
  private current: Promise<string | undefined> | undefined;

  constructor(
    private readonly context: Pick<SessionContext, "secret">,
    private readonly field: string,
  ) {}

  async get(): Promise<UsedSecret> {
    this.current ??= secretOf(this.context, this.field);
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
