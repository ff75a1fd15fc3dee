import { getOrCreate } from "../../../core/collections/group-by";
import type { SessionContext, Values } from "../../../core/contract/system";
import { cancelled } from "../../../core/deadline";
import { isFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { formatHostPort } from "../../kit/fields";
import { SharedTask } from "../../kit/recent-cache";
import { type Command, fullName } from "../allowed";
import type { Announcement } from "../client/announcement";
import type { Outcome } from "../client/client";
import { type Opened, openAnnounced, openDeployment } from "../client/connect";
import { Permissions } from "../client/refusals";
import { type Location, resolveLocation } from "../client/servers";

/** A connection to one server. It is not the session's, since the short timeout of a probe closes it. */
export class Peer {
  private opened?: Opened;
  private readonly opening = new SharedTask<Opened>();
  private isClosed = false;
  private readonly permissions = new Permissions();
  readonly name: Text;

  constructor(
    readonly hostPort: string,
    private readonly connect: (signal: AbortSignal) => Promise<Opened>,
  ) {
    this.name = text("Redis at {0}", hostPort);
  }

  async open(signal: AbortSignal): Promise<Opened> {
    return this.opened ?? this.opening.run(signal, () => this.begin(signal));
  }

  /** Returns an outcome for each command. Those that were denied before are not sent: the server logs each attempt. */
  async ask(commands: readonly Command[], signal: AbortSignal): Promise<readonly Outcome[]> {
    const { node, home } = await this.open(signal);
    const { permissions } = this;
    const sent = commands.filter((command) => permissions.may(fullName(command)));
    const outcomes = await node.batch(home, sent, signal);
    return commands.map((command) => {
      const name = fullName(command);
      const outcome = outcomes[sent.indexOf(command)];
      if (isFailure(outcome)) permissions.learn(name, outcome, () => {});
      return outcome === undefined ? (permissions.refusal(name) ?? null) : outcome;
    });
  }

  close(): void {
    this.isClosed = true;
    this.opened?.deployment.close();
  }

  private async begin(signal: AbortSignal): Promise<Opened> {
    const opened = await this.connect(signal);
    if (this.isClosed || signal.aborted) {
      opened.deployment.close();
      throw cancelled(this.name);
    }
    this.opened = opened;
    return opened;
  }
}

/** The connections of a health source, which are kept from one sample to the next. */
export class Peers {
  private readonly peers = new Map<string, Peer>();
  private readonly used = new Set<string>();
  private isClosed = false;

  /** @param origin the URL of the connection */
  constructor(
    private readonly values: Values,
    readonly origin: Location,
    private readonly context: SessionContext,
  ) {}

  seed(): Peer {
    return this.peer(this.origin, this.values, this.context);
  }

  announced(announcement: Announcement): Peer {
    const { values, context } = this;
    const location = resolveLocation(announcement.address, this.origin, values);
    return this.keep(`announced ${formatHostPort(announcement.address)}`, location, (signal) =>
      openAnnounced(values, ignoreLosses(context), announcement, signal),
    );
  }

  /** Only for Sentinels in the profile: no others get their password. */
  sentinel(location: Location): Peer {
    const { values, context } = this;
    const secret = () => context.secret("sentinelPassword");
    const login = { ...values, user: values.sentinelUser ?? "" };
    return this.peer({ ...location, db: 0 }, login, { ...context, secret }, "sentinel");
  }

  /** Closes the connections that were not used since the last call, such as those to removed nodes. */
  closeUnused(): void {
    for (const [key, peer] of this.peers) {
      if (this.used.has(key)) continue;
      peer.close();
      this.peers.delete(key);
    }
    this.used.clear();
  }

  close(): void {
    this.isClosed = true;
    for (const peer of this.peers.values()) peer.close();
  }

  private peer(location: Location, values: Values, context: SessionContext, login = "server"): Peer {
    const direct = { ...values, url: formatUrl(location), master: "", readFrom: "primary" };
    return this.keep(`${login} ${formatHostPort(location)}`, location, (signal) =>
      openDeployment(direct, ignoreLosses(context), signal),
    );
  }

  private keep(key: string, location: Location, connect: (signal: AbortSignal) => Promise<Opened>): Peer {
    if (this.isClosed) throw cancelled(text("The operation"));
    this.used.add(key);
    return getOrCreate(this.peers, key, () => new Peer(formatHostPort(location), connect));
  }
}

/** A lost node is part of a sample, and must not end the session. */
const ignoreLosses = (context: SessionContext): SessionContext => ({ ...context, lost: () => {} });

const formatUrl = ({ host, port, socket, tls, db }: Location): string =>
  socket ? `unix://${socket}?db=${db}` : `${tls ? "rediss" : "redis"}://${formatHostPort({ host, port })}/${db}`;
