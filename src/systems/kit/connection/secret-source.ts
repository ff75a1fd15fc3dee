import type { SessionContext } from "../../../core/contract/system";
import { endable } from "../../../core/deadline";
import { fetchSecret } from "../../../core/secrets/known-secrets";
import { text } from "../../../core/text";

/** Fetches the current value of a secret, or "" if there is none. Call it for each login, because secrets expire. */
export type SecretSource = (signal: AbortSignal) => Promise<string>;

/**
 * The source of a secret field. Its signal ends only the wait: a password command is shared with other logins, and has
 * its own deadline.
 */
export function secretSource(context: Pick<SessionContext, "secret">, field: string): SecretSource {
  const read = async () => (await fetchSecret(context, field)) ?? "";
  return (signal) => endable(text("The operation"), signal, read, () => () => {});
}
