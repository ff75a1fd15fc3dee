import type { FoundConnection } from "../../../core/contract/found-connection";
import { text } from "../../../core/text";
import { buildConnection, splitList } from "../build-connection";
import { skipped } from "../context";
import { KNOWN } from "../known-systems";
import { explainUnpublished, type Service, withNamedPorts } from "./service";

interface Listener {
  readonly name: string;
  /** in the container */
  readonly port: string;
  readonly advertised: string;
  readonly published: string;
}

const setting = (service: Service, name: string) => service.variable(`KAFKA_CFG_${name}`, `KAFKA_${name}`);

/** Brokers with the same value belong to one cluster. In each container, `localhost` means that container itself. */
const identifyCluster = (service: Service): string =>
  (
    setting(service, "ZOOKEEPER_CONNECT") ??
    setting(service, "CONTROLLER_QUORUM_VOTERS") ??
    setting(service, "CONTROLLER_QUORUM_BOOTSTRAP_SERVERS") ??
    service.flag("--seeds")?.split(":")[0] ??
    service.name
  ).replace(/(?<![\w.-])(?:localhost|127\.0\.0\.1)(?![\w.-])/g, () => service.name);

/** The connection to a broker's whole cluster. */
export function kafkaCluster(service: Service, all: readonly Service[]): readonly FoundConnection[] {
  if (setting(service, "PROCESS_ROLES") === "controller") return [];
  // A further broker without ports is reached through the one that has some.
  const advertised = listBrokers(service, all).flatMap((broker) => findListeners(broker)[0]?.advertised ?? []);
  // Brokers with random ports may all announce localhost:9092, which no map can tell apart.
  const isPublished = advertised.length > 0 && new Set(advertised).size === advertised.length;
  return isPublished ? readCluster(service, all) : readCluster(withNamedPorts(service), all.map(withNamedPorts));
}

const listBrokers = (service: Service, all: readonly Service[]): readonly Service[] =>
  all.filter((other) => other.kind === "kafka" && identifyCluster(other) === identifyCluster(service));

function readCluster(service: Service, all: readonly Service[]): readonly FoundConnection[] {
  const [own] = findListeners(service);
  if (!own) {
    const [best] = listAllListeners(service);
    if (best) throw explainUnpublished(service, best.port);
    throw skipped(text("No advertised listener is published at a fixed port of the host."));
  }
  const brokers = listBrokers(service, all);
  const listeners = brokers.flatMap((broker) => findListeners(broker).filter(({ name }) => name === own.name));
  const protocol = findProtocol(service, own);
  const { sasl, user, password } = protocol.startsWith("SASL") ? parseLogin(service, own.name) : {};
  const isUnresolved = ({ advertised }: Listener) => /[${]/.test(advertised);
  // A single broker is also reached without a map.
  const mapped = listeners.filter((one) => needsMapping(one) && (brokers.length > 1 || !isUnresolved(one)));
  if (mapped.some(isUnresolved))
    throw skipped(text("The {0} address is invalid or has an unresolved placeholder.", "kafka"));
  const ssl = protocol.endsWith("SSL") || undefined;
  const values = {
    brokers: listeners.map(({ published }) => published),
    hostMap: Object.fromEntries(mapped.map(({ advertised, published }) => [advertised, published])),
    ssl,
    sasl: user && sasl,
    user,
    "registry.url": findRegistry(brokers, all),
    "connect.url": findConnect(brokers, all),
  };
  const notes = [
    ...(sasl && !user ? [text("The listener needs a SASL login ({0}) that is not in the file.", sasl)] : []),
    ...(ssl ? [text("Certificates in the container are not imported.")] : []),
  ];
  return [buildConnection("kafka", { values, secrets: { password }, notes })];
}

function findProtocol(service: Service, { name }: Listener): string {
  const protocols = splitList(setting(service, "LISTENER_SECURITY_PROTOCOL_MAP")?.toUpperCase());
  return protocols.find((entry) => entry.startsWith(`${name}:`))?.split(":")[1] ?? name;
}

const listAllListeners = (service: Service): readonly Listener[] =>
  findListeners({ ...service, published: (port) => `localhost:${port}` });

/** The ports of the listeners that have the same security as the imported one, and so take the same login. */
export function listBrokerPorts(service: Service): readonly string[] {
  const [own] = [service, withNamedPorts(service)].flatMap(findListeners);
  const findSecurity = (listener: Listener) =>
    findProtocol(service, listener)
      .match(/^SASL|SSL$/g)
      ?.join();
  return listAllListeners(service).flatMap((other) =>
    own && findSecurity(other) === findSecurity(own) ? other.port : [],
  );
}

const needsMapping = ({ advertised, published }: Listener): boolean =>
  advertised.replace("127.0.0.1:", "localhost:") !== published.replace("127.0.0.1:", "localhost:");

/** The listeners that can be reached from the host, first those that are meant for it. */
function findListeners(service: Service): readonly Listener[] {
  const bound = setting(service, "LISTENERS") ?? service.flag("--kafka-addr");
  const host = setting(service, "ADVERTISED_HOST_NAME") ?? "localhost";
  const explicit = setting(service, "ADVERTISED_LISTENERS") ?? service.flag("--advertise-kafka-addr");
  const advertised = explicit ?? bound ?? `${host}:${setting(service, "ADVERTISED_PORT") ?? KNOWN.kafka.port}`;
  const ports = new Map(parseListeners(bound ?? explicit).map(({ name, port }) => [name, port]));
  const controllers = splitList(setting(service, "CONTROLLER_LISTENER_NAMES")?.toUpperCase() ?? "CONTROLLER");
  const rank = (listener: Listener) =>
    4 * Number(listener.published === service.named(listener.port)) +
    2 * Number(needsMapping(listener)) +
    Number(!/^(localhost|127\.)/.test(listener.advertised));
  return parseListeners(advertised)
    .flatMap(({ name, host, port }) => {
      const inner = ports.get(name) ?? KNOWN.kafka.port;
      const published = service.published(inner);
      if (!published || controllers.includes(name)) return [];
      return { name, port: inner, published, advertised: `${host || service.hostname}:${port}` };
    })
    .sort((a, b) => rank(a) - rank(b));
}

const parseListeners = (list: string | undefined) =>
  splitList(list).flatMap((entry) => {
    const [, name = "PLAINTEXT", host, port] = /^(?:([\w-]+):\/\/)?(.*):(\d+|\$\{env:\w+\})$/.exec(entry) ?? [];
    return port ? { name: name.toUpperCase(), host, port } : [];
  });

function parseLogin(service: Service, listener: string): { sasl?: string; user?: string; password?: string } {
  const prefix = `LISTENER_NAME_${listener}_`;
  const enabled = setting(service, `${prefix}SASL_ENABLED_MECHANISMS`) ?? setting(service, "SASL_ENABLED_MECHANISMS");
  const [mechanism = "PLAIN"] = splitList(enabled);
  const jaas = setting(service, `${prefix}${mechanism.replaceAll("-", "___")}_SASL_JAAS_CONFIG`) ?? "";
  const [, user, password] =
    /\buser_([\w.-]+)="([^"]*)"/.exec(jaas) ?? /\busername="([^"]*)"[\s\\]+password="([^"]*)"/.exec(jaas) ?? [];
  return {
    sasl: mechanism.toLowerCase(),
    user: user ?? splitList(setting(service, "CLIENT_USERS"))[0],
    password: password ?? splitList(setting(service, "CLIENT_PASSWORDS"))[0],
  };
}

function findRegistry(brokers: readonly Service[], all: readonly Service[]): string | undefined {
  const names = brokers.flatMap(({ name, hostname }) => [name, hostname]);
  const servesBrokers = ({ kind, variable }: Service) => {
    const store = variable("SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS", "SCHEMA_REGISTRY_KAFKA_BROKERS");
    return kind === "registry" && (!store || parseListeners(store).some(({ host = "" }) => names.includes(host)));
  };
  const registry = all.find(servesBrokers) ?? brokers.find(({ image }) => image === "redpanda");
  const listeners = registry?.variable("SCHEMA_REGISTRY_LISTENERS") ?? registry?.flag("--schema-registry-addr");
  return findUrl(registry, listeners ?? ":8081");
}

/** The first published worker of these brokers. Debezium's images take variables without the prefix. */
function findConnect(brokers: readonly Service[], all: readonly Service[]): string | undefined {
  const names = brokers.flatMap((broker) => [
    broker.name,
    broker.hostname,
    ...parseListeners(setting(broker, "ADVERTISED_LISTENERS"))
      .map(({ host }) => host)
      .filter((host) => host !== "localhost"),
  ]);
  const servesBrokers = ({ kind, variable }: Service) => {
    if (kind !== "connect") return false;
    const bootstrap = variable("CONNECT_BOOTSTRAP_SERVERS", "BOOTSTRAP_SERVERS");
    if (bootstrap) return parseListeners(bootstrap).some(({ host }) => names.includes(host));
    return variable("CONNECT_CONFIG_STORAGE_TOPIC", "CONFIG_STORAGE_TOPIC") !== undefined;
  };
  const listListeners = ({ variable }: Service) =>
    variable("CONNECT_LISTENERS") ?? `:${variable("CONNECT_REST_PORT", "REST_PORT") ?? 8083}`;
  return all
    .filter(servesBrokers)
    .map((worker) => findUrl(worker, listListeners(worker)))
    .find(Boolean);
}

function findUrl(service: Service | undefined, listeners: string): string | undefined {
  for (const { name, port } of parseListeners(listeners)) {
    const address = service?.published(port);
    if (address) return `${name === "HTTPS" ? "https" : "http"}://${address}`;
  }
  return undefined;
}
