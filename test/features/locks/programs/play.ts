import assert from "node:assert/strict";
import type { Holder } from "../../../../dev/servers/locks/holder";
import type { Deployment } from "../../../../dev/servers/locks/workers/program";
import { valkeyProgram } from "../../../../dev/servers/valkey";
import { eventually } from "../../../support/eventually";
import { joinCluster } from "../../../systems/redis/join-cluster";
import { stopAll } from "../../../systems/redis/locks/masters";
import { type OwnServer, ownServer } from "../../../systems/redis/own-server";
import type { Library } from "./libraries";
import { type Bug, SCENARIOS, type Scenario, type Wiring } from "./scenarios";
import { Witness } from "./witness";
import { type LoggedHold, Worker } from "./worker";

export interface Setup {
  readonly kind: Deployment["kind"];
  readonly libraries: readonly Library[];
  readonly isValkey?: true;
  readonly withSlow?: true;
  /** How many further recordings begin at random moments. */
  readonly lateStarts?: number;
}

/** One scenario with one library. It has its own locks and clients, so that all run at once. */
export interface Run {
  readonly library: Library;
  readonly scenario: Scenario;
  readonly wiring: Wiring;
  /** The names of its locks begin with this. */
  readonly lock: string;
  readonly log: LoggedHold[];
  bug?: Bug;
}

export function listRuns({ libraries, withSlow }: Setup): Run[] {
  return libraries.flatMap((library) =>
    Object.entries(SCENARIOS).flatMap(([id, scenario]) => {
      const { needs, lacks, isSlow, wirings = ["own"], prefix = "lock" } = scenario;
      const fits = (!needs || library.traits.includes(needs)) && !(lacks && library.traits.includes(lacks));
      if (!fits || (isSlow && !withSlow)) return [];
      return wirings.map((wiring) => ({
        library,
        scenario,
        wiring,
        lock: `${library.id}:${prefix}:${id}:${wiring}`,
        log: [],
      }));
    }),
  );
}

/** The servers and programs of a setup. */
export class Stage {
  readonly servers: OwnServer[] = [];
  private readonly witnesses: Witness[] = [];
  private readonly programs: Holder[] = [];
  private readonly workers = new Map<Run, Worker[]>();

  constructor(private readonly setup: Setup) {}

  /** Does all that precedes the recording. */
  async prepare(runs: readonly Run[]): Promise<void> {
    const { kind, isValkey, libraries } = this.setup;
    const args = ["--appendonly", "no", "--cluster-enabled", kind === "cluster" ? "yes" : "no"];
    while (this.servers.length < (kind === "server" ? 1 : 3)) {
      this.servers.push(await ownServer(args, "lock-programs", isValkey && (await valkeyProgram())));
    }
    if (kind === "cluster") await joinCluster(this.servers);
    for (const library of libraries) {
      const program = await library.start({ kind, ports: this.servers.map(({ port }) => port) });
      this.programs.push(program);
      await Promise.all(runs.filter((run) => run.library === library).map((run) => this.connect(run, program)));
    }
    this.witnesses.push(...this.servers.map((server) => new Witness(server)));
  }

  /** Fills in the logs and bugs of the runs. Deadlocks last until `stop`. */
  async play(): Promise<void> {
    await Promise.all(
      [...this.workers].map(async ([run, workers]) => {
        try {
          run.bug = (await run.scenario.run(...workers)) ?? undefined;
        } catch (cause) {
          throw new Error(`The program of ${run.lock} has failed.`, { cause });
        }
      }),
    );
  }

  async stop(): Promise<void> {
    for (const witness of this.witnesses) witness.stop();
    await Promise.all(this.programs.map((program) => program.kill()));
    await stopAll(this.servers);
  }

  private async connect(run: Run, program: Holder): Promise<void> {
    const { scenario, wiring, lock, log } = run;
    const name = lock.replaceAll(":", "-");
    const workers: Worker[] = [];
    for (let index = 0; index < scenario.run.length; index++) {
      const client = `${name}-${"abcd"[{ own: index, pairs: index % 2, pool: 0, single: 0 }[wiring]]}`;
      const worker = new Worker(`${name}-${index}`, client, { program, lock, log, watch: (key) => this.watch(key) });
      const how = wiring === "pool" || wiring === "single" ? wiring : "default";
      assert.equal(await program.ask(worker.id, "connect", client, how), "true");
      if (index === 0) await scenario.prepare?.(worker);
      workers.push(worker);
    }
    this.workers.set(run, workers);
  }

  private async watch(key: string): Promise<() => Promise<void>> {
    const watches = await Promise.all(this.witnesses.map((witness) => witness.watch(key)));
    const needed = this.setup.kind === "masters" ? watches.length : 1;
    return () => eventually(`an attempt at ${key}`, () => watches.filter((hasSeen) => hasSeen()).length >= needed);
  }
}
