import { isRecord } from "../../../core/collections/is-record";
import type { Server } from "../../../core/contract/server";
import type { Field, Values } from "../../../core/contract/system";
import { text } from "../../../core/text";
import { mapDestination } from "../../kit/connection/host-map";
import { findRegion } from "../../kit/connection/hosted-services";
import { readTlsSettings } from "../../kit/connection/tls-fields";
import { type FieldProblem, fieldList, fieldText, isLoopback, parseHostPort } from "../../kit/fields";
import { isWebAddress, parseWebAddress } from "../../kit/web-address";

const PASSWORD_MECHANISMS = ["plain", "scram-sha-256", "scram-sha-512"] as const;
export const MECHANISMS = [...PASSWORD_MECHANISMS, "oauthbearer", "gssapi", "aws-msk-iam"] as const;

const EXAMPLE_URL = "https://login.example.com/oauth2/token";

/** The fields that only one mechanism uses. */
export const MECHANISM_FIELDS: readonly Field[] = [
  {
    name: "kerberosServiceName",
    type: "text",
    label: text("Kerberos service name"),
    help: text("The first part of the brokers' principal, for gssapi. The default is kafka."),
    placeholder: "kafka",
    advanced: true,
  },
  {
    name: "oauth.tokenUrl",
    type: "text",
    label: text("OAuth token URL"),
    help: text("The endpoint that issues tokens for oauthbearer, with the client credentials grant."),
    placeholder: EXAMPLE_URL,
    advanced: true,
  },
  {
    name: "oauth.clientId",
    type: "text",
    label: text("OAuth client ID"),
    help: text("The client that requests the tokens."),
    advanced: true,
  },
  {
    name: "oauth.clientSecret",
    type: "secret",
    label: text("OAuth client secret"),
    help: text("The secret of the OAuth client. It is sent only to the token URL."),
    advanced: true,
  },
  {
    name: "oauth.scope",
    type: "text",
    label: text("OAuth scope"),
    help: text("The scopes to request, separated by spaces."),
    advanced: true,
  },
  {
    name: "oauth.extensions",
    type: "map",
    label: text("SASL extensions"),
    help: text("Sent to the brokers with the token, such as logicalCluster and identityPoolId for Confluent Cloud."),
    placeholder: "logicalCluster",
    advanced: true,
  },
  {
    name: "aws.region",
    type: "text",
    label: text("AWS region"),
    help: text("The cluster's region, for aws-msk-iam. By default it is taken from the broker names."),
    placeholder: "eu-west-1",
    advanced: true,
  },
  {
    name: "aws.profile",
    type: "text",
    label: text("AWS profile"),
    help: text("The AWS CLI profile whose credentials aws-msk-iam uses."),
    advanced: true,
  },
];

const MECHANISM_OF_GROUP: Readonly<Record<string, string>> = {
  kerberosServiceName: "gssapi",
  oauth: "oauthbearer",
  aws: "aws-msk-iam",
};

/** The secret that the login needs, if any. */
export function findSecretField(values: Values) {
  if (values.sasl === "oauthbearer") return fieldText(values["oauth.tokenUrl"]) ? "oauth.clientSecret" : "token";
  return PASSWORD_MECHANISMS.some((name) => name === values.sasl) ? "password" : undefined;
}

export function checkLogin(values: Values): FieldProblem {
  const { sasl, user } = values;
  if (fieldText(user) && !fieldText(sasl)) {
    const why = text("is missing: specify the SASL mechanism for “user”, for example {0}", "scram-sha-512");
    return { field: "sasl", why };
  }
  if (findSecretField(values) === "password" && !fieldText(user))
    return { field: "user", why: text("is missing: this SASL mechanism needs a user") };
  for (const { name, type } of MECHANISM_FIELDS) {
    const needed = MECHANISM_OF_GROUP[name.replace(/\..*/, "")];
    const isSet = type === "map" ? readExtensions(values).length > 0 : fieldText(values[name]) !== undefined;
    if (isSet && sasl !== needed) return { field: name, why: text("is used only with {0}", `"sasl": "${needed}"`) };
  }
  if (sasl === "oauthbearer") return checkExtensions(values) ?? checkOAuthClient(values);
  return sasl === "aws-msk-iam" ? checkAws(values) : undefined;
}

export function readExtensions(values: Values): readonly (readonly [string, string])[] {
  const extensions = values["oauth.extensions"];
  return isRecord(extensions) ? Object.entries(extensions).map(([name, value]) => [name, String(value)]) : [];
}

/** RFC 7628, section 3.1 */
function checkExtensions(values: Values): FieldProblem {
  const isValid = readExtensions(values).every(
    ([name, value]) => /^[A-Za-z]+$/.test(name) && name !== "auth" && /^[ -~]+$/.test(value),
  );
  const why = text("must have names of letters only (other than “auth”), and values of printable ASCII characters");
  return isValid ? undefined : { field: "oauth.extensions", why };
}

function checkOAuthClient(values: Values): FieldProblem {
  const field = "oauth.tokenUrl";
  const url = fieldText(values[field]);
  if (url === undefined) {
    const hasClient = ["oauth.clientId", "oauth.clientSecret", "oauth.scope"].some((name) => fieldText(values[name]));
    return hasClient ? { field, why: text("is missing") } : undefined;
  }
  const address = parseTokenUrl(url);
  if (!isWebAddress(address)) return { field, why: address };
  const server = tokenServer(values);
  if (server && !isSafeForSecret(server, values))
    return { field, why: text("must begin with https://, or the client secret would cross the network unencrypted") };
  if (!fieldText(values["oauth.clientId"])) return { field: "oauth.clientId", why: text("is missing") };
  if (!fieldList(values.tokenCommand).length) return undefined;
  return { field: "tokenCommand", why: text("cannot be combined with “{0}”: remove one of them", field) };
}

/** A token endpoint may have a query (RFC 6749, section 3.2). */
const parseTokenUrl = (url: string) => parseWebAddress(url.replace(/\?[^#]*/, ""), EXAMPLE_URL);

/** Without TLS, a request must stay on this machine or inside the SSH tunnel. */
export const isSafeForSecret = ({ tls, host }: Server, values: Values): boolean =>
  tls !== undefined || (isLoopback(host) && !fieldText(values.proxy));

/**
 * The server of `oauth.tokenUrl`. The brokers' authorities are trusted in addition to the machine's. Their client
 * certificate and their exceptions from the name check do not apply. Without TLS, the server is on loopback and
 * must not be reached through the editor's proxy.
 */
export function tokenServer(values: Values): Server | undefined {
  const address = parseTokenUrl(fieldText(values["oauth.tokenUrl"]) ?? "");
  if (!isWebAddress(address)) return undefined;
  const { protocol, host, port } = address;
  const { ca, trustStore } = readTlsSettings(values);
  const security =
    protocol === "https:" ? { tls: { ca, trustStore, alsoTrusts: "machine" as const }, isHttp: true } : {};
  const fields = { host: "oauth.tokenUrl", ca: "ca" };
  return mapDestination({ role: text("The token server"), host, port, ...security, fields }, values);
}

/** The client secret belongs to the whole URL, since tenants of one provider differ only in the path. */
export const clientSecretEndpoint = (values: Values): string =>
  `${fieldText(values["oauth.tokenUrl"]) ?? ""} ${fieldText(values["oauth.clientId"]) ?? ""}`;

function checkAws(values: Values): FieldProblem {
  if (values.ssl !== true) return { field: "ssl", why: text("must be true: aws-msk-iam requires TLS") };
  const region = findAwsRegion(values);
  if (region === undefined) return { field: "aws.region", why: text("is missing: no broker name contains a region") };
  if (/^[a-z]+(-[a-z]+)+-\d+$/.test(region)) return undefined;
  return { field: "aws.region", why: text("must look like {0}", "eu-west-1") };
}

export const findAwsRegion = (values: Values): string | undefined =>
  fieldText(values["aws.region"]) ??
  fieldList(values.brokers)
    .map((broker) => findRegion(parseHostPort(broker)?.host ?? "", "msk"))
    .find(Boolean);
