import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LIBS } from "../folders";
import { daemonsIn, freePort, signalGroup, stop } from "../process";
import { nodetool, startCassandra } from "./cassandra";
import type { Place } from "./neighbour";

export interface RingNodeOptions {
  readonly rack: string;
  readonly tokens: readonly bigint[];
}

/** One node of a ring on 127.0.0.1, in the data center `datacenter1`. */
export class RingNode {
  /** `host:port` of the native transport */
  readonly id: string;

  constructor(
    readonly place: Place,
    readonly storagePort: number,
    private readonly jmxPort: number,
    private readonly options: RingNodeOptions,
    private readonly settings: Readonly<Record<string, unknown>>,
  ) {
    this.id = `127.0.0.1:${place.port}`;
  }

  /** Resolves when it listens; the others may see it a moment later. */
  start(): Promise<void> {
    const { place, options } = this;
    const location = join(place.dir, "cassandra-rackdc.properties");
    mkdirSync(place.dir, { recursive: true });
    writeFileSync(location, `dc=datacenter1\nrack=${options.rack}\n`);
    const settings = {
      storage_port: this.storagePort,
      endpoint_snitch: "GossipingPropertyFileSnitch",
      // With given tokens and no data to stream, nodes can join at the same time.
      auto_bootstrap: false,
      num_tokens: options.tokens.length,
      initial_token: options.tokens.join(),
      ...this.settings,
    };
    const jvm = [
      `-Dcassandra-rackdc.properties=file://${location}`,
      `-Dcassandra.jmx.local.port=${this.jmxPort}`,
      // The default: how long a node remembers another one that has no tokens yet.
      "-Dcassandra.ring_delay_ms=30000",
      // Otherwise a node gives up if the seed starts later.
      "-Dcassandra.allow_unsafe_join=true",
      // With one replica, the first role would stay on the node that happened to start first.
      "-Dcassandra.system_auth.default_rf=3",
      "-Dcassandra.superuser_setup_delay_ms=1000",
      // Halves the time until a failed node is marked as down.
      "-Dcassandra.fd_initial_value_ms=1000",
    ];
    return startCassandra(place, { settings, jvm, awaitsLogin: false });
  }

  /** SIGSTOP freezes it, SIGCONT lets it go on. */
  signal(signal: NodeJS.Signals): void {
    for (const { pid } of daemonsIn(this.place.dir)) signalGroup(pid, signal);
  }

  /** Ends it without a word to the others. */
  async kill(): Promise<void> {
    this.signal("SIGKILL");
    await Promise.all(daemonsIn(this.place.dir).map((daemon) => stop(daemon, 0)));
  }

  nodetool(...args: readonly string[]): Promise<string> {
    return nodetool(this.place, this.jmxPort, ...args);
  }
}

export interface OwnRing {
  readonly nodes: readonly RingNode[];
  /** Ends all nodes and removes their data. */
  stop(): Promise<void>;
}

/** Starts a ring for one test file, on free ports. The first node is the seed. */
export async function startRing(
  options: readonly RingNodeOptions[],
  settings: Readonly<Record<string, unknown>> = {},
): Promise<OwnRing> {
  const dir = mkdtempSync(join(tmpdir(), "observer-cassandra-ring-"));
  const nodes: RingNode[] = [];
  for (const [index, node] of options.entries()) {
    const place = { libs: LIBS, dir: join(dir, `${index}`), port: await freePort() };
    const storagePort = await freePort();
    const seeds = `127.0.0.1:${nodes[0]?.storagePort ?? storagePort}`;
    const provider = { class_name: "org.apache.cassandra.locator.SimpleSeedProvider", parameters: [{ seeds }] };
    nodes.push(new RingNode(place, storagePort, await freePort(), node, { seed_provider: [provider], ...settings }));
  }
  const end = async () => {
    await Promise.all(nodes.map((node) => node.kill()));
    rmSync(dir, { recursive: true, force: true });
  };
  try {
    const results = await Promise.allSettled(nodes.map((node) => node.start()));
    for (const result of results) if (result.status === "rejected") throw result.reason;
    return { nodes, stop: end };
  } catch (error) {
    await end();
    throw error;
  }
}
