import assert from "node:assert/strict";
import { Authority } from "../../dev/servers/certificates";
import { redis } from "../../src/systems/redis/system";
import { produceBombs } from "./absurd";
import { Bystander } from "./bystander";
import { FaultProxy, type Secured } from "./proxy";
import { Report } from "./report";
import { type FaultServers, startFaultServers } from "./servers";
import { NAMES, Subjects } from "./subjects";
import { LONG_TIMEOUT, PooledConnection, pause, type Seen, SHORT_TIMEOUT, type Subject } from "./trial";

export interface Fault {
  /** Causes the fault after a first successful call. Absent: the fault exists from the start. */
  readonly cause?: () => unknown;
  /** Ends the fault. The connection must then recover by itself. */
  readonly heal?: () => unknown;
  /** Of the call under the fault. Default: short if "timeout" is an expected code, otherwise long. */
  readonly timeout?: number;
}

/** The real servers of the fault matrix, the proxies in front of them, and the checks that every trial must pass. */
export class FaultCluster {
  readonly right = new Authority();
  readonly wrong = new Authority();
  private readonly report = new Report();
  private readonly strays: unknown[] = [];
  private readonly proxies: FaultProxy[] = [];
  private readonly stray = (error: unknown) => void this.strays.push(error);
  private started?: { readonly servers: FaultServers; readonly subjects: Subjects; readonly bystander: Bystander };

  get servers(): FaultServers {
    return this.here.servers;
  }

  get subjects(): Subjects {
    return this.here.subjects;
  }

  async start(): Promise<void> {
    const servers = await startFaultServers();
    const subjects = new Subjects(servers);
    // These keep this process busy, so they come before the bystander and the short timeouts.
    try {
      await produceBombs(servers.kafka.tools);
      for (const name of NAMES) await warmUp(subjects.at(name, subjects.portOf(name)));
    } catch (error) {
      await servers.stop();
      throw error;
    }
    this.right.sign("localhost");
    this.right.sign("elsewhere");
    this.right.signExpired("expired");
    process.on("uncaughtException", this.stray);
    process.on("unhandledRejection", this.stray);
    const bystander = new Bystander({ system: redis, values: { url: `redis://127.0.0.1:${servers.unharmed.port}` } });
    this.started = { servers, subjects, bystander };
  }

  async stop(): Promise<void> {
    await this.started?.bystander.end();
    process.off("uncaughtException", this.stray);
    process.off("unhandledRejection", this.stray);
    await Promise.all(this.proxies.map((proxy) => proxy.stop()));
    await this.started?.servers.stop();
    this.right.remove();
    this.wrong.remove();
    this.report.print();
  }

  async through(name: string, secured?: Secured): Promise<FaultProxy> {
    const proxy = await new FaultProxy(this.subjects.portOf(name), secured).start();
    this.proxies.push(proxy);
    return proxy;
  }

  /** Suffers the fault, heals it if it can be healed, and waits for recovery without any help. */
  async trial(
    fault: string,
    subject: Subject,
    codes: readonly Seen["code"][],
    { cause, heal, timeout = codes.includes("timeout") ? SHORT_TIMEOUT : LONG_TIMEOUT }: Fault = {},
  ): Promise<Seen> {
    const connection = new PooledConnection(subject);
    const assertUnharmed = this.here.bystander.watch();
    try {
      if (cause) {
        await connection.look();
        await cause();
        // The session must notice closed sockets before the call. Between two timers, the event loop polls all sockets.
        for (let turn = 0; turn < 3; turn++) await pause(100);
      }
      let seen = await connection.suffer(timeout);
      if (heal) {
        await heal();
        seen = { ...seen, recovered: await connection.recover() };
      }
      this.report.add(fault, subject.system.title, seen, await assertUnharmed());
      assert.ok(codes.includes(seen.code), `${seen.code}: ${seen.words}`);
      return seen;
    } finally {
      await connection.end();
      await this.assertNoStrays();
    }
  }

  /** That nothing was thrown, or rejected, that nobody waited for: it would bring down the extension host's other guests. */
  async assertNoStrays(): Promise<void> {
    await pause(20);
    assert.deepEqual(this.strays.splice(0), []);
  }

  /** Writes a line of the table that is not a trial of `trial`. */
  add(fault: string, system: string, seen: Pick<Seen, "code" | "words" | "ms" | "recovered">, bystander = 0): void {
    this.report.add(fault, system, { grown: 0, ...seen }, bystander);
  }

  private get here() {
    if (!this.started) throw new Error("The servers have not started.");
    return this.started;
  }
}

/** Loads the code of a system, and lets its server respond once. */
async function warmUp(subject: Subject): Promise<void> {
  const connection = new PooledConnection(subject);
  await connection.recover().finally(() => connection.end());
}
