import { startKafka } from "../kafka";
import { freePort } from "../process";
import { AUDIENCE } from "./token-server";

export const BROKER_HOST = "kafka.corp.test";

/**
 * A broker with a second listener, announced as `BROKER_HOST`, that accepts the tokens of `issuer` and ends each SASL
 * session when its token expires. Stop it with `stopKafka(dir)`.
 */
export async function startTokenBroker(libs: string, dir: string, issuer: string) {
  const [port, controllerPort, oauthPort] = [await freePort(), await freePort(), await freePort()];
  const classes = "org.apache.kafka.common.security.oauthbearer";
  const prefix = "listener.name.oauth.oauthbearer";
  const properties = {
    listeners: `PLAINTEXT://localhost:${port},CONTROLLER://localhost:${controllerPort},OAUTH://127.0.0.1:${oauthPort}`,
    "advertised.listeners": `PLAINTEXT://localhost:${port},OAUTH://${BROKER_HOST}:${oauthPort}`,
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,OAUTH:SASL_PLAINTEXT",
    "offsets.topic.num.partitions": "1",
    "sasl.enabled.mechanisms": "OAUTHBEARER",
    [`${prefix}.sasl.jaas.config`]: `${classes}.OAuthBearerLoginModule required;`,
    [`${prefix}.sasl.server.callback.handler.class`]: `${classes}.OAuthBearerValidatorCallbackHandler`,
    [`${prefix}.connections.max.reauth.ms`]: "3600000",
    "sasl.oauthbearer.jwks.endpoint.url": `${issuer}/jwks`,
    "sasl.oauthbearer.expected.audience": AUDIENCE,
    "sasl.oauthbearer.expected.issuer": issuer,
    "sasl.oauthbearer.clock.skew.seconds": "0",
  };
  const javaOptions = [`-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${issuer}/jwks`];
  const server = await startKafka({ libs, dir, port, controllerPort, properties, javaOptions, heap: "300m" });
  return { server, oauthPort };
}
