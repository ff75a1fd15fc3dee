import type { SessionContext, Values } from "../../../core/contract/system";
import { hasCode, isUnanswered } from "../../../core/failure";
import { SharedTask } from "../../kit/recent-cache";
import { allowLooking, type Permit } from "../allowed";
import { type Opened, openDeployment } from "../client/connect";
import { CONSOLE_READS } from "../commands/table";
import { findName } from "./call";

export const allowConsole: Permit = (commands) =>
  allowLooking(commands.filter((command) => !CONSOLE_READS.has(findName(command))));

/** The console's own connections. They alone may send its reads, and a large response delays no view. */
export class ConsoleConnection {
  private opened?: Opened;
  private readonly opening = new SharedTask<Opened>();
  private isClosed = false;

  constructor(
    private readonly values: Values,
    private readonly context: SessionContext,
  ) {}

  async use<T>(signal: AbortSignal, read: (opened: Opened) => Promise<T>, mayLogIn = true): Promise<T> {
    const opened = this.opened ?? (await this.opening.run(signal, () => this.open(signal)));
    try {
      return await read(opened);
    } catch (error) {
      const isLoggedOut = hasCode(error, "authentication");
      if (isLoggedOut || isUnanswered(error)) this.discard(opened);
      if (isLoggedOut && mayLogIn) return this.use(signal, read, false);
      throw error;
    }
  }

  close(): void {
    this.isClosed = true;
    this.discard(this.opened);
  }

  private async open(signal: AbortSignal): Promise<Opened> {
    let opened: Opened | undefined;
    const context = { ...this.context, lost: () => this.discard(opened) };
    opened = await openDeployment(this.values, context, signal, () => allowConsole);
    this.opened = opened;
    if (this.isClosed) this.discard(opened);
    return opened;
  }

  /** The next read connects anew, since the Sentinels may name another master by then. */
  private discard(opened: Opened | undefined): void {
    opened?.deployment.close();
    if (this.opened === opened) this.opened = undefined;
  }
}
