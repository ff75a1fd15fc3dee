import { remembered } from "../../../core/secrets/known-secrets";
import type { TokenSource } from "./bearer";

export interface Token {
  readonly value: string;
  readonly lifetimeMs: number;
}

/** Sockets log in again in the last 15% of a token's lifetime at the earliest, and must then get a new token. */
const REUSED_SHARE = 0.75;

/** Shares one token, and one request for it, among all logins until it nears its expiry. No timer runs. */
export function sharedToken(request: () => Promise<Token>, now: () => number = Date.now): TokenSource {
  let current: { readonly value: string; readonly renewAt: number } | undefined;
  let pending: Promise<string> | undefined;
  const renew = async () => {
    const requestedAt = now();
    const { value, lifetimeMs } = await request();
    remembered(value);
    current = { value, renewAt: requestedAt + lifetimeMs * REUSED_SHARE };
    return value;
  };
  return {
    async get() {
      if (current && now() < current.renewAt) return current.value;
      pending ??= renew().finally(() => {
        pending = undefined;
      });
      return pending;
    },
    discard(token) {
      if (current?.value === token) current = undefined;
    },
  };
}
