import type { Values } from "../../src/core/contract/system";

/** How tests reach a running server: plain data, passed to them in an environment variable. */
export interface RedisServer {
  readonly port: number;
  readonly dir: string;
}

export interface KafkaServer {
  /** `host:port` of every broker */
  readonly brokers: readonly string[];
  readonly dir: string;
  /** class path of the command line tools, for `java -cp` */
  readonly classPath: string;
}

export interface HdfsServer {
  /** of the NameNode's web interface: `http://localhost:9870` */
  readonly url: string;
  /** `hdfs://localhost:<port>`, for `hdfs dfs -fs` */
  readonly fs: string;
  readonly dir: string;
  readonly classPath: string;
}

/** Where a schema registry has its data, and where it listens. */
export interface RegistryPlace {
  /** holds the schemas, the log and the pid; schemas outlive a restart */
  readonly dir: string;
  readonly port: number;
}

/** A connection of a profile: `{ "system": "memcached", "server": "localhost:11211" }` */
export type NeighbourConnection = Values & { readonly system: string };

export interface Servers {
  readonly redis: RedisServer;
  readonly kafka: KafkaServer;
  readonly hdfs: HdfsServer;
  /** of the example shop, which starts it after the others; tests have none */
  readonly registry?: RegistryPlace;
  /** connections to what `--with` has added */
  readonly neighbours?: readonly NeighbourConnection[];
  /** connections to what `--nodes` has added, which get a profile of their own */
  readonly replicated?: readonly NeighbourConnection[];
}

/** The environment variable with `Servers` as JSON while a test stage runs. */
export const SERVERS_VARIABLE = "CLUSTER_OBSERVER_TEST_SERVERS";

/** The servers that the test runner starts and fills with the example data. */
export const SHARED_SERVERS = ["redis", "kafka", "hdfs"] as const;
export type SharedServer = (typeof SHARED_SERVERS)[number];

/** The shared servers that the test file has declared. Reading another one throws. */
export function servers(): Servers {
  const json = process.env[SERVERS_VARIABLE];
  if (!json) throw new Error("No servers: run this through `npm run test:servers`.");
  const declared = JSON.parse(json) as Servers;
  for (const name of SHARED_SERVERS.filter((name) => !declared[name])) {
    Object.defineProperty(declared, name, {
      get() {
        throw new Error(`This test uses the shared ${name}: add "${name}" to the @needs line of its file.`);
      },
    });
  }
  return declared;
}
