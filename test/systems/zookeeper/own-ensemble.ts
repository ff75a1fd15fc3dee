import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { startZooKeeper, tellZooKeeper, type ZooKeeperOptions } from "../../../dev/servers/neighbours/zookeeper";
import { freePort, running, signalGroup, stop } from "../../../dev/servers/process";
import { eventually } from "../../workbench/eventually";

export interface EnsembleOptions {
  readonly voters: number;
  /** they get the ids after the voters' */
  readonly observers?: number;
  /** true: the `server.N` lines have the client ports */
  readonly announcesClients?: boolean;
  readonly lines?: readonly string[];
}

const RESPONDS = /^Zookeeper version|not currently serving/;

/** Real servers with the ids "1", "2" and so on. Call `stop` in `after`, also if `start` fails. */
export class OwnEnsemble {
  readonly ids: readonly string[];
  private readonly places = new Map<string, OwnNeighbour>();
  private readonly lines: string[];

  constructor(private readonly options: EnsembleOptions) {
    const { voters, observers = 0, lines = [] } = options;
    this.ids = Array.from({ length: voters + observers }, (_, index) => `${index + 1}`);
    this.lines = ["initLimit=30", "syncLimit=10", ...lines];
  }

  async start(): Promise<void> {
    const { voters, announcesClients } = this.options;
    for (const id of this.ids) {
      const place = await startOwn({ id: "zookeeper", start: async () => {} });
      this.places.set(id, place);
      mkdirSync(join(place.dir, "zookeeper"));
      writeFileSync(join(place.dir, "zookeeper", "myid"), `${id}\n`);
      const role = Number(id) > voters ? "observer" : "participant";
      const client = announcesClients ? `;127.0.0.1:${place.port}` : "";
      this.lines.push(`server.${id}=127.0.0.1:${await freePort()}:${await freePort()}:${role}${client}`);
    }
    await this.restart(this.ids);
    await this.settled(this.ids);
  }

  async stop(): Promise<void> {
    await this.kill(...this.places.keys());
    await Promise.all([...this.places.values()].map((place) => place.stop()));
  }

  place(id: string): OwnNeighbour {
    return this.places.get(id) ?? assert.fail(`No server ${id}`);
  }

  addresses(ids = this.ids): string[] {
    return ids.map((id) => `127.0.0.1:${this.place(id).port}`);
  }

  /** Starts those that are not running. */
  async restart(ids: readonly string[], { lines = [], ...rest }: ZooKeeperOptions = {}): Promise<void> {
    const options = { ...rest, lines: [...this.lines, ...lines], ready: RESPONDS };
    await Promise.all(ids.map((id) => startZooKeeper(this.place(id), options)));
  }

  async kill(...ids: readonly string[]): Promise<void> {
    await Promise.all(ids.flatMap((id) => this.daemon(id) ?? []).map((daemon) => stop(daemon, 0)));
  }

  signal(id: string, signal: "SIGSTOP" | "SIGCONT"): void {
    signalGroup(this.daemon(id)?.pid ?? assert.fail(`Server ${id} is not running`), signal);
  }

  /** A line of the server's response to `srvr`. */
  async srvr(id: string, label: string): Promise<string | undefined> {
    return new RegExp(`^${label}: (.*)$`, "m").exec(await tellZooKeeper(this.place(id).port, "srvr"))?.[1];
  }

  /** Waits until these servers serve, and returns what `srvr` says about their roles. */
  async settled(ids: readonly string[]) {
    const modes = await eventually(
      "a quorum",
      () => Promise.all(ids.map((id) => this.srvr(id, "Mode"))),
      (all) => all.includes("leader") && all.every((mode) => mode && mode !== "read-only"),
    );
    const followers = ids.filter((_, index) => modes[index] === "follower");
    return { modes, leader: ids[modes.indexOf("leader")] ?? "", followers };
  }

  /** Waits until these servers say that they have no quorum. Each notices that by itself. */
  async lostQuorum(ids: readonly string[]): Promise<void> {
    for (const id of ids)
      await eventually(async () =>
        assert.match(await tellZooKeeper(this.place(id).port, "srvr"), /not currently serving/),
      );
  }

  private daemon(id: string) {
    return running("zookeeper", this.place(id).dir);
  }
}
