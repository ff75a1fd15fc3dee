import type { Values } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { fieldText } from "../../kit/fields";
import { rejectedTicketFix } from "../../kit/kerberos/failures";
import { type KerberosHost, startContext } from "../../kit/kerberos/security-context";
import type { Mechanism } from "../client/mechanism";

/** The bit for messages that SASL neither signs nor encrypts. Kafka leaves that to TLS. */
const NO_SECURITY_LAYER = 1;

/** Logs in with the user's Kerberos ticket (RFC 4752). The broker must prove that it has the principal's key. */
export function gssapi(values: Values, kerberos: KerberosHost): Mechanism {
  const name = fieldText(values.kerberosServiceName) || "kafka";
  const alternative = text("Or use a listener with another login, such as SCRAM or a client certificate.");
  return {
    name: "GSSAPI",
    advice: { fix: rejectedTicketFix() },
    async authenticate({ host, signal, exchange }) {
      const context = await startContext(kerberos, { name, host, alternative }, signal);
      let challenge = await exchange(context.firstToken);
      // The first response is always the broker's proof, though on Windows the context already claims to be established.
      do challenge = await exchange(await context.step(challenge));
      while (!context.isEstablished());
      const [offered = 0] = await context.unwrap(challenge);
      if (!(offered & NO_SECURITY_LAYER))
        throw new Failure({
          code: "unsupported",
          what: text("{0} requires a SASL security layer, which is not supported.", host),
          fix: text("Use a SASL_SSL listener."),
        });
      await exchange(await context.wrap(Buffer.of(NO_SECURITY_LAYER, 0, 0, 0)));
    },
  };
}
