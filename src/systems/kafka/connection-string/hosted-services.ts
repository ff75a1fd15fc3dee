import type { Host, Option } from "../../kit/connection-string/loose-url";

/** The login at each TLS port of Amazon MSK, private and public. */
export const MSK_PORTS = new Map([
  [9094, ""],
  [9194, ""],
  [9096, "scram-sha-512"],
  [9196, "scram-sha-512"],
  [9098, "aws-msk-iam"],
  [9198, "aws-msk-iam"],
]);

/** The consoles of hosted services show only the brokers. */
export function impliedByHost({ host, port = 0 }: Host): readonly Option[] {
  const usesPlain = /\.(confluent\.cloud|servicebus\.windows\.net)$/.test(host);
  const isMsk = /\.kafka(-serverless)?\.[\w-]+\.amazonaws\.com$/.test(host);
  const mechanism = usesPlain ? "plain" : isMsk ? MSK_PORTS.get(port) : undefined;
  if (mechanism === undefined) return [];
  return mechanism
    ? [
        ["security.protocol", "SASL_SSL"],
        ["sasl.mechanism", mechanism],
      ]
    : [["security.protocol", "SSL"]];
}
