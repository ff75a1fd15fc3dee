import type { Session, Values } from "../../../src/core/contract/system";
import { LockMonitor, type LockMonitorParts } from "../../../src/features/locks/monitor";
import type { LockSnapshot, LockState, LockStatus } from "../../../src/features/locks/snapshot";
import { eventually } from "../../support/eventually";
import { NEVER, type SessionOptions } from "../../support/session";
import { locksOf } from "../../systems/redis/locks/masters";
import { opened } from "../../systems/redis/opened";
import type { OwnServer } from "../../systems/redis/own-server";
import { said } from "./entries";

/** One who looks at the locks of real servers, as a panel does. */
export class Watching {
  private constructor(
    readonly session: Session,
    readonly monitor: LockMonitor,
  ) {}

  /** @param values more of the connection: masters, patterns, conventions */
  static async begin(
    server: OwnServer | undefined,
    values: Values,
    parts: Partial<LockMonitorParts> & Pick<SessionOptions, "timeout"> = {},
  ): Promise<Watching> {
    const { timeout, ...more } = parts;
    return Watching.on(await opened({ url: server?.url ?? "", ...values }, { access: "edit", timeout }), more);
  }

  static on(session: Session, parts: Partial<LockMonitorParts> = {}): Watching {
    return new Watching(session, new LockMonitor({ run: (signal, call) => call(locksOf(session), signal), ...parts }));
  }

  /** One more sample. */
  all(): Promise<LockSnapshot> {
    return this.monitor.once(NEVER);
  }

  /** One more sample, and what it says of this name. */
  async see(name: string): Promise<LockStatus> {
    const { locks } = await this.all();
    const found = locks.find((lock) => Buffer.from(lock.name).toString() === name);
    if (!found) throw new Error(`There is no ${name} among ${locks.map(({ id }) => id).join(", ") || "no locks"}.`);
    return found;
  }

  /** Samples until the lock is in this state. */
  async until(name: string, state: LockState): Promise<LockStatus> {
    let status = await this.see(name);
    await eventually(`${name} to be ${state}`, async () => {
      if (status.state !== state) status = await this.see(name);
      return status.state === state;
    });
    return status;
  }

  async end(): Promise<void> {
    this.monitor.dispose();
    await this.session.close();
  }
}

/** What a value of node-redlock is taken for: one of 64 also looks like redis-py's. */
export const redlockOrPython = (value: string): string =>
  /^.{12}4.{3}[89ab]/.test(value) ? "redis-py" : "node-redlock";

export const events = ({ timeline }: LockStatus): string => timeline.map(({ what }) => what).join(" ");
export const holdersOf = ({ holders }: LockStatus): readonly string[] => holders.map(({ id }) => id);
export const titleOf = ({ convention }: LockStatus): string => said(convention.title);
export const evidenceOf = ({ evidence }: LockStatus): string => evidence.map(said).join("\n");
