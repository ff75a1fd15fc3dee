import type { FoundConnection } from "../../core/contract/found-connection";
import { fromAddress, fromSentinels, isTrue, REDIS_OPTIONS, withDetails, withPort } from "./build-connection";
import type { Parsers, Properties } from "./context";
import { withHdfsUser } from "./hdfs-user";
import { BOOTSTRAP, kafkaConnection } from "./kafka-properties";
import { KNOWN, type SystemId } from "./known-systems";
import { withSparkRemote } from "./spark-remote";

/** The variable with a server's address, and those that begin like it. */
export interface Group {
  readonly name: string;
  readonly prefix: string;
  /** all variables of the file */
  readonly variables: Properties;
  /** the names that evidently configure this connection, and are reported if they are not honored */
  listOptions(): readonly string[];
}

const USER = [
  "USERNAME",
  "USER",
  "USER_NAME",
  "LOGIN",
  "SASL_USERNAME",
  "DEFAULT_USER",
  "INITDB_ROOT_USERNAME",
  "API_KEY",
];
const PASSWORD = [
  "PASSWORD",
  "PASS",
  "PWD",
  "SASL_PASSWORD",
  "DEFAULT_PASS",
  "INITDB_ROOT_PASSWORD",
  "API_SECRET",
  "AUTH",
  "AUTH_TOKEN",
];
const TLS = ["TLS", "SSL", "USE_TLS", "USE_SSL", "TLS_ENABLED", "SSL_ENABLED"];
/** A client that connects to this host reaches its own machine. */
const ANY_INTERFACE = /(?<=^|^\w+:\/\/)0\.0\.0\.0(?=(:\d+)?(\/|$))/;
const KAFKA_PROPERTY = /^(security|sasl|ssl|schema\.registry|basic\.auth)\./;

/** The end of a prefix for one of several hosts, which share the settings beside their list. */
const LIST_ITEM = /(?:HOSTS|ENDPOINTS|NODES|SERVERS)_+\d+_+$/;

/** Reads the variables of a group, and remembers which. */
class GroupReader {
  private readonly used = new Set<string>();

  constructor(readonly group: Group) {}

  get(names: readonly string[], prefix = this.group.prefix): string | undefined {
    const name = [prefix, prefix.replace(LIST_ITEM, "")]
      .flatMap((one) => names.map((option) => one + option))
      .find((full) => this.group.variables.has(full));
    if (name) this.used.add(name);
    return name && this.group.variables.get(name);
  }

  get tls(): boolean {
    return isTrue(this.get(TLS)) || this.get(["SCHEME"]) === "tls" || this.value.startsWith("tls://");
  }

  /** The address with the group's port, unless it has its own. Laravel puts `tls://` before a host. */
  address(defaultPort?: string): string {
    const port = this.get(["PORT"]) ?? (/HOST(NAME)?$/.test(this.group.name) ? defaultPort : undefined);
    const value = this.value.replace(/^tls:\/\//, "").replace(ANY_INTERFACE, "localhost");
    if (!port || REDIS_OPTIONS.test(value)) return value;
    if (!value.includes("://")) return withPort(value, port);
    const isBareUrl = /^(?!mongodb\+srv)[\w+]+:\/\/[\w.-]+$/.test(value) && this.get(["PORT"]);
    return isBareUrl ? `${value}:${port}` : value;
  }

  get unused(): readonly string[] {
    return this.group.listOptions().filter((name) => !this.used.has(name));
  }

  private get value(): string {
    return this.group.variables.get(this.group.name) ?? "";
  }
}

export function fromGroup(parsers: Parsers, system: SystemId, group: Group): FoundConnection {
  const reader = new GroupReader(group);
  const isSentinel = system === "redis" && group.prefix.endsWith("SENTINEL_");
  const read = system === "kafka" ? readKafka : isSentinel ? readSentinel : readServer;
  const found = read(parsers, reader, system);
  return withDetails(withSparkRemote(withHdfsUser(found, group.variables), group.variables), {
    ignored: reader.unused,
  });
}

function readServer(parsers: Parsers, reader: GroupReader, system: SystemId): FoundConnection {
  const options = { tls: reader.tls, database: reader.get(["DB", "DATABASE", "DATABASE_NAME"]) };
  const found = fromAddress(parsers, system, reader.address(KNOWN[system].port), options);
  const authSource = system === "mongodb" ? reader.get(["AUTH_SOURCE"]) : undefined;
  const login = { values: { user: reader.get(USER), authSource }, secrets: { password: reader.get(PASSWORD) } };
  const managementPort = system === "rabbitmq" ? reader.get(["MANAGEMENT_PORT"]) : undefined;
  return withDetails(managementPort ? withManagementPort(found, managementPort) : found, login);
}

/** The parser's notes only state the port that it has assumed. */
const withManagementPort = (found: FoundConnection, port: string): FoundConnection => ({
  ...found,
  values: { ...found.values, url: String(found.values.url).replace(/(:\d+)?$/, `:${port}`) },
  notes: [],
});

/** `REDIS_SENTINEL_PASSWORD` is that of the Sentinels, and `REDIS_PASSWORD` that of the master. */
function readSentinel(parsers: Parsers, reader: GroupReader): FoundConnection {
  const outer = reader.group.prefix.replace(/SENTINEL_$/, "");
  const master =
    reader.get(["MASTER", "MASTER_NAME", "SERVICE", "NAME"]) ?? reader.get(["MASTER", "MASTER_NAME"], outer);
  const options = { master, tls: reader.tls, database: reader.get(["DB", "DATABASE"], outer) };
  return withDetails(fromSentinels(parsers, reader.address(), options), {
    values: { user: reader.get(USER, outer), sentinelUser: reader.get(USER) },
    secrets: { password: reader.get(PASSWORD, outer), sentinelPassword: reader.get(PASSWORD) },
  });
}

function readKafka(parsers: Parsers, reader: GroupReader): FoundConnection {
  const { prefix, variables } = reader.group;
  const user = reader.get(USER);
  const given = {
    [BOOTSTRAP]: reader.address(KNOWN.kafka.port),
    // Left open without TLS, so that a hosted service can imply its own.
    "security.protocol": reader.tls ? (user ? "SASL_SSL" : "SSL") : undefined,
    "sasl.mechanism": reader.get(["MECHANISM"]),
    "sasl.username": user,
    "sasl.password": reader.get(PASSWORD),
  };
  const properties = new Map(Object.entries(given).flatMap(([name, value]) => (value ? [[name, value] as const] : [])));
  for (const [name, value] of variables) {
    const own = name.startsWith(prefix) ? name.slice(prefix.length) : name.startsWith("SCHEMA_REGISTRY_") ? name : "";
    const property = own.toLowerCase().replaceAll("_", ".");
    if (!KAFKA_PROPERTY.test(property)) continue;
    properties.set(property, value);
    reader.get([name], "");
  }
  return kafkaConnection(parsers, properties);
}
