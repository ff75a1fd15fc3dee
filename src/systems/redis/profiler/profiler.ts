import type { Gap } from "../../../core/contract/coverage";
import type { SessionContext, Values } from "../../../core/contract/system";
import { gap } from "../../../core/coverage";
import { pause } from "../../../core/deadline";
import { asFailure, type Failure, isFailure, orFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { type Opened, openDeployment } from "../client/connect";
import { greetUntil } from "../client/own-name";
import { ifRefused } from "../client/refusals";
import { allowMonitor } from "../permits/profiler";
import type { CommandLog } from "./command-log";
import { CHECK_INTERVAL_MS, NodeMonitor } from "./node-monitor";

export interface ProfiledServer {
  readonly values: Values;
  readonly context: SessionContext;
}

/** One run of MONITOR on all nodes, with connections of its own. Unlike a subscription, it never connects again. */
export class Profiler {
  /** settles when it runs, or has ended */
  readonly started: Promise<void>;
  /** why it has ended, unless the user has stopped it */
  failure: Failure | undefined;
  private readonly ended = new AbortController();
  private monitors: readonly NodeMonitor[] = [];
  private opened: Opened | undefined;
  private hasStarted = false;

  constructor(
    server: ProfiledServer,
    private readonly log: CommandLog,
    signal: AbortSignal,
  ) {
    const stop = () => this.end(isFailure(signal.reason) ? signal.reason : undefined);
    signal.addEventListener("abort", stop, { once: true, signal: this.ended.signal });
    if (signal.aborted) stop();
    const fail = (error: unknown) => this.end(asFailure(error));
    this.started = this.start(server, fail).catch(fail);
    void this.started.then(() => this.keepChecking()).catch(fail);
  }

  /** Set if our own requests cannot be hidden. */
  get caveat(): Text | undefined {
    return this.monitors.find(({ caveat }) => caveat)?.caveat;
  }

  private async start({ values, context }: ProfiledServer, lost: (reason: unknown) => void): Promise<void> {
    const { signal } = this.ended;
    signal.throwIfAborted();
    this.opened = await openDeployment(values, { ...context, lost }, signal, () => allowMonitor);
    const { deployment, home } = this.opened;
    const primaries = await deployment.nodes(signal);
    // Programs may read from the replicas of a cluster.
    const nodes = [...primaries, ...((await deployment.replicas?.(signal).catch(ifRefused)) ?? [])];
    signal.throwIfAborted();
    greetUntil(
      nodes.map(({ hostPort }) => hostPort),
      signal,
    );
    this.monitors = nodes.map((node) => {
      const name = deployment.mode === "cluster" ? node.hostPort : undefined;
      const replicated = primaries.includes(node) ? undefined : primaries.map(({ hostPort }) => hostPort);
      return new NodeMonitor({ node, home, primaries: replicated }, (line, clientName) =>
        this.log.add(line, name, clientName),
      );
    });
    const failures = await Promise.all(this.monitors.map((monitor) => monitor.start(signal).catch(orFailure(signal))));
    signal.throwIfAborted();
    if (failures.every(isFailure)) throw failures[0];
    for (const [at, monitor] of this.monitors.entries()) if (failures[at]) monitor.close();
    this.monitors = this.monitors.filter((_, at) => !failures[at]);
    this.log.missingNodes = nodes.flatMap(({ hostPort }, at): Gap[] => {
      const failure = failures[at];
      return failure ? [gap(text("The commands of {0} are missing. {1}", hostPort, failure.what))] : [];
    });
    this.hasStarted = true;
    this.log.subscribed(Date.now());
  }

  private async keepChecking(): Promise<void> {
    const { signal } = this.ended;
    for (;;) {
      await pause(CHECK_INTERVAL_MS, signal, { ref: false });
      await Promise.all(this.monitors.map((monitor) => monitor.check(signal)));
    }
  }

  /** Closing is the only way to stop: the server's output buffer has no limit by default. */
  private end(failure: Failure | undefined): void {
    for (const monitor of this.monitors) monitor.close();
    this.opened?.deployment.close();
    if (this.ended.signal.aborted) return;
    this.failure = failure;
    const readUntil = Math.min(...this.monitors.map((monitor) => monitor.findReadUntil(failure !== undefined)));
    if (this.hasStarted) this.log.interrupted(readUntil, failure?.what);
    this.ended.abort();
  }
}
