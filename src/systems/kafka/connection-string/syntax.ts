import type { Values } from "../../../core/contract/system";
import { advise, text } from "../../../core/text";
import { assignments, parseCommandLine } from "../../kit/connection-string/command-line";
import { ConnectionBuilder } from "../../kit/connection-string/connection-builder";
import { type LooseUrl, type Option, parseLooseUrl, withPort } from "../../kit/connection-string/loose-url";
import { Options } from "../../kit/connection-string/options";
import type { ConnectionSyntax } from "../../kit/connection-string/syntax";
import { addressRules } from "./address-rules";
import { PORT, readProperties } from "./client-properties";
import { MSK_PORTS } from "./hosted-services";
import { parseProperties } from "./properties-text";

const CLI = { name: /^(kcat|kafkacat|kafka-[a-z-]+)$/ };
const PROPERTY_FLAG = /^(-X|--((consumer|producer|command)-)?property)$/;
const FILE_FLAG = /^(-F|--(command-|consumer\.|producer\.)config)$/;
const BROKERS_FLAG = /^(-b|--bootstrap-server|--broker-list)$/;

export const kafkaSyntax: ConnectionSyntax = {
  system: "kafka",
  schemes: /^((sasl_)?(ssl|plaintext)|plaintext_host|kafkas?(\+\w+)*)$/,
  keywords: /kafka|bootstrap|redpanda|confluent/i,
  ports: [PORT, 9093, 19092, 29092, ...MSK_PORTS.keys()],
  addressRules,
  loginFields,
  fromUrl,
  fromText: (input) => fromCommandLine(input) ?? readProperties(parseProperties(input)) ?? fromEventHubs(input),
};

function loginFields(values: Values): readonly string[] {
  const mechanism = String(values.sasl).toLowerCase();
  if (/^(plain|scram)/.test(mechanism)) return ["user", "password"];
  if (mechanism === "aws-msk-iam") return ["aws.profile"];
  if (mechanism !== "oauthbearer" || values.tokenCommand) return [];
  return [
    "oauth.tokenUrl",
    ...(values["oauth.tokenUrl"] ? ["oauth.clientId", "oauth.clientSecret", "oauth.scope"] : ["token"]),
  ];
}

function fromUrl(url: LooseUrl): ConnectionBuilder | undefined {
  if (url.path && !url.scheme) return undefined;
  const brokers = `${url.scheme || "kafka"}://${url.hosts.map((host) => withPort(host, PORT)).join(",")}`;
  const login: Option[] = url.user
    ? [
        ["sasl.username", url.user],
        ["sasl.password", url.password ?? ""],
      ]
    : [];
  return readProperties([["bootstrap.servers", brokers], ...login, ...url.options]);
}

function fromCommandLine(input: string): ConnectionBuilder | undefined {
  const flags = parseCommandLine(input, CLI)?.options ?? [];
  const found = readProperties(
    flags.flatMap(([name, value]): Option[] => {
      if (PROPERTY_FLAG.test(name)) return assignments([value]);
      if (name === "-r") return [["schema.registry.url", value]];
      return [[BROKERS_FLAG.test(name) ? "bootstrap.servers" : name, value]];
    }),
  );
  const hasFile = flags.some(([name]) => FILE_FLAG.test(name));
  return hasFile
    ? found?.note(
        advise(text("The properties file is not read. Use “Import Connections…” for it."), {
          outside: "The properties file is not read. Put its values in a profile.",
        }),
      )
    : found;
}

/** Parses a connection string of Azure Event Hubs, whose Kafka endpoint takes the whole string as the password. */
function fromEventHubs(input: string): ConnectionBuilder | undefined {
  if (!/^(Endpoint|SharedAccess\w+|EntityPath)=/i.test(input)) return undefined;
  const endpoint = parseLooseUrl(new Options(assignments(input.split(";"))).peek("Endpoint") ?? "");
  if (endpoint?.scheme !== "sb") return undefined;
  const found = new ConnectionBuilder().set("brokers", [withPort({ host: endpoint.hosts[0].host }, 9093)]);
  return found.set("ssl", true).set("sasl", "plain").login({ user: "$ConnectionString", password: input });
}
