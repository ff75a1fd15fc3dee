import { dirname } from "node:path";
import type { SystemId } from "./build-connection";
import type { ImportContext, Properties } from "./context";
import { fromGroup, type Group } from "./env-group";
import { loadVariables } from "./env-variables";
import { SPRING_CLIENTS } from "./spring/clients";
import { SpringConfig } from "./spring/config";

const HINTS: readonly (readonly [SystemId, name: RegExp, scheme: RegExp])[] = [
  ["zookeeper", /(^|_)(ZOOKEEPER|ZK)_/, /^(zk|zookeeper):/],
  ["redis", /(^|_)(REDIS|VALKEY)_/, /^(redis|valkey)s?([+-]sentinel)?:/],
  ["kafka", /(^|_)(KAFKA_|BOOTSTRAP_SERVER)/, /^kafka(\+ssl)?:/],
  ["mongodb", /(^|_)MONGO(DB)?_/, /^mongodb(\+srv)?:/],
  ["rabbitmq", /(^|_)(RABBIT(_?MQ)?|AMQP)_/, /^amqps?:/],
  ["cassandra", /(^|_)(CASSANDRA|SCYLLA)_/, /^cassandra:/],
  ["memcached", /(^|_)MEMCACHED?_/, /^memcached?:/],
  ["hdfs", /(^|_)(WEB)?HDFS_/, /^s?webhdfs:/],
];
const ADDRESS =
  /(?<=^|_)(UR[LI]|DSN|CONNECTION_STRING|CONNECT|ADDR(ESS)?|HOST(S|NAME)?|(BOOTSTRAP_)?SERVERS?|BROKER(S|_LIST|_URL)?|NODES|CONTACT_POINTS)$/;
const OTHER_SERVICE =
  /(^|_)(UI|EXPORTER|COMMANDER|EXPRESS|INSIGHT|REGISTRY|REST|JMX|ADVERTISED|VIRTUAL|SPRING|KAFKA_CONNECT|KSQL)_/;

/** Recognizes URLs by their scheme, and groups such as `CACHE_REDIS_HOST` and `CACHE_REDIS_PORT` by their names. */
export async function importEnvFile(file: string, context: ImportContext): Promise<void> {
  const loaded = [...(await loadVariables(file, context))];
  // Laravel writes REDIS_PASSWORD=null.
  const variables = new Map(
    loaded.flatMap(([name, value]) => (value && value !== "null" ? [[name.toUpperCase(), value] as const] : [])),
  );
  for (const [name, value] of variables) {
    const system = detectSystem(name, value);
    if (system)
      await context.section({ file, section: name }, () => [
        fromGroup(context, system, groupVariables(system, name, variables)),
      ]);
  }
  const config = new SpringConfig([variables], dirname(file), context.env);
  for (const read of SPRING_CLIENTS) await context.section({ file }, () => read(config, context));
}

function detectSystem(name: string, value: string): SystemId | undefined {
  if (OTHER_SERVICE.test(name)) return undefined;
  const byScheme = value.includes("://") && HINTS.find(([, , scheme]) => scheme.test(value));
  if (byScheme) return byScheme[0];
  const system = ADDRESS.test(name) ? HINTS.find(([, pattern]) => pattern.test(name))?.[0] : undefined;
  const isOtherService = /^https?:/.test(value) && system !== "hdfs" && system !== "rabbitmq";
  return isOtherService || /^(\d+|true|false)$/i.test(value) ? undefined : system;
}

function groupVariables(system: SystemId, name: string, variables: Properties): Group {
  const prefix = name.replace(ADDRESS, "");
  const namesSystem = HINTS.some(([id, pattern]) => id === system && pattern.test(prefix));
  const isOption = (other: string) =>
    other.startsWith(prefix) &&
    !ADDRESS.test(other) &&
    !OTHER_SERVICE.test(other) &&
    !detectSystem(other, variables.get(other) ?? "");
  return { name, prefix, variables, options: namesSystem ? [...variables.keys()].filter(isOption) : [] };
}
