import { join } from "node:path";
import { freePort, running, signalGroup, stop } from "../process";
import { type Place, startOwn } from "./neighbour";
import { type RabbitOptions, rabbitmq, runRabbitTool, startRabbit } from "./rabbitmq";
import { amqpPort } from "./rabbitmq-shop";

export interface RabbitClusterNode extends Place {
  /** `rabbit-1@localhost` */
  readonly name: string;
  readonly amqpPort: number;
  /** Starts it again with its data. */
  start(): Promise<void>;
  /** Ends it without a clean shutdown. */
  kill(): Promise<void>;
  signal(signal: "SIGSTOP" | "SIGCONT"): void;
}

export interface RabbitCluster {
  readonly nodes: readonly [RabbitClusterNode, RabbitClusterNode, RabbitClusterNode];
  /** Ends all nodes and removes their data. */
  stop(): Promise<void>;
}

const nameOf = (number: number): string => `rabbit-${number}@localhost`;

/** Starts three nodes on free ports, each with a management API. */
export async function startRabbitCluster(options: Omit<RabbitOptions, "member"> = {}): Promise<RabbitCluster> {
  const own = await startOwn({ id: rabbitmq.id, start: async () => {} });
  const epmd = { dir: own.dir, port: own.port };

  async function createNode(number: number): Promise<RabbitClusterNode> {
    const place = { libs: own.libs, dir: join(own.dir, `node-${number}`), port: await freePort() };
    const name = nameOf(number);
    const discovery = [
      "cluster_formation.peer_discovery_backend = classic_config",
      `cluster_formation.classic_config.nodes.1 = ${nameOf(1)}`,
      `cluster_formation.classic_config.nodes.2 = ${name}`,
    ];
    const configuration = [...(number === 1 ? [] : discovery), ...(options.configuration ?? [])];
    const signal = (sent: NodeJS.Signals) => {
      const daemon = running(rabbitmq.id, place.dir);
      if (daemon) signalGroup(daemon.pid, sent);
    };
    return {
      ...place,
      name,
      get amqpPort() {
        return amqpPort(place.dir);
      },
      async start() {
        await startRabbit(place, { ...options, configuration, member: { name, epmd } });
        // A node listens before its start is complete, and misses a virtual host that is created in between.
        await runRabbitTool(place.dir, "rabbitmqctl", "await_startup");
      },
      async kill() {
        const daemon = running(rabbitmq.id, place.dir);
        signal("SIGKILL");
        if (daemon) await stop(daemon);
      },
      signal,
    };
  }

  const nodes = [await createNode(1), await createNode(2), await createNode(3)] as const;
  const stopAll = async () => {
    await Promise.all(nodes.map((node) => node.kill()));
    await own.stop();
  };
  try {
    // Nodes that join at the same time can end up in separate clusters.
    for (const node of nodes) await node.start();
    return { nodes, stop: stopAll };
  } catch (error) {
    await stopAll();
    throw error;
  }
}
