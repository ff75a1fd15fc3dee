import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { freePort, running, signalGroup } from "../../../../dev/servers/process";
import { redisCli } from "../../../../dev/servers/redis";
import type { Session } from "../../../../src/core/contract/system";
import { eventually } from "../../../support/eventually";
import { facts, NEVER, say } from "../../../support/session";
import { keyAt } from "../opened";
import { type OwnServer, ownServer } from "../own-server";

/** Without the pause before a full sync, and without the wait for replicas at shutdown. */
export const QUICK = ["--repl-diskless-sync-delay", "0", "--appendonly", "no"];
/** No replica may be skipped because the machine is busy. */
export const PATIENT = { timeout: 100_000 };

export const nameOf = ({ port }: OwnServer): string => `127.0.0.1:${port}`;
export const cli = async (server: OwnServer, ...args: string[]): Promise<string> =>
  (await redisCli(server, args)).trim();

export const replicaOf = (port: number, ...args: string[]): Promise<OwnServer> =>
  ownServer([...QUICK, "--replicaof", "127.0.0.1", `${port}`, ...args], "replica");

export async function signal(server: OwnServer, name: NodeJS.Signals): Promise<void> {
  const daemon = running("redis", server.dir);
  if (daemon) signalGroup(daemon.pid, name);
  if (name === "SIGKILL") await server.end();
}

export async function stopAll(servers: readonly (OwnServer | undefined)[]): Promise<void> {
  for (const server of servers) if (server) await signal(server, "SIGKILL");
  await Promise.all(servers.map((server) => server?.stop()));
}

/** Waits until the replicas have everything that the primary has now. */
export async function synced(primary: OwnServer, ...replicas: OwnServer[]): Promise<void> {
  const offsetOf = async (server: OwnServer) => {
    const info = await cli(server, "INFO", "replication");
    return /master_link_status:down/.test(info) ? -1 : Number(/master_repl_offset:(\d+)/.exec(info)?.[1]);
  };
  const offset = await offsetOf(primary);
  for (const replica of replicas)
    await eventually(
      "a replica",
      () => offsetOf(replica),
      (own) => own >= offset,
    );
}

/** Waits until the session reads from this many replicas. */
export const serving = (session: Session, replicas: number): Promise<unknown> =>
  eventually(
    `${replicas} usable replicas`,
    async () => facts(await session.check(NEVER)),
    (told) => Object.values(told).filter((value) => value === "serves reads").length === replicas,
  );

export type Calls = Readonly<Record<string, number>>;

/** The commands that each server has run during `work`, by its own counters. Leaves out those of this helper and of replication. */
export async function callsDuring(servers: readonly OwnServer[], work: () => Promise<unknown>): Promise<Calls[]> {
  for (const server of servers) await cli(server, "CONFIG", "RESETSTAT");
  await work();
  return Promise.all(
    servers.map(async (server) => {
      const lines = [...(await cli(server, "INFO", "commandstats")).matchAll(/^cmdstat_([^:]+):calls=(\d+)/gm)];
      const own = lines.filter(([, name = ""]) => !/^(config|replconf|ping)/.test(name));
      return Object.fromEntries(own.map(([, name, calls]) => [name, Number(calls)]));
    }),
  );
}

export const countsOf = (calls: readonly Calls[], command: string): number[] => calls.map((one) => one[command] ?? 0);

export function assertOnlyTopology(calls: Calls | undefined): void {
  const others = Object.keys(calls ?? assert.fail()).filter((name) => !/^(info|role|cluster|client)\b/.test(name));
  assert.deepEqual(others, []);
}

export async function load(session: Session, key: string, part?: string) {
  const preview = await session.read({ ...keyAt(0, key), part }, { offset: 0, length: 1 << 20 }, NEVER);
  return { ...preview, text: Buffer.from(preview.bytes).toString(), label: say(preview.origin?.label) };
}

export const fromReplica = (server: OwnServer): string => `From replica ${nameOf(server)}, may be stale`;

export const namedIn = (label: string, servers: readonly OwnServer[]): OwnServer =>
  servers.find((server) => label === fromReplica(server)) ?? assert.fail(label);

/** The link between a replica and its primary, which can hold back the changes while both take it for working. */
export class ReplicationLink {
  port = 0;
  private readonly pairs = new Set<{ readonly replica: Socket; readonly primary: Socket }>();
  private readonly server = createServer((replica) => {
    const pair = { replica, primary: connect(this.target, "127.0.0.1") };
    this.pairs.add(pair);
    for (const socket of Object.values(pair)) socket.on("error", () => {});
    replica.on("data", (chunk) => pair.primary.write(chunk));
    pair.primary.on("data", (chunk) => replica.write(chunk));
  });

  constructor(private readonly target: number) {}

  async start(): Promise<this> {
    // An ephemeral port could go to another socket between `stop` and the next `start`.
    this.port ||= await freePort();
    await once(this.server.listen(this.port, "127.0.0.1"), "listening");
    return this;
  }

  hold(): void {
    for (const { primary } of this.pairs) primary.pause();
  }

  release(): void {
    for (const { primary } of this.pairs) primary.resume();
  }

  /** The replica loses its link, while the primary still lists it. */
  cutReplica(): void {
    this.server.close();
    for (const { replica } of this.pairs) replica.destroy();
  }

  stop(): void {
    this.cutReplica();
    for (const { primary } of this.pairs) primary.destroy();
    this.pairs.clear();
  }
}
