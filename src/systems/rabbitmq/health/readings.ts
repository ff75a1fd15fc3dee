import type { Failure } from "../../../core/failure";
import { countIn, type Fields, fieldsIn, textIn, textsIn } from "../client/api";
import { nameIn } from "../tree/target";

/** The first version with the Raft status in the API. */
export const RAFT_STATUS_VERSION = 400;

/** What the management API reports for one sample. Nodes have their RabbitMQ names here: `rabbit@host`. */
export interface Readings {
  readonly takenAt: number;
  readonly user: UserReading | Failure;
  readonly overview: OverviewReading | Failure;
  readonly vhosts: readonly VhostReading[] | Failure;
  readonly queues: readonly QueueReading[] | Failure;
  /** whether any node has a resource alarm */
  readonly hasAlarm: boolean | Failure;
  readonly usesKhepri?: boolean | Failure;
  /** by the id of a stream, for servers that list them only among the statistics */
  readonly streamMembers?: ReadonlyMap<string, readonly string[]>;
  /** by the id of a quorum queue */
  readonly raft?: ReadonlyMap<string, readonly RaftReading[] | Failure>;
}

export interface UserReading {
  readonly isAdministrator: boolean;
  /** absent: the user may not list them */
  readonly nodes?: readonly NodeReading[];
}

export interface NodeReading {
  readonly name: string;
  readonly isRunning?: boolean;
  readonly isDrained: boolean;
  /** the nodes that it is cut off from; absent if it has no statistics, like everything below */
  readonly partitions?: readonly string[];
  readonly hasMemoryAlarm: boolean;
  readonly hasDiskAlarm: boolean;
  readonly memory?: Gauge;
  /** free bytes, and their lower limit */
  readonly disk?: Gauge;
  readonly fileDescriptors?: Gauge;
}

export interface Gauge {
  readonly value: number;
  readonly limit: number;
}

export interface OverviewReading {
  /** `313` for 3.13.7 */
  readonly version?: number;
  readonly hasStatistics: boolean;
  readonly queueCount?: number;
  /** the AMQP port of each running node, if the user may see it */
  readonly ports: ReadonlyMap<string, number>;
}

export interface VhostReading {
  readonly name: string;
  /** "running", "stopped" or "nodedown", for each node that is running */
  readonly states: ReadonlyMap<string, unknown>;
}

export interface QueueReading {
  /** unique among all virtual hosts */
  readonly id: string;
  readonly vhost: string;
  readonly name: string;
  readonly type: string;
  readonly state: string;
  /** exclusive or auto-delete: its client declares it again after reconnecting */
  readonly isTemporary: boolean;
  /** the node of its leader or only copy; 4.x keeps naming the last one after that is gone */
  readonly leader?: string;
  readonly members?: readonly string[];
  readonly online?: readonly string[];
  /** of a mirrored classic queue, without the leader */
  readonly mirrors?: readonly string[];
  readonly syncedMirrors?: readonly string[];
}

/** One row of `rabbitmq-queues quorum_status`. */
export interface RaftReading {
  readonly node: string;
  /** "leader", "follower", "noproc", … */
  readonly state: string;
  readonly isVoter: boolean;
  readonly term?: bigint;
  readonly lastIndex?: bigint;
}

export const NODE_COLUMNS = [
  ...["name", "running", "being_drained", "partitions", "mem_alarm", "mem_used", "mem_limit"],
  ...["disk_free_alarm", "disk_free", "disk_free_limit", "fd_used", "fd_total"],
].join(",");

export function parseNode(fields: Fields): NodeReading {
  const gauge = (valueName: string, limitName: string): Gauge | undefined => {
    const [value, limit] = [countIn(fields, valueName), countIn(fields, limitName)];
    return value === undefined || !limit ? undefined : { value, limit };
  };
  return {
    name: textIn(fields, "name"),
    isRunning: typeof fields.running === "boolean" ? fields.running : undefined,
    isDrained: fields.being_drained === true,
    partitions: textsIn(fields, "partitions"),
    hasMemoryAlarm: fields.mem_alarm === true,
    hasDiskAlarm: fields.disk_free_alarm === true,
    memory: gauge("mem_used", "mem_limit"),
    disk: gauge("disk_free", "disk_free_limit"),
    fileDescriptors: gauge("fd_used", "fd_total"),
  };
}

export const OVERVIEW_COLUMNS =
  "rabbitmq_version,disable_stats,object_totals.queues,listeners.node,listeners.protocol,listeners.port";

export function parseOverview(fields: Fields): OverviewReading {
  const [, major, minor] = /^(\d{1,3})\.(\d{1,2})\b/.exec(textIn(fields, "rabbitmq_version")) ?? [];
  const listeners = Array.isArray(fields.listeners) ? fields.listeners.map(fieldsIn) : [];
  const ports = new Map<string, number>();
  // The server sorts listeners by port, so a node with several keeps the same one.
  for (const protocol of ["amqp", "amqp/ssl"]) {
    for (const listener of listeners) {
      const [node, port] = [textIn(listener, "node"), countIn(listener, "port")];
      if (listener.protocol === protocol && port && !ports.has(node)) ports.set(node, port);
    }
  }
  return {
    version: major === undefined ? undefined : Number(major) * 100 + Number(minor),
    hasStatistics: fields.disable_stats !== true,
    queueCount: countIn(fields, "object_totals.queues"),
    ports,
  };
}

export const parseVhost = (fields: Fields): VhostReading => ({
  name: textIn(fields, "name"),
  states: new Map(Object.entries(fieldsIn(fields.cluster_state))),
});

export const QUEUE_COLUMNS =
  "vhost,name,type,state,exclusive,auto_delete,node,leader,members,online,slave_nodes,synchronised_slave_nodes";

export function parseQueue(fields: Fields): QueueReading {
  const [vhost, name] = [textIn(fields, "vhost"), textIn(fields, "name")];
  const nodesIn = (column: string) => {
    const nodes = textsIn(fields, column);
    return nodes && [...new Set(nodes)];
  };
  return {
    id: nameIn(vhost, name),
    vhost,
    name,
    type: textIn(fields, "type"),
    state: textIn(fields, "state"),
    isTemporary: fields.exclusive === true || fields.auto_delete === true,
    leader: textIn(fields, "leader" in fields ? "leader" : "node") || undefined,
    members: nodesIn("members"),
    online: nodesIn("online"),
    mirrors: nodesIn("slave_nodes"),
    syncedMirrors: nodesIn("synchronised_slave_nodes"),
  };
}

export function parseRaft(fields: Fields): RaftReading {
  const [term, lastIndex] = ["Term", "Last Log Index"].map((name) => {
    const value = countIn(fields, name);
    return value === undefined ? undefined : BigInt(value);
  });
  return {
    node: textIn(fields, "Node Name"),
    state: textIn(fields, "Raft State"),
    isVoter: !["promotable", "non_voter"].includes(textIn(fields, "Membership")),
    term,
    lastIndex,
  };
}
