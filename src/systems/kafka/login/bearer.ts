import type { SessionContext, Values } from "../../../core/contract/system";
import { advise, text } from "../../../core/text";
import { fieldList } from "../../kit/fields";
import type { Mechanism } from "../client/mechanism";
import { ExpiredTokenError, LoginError } from "../client/protocol/errors";
import { readExtensions } from "../connection/login-fields";
import { requiredSecret } from "./required-secret";

export interface TokenSource extends Pick<Mechanism, "advice"> {
  get(): Promise<string>;
  /** Called with a token that a broker has rejected. */
  discard?(token: string): void;
}

/** OAUTHBEARER (RFC 7628). The one in kafkajs ignores the broker's response, and so takes a rejection for a success. */
export function bearer(source: TokenSource, values: Values): Mechanism {
  let accepted: string | undefined;
  return {
    name: "OAUTHBEARER",
    advice: source.advice,
    async authenticate({ exchange }) {
      const token = await source.get();
      const pairs = [["auth", `Bearer ${token}`], ...readExtensions(values)].map((pair) => pair.join("="));
      try {
        const rejection = await exchange(Buffer.from(["n,,", ...pairs, "", ""].join("\u0001")));
        if (rejection.length) throw new LoginError(rejection.toString());
        accepted = token;
      } catch (error) {
        if (!(error instanceof LoginError) || !source.discard) throw error;
        source.discard(token);
        // A token that has worked before has expired early, and the next login gets a new one.
        throw token === accepted ? new ExpiredTokenError(error.message) : error;
      }
    },
  };
}

/** The stored token, or the output of `tokenCommand`. */
export const givenToken = (values: Values, context: SessionContext): TokenSource => ({
  get: () => requiredSecret(context, "token"),
  advice: fieldList(values.tokenCommand).length
    ? { fix: text("Check that “tokenCommand” prints an unexpired token for this cluster."), field: "tokenCommand" }
    : {
        fix: advise(
          text(
            "The token may have expired. Enter a new one with “Edit Profile”, or set “oauth” or “tokenCommand” to renew it automatically.",
          ),
          {
            outside:
              "The token may have expired. Put a new one in the variable of “token”, or set “oauth” or “tokenCommand” to renew it automatically.",
            agent:
              "The token may have expired. Ask the user for a new one, or set “oauth” or “tokenCommand” to renew it automatically.",
          },
        ),
        field: "token",
      },
});
