import { Failure, isFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import type { Command } from "../allowed";
import type { Client } from "../client/client";
import { clientsIn, connectedIn, MAX_CLIENTS } from "../client/client-list";
import type { ServerNode } from "../client/deployment";
import { CLIENT_NAME, GREETING } from "../client/own-name";
import { isRefusal, Permissions, refusalText } from "../client/refusals";
import type { Reply } from "../client/replies";
import { MONITOR } from "../permits/profiler";
import { Backlog } from "./backlog";
import { ClientNames } from "./client-names";
import { type MonitorLine, MonitorReader } from "./monitor-line";
import { isSharedAddress, OwnRequests } from "./own-requests";

const UNLISTED = text(
  "The extension's own requests may be among the commands: CLIENT LIST or SETNAME is not available.",
);
const UNIX_SOCKET = text(
  "The extension's own requests are among the commands: all clients of a Unix socket look alike.",
);

/** A connection that has not named itself this long after its login is not ours. */
const MAX_LOGIN_MS = 3_000;

interface MonitorTarget {
  readonly node: ServerNode;
  /** the database for other requests */
  readonly home: number;
  /** Only for a replica in a cluster: the addresses of the primaries, whose writes it would show a second time. */
  readonly primaries?: readonly string[];
}

/** MONITOR on one server. A second connection lists our own clients, and shows that the first is alive. */
export class NodeMonitor {
  /** set if our own requests cannot be hidden */
  caveat: Text | undefined;
  private client: Client | undefined;
  private readonly own: OwnRequests;
  private readonly names = new ClientNames();
  private readonly backlog = new Backlog();
  private readonly permissions = new Permissions();
  /** when the last bytes arrived, and the server's time of the last line */
  private heardAt = 0;
  private lastTime = 0;
  /** when the last greeting that the server has answered was sent */
  private greetedAt = 0;

  constructor(
    private readonly target: MonitorTarget,
    take: (line: MonitorLine, clientName: string | undefined) => void,
  ) {
    this.own = new OwnRequests((line) => take(line, this.names.find(line)));
  }

  /** The moment up to which all commands are known to have been read, if the connection ends now. */
  findReadUntil(isLost: boolean): number {
    return this.backlog.isLate ? this.backlog.readUntil : isLost ? this.heardAt : Date.now();
  }

  /** It reads until the signal is aborted. The node reports a lost connection to its session's context. */
  async start(signal: AbortSignal): Promise<void> {
    const reader = new MonitorReader((line) => {
      if (!this.backlog.keepsUp(line.time, this.heardAt)) throw fellBehind();
      this.lastTime = line.time;
      this.own.take(line);
    });
    const read = (chunk: Buffer) => {
      this.heardAt = Date.now();
      if (!signal.aborted) reader.push(chunk);
    };
    await this.listOwnClients(signal);
    const client = await this.target.node.connectAlone(signal);
    this.client = client;
    try {
      signal.throwIfAborted();
      await client.stream(MONITOR, read, signal);
    } catch (error) {
      client.close();
      throw isFailure(error) && isRefusal(error) ? cannotMonitor(error) : error;
    }
    // Its line is the first, and gives the backlog the difference between the clocks.
    await this.greet(signal);
  }

  /** Rejects if the monitor has not heard the previous greeting, since a dead connection looks like an idle server. */
  async check(signal: AbortSignal): Promise<void> {
    if (this.heardAt < this.greetedAt)
      throw new Failure({ code: "closed", what: text("{0} no longer sends its commands.", this.target.node.hostPort) });
    this.own.flush(this.lastTime - MAX_LOGIN_MS);
    await this.greet(signal);
    await this.listOwnClients(signal);
  }

  close(): void {
    this.client?.close();
    this.own.flush();
  }

  private async greet(signal: AbortSignal): Promise<void> {
    const sentAt = Date.now();
    if (await this.ask(GREETING, signal)) this.greetedAt = sentAt;
  }

  /** Empty if they may not be listed, or are too many. */
  private async listClients(signal: AbortSignal): Promise<ReturnType<typeof clientsIn>> {
    const info = await this.ask(["INFO", "clients"], signal);
    const list =
      info && (connectedIn(info) ?? 0) > MAX_CLIENTS ? undefined : await this.ask(["CLIENT", "LIST"], signal);
    return list ? clientsIn(list) : [];
  }

  private async listOwnClients(signal: AbortSignal): Promise<void> {
    const { primaries } = this.target;
    const clients = await this.names.update(this.listClients(signal));
    const listAddresses = (isWanted: (facts: ReadonlyMap<string, string>) => unknown) =>
      clients.filter(isWanted).map((facts) => facts.get("addr") ?? "");
    const addresses = listAddresses((facts) => facts.get("name") === CLIENT_NAME);
    const links = primaries ? [...primaries, ...listAddresses((facts) => facts.get("flags")?.includes("M"))] : [];
    this.own.update(
      [...addresses, ...links],
      listAddresses((facts) => !facts.get("name")),
    );
    this.caveat = !addresses.length ? UNLISTED : addresses.some(isSharedAddress) ? UNIX_SOCKET : undefined;
  }

  /** Undefined if the command is refused. It is then not repeated, since the server logs each attempt. */
  private async ask(command: Command, signal: AbortSignal): Promise<Reply | undefined> {
    const { node, home } = this.target;
    if (!this.permissions.may(command[0])) return undefined;
    const [outcome] = await node.batch(home, [command], signal);
    return this.permissions.learn(command[0], outcome, (reply) => reply);
  }
}

const fellBehind = (): Failure =>
  new Failure({
    code: "tooLarge",
    what: text("The profiler fell behind, and has disconnected."),
    why: text("The server would keep all unread commands in its memory."),
    fix: text("Start it again when the server is less busy."),
  });

const cannotMonitor = (failure: Failure): Failure =>
  new Failure({
    code: failure.code,
    what: text("The profiler cannot start: {0}.", refusalText("MONITOR", failure)),
    why: failure.why,
    fix:
      failure.code === "denied"
        ? text("Ask for the ACL rule {0}, or use another user in the profile.", "+monitor")
        : text("Proxies and managed services may not offer it. Slow Log still shows slow commands."),
  });
