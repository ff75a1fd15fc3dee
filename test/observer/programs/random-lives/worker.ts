// A container that obeys orders from a folder, and a diary of what was done to it.
import { existsSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { runEngine } from "../../../../dev/containers/clients";
import { getEngineName } from "../../../../dev/containers/namespace";
import type { ComposeProject } from "../../../support/containers/compose";
import { eventually } from "../../../support/eventually";

/** As the first process of its container, it ignores SIGTERM unless it has a trap. */
export const SCRIPT = `cd "/orders/$HOSTNAME"
[ -z "$TERM_CODE" ] || trap "exit $TERM_CODE" TERM
hog() { x=x; while :; do x=$x$x; done; }
echo start >>starts
while :; do
  if [ -e loop ]; then read -r code <loop; echo exit >>starts; exit "$code"; fi
  if [ -e order ]; then
    read -r order code <order; rm order
    case $order in
      exit) exit "$code" ;;
      hog) hog ;;
      child) (hog); echo >survived ;;
    esac
  fi
  sleep 0.1
done
`;

export interface WorkerSetup {
  readonly name: string;
  readonly policy: "no" | "always" | "unless-stopped" | "on-failure" | "on-failure:1";
  /** The code with which it exits at SIGTERM. Without one, a stop must kill it. */
  readonly termCode?: number;
}

export const formatService = ({ name, policy, termCode }: WorkerSetup): string =>
  `  ${name}: { image: redis, entrypoint: [bash, /worker.sh], hostname: ${name}, restart: "${policy}", mem_limit: 24m,
    memswap_limit: 24m, stop_grace_period: 1s, environment: { TERM_CODE: "${termCode ?? ""}" },
    volumes: ["./worker.sh:/worker.sh", "./orders:/orders"] }\n`;

/** A step of the test, with what it has caused. */
export interface Deed {
  readonly kind: "stop" | "exit" | "signal" | "memory" | "childMemory" | "loop" | "stopWaiting" | "pause" | "unpause";
  readonly from: number;
  to: number;
  readonly code?: number;
  /** True if the container has been started again within the step. */
  isRestarted?: boolean;
}

export type WorkerState = "running" | "paused" | "stopped" | "exited" | "looping";

interface Inspection {
  readonly RestartCount: number;
  readonly State: { readonly Status: string; readonly Pid: number };
}

export class Worker {
  readonly deeds: Deed[] = [];
  state: WorkerState = "running";
  /** Whether the present run has lost a child for lack of memory. */
  hasLostChild = false;
  readonly container: string;
  private restarts = 0;

  constructor(
    private readonly project: ComposeProject,
    readonly setup: WorkerSetup,
  ) {
    this.container = `${project.name}-${setup.name}-1`;
  }

  async create(): Promise<void> {
    this.project.write(`orders/${this.setup.name}/starts`, "");
    await this.awaitStart(() => this.project.up(this.setup.name));
  }

  async start(): Promise<void> {
    this.restarts = 0;
    await this.awaitStart(() => runEngine("start", this.container));
  }

  async stop(how: "stop" | "kill" | "restart"): Promise<void> {
    const code = how === "kill" ? 137 : (this.setup.termCode ?? 137);
    await this.record({ kind: "stop", code, isRestarted: how === "restart" }, async () => {
      const run = () => this.project.compose(how, this.setup.name);
      this.restarts = 0;
      if (how === "restart") return this.awaitStart(run);
      await run();
      await this.awaitEnd("stopped");
    });
  }

  exit(code: number): Promise<void> {
    return this.end({ kind: "exit", code }, async () => this.order("order", `exit ${code}`));
  }

  exhaustMemory(): Promise<void> {
    return this.end({ kind: "memory", code: 137 }, async () => this.order("order", "hog"));
  }

  /** Kills its process without the engine. */
  async signal(): Promise<void> {
    const { Pid } = (await this.inspect()).State;
    await this.end({ kind: "signal", code: 137 }, async () => process.kill(Pid, "SIGKILL"));
  }

  async loseChild(): Promise<void> {
    await this.record({ kind: "childMemory" }, async () => {
      this.order("order", "child");
      await eventually("the child's death", () => existsSync(this.locate("survived")));
      rmSync(this.locate("survived"));
      this.hasLostChild = true;
    });
  }

  async setPaused(isPaused: boolean): Promise<void> {
    const kind = isPaused ? "pause" : "unpause";
    await this.record({ kind }, () => runEngine(kind, this.container));
    this.state = isPaused ? "paused" : "running";
  }

  wouldRestart(code: number): boolean {
    const { policy } = this.setup;
    if (policy === "on-failure:1") return code !== 0 && this.restarts < 1;
    return policy === "on-failure" ? code !== 0 : policy !== "no";
  }

  /** Makes each run exit at once. Resolves when Docker waits for more than six seconds, or Podman has had some rounds. */
  async beginLoop(code: number): Promise<void> {
    this.deeds.push({ kind: "loop", code, from: Date.now(), to: Infinity, isRestarted: true });
    const wanted = (await this.inspect()).RestartCount + (getEngineName() === "docker" ? 7 : 4);
    const mustWait = getEngineName() === "docker";
    this.order("loop", `${code}`);
    await eventually("the loop", async () => {
      const { RestartCount, State } = await this.inspect();
      // Docker's wait also counts earlier short runs.
      const hasWaitedLong = mustWait && Date.now() - this.lastStartAt() > 3_500;
      return (RestartCount >= wanted || hasWaitedLong) && (!mustWait || State.Status === "restarting");
    });
    this.state = "looping";
  }

  /** Stops a loop on Docker, which spends nearly all its time waiting. */
  async stopLoop(): Promise<void> {
    const loop = this.deeds.at(-1);
    await this.record({ kind: "stopWaiting" }, async () => {
      await this.project.stop(this.setup.name);
      await this.awaitEnd("stopped");
    });
    if (loop) loop.to = Date.now();
    rmSync(this.locate("loop"));
  }

  async endLoop(): Promise<void> {
    rmSync(this.locate("loop"));
    await eventually(
      "a run that lasts",
      async () => this.readStarts().at(-1) === "start" && (await this.inspect()).State.Status === "running",
    );
    Object.assign(this.deeds.at(-1) ?? {}, { to: Date.now() });
    this.state = "running";
    this.hasLostChild = false;
  }

  private async end(deed: Pick<Deed, "kind"> & { code: number }, cause: () => Promise<unknown>): Promise<void> {
    const isRestarted = this.wouldRestart(deed.code);
    await this.record({ ...deed, isRestarted }, async () => {
      this.restarts++;
      if (isRestarted) return this.awaitStart(cause);
      await cause();
      await this.awaitEnd("exited");
    });
  }

  private async record(deed: Omit<Deed, "from" | "to">, act: () => Promise<unknown>): Promise<void> {
    const from = Date.now();
    await act();
    this.deeds.push({ ...deed, from, to: Date.now() });
  }

  private async awaitStart(cause: () => Promise<unknown>): Promise<void> {
    const before = this.readStarts().length;
    await cause();
    await eventually(
      "the start",
      async () => this.readStarts().length > before && (await this.inspect()).State.Status === "running",
    );
    this.state = "running";
    this.hasLostChild = false;
  }

  private async awaitEnd(state: WorkerState): Promise<void> {
    await eventually("the exit", async () => (await this.inspect()).State.Status === "exited");
    this.state = state;
  }

  private order(name: string, words: string): void {
    this.project.write(`orders/${this.setup.name}/draft`, `${words}\n`);
    renameSync(this.locate("draft"), this.locate(name));
  }

  private readStarts(): readonly string[] {
    return readFileSync(this.locate("starts"), "utf8").split("\n").filter(Boolean);
  }

  private lastStartAt(): number {
    return statSync(this.locate("starts")).mtimeMs;
  }

  private locate(name: string): string {
    return join(this.project.folder, "orders", this.setup.name, name);
  }

  private async inspect(): Promise<Inspection> {
    return JSON.parse(await runEngine("container", "inspect", this.container))[0];
  }
}
