// The field `spark`: a connection string of Spark Connect, such as `sc://spark.example.com:443/;use_ssl=true`.

import type { Server } from "../../../core/contract/server";
import type { Values } from "../../../core/contract/system";
import { percentDecoded } from "../../../core/names/percent-decoded";
import { type Text, text } from "../../../core/text";
import { readTlsSettings } from "../../kit/connection/tls-fields";
import { type FieldProblem, fieldText, formatHostPort, type HostPort, parseHostPort } from "../../kit/fields";

export const SPARK_EXAMPLE = "sc://spark.example.com:15002";
const USUAL_PORT = 15002;

export interface SparkAddress extends HostPort {
  readonly usesTls: boolean;
  readonly user?: string;
  /** The other parameters, which Spark's clients send as headers. A gateway may need them to choose a cluster. */
  readonly headers: Readonly<Record<string, string>>;
}

/** The parameters that configure a client. A session's ID is ignored, since our settings would change that session. */
const OWN_PARAMETERS = /^(?:use_ssl|token|user_id|user_agent|session_id|grpc_\w+)$/;
const HEADER_NAME = /^(?!grpc-|te$|host$|connection$|content-|authorization$)[a-z\d_.-]+$/;

/** Returns the address, or what is wrong with it. The reason never repeats the input, which may have a token. */
export function parseSparkAddress(written: string): SparkAddress | Text {
  const [, authority = "", rest = ""] = /^sc:\/\/([^/;@]+)\/?(;.*)?$/i.exec(written.trim()) ?? [];
  const server = parseHostPort(authority, USUAL_PORT);
  if (!server) return text("must be a URL of Spark Connect, such as {0}", SPARK_EXAMPLE);
  const parameters = new Map<string, string>();
  for (const parameter of rest.split(";").filter(Boolean)) {
    const [, name = "", value = ""] = /^([^=]+)=(.*)$/.exec(parameter) ?? [];
    const isHeader = HEADER_NAME.test(name.toLowerCase()) && /^[ -~]*$/.test(percentDecoded(value));
    if (!isHeader && !OWN_PARAMETERS.test(name))
      return text("has an invalid parameter. Write them as in {0}", "/;use_ssl=true;user_id=anna");
    parameters.set(name.toLowerCase(), percentDecoded(value));
  }
  if (parameters.has("token"))
    return text("must not contain a token. Remove it, and enter it as the secret “{0}”", "sparkToken");
  return {
    ...server,
    usesTls: parameters.get("use_ssl")?.toLowerCase() === "true",
    user: parameters.get("user_id"),
    headers: Object.fromEntries([...parameters].filter(([name]) => !OWN_PARAMETERS.test(name))),
  };
}

const isAddress = (parsed: SparkAddress | Text): parsed is SparkAddress =>
  typeof parsed === "object" && "usesTls" in parsed;

/** Undefined if the connection has no valid one. */
export function findSparkAddress({ spark }: Values): SparkAddress | undefined {
  const parsed = parseSparkAddress(fieldText(spark) ?? "");
  return isAddress(parsed) ? parsed : undefined;
}

export function checkSparkField({ spark }: Values): FieldProblem {
  const written = fieldText(spark);
  const parsed = written === undefined ? undefined : parseSparkAddress(written);
  return parsed === undefined || isAddress(parsed) ? undefined : { field: "spark", why: parsed };
}

/** The part of the token's stored key that names its server. A token for TLS is so never sent without it. */
export function formatTokenEndpoint(values: Values): string {
  const address = findSparkAddress(values);
  return address ? `sc://${formatHostPort(address)}${address.usesTls ? " TLS" : ""}` : "sc://";
}

/** Where Spark is dialed. It shares the connection's route and certificates, but not the NameNode's name. */
export function toSparkServer({ host, port, usesTls }: SparkAddress, values: Values): Server {
  const tls = usesTls && {
    tls: { ...readTlsSettings(values), serverName: undefined, verifyHostname: undefined, protocol: "h2" },
  };
  return { role: text("Spark"), host, port, ...tls, fields: { host: "spark", ca: "ca", tls: "spark" } };
}
