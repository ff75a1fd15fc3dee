import type { SessionContext } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { secretOf } from "../../../core/known-secrets";
import { text } from "../../../core/text";

const MISSING = {
  password: text("The login needs a password, and none is stored."),
  token: text("Logging in with oauthbearer needs a token, and none is stored."),
  "oauth.clientSecret": text("The login needs an OAuth client secret, and none is stored."),
};

export async function requiredSecret(context: SessionContext, field: keyof typeof MISSING): Promise<string> {
  const secret = await secretOf(context, field);
  if (secret) return secret;
  const fix = text("Enter it with “Edit Profile”.");
  throw new Failure({ code: "authentication", what: MISSING[field], fix, field });
}
