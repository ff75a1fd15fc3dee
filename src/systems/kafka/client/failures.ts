import { Failure } from "../../../core/failure";
import { advise, type Message, size, text } from "../../../core/text";
import { type DialledServer, explainFault, protocolIn, requestFailure } from "../../kit/network-failure";
import { MECHANISMS } from "../connection/login-fields";
import { ANNOUNCED_FIELDS, BROKERS_FIELDS } from "../fields";
import type { Mechanism } from "./mechanism";
import {
  CHECK_BROKERS,
  ExpiredTokenError,
  FrameError,
  LoginError,
  MechanismError,
  protocolFailure,
  SocketClosedError,
} from "./protocol/errors";
import { MalformedError } from "./protocol/schema";

export type DialledBroker = DialledServer & { readonly server: Message };

/**
 * A broker as named in failures.
 * @param hostPort `host:port` of the connection
 * @param announced what the cluster says about it; absent for an address of the profile
 */
export function brokerAt(
  hostPort: string,
  announced?: { readonly id: number; readonly address: string },
): DialledBroker {
  if (!announced) return { server: text("Kafka at {0}", hostPort), hostPort, fields: BROKERS_FIELDS };
  const server = text("Kafka broker {0} at {1}", announced.id, hostPort);
  return { server, hostPort, announced: announced.address, fields: ANNOUNCED_FIELDS };
}

export interface Circumstances extends Pick<Mechanism, "advice"> {
  /**
   * the progress of the connection: `secured` after the TLS handshake, `established` after versions and login,
   * `answered` after the first answer to a request
   */
  readonly stage: "connecting" | "secured" | "established" | "answered";
  readonly ssl: boolean;
  readonly sasl: boolean;
}

/** Explains an error of the network, TLS, the login or the protocol. */
export function connectionFailure(
  cause: unknown,
  broker: DialledBroker,
  { stage, ssl, sasl, advice }: Circumstances,
): Failure {
  const { server } = broker;
  if (cause instanceof MechanismError) return mechanismFailure(server, cause);
  if (cause instanceof FrameError) {
    const stranger = protocolIn(cause.head);
    if ((stage === "established" || stage === "answered") && cause.length > 0) {
      const what = text("{0} started sending a {1} response, which was canceled.", server, size(cause.length));
      const why = text("The response size limit is {0}.", size(cause.largest));
      return new Failure({ code: "tooLarge", what, why, fix: CHECK_BROKERS, cause });
    }
    return stranger ? new Failure({ ...explainFault(stranger, broker), cause }) : protocolFailure(server, cause);
  }
  if (cause instanceof MalformedError || cause instanceof RangeError) return protocolFailure(server, cause);
  if (cause instanceof SocketClosedError) {
    if (ssl && !cause.established) return new Failure({ ...explainFault("tls", broker), cause });
    if (stage === "answered") return new Failure({ ...explainFault("closed", broker), cause });
    const fix = sasl
      ? text("Check the user, and whether this listener uses SASL.")
      : text(
          "The port may require a login or TLS (see “sasl” and “ssl” in the profile), or it may not be a Kafka listener.",
        );
    // Only a SASL listener responds to ApiVersions and then disconnects.
    const field = stage === "established" && !sasl ? { field: "sasl" } : {};
    return new Failure({ ...explainFault("unanswered", broker), ...field, fix, cause });
  }
  const login = {
    code: "authentication",
    login: cause instanceof ExpiredTokenError ? "renewable" : undefined,
    what: sasl ? text("{0} rejected the login.", server) : text("{0} requires authentication.", server),
    fix: advise(text("Correct “sasl” and “user” in the profile, or re-enter the secret with “Edit Profile”."), {
      outside: "Check “sasl”, “user” and the secret of the connection.",
      agent: "Ask the user to check “sasl”, “user” and the secret of this connection.",
    }),
    ...advice,
  } as const;
  return requestFailure(cause, broker, { unknown: isLogin(cause) ? login : {} });
}

function mechanismFailure(server: Message, cause: MechanismError): Failure {
  const { requested, offered } = cause;
  const parts = { code: "authentication", field: "sasl", cause } as const;
  if (!offered.length) {
    const fix = text("Remove “sasl” from the profile, or use the port of a SASL listener.");
    return new Failure({ ...parts, what: text("{0} does not use a SASL login on this port.", server), fix });
  }
  const usable = MECHANISMS.filter((name) => offered.some((each) => each.toLowerCase().replaceAll("_", "-") === name));
  const choices = usable.map((name) => (name === "gssapi" ? "gssapi (Kerberos)" : name)).join(", ");
  return new Failure({
    ...parts,
    what: text("{0} does not offer a login with {1}.", server, requested),
    why: text("It offers {0}.", offered.join(", ")),
    fix: choices
      ? text("Set “sasl” to one of: {0}.", choices)
      : text("None of them is supported. Use the port of another listener."),
  });
}

/** kafkajs marks errors of the login by their name, and errors of the protocol by their type. */
const isLogin = (error: unknown): boolean =>
  error instanceof LoginError ||
  (error instanceof Error && /SASL|AUTHENTICATION/.test(`${error.name} ${"type" in error ? error.type : ""}`));
