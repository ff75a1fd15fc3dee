import { formatMapping, withMapping } from "../../core/address-mapping";
import { clip, shown } from "../../core/bytes";
import type { Server } from "../../core/contract/server";
import { Failure, type FailureCode, type FailureParts, isFailure } from "../../core/failure";
import { withoutSecrets } from "../../core/secrets/known-secrets";
import { type AddressMapping, advise, type Message, type Text, text, type Verbatim, verbatim } from "../../core/text";
import { nameField } from "../../core/wording/advice";
import { formatHostPort, isLoopback, parseHostPort } from "./fields";

/**
 * A problem with the connection to a server, before the server could respond in its own protocol. `closed` becomes
 * `unanswered` if the client knows that no byte was received.
 */
export type NetworkFault =
  | "refused"
  | "unresolvable"
  | "unreachable"
  | "timeout"
  | "denied"
  | "closed"
  | "unanswered"
  | "untrusted"
  | "expired"
  | "issuerExpired"
  | "notYetValid"
  | "noKeyCertSign"
  | "noDigitalSignature"
  | "wrongPurpose"
  | "issuerKeyType"
  | "handshakeRejected"
  | "otherName"
  | "clientCertificate"
  | "notTls"
  | "tls"
  | "speaksTls"
  | "notHttp"
  | "web";

/** The faults for Node's error codes; the first match wins. `tls` is any other fault of a handshake. */
const CODES: readonly (readonly [RegExp, NetworkFault])[] = [
  [/^(ECONNREFUSED|ENOENT)$/, "refused"],
  [/^(ENOTFOUND|EAI_\w+)$/, "unresolvable"],
  [/^(EHOSTUNREACH|ENETUNREACH|EHOSTDOWN|ENETDOWN|EADDRNOTAVAIL)$/, "unreachable"],
  [/^ETIMEDOUT$/, "timeout"],
  [/^CERT_HAS_EXPIRED$/, "expired"],
  [/^ISSUER_HAS_EXPIRED$/, "issuerExpired"],
  [/^INVALID_PURPOSE$/, "wrongPurpose"],
  [/^NO_KEY_CERT_SIGN$/, "noKeyCertSign"],
  [/^UNABLE_TO_DECODE_ISSUER_PUBLIC_KEY$/, "issuerKeyType"],
  [/KEY_USAGE_BIT_INCORRECT$/, "noDigitalSignature"],
  [/ALERT_(HANDSHAKE_FAILURE|INSUFFICIENT_SECURITY)$/, "handshakeRejected"],
  [/^CERT_NOT_YET_VALID$/, "notYetValid"],
  [/^ERR_TLS_CERT_ALTNAME_INVALID$|^HOSTNAME_MISMATCH$/, "otherName"],
  [
    /^(UNABLE_TO_(VERIFY|GET_ISSUER)|SELF_SIGNED_CERT|DEPTH_ZERO_SELF|CERT_UNTRUSTED|CERT_SIGNATURE_FAILURE)/,
    "untrusted",
  ],
  [
    /ALERT_(CERTIFICATE_(REQUIRED|UNKNOWN|EXPIRED|REVOKED)|(BAD|UNSUPPORTED)_CERTIFICATE|UNKNOWN_CA)$/,
    "clientCertificate",
  ],
  // BoringSSL: the server does not accept the type of the client's key.
  [/NO_COMMON_SIGNATURE_ALGORITHMS$/, "clientCertificate"],
  [/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|HTTP_REQUEST|UNSUPPORTED_PROTOCOL/, "notTls"],
  [/^(ERR_TLS|ERR_SSL|ERR_OSSL|CERT_|UNABLE_TO_|EPROTO)/, "tls"],
  [/^HPE_/, "notHttp"],
  [/^(ECONNRESET|EPIPE|ECONNABORTED|ERR_STREAM_PREMATURE_CLOSE)$/, "closed"],
];

/** The faults for messages of OpenSSL, BoringSSL and Node, for errors whose code is not specific. */
const WORDS: readonly (readonly [RegExp, NetworkFault])[] = [
  [/wrong.version.number|packet.length.too.long/i, "notTls"],
  [/before secure TLS connection/i, "tls"],
];

/** The meaning of an error of Node's sockets, DNS or TLS; undefined for other errors. */
export function classifyFault(error: unknown): NetworkFault | undefined {
  const code = errorCode(error);
  // For a host, a local firewall forbids the address; for a Unix socket, the file's permissions do.
  if (code === "EACCES" || code === "EPERM") return has(error, "port") ? "unreachable" : "denied";
  const message = textOfError(error);
  const find = (known: typeof CODES, words: string) => known.find(([pattern]) => pattern.test(words))?.[1];
  return find(WORDS, message) ?? find(CODES, code);
}

/** Recognizes TLS or HTTP from the first bytes of a response, when a port speaks an unexpected protocol. */
export function protocolIn(head: Uint8Array): NetworkFault | undefined {
  if (head[0] === 0x15 && head[1] === 3) return "speaksTls";
  return Buffer.from(head).toString("latin1").startsWith("HTTP/") ? "web" : undefined;
}

/** The server that an error is about, and the fields of the connection that contain its address. */
export interface DialledServer extends Pick<Server, "fields"> {
  /** the server's name in messages: "Redis at localhost:6379" */
  readonly server: Message | string;
  /** the dialed address, and the address that the cluster announced for the server; both as `host:port` */
  readonly hostPort?: string;
  readonly announced?: string;
  /** true: the server has responded at this address, so the address is not at fault */
  readonly hasResponded?: boolean;
  /** the entries to propose if an announced address fails, also for other nodes; absent: `proposeAddress` for this one */
  readonly proposed?: AddressMapping["entries"];
}

/** The errors of addresses that had accepted a connection before. */
const outages = new WeakSet<Error>();

/** Notes that the address of this error has worked, so that its failure does not advise correcting it. */
export function markOutage(error: unknown): void {
  if (error instanceof Error) outages.add(error);
}

const WORKED_BEFORE = text("It has responded at this address before. Check that it is running, and the network.");

/**
 * Turns any error of a request into a failure. The original error is not kept, since some libraries add the command
 * with its password.
 * @param own the system's messages for some faults; "unknown" stands for other errors
 */
export function requestFailure(
  error: unknown,
  dialled: DialledServer,
  own: Partial<Record<NetworkFault | "unknown", Partial<FailureParts>>> = {},
): Failure {
  if (isFailure(error)) return error;
  const fault = classifyFault(error);
  // An announced address may lead to another cluster, so only its client knows whether the right node has responded.
  const hasResponded = dialled.hasResponded || (!!dialled.fields.host && error instanceof Error && outages.has(error));
  if (fault === "refused" && hasResponded) {
    const what = text("{0} seems to have stopped: it refused the connection.", dialled.server);
    const { host, map = "hostMap" } = dialled.fields;
    // A mapped address is often a forwarded port, which can close while the server runs.
    const forwarded = text(
      "{0} The field “{1}” leads to this address, so check its port forward too.",
      WORKED_BEFORE,
      map,
    );
    return new Failure({ code: "refused", what, fix: host === map ? forwarded : WORKED_BEFORE });
  }
  const general = fault
    ? explainFault(fault, { ...dialled, hasResponded })
    : ({ code: "unknown", what: text("The request to {0} failed.", dialled.server) } as const);
  return new Failure({ ...general, why: systemWords(error), ...own[fault ?? "unknown"] });
}

/** Explains a fault, and which field of the connection to correct. */
export function explainFault(
  fault: NetworkFault,
  dialled: DialledServer,
  platform = process.platform,
): Omit<FailureParts, "why" | "cause"> {
  const { server, fields } = dialled;
  const { host = "host", ca = "ca", serverName, tls = host } = fields;
  const say = (code: FailureCode, what: Text, fix?: Text, field?: string) => ({
    code,
    what,
    fix,
    ...(field && { field }),
  });
  switch (fault) {
    case "refused": {
      const fix = fields.host && text("Start it, or correct the port in {0}.", nameField(host));
      return say(
        "refused",
        text("{0} refused the connection: nothing is listening there.", server),
        fix || elsewhere(dialled),
      );
    }
    case "unresolvable":
      return say(
        "unresolvable",
        text("{0} cannot be found: its host name cannot be resolved here.", server),
        elsewhere(dialled),
      );
    case "unreachable":
      return say(
        "unreachable",
        text("{0} cannot be reached from here.", server),
        withLocalNetworkAdvice(elsewhere(dialled), platform),
      );
    case "timeout":
      return say("timeout", text("{0} did not respond in time.", server), elsewhere(dialled));
    case "denied":
      return say("denied", text("Permission denied to open {0}.", server));
    case "closed":
      return say(
        "closed",
        text("{0} closed the connection.", server),
        advise(text("Refresh to connect again; if it happens again, check the server's log."), {
          outside: "Try again; if it happens again, check the server's log.",
        }),
      );
    case "unanswered": {
      const fix = text(
        "The port may require TLS (see the field “{0}”), or another program may be using it: check the field “{1}”.",
        tls,
        host,
      );
      return say("closed", text("{0} closed the connection without a response.", server), fix);
    }
    case "untrusted":
      return say(
        "tls",
        text("The certificate of {0} was issued by an authority that is not trusted here.", server),
        adviseAuthority(ca),
        ca,
      );
    case "expired":
      return say(
        "tls",
        text("The certificate of {0} has expired.", server),
        text("Ask the server's administrator to renew it."),
      );
    case "issuerExpired":
      return say(
        "tls",
        text("An authority in the certificate chain of {0} has expired.", server),
        text(
          "Set its current certificate in the field “{0}”, or ask the server's administrator to renew the chain.",
          ca,
        ),
        ca,
      );
    case "noKeyCertSign":
      return say(
        "tls",
        text(
          "The certificate of {0} is self-signed, but its key usage lacks keyCertSign, which desktop VS Code requires.",
          server,
        ),
        text(
          "Ask the server's administrator for a certificate with that key usage, or for one issued by an authority.",
        ),
      );
    case "noDigitalSignature":
      return say(
        "tls",
        text("The key usage in the certificate of {0} lacks digitalSignature, which desktop VS Code requires.", server),
        text("Ask the server's administrator for a certificate with that key usage."),
      );
    case "wrongPurpose":
      return say(
        "tls",
        text("The certificate of {0}, or of an authority in its chain, is not meant for servers.", server),
        text("Ask the server's administrator for a certificate with the extended key usage serverAuth."),
      );
    case "issuerKeyType":
      return say(
        "tls",
        text(
          "The authority of {0} has a type of key that is not supported here, such as RSA-PSS in desktop VS Code.",
          server,
        ),
        text("Ask the server's administrator for a certificate from an authority with an RSA or EC key."),
      );
    case "handshakeRejected":
      return say(
        "tls",
        text("{0} rejected the TLS handshake.", server),
        text(
          "It may require a client certificate, or have no cipher or key type in common with this client: see its log. Desktop VS Code lacks RSA-PSS and Ed448 keys, DHE, and CBC ciphers with SHA-384.",
        ),
      );
    case "notYetValid":
      return say(
        "tls",
        text("The certificate of {0}, or of an authority in its chain, is not valid yet.", server),
        text("Check the clocks on this machine and the server."),
      );
    case "otherName":
      return say(
        "tls",
        text("The certificate of {0} was issued for another name.", server),
        serverName
          ? text("Use a name from the certificate as the host, or set it in the field “{0}”.", serverName)
          : text("Use a name from the certificate as the host."),
        serverName,
      );
    case "clientCertificate": {
      const prefix = ca.slice(0, ca.indexOf(".") + 1);
      return say(
        "tls",
        text("{0} requires a client certificate that it trusts.", server),
        text(
          "Set a valid one in the field “{0}”, or in “{1}” and “{2}”.",
          `${prefix}keyStore`,
          `${prefix}cert`,
          `${prefix}key`,
        ),
      );
    }
    case "notTls":
      return say(
        "tls",
        text("{0} does not use TLS.", server),
        text(
          "Correct the port. Turning off TLS in {0} would let anyone on the network read the credentials and the data.",
          nameField(tls),
        ),
      );
    case "tls":
      return say(
        "tls",
        text("Could not establish a secure connection to {0}.", server),
        text(
          "Check the port and the field “{0}”: the port may not use TLS, or it may require a client certificate.",
          tls,
        ),
      );
    case "speaksTls":
      return say("tls", text("{0} uses TLS.", server), text("Turn on TLS in {0}.", nameField(tls)));
    case "notHttp":
      return say("protocol", text("{0} is not an HTTP server.", server), checkScheme(fields));
    case "web":
      return say(
        "protocol",
        text("This is a web server: {0}.", server),
        text("Correct the port in {0}.", nameField(host)),
      );
  }
}

/** macOS 15 and newer report a host on the local network as unreachable to an app that lacks the permission. */
export const withLocalNetworkAdvice = (fix: Text, platform = process.platform): Text =>
  platform === "darwin"
    ? text(
        "{0} For a host on your local network, allow this app in System Settings > Privacy & Security > Local Network.",
        fix,
      )
    : fix;

/** The advice to check the port and the scheme, for a server that is named by a URL. */
export const checkScheme = ({ host = "url" }: DialledServer["fields"]): Text =>
  text("Check the port in {0}, and whether it begins with http:// or https://.", nameField(host));

/**
 * The advice for an address that cannot be reached: correct it, or map it. A cluster in a container or behind NAT
 * announces names that can only be resolved inside it. But it also goes on announcing a node that has just stopped.
 */
function elsewhere(dialled: DialledServer): Text {
  const { fields, announced, hostPort, hasResponded } = dialled;
  if (hasResponded) return WORKED_BEFORE;
  if (fields.host) return text("Correct the host in {0}, or check the network and its DNS.", nameField(fields.host));
  if (announced === undefined) return text("Check that it is running.");
  const mapping = proposeMapping({ ...dialled, announced });
  const advice =
    hostPort !== undefined && announced !== hostPort
      ? text(
          "Check that it is running. The field “{0}” maps {1} to this address: correct it if that is wrong.",
          mapping.field,
          announced,
        )
      : text(
          "Check that it is running. The cluster advertises this address: if it is only valid there, map it to a reachable one in the field “{0}”, for example {1}.",
          mapping.field,
          formatMapping(mapping),
        );
  return withMapping(advice, mapping);
}

/** The map to offer for an announced node. */
export const proposeMapping = ({
  fields,
  announced,
  proposed,
}: Pick<DialledServer, "fields" | "proposed"> & { readonly announced: string }): AddressMapping => ({
  field: fields.map ?? "hostMap",
  entries: proposed ?? { [announced]: proposeAddress(announced) },
});

/**
 * The announced port at the host that the user has named, where containers usually publish it. Empty if that is the
 * announced address itself.
 */
export function proposeAddress(announced: string, host = "localhost"): string {
  const address = parseHostPort(announced);
  if (!address || address.host === host || (isLoopback(address.host) && isLoopback(host))) return "";
  return formatHostPort({ host, port: address.port });
}

/** The operating system's message for an error, in one line, without the source files of OpenSSL or BoringSSL. */
export function systemWords(error: unknown): Verbatim {
  const code = errorCode(error);
  const message = textOfError(error) || code;
  const words = /\berror:[0-9A-F]{8}:[^:]*:[^:]*:([^:]+)/i.exec(message)?.[1] ?? message;
  // BoringSSL's reason only repeats the code.
  if (code.endsWith(`_${words}`)) return serverWords(code);
  return serverWords(code && !words.includes(code) ? `${code}: ${words}` : words);
}

/** One line of a message from a server or a library, safe to show. */
export const serverWords = (message: string): Verbatim =>
  verbatim(clip(shown(withoutSecrets(message.split(/\r?\n/, 1)[0] ?? "")), 400));

/** The code of an error, such as `ECONNREFUSED`; empty if there is none. */
export const errorCode = (error: unknown): string =>
  has(error, "code") && typeof error.code === "string" ? error.code : "";

const textOfError = (error: unknown): string =>
  error instanceof Error ? error.message : has(error, "code") ? "" : String(error);

const has = <K extends string>(error: unknown, name: K): error is Record<K, unknown> =>
  typeof error === "object" && error !== null && name in error;

function adviseAuthority(ca: string): Text {
  return text(
    "If you use a private CA, set its PEM file in the field “{0}”. It must contain the root, and any intermediate certificate that the server does not send.",
    ca,
  );
}
