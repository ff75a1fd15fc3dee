import type { Connection, FeatureId, System } from "../core/contract/system";
import { cassandra } from "./cassandra/system";
import { hdfs } from "./hdfs/system";
import { kafka } from "./kafka/system";
import { memcached } from "./memcached/system";
import { mongodb } from "./mongodb/system";
import { rabbitmq } from "./rabbitmq/system";
import { redis } from "./redis/system";
import { zookeeper } from "./zookeeper/system";

/** Every system that Cluster Observer knows, in the order of the sidebar. */
export const systems: readonly System[] = [hdfs, redis, kafka, rabbitmq, memcached, mongodb, cassandra, zookeeper];

/** The titles of all systems, for an English sentence: "HDFS, Redis and Kafka". */
export const SYSTEM_TITLES = `${systems
  .slice(0, -1)
  .map(({ title }) => title)
  .join(", ")} and ${systems.at(-1)?.title}`;

export function findSystem(id: string): System | undefined {
  return systems.find((system) => system.id === id);
}

/** The connections whose system offers a feature. */
export function offering(feature: FeatureId, connections: readonly Connection[]): readonly Connection[] {
  return connections.filter(({ system }) => findSystem(system)?.offers?.[feature]);
}

/** The name of a connection within its profile: its own, or else the title of its system. */
export const connectionLabel = ({ name, system }: Connection): string =>
  name === system ? (findSystem(system)?.title ?? name) : name;

/** A path with the labels that its rows have in the tree. It is for display, and no longer part of an address. */
export function labelPath(connection: Connection | undefined, path: readonly string[]): readonly string[] {
  const label = findSystem(connection?.system ?? "")?.labelFirstSegment;
  return path.map((segment, at) => (at === 0 && label ? label(segment) : segment));
}
