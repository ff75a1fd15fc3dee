import { Failure, hasCode } from "../../../core/failure";
import { type Message, text } from "../../../core/text";
import { ALLOWED, type Command, fullName } from "../allowed";
import { isConnectionRejected } from "./refusals";

/** A key that is not expected to exist, for trying out commands. */
export const PROBE_KEY = "cluster-observer:probe";

/** A server that responds to none of these is down, not restricted. */
const CONTROLS: readonly Command[] = [["PING"], ["TYPE", PROBE_KEY], ["STRLEN", PROBE_KEY]];

/** The first commands of an edit and of a subscription (CONFIG GET). They change no data, so they can be probed. */
const PRELUDES: ReadonlySet<string> = new Set(["WATCH", "CONFIG"]);

interface ProbeConnection {
  batch(commands: readonly Command[], signal: AbortSignal): Promise<readonly unknown[]>;
  close(): void;
}

/**
 * Finds the commands on which one server closes the connection, as twemproxy does for all that it does not forward.
 * A command is blamed only if it closes a second connection, too, while the server responds before and afterwards.
 */
export class HangUps {
  /** names of commands after which a connection stayed open */
  readonly safe = new Set<string>();
  private readonly fatal = new Map<string, Failure>();
  private readonly closing = new AbortController();
  /** Probes run in turn, so that parallel connections do not test the same command. */
  private queue: Promise<unknown> = Promise.resolve();

  /** @param open opens a connection whose set-up has only `safe` commands */
  constructor(
    private readonly server: Message,
    private readonly open: (db: number, signal: AbortSignal) => Promise<ProbeConnection>,
  ) {}

  /** The outcome of a command that must not be sent. */
  refusal(command: Command): Failure | undefined {
    return this.fatal.size ? this.fatal.get(fullName(command)) : undefined;
  }

  /** Whether one of these commands makes the server hang up. False if the server is down. */
  blame(db: number, suspects: readonly Command[]): Promise<boolean> {
    const verdict = this.queue
      .then(() => this.probe(db, suspects))
      .then(
        () => suspects.some((command) => this.refusal(command)),
        () => false,
      );
    this.queue = verdict;
    return verdict;
  }

  get closed(): boolean {
    return this.closing.signal.aborted;
  }

  close(): void {
    this.closing.abort();
  }

  private async probe(db: number, suspects: readonly Command[]): Promise<void> {
    const untested = suspects.filter((command) => !this.safe.has(fullName(command)) && !this.refusal(command));
    if (!untested.length) return;
    let live = await this.connect(db);
    try {
      for (const command of untested) {
        const name = fullName(command);
        // The control command exposes a proxy that hangs up after its error reply.
        if (await this.survives(live.connection, [command, live.control])) {
          this.safe.add(name);
          continue;
        }
        live = await this.connect(db);
        this.fatal.set(name, this.failure(name));
      }
    } finally {
      live.connection.close();
    }
  }

  /** Opens a connection on which the server has just responded. */
  private async connect(db: number): Promise<{ connection: ProbeConnection; control: Command }> {
    for (const control of CONTROLS.filter((command) => !this.refusal(command))) {
      const connection = await this.open(db, this.closing.signal);
      const commands = this.safe.has(fullName(control)) ? [control] : [control, control];
      if (!(await this.survives(connection, commands))) continue;
      this.safe.add(fullName(control));
      return { connection, control };
    }
    throw new Error("The server responds to no command.");
  }

  /** Leaves the connection open only if the result is true. */
  private async survives(connection: ProbeConnection, commands: readonly Command[]): Promise<boolean> {
    try {
      // One at a time, because the permit of an edit accepts WATCH only on its own.
      for (const command of commands) {
        const [outcome] = await connection.batch([command], this.closing.signal);
        if (isConnectionRejected(outcome)) throw outcome;
      }
      return true;
    } catch (error) {
      connection.close();
      if (hasCode(error, "closed")) return false;
      throw error;
    }
  }

  private failure(name: string): Failure {
    return new Failure({
      code: "unsupported",
      what: text("{0} does not support {1}.", this.server, name),
      why: text("It closes the connection on this command, as proxies such as twemproxy do."),
      fix: text("Connect directly to the Redis server behind the proxy."),
    });
  }
}

/** The commands of one connection that may be the reason if the server closes it. */
export class Suspects {
  private readonly commands = new Map<string, Command>();
  private hasState = false;
  private repeatable = true;
  private verdict: Promise<boolean> | undefined;

  constructor(
    private readonly hangUps: HangUps,
    private readonly db: number,
  ) {}

  sent(commands: readonly Command[]): void {
    // A new connection would lack the WATCH or the subscription, and a write must never be sent twice.
    if (this.hasState) this.dismiss();
    for (const command of commands) {
      const name = fullName(command);
      if (!this.hangUps.safe.has(name)) this.commands.set(name, command);
      if (ALLOWED.has(name)) continue;
      this.hasState = true;
      if (!PRELUDES.has(name)) this.dismiss();
    }
  }

  recordReplies(commands: readonly Command[], outcomes: readonly unknown[]): void {
    if (!this.commands.size) return;
    for (const [index, command] of commands.entries()) {
      // A hang-up may still follow such a reply.
      if (hasCode(outcomes[index], "unsupported") || hasCode(outcomes[index], "unknown")) continue;
      const name = fullName(command);
      this.hangUps.safe.add(name);
      this.commands.delete(name);
    }
  }

  /** From now on, the end of this connection is a loss. */
  dismiss(): void {
    this.repeatable = false;
  }

  /** Whether one of them closed the connection; undefined if there are none. */
  blame(): Promise<boolean> | undefined {
    if (!this.repeatable || !this.commands.size) return undefined;
    this.verdict ??= this.hangUps.blame(this.db, [...this.commands.values()]);
    return this.verdict;
  }
}
