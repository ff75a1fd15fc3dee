import type { Connection, SessionContext } from "../../../core/contract/system";
import type { Mechanism } from "../client/mechanism";
import { bearer } from "./bearer";
import { oauthTokens } from "./client-credentials";
import { gssapi } from "./gssapi";
import { mskTokens } from "./msk-iam";
import { plain, scram } from "./password";

/**
 * The mechanism that the field `sasl` names; undefined if there is no login.
 * @param closed ends the requests for tokens, which outlive the login that started them
 */
export function chooseMechanism(
  connection: Connection,
  context: SessionContext,
  closed: AbortSignal,
): Mechanism | undefined {
  const { values } = connection;
  switch (values.sasl) {
    case "plain":
      return plain(values, context);
    case "scram-sha-256":
      return scram(256, values, context);
    case "scram-sha-512":
      return scram(512, values, context);
    case "oauthbearer":
      return bearer(oauthTokens(values, context, closed), values);
    case "gssapi":
      return gssapi(values, context);
    case "aws-msk-iam":
      return bearer(mskTokens(connection, context.credentials, closed), values);
    default:
      return undefined;
  }
}
