import { text } from "../../../core/text";
import { assignments } from "../../kit/connection-string/command-line";
import type { ConnectionBuilder } from "../../kit/connection-string/connection-builder";
import type { Option } from "../../kit/connection-string/loose-url";
import { Options } from "../../kit/connection-string/options";

/** The mechanism that a JAAS module implies. */
const MECHANISM_OF_MODULE = new Map([
  ["Plain", "plain"],
  ["Scram", "scram-sha-512"],
  ["OAuthBearer", "oauthbearer"],
  ["Krb5", "gssapi"],
  ["IAM", "aws-msk-iam"],
]);

const HANDLERS = ["sasl.login.callback.handler.class", "sasl.client.callback.handler.class"];

/** Maps the `sasl.*` properties to the login fields. */
export function readSasl(found: ConnectionBuilder, properties: Options): void {
  const config = properties.take("sasl.jaas.config") ?? "";
  const { module, options: jaas } = parseJaas(config);
  if (config && !module) found.ignore("sasl.jaas.config");
  const mechanism = parseMechanism(found, properties, module);
  switch (mechanism) {
    case "plain":
    case "scram-sha-256":
    case "scram-sha-512":
      found.set("sasl", mechanism).login({
        user: jaas.take("username") ?? properties.take("sasl.username"),
        password: jaas.take("password") ?? properties.take("sasl.password"),
      });
      break;
    case "oauthbearer":
      readOAuth(found.set("sasl", mechanism), properties, jaas);
      break;
    case "aws-msk-iam":
      properties.take(...HANDLERS);
      found.set("sasl", mechanism).set("aws.profile", jaas.take("awsProfileName"));
      break;
    case "gssapi":
      jaas.take("useTicketCache");
      found
        .set("sasl", mechanism)
        .note(text("Kerberos uses your ticket cache, not a keytab. Run kinit first (not on Windows)."));
      found.set("kerberosServiceName", properties.take("sasl.kerberos.service.name") ?? jaas.take("serviceName"));
      break;
    default:
      if (mechanism) found.ignore("sasl.mechanism");
      found.note(text("The brokers require a login. Set its mechanism in “sasl”."));
  }
  found.ignoreRemaining(jaas);
}

function parseMechanism(found: ConnectionBuilder, properties: Options, module: string): string | undefined {
  const named = properties.take("sasl.mechanism", "sasl.mechanisms");
  // MSK also takes its IAM signature as an OAUTHBEARER token.
  if (properties.peek(...HANDLERS)?.includes(".msk.auth.iam.")) return "aws-msk-iam";
  if (named) return named.toLowerCase().replaceAll("_", "-");
  if (module === "Krb5" || properties.peek("sasl.kerberos.service.name")) return "gssapi";
  const guess = MECHANISM_OF_MODULE.get(module) ?? (properties.peek("sasl.username") ? "plain" : undefined);
  if (guess) found.note(text("No SASL mechanism is given, so {0} is assumed.", guess));
  return guess;
}

/** Java has the client's login in the JAAS options or in properties, Strimzi in `oauth.*` options, librdkafka in properties. */
function readOAuth(found: ConnectionBuilder, properties: Options, jaas: Options): void {
  const property = (name: string) =>
    properties.take(`sasl.oauthbearer.${name}`, `sasl.oauthbearer.client.credentials.${name}`);
  const tokenUrl = property("token.endpoint.url") ?? jaas.take("oauth.token.endpoint.uri");
  const inJaas = jaas.remaining.filter(([name]) => name.startsWith("extension_"));
  jaas.take(...inJaas.map(([name]) => name));
  const extensions = [
    ...inJaas.map(([name, value]) => [name.slice("extension_".length), value] as const),
    ...assignments(property("extensions")?.split(",") ?? []),
  ];
  found.set("oauth.extensions", Object.fromEntries(extensions));
  if (!tokenUrl || !/^https?:\/\/[^@]+$/i.test(tokenUrl)) {
    const token = jaas.take("oauth.access.token");
    if (token) found.secret("token", token);
    else found.note(text("No usable token endpoint is given. Set “oauth.tokenUrl”, “tokenCommand” or “token”."));
    return;
  }
  property("method");
  if (/^(org\.apache\.kafka|io\.strimzi)\./.test(properties.peek(...HANDLERS) ?? "")) properties.take(...HANDLERS);
  found.set("oauth.tokenUrl", tokenUrl);
  found.set("oauth.clientId", property("client.id") ?? jaas.take("clientId", "oauth.client.id"));
  found.secret("oauth.clientSecret", property("client.secret") ?? jaas.take("clientSecret", "oauth.client.secret"));
  found.set("oauth.scope", property("scope") ?? jaas.take("scope", "oauth.scope"));
}

const OPTION = /(?<![\w.-])([\w.-]+)\s*=\s*(?:"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'|([^\s;]+))/g;

/** Reads `org.example.LoginModule required name="value" …;`. */
function parseJaas(config: string): { readonly module: string; readonly options: Options } {
  const entries = [...config.matchAll(OPTION)].map(
    ([, name = "", double, single, bare = ""]): Option => [name, (double ?? single)?.replace(/\\(.)/g, "$1") ?? bare],
  );
  return { module: /\b(\w+)LoginModule\b/.exec(config)?.[1] ?? "", options: new Options(entries) };
}
