import assert from "node:assert/strict";
import type { Values } from "../../../../src/core/contract/system";
import { findAwsRegion, tokenServer } from "../../../../src/systems/kafka/connection/login-fields";
import { kafka } from "../../../../src/systems/kafka/system";

const brokers = ["kafka.test:9092"];
const oauth = (url = "https://login.test/a/token"): Values => ({
  brokers,
  sasl: "oauthbearer",
  "oauth.tokenUrl": url,
  "oauth.clientId": "app",
});
const msk = { brokers, sasl: "aws-msk-iam", ssl: true };

describe("Kafka's login fields", () => {
  const cases: Readonly<Record<string, readonly [Values, wrongField?: string]>> = {
    "Kerberos without a user": [{ brokers, sasl: "gssapi", kerberosServiceName: "k" }],
    "an authority for the token server alone": [{ ...oauth(), ca: "ca.pem" }],
    "a token URL with a query": [oauth("https://login.test/token?p=1")],
    "HTTP on loopback": [oauth("http://[::1]:8080/token")],
    "HTTP to another host": [oauth("http://127.0.0.1.login.test/token"), "oauth.tokenUrl"],
    "HTTP through a proxy": [{ ...oauth("http://localhost/t"), proxy: "socks5://p.test:1" }, "oauth.tokenUrl"],
    "HTTP mapped to another host": [
      { ...oauth("http://localhost/t"), hostMap: { "localhost:80": "a.test:80" } },
      "oauth.tokenUrl",
    ],
    "a login in the token URL": [oauth("https://u:p@login.test/"), "oauth.tokenUrl"],
    "a client without a URL": [oauth(""), "oauth.tokenUrl"],
    "a URL without a client": [{ ...oauth(), "oauth.clientId": "" }, "oauth.clientId"],
    "two sources of tokens": [{ ...oauth(), tokenCommand: ["x"] }, "tokenCommand"],
    "fields of another mechanism": [{ ...oauth(), sasl: "gssapi" }, "oauth.tokenUrl"],
    "the extension auth": [{ ...oauth(), "oauth.extensions": { auth: "x" } }, "oauth.extensions"],
    "a separator in an extension": [{ ...oauth(), "oauth.extensions": { a: "x\u0001b=y" } }, "oauth.extensions"],
    "MSK with a region": [{ ...msk, "aws.region": "us-gov-west-1" }],
    "MSK without a region": [msk, "aws.region"],
    "MSK with an invalid region": [{ ...msk, "aws.region": "Ireland" }, "aws.region"],
    "MSK without TLS": [{ ...msk, ssl: false }, "ssl"],
  };
  for (const [name, [values, field]] of Object.entries(cases))
    it(`${field ? "reject" : "accept"} ${name}`, () => assert.equal(kafka.check?.(values)?.field, field));

  it("take the AWS region from a broker's name", () => {
    const hosts = [
      "b-1.kafka.ab12.c2.kafka.eu-west-1.amazonaws.com",
      "boot-x.c1.kafka-serverless.us-east-2.amazonaws.com",
      "b-1.shop.x.c2.kafka.cn-north-1.amazonaws.com.cn",
    ];
    assert.deepEqual(
      hosts.map((host) => findAwsRegion({ brokers: [...brokers, `${host}:9098`] })),
      ["eu-west-1", "us-east-2", "cn-north-1"],
    );
  });

  it("bind the client secret to the whole token URL and the client", () => {
    const variants = [oauth(), oauth("https://login.test/b/token"), { ...oauth(), "oauth.clientId": "other" }];
    assert.equal(new Set(variants.map((values) => kafka.secretEndpoint?.("oauth.clientSecret", values))).size, 3);
  });

  it("keep the brokers' name exceptions and client certificate from the token server", () => {
    const values = { ...oauth(), ca: "ca", trustStore: "store", keyStore: "k", serverName: "b", verifyHostname: false };
    assert.deepEqual(tokenServer(values)?.tls, { ca: "ca", trustStore: "store", alsoTrusts: "machine" as const });
  });
});
