// Compose projects whose servers announce addresses that are not published. The waits go through the engine,
// so that they also work while the containers' addresses are blocked.
import assert from "node:assert/strict";
import { eventually } from "../eventually";
import { ComposeProject } from "./compose";

const NODES = [1, 2, 3];

/** The layout of Hadoop's own Compose file: only the NameNode's web port is published. */
export const HDFS_YAML = `x-settings: &settings
  CORE-SITE.XML_fs.defaultFS: hdfs://namenode
  HDFS-SITE.XML_dfs.namenode.rpc-address: namenode:8020
  HDFS-SITE.XML_dfs.replication: "1"
services:
  namenode:
    image: apache/hadoop:3
    hostname: namenode
    command: hdfs namenode
    ports: ["9870:9870"]
    environment: { <<: *settings, ENSURE_NAMENODE_DIR: /tmp/hadoop-root/dfs/name }
  datanode:
    image: apache/hadoop:3
    command: hdfs datanode
    environment: *settings
`;

const formatBroker = (id: number): string => `  kafka-${id}:
    image: apache/kafka:4.3.1
    environment:
      KAFKA_NODE_ID: ${id}
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-${id}:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: ${NODES.map((voter) => `${voter}@kafka-${voter}:9093`).join(",")}
      KAFKA_HEAP_OPTS: -Xmx256m
      # By default, a broker exits if the three have not elected a controller within a minute.
      KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS: 600000
`;

/** Three KRaft brokers that announce only their services' names, and publish no port. */
export const BROKERS_YAML = `services:\n${NODES.map(formatBroker).join("")}`;

const formatRedisNode = (id: number): string =>
  `  redis-${id}: { image: "redis:7", command: redis-server --cluster-enabled yes, ports: ["${7000 + id}:6379"] }\n`;

/** Three nodes that are published on ports 7001 to 7003, and announce their containers' addresses. */
export const REDIS_CLUSTER_YAML = `services:\n${NODES.map(formatRedisNode).join("")}`;

/** Resolves when files can be written. The superuser is `hadoop`. Needs `engine:hdfs`. */
export async function startHdfsProject(name = "warehouse", yaml = HDFS_YAML): Promise<ComposeProject> {
  const project = new ComposeProject(name, yaml);
  await project.up();
  await project.waitForLog("namenode", /Processing first storage report/);
  await project.exec("namenode", "hdfs", "dfsadmin", "-safemode", "wait");
  return project;
}

/** Resolves when all brokers serve. Needs `engine:kafka`. */
export async function startBrokersProject(name = "events", yaml = BROKERS_YAML): Promise<ComposeProject> {
  const project = new ComposeProject(name, yaml);
  await project.up();
  for (const id of NODES) await project.waitForLog(`kafka-${id}`, /Kafka Server started/);
  return project;
}

/** Resolves when the nodes have formed a cluster without replicas. */
export async function startRedisClusterProject(name = "cache", yaml = REDIS_CLUSTER_YAML): Promise<ComposeProject> {
  const project = new ComposeProject(name, yaml);
  const services = NODES.map((id) => `redis-${id}`);
  await project.up();
  for (const service of services) await project.waitForLog(service, /Ready to accept connections/);
  const nodes = await Promise.all(services.map(async (service) => `${await project.findAddress(service)}:6379`));
  await project.exec("redis-1", "redis-cli", "--cluster", "create", ...nodes, "--cluster-yes");
  for (const service of services)
    await eventually(async () => assert.match(await project.exec(service, "redis-cli", "cluster", "info"), /state:ok/));
  return project;
}
