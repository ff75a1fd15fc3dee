import { LIBS } from "../folders";
import { startKafka } from "../kafka";
import { freePort } from "../process";
import type { KafkaServer } from "../shared";
import { type Kdc, REALM } from "./kdc";

/** Nothing resolves this name: clients need a host map. */
const ANNOUNCED_HOST = "kafka.corp.test";
export const KAFKA_PRINCIPAL = `kafka/${ANNOUNCED_HOST}`;

export interface KerberizedKafka {
  /** the same broker without a login */
  readonly plain: KafkaServer;
  /** `host:port` of the GSSAPI listener, as announced and as reachable */
  readonly announced: string;
  readonly address: string;
}

/** Starts a broker with a GSSAPI listener. `stopKafka` stops it. */
export async function startKerberizedKafka(dir: string, kdc: Kdc): Promise<KerberizedKafka> {
  const [port, controllerPort, securePort] = [await freePort(), await freePort(), await freePort()];
  const [announced, address] = [`${ANNOUNCED_HOST}:${securePort}`, `127.0.0.1:${securePort}`];
  const login = `useKeyTab=true storeKey=true keyTab="${kdc.keytab}" principal="${KAFKA_PRINCIPAL}@${REALM}"`;
  const properties = {
    listeners: `PLAINTEXT://localhost:${port},CONTROLLER://localhost:${controllerPort},KERBEROS://${address}`,
    "advertised.listeners": `PLAINTEXT://localhost:${port},KERBEROS://${announced}`,
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,KERBEROS:SASL_PLAINTEXT",
    "sasl.kerberos.service.name": "kafka",
    "listener.name.kerberos.sasl.enabled.mechanisms": "GSSAPI",
    "listener.name.kerberos.gssapi.sasl.jaas.config": `com.sun.security.auth.module.Krb5LoginModule required ${login};`,
  };
  const plain = await startKafka({ libs: LIBS, dir, port, controllerPort, properties, javaOptions: [kdc.javaOption] });
  return { plain, announced, address };
}
