import type { HealthSample, HealthSource } from "../../../core/contract/health";
import type { Server } from "../../../core/contract/server";
import type { Values } from "../../../core/contract/system";
import { Failure, hasCode, isFailure } from "../../../core/failure";
import { text, verbatim } from "../../../core/text";
import { serverAt } from "../../kit/connection/declare-servers";
import { formatHostPort } from "../../kit/fields";
import { probe } from "../../kit/health";
import type { Client } from "../client/client";
import { hasQuorum, parseMntr, parseSrvr } from "../client/four-letter-words";
import { getConfig } from "../client/requests";
import { declaredServers, listedServers } from "../fields";
import { findClientAddress, isLoopback, type Membership, parseMembership, serverIdOfSession } from "./membership";
import type { ServerReading } from "./reading";
import { askWord, identify, type RequestContext, readMembership } from "./requests";
import { buildHealthSample } from "./sample";

/** An address to ask. */
interface Target extends Pick<ServerReading, "address" | "id"> {
  readonly server: Server;
}

type Contact = Target & ServerReading;

type SessionFacts = Awaited<ReturnType<Client["about"]>>;

const responds = ({ status }: ServerReading): boolean => !isFailure(status);
const serves = ({ status }: ServerReading): boolean => !isFailure(status) && hasQuorum(status);

/** Asks every server with `srvr`. Holds no socket: the session belongs to the client, and a four-letter word ends its own. */
export class ZooKeeperHealth implements HealthSource {
  private readonly listed: readonly Server[];
  /** Kept, because it cannot be read without a quorum. */
  private membership: Membership | undefined;
  /** by listed address: the id that the server there has revealed; undefined if it matches no member */
  private readonly ids = new Map<string, string | undefined>();

  constructor(
    private readonly client: Client,
    private readonly values: Values,
    private readonly context: RequestContext,
  ) {
    this.listed = declaredServers(values);
  }

  async sample(signal: AbortSignal): Promise<HealthSample> {
    const takenAt = Date.now();
    const [session, first] = await Promise.all([this.readSession(signal), this.askAll(signal)]);
    // Polling on with a refused login could lock the account.
    if (hasCode(session, "authentication")) throw session;
    const serving = first.find(serves);
    if (!this.membership && hasCode(session, "timeout") && serving) {
      const membership = await readMembership(this.context, serving.server, signal);
      if (!isFailure(membership)) this.setMembership(membership);
    }
    // All are asked again, because zxids are only comparable if they are read at the same time.
    const isComplete = this.targets().every(({ address }) => first.some((contact) => contact.address === address));
    const all = isComplete ? first : await this.askAll(signal);
    let contacts = this.withIds(all.map((contact) => this.withoutStranger(withSession(contact, session))));
    if (!contacts.some(responds)) throw isFailure(session) ? session : contacts[0]?.status;
    if (this.hasSilentMembers(contacts)) contacts = await this.investigate(contacts, signal);
    return buildHealthSample({
      takenAt,
      membership: this.membership ?? this.whyNoMembership(session),
      servers: contacts,
    });
  }

  /** Updates the members, and the id of the server that has the session. */
  private readSession(signal: AbortSignal): Promise<SessionReading | Failure> {
    // The request does not get the probe's signal. Its timeout would close the session, and with it a slow listing of the tree.
    return probe(verbatim("ZooKeeper"), this.context, signal, async () => {
      const [config] = await this.client.ask([getConfig()], signal);
      const facts = await this.client.about(signal);
      if (config && !isFailure(config)) this.setMembership(parseMembership(config.data.toString()));
      this.ids.set(facts.server, serverIdOfSession(facts.session, this.membership?.members ?? []));
      return { ...facts, refusal: isFailure(config) ? config : undefined };
    });
  }

  private setMembership(membership: Membership): void {
    // Only the ids count: each server may describe itself with another host, such as 0.0.0.0.
    const key = (one?: Membership): string | undefined => one?.members.map(({ id }) => id).join();
    if (key(membership) !== key(this.membership)) this.ids.clear();
    this.membership = membership;
  }

  private whyNoMembership(session: SessionReading | Failure): Failure {
    const failure = isFailure(session) ? session : session.refusal;
    if (failure && !hasCode(failure, "notFound")) return failure;
    return new Failure({ code: "unsupported", what: text("Listing them requires ZooKeeper {0} or later.", "3.5") });
  }

  /** The listed servers, and the members that are not known to be among them. */
  private targets(): readonly Target[] {
    const { membership, values } = this;
    const targets = new Map<string, Target>();
    for (const server of this.listed) {
      const address = formatHostPort(server);
      targets.set(address, { server, address, id: this.ids.get(address) });
    }
    const [first] = listedServers(values);
    if (!membership || !first) return [...targets.values()];
    const identified = new Set(this.ids.values());
    const isLocal = this.listed.some(({ host }) => isLoopback(host));
    for (const member of membership.members.filter(({ id }) => !identified.has(id))) {
      const announced = findClientAddress(member, membership, { port: first.port, tls: values.tls === true });
      const server = announced && serverAt("ZooKeeper", "servers", announced, values);
      // The loopback address of a remote server would lead to this machine.
      if (!server || (isLoopback(server.host) && !isLocal)) continue;
      const address = formatHostPort(server);
      if (targets.get(address)?.id === undefined) targets.set(address, { server, address, id: member.id });
    }
    return [...targets.values()];
  }

  private askAll(signal: AbortSignal): Promise<readonly Contact[]> {
    return Promise.all(
      this.targets().map(async (target) => ({
        ...target,
        status: await askWord(this.context, target.server, "srvr", parseSrvr, signal),
      })),
    );
  }

  /** A standalone server at the address of a member says nothing about the ensemble. */
  private withoutStranger(contact: Contact): Contact {
    const { status, address } = contact;
    if (!this.membership?.members.length || isFailure(status) || status.mode !== "standalone") return contact;
    const what = text("ZooKeeper at {0} runs standalone, outside the ensemble.", address);
    return { ...contact, status: new Failure({ code: "invalid", what }) };
  }

  /** Applies what has been learned since the servers were asked. */
  private withIds(contacts: readonly Contact[]): readonly Contact[] {
    const ids = new Map(this.targets().map(({ address, id }) => [address, id]));
    return contacts.map((contact) => ({ ...contact, id: ids.get(contact.address) ?? contact.id }));
  }

  private hasSilentMembers(contacts: readonly Contact[]): boolean {
    const heard = new Set(contacts.filter(responds).map(({ id }) => id));
    return this.membership?.members.some(({ id }) => !heard.has(id)) ?? true;
  }

  /** Looks for the silent members among the listed addresses, and asks the others how many they see. */
  private async investigate(contacts: readonly Contact[], signal: AbortSignal): Promise<readonly Contact[]> {
    const { context, membership } = this;
    const learnId = async ({ id, address, server, status }: Contact): Promise<void> => {
      if (id !== undefined || this.ids.has(address) || isFailure(status) || status.mode === "looking") return;
      const found = await identify(context, server, membership?.members ?? [], signal);
      if (!isFailure(found)) this.ids.set(address, found);
    };
    const hasObservers = membership?.members.some(({ isObserver }) => isObserver);
    const withCounts = async (contact: Contact): Promise<Contact> => {
      const mode = isFailure(contact.status) ? undefined : contact.status.mode;
      if (!membership || !(mode === "leader" || (mode === "follower" && hasObservers))) return contact;
      return { ...contact, counts: await askWord(context, contact.server, "mntr", parseMntr, signal) };
    };
    const [counted] = await Promise.all([Promise.all(contacts.map(withCounts)), Promise.all(contacts.map(learnId))]);
    return this.withIds(counted);
  }
}

interface SessionReading extends SessionFacts {
  /** why `/zookeeper/config` could not be read */
  readonly refusal?: Failure;
}

/** A server that has a session works, even if a proxy does not pass four-letter words on. */
function withSession(contact: Contact, session: SessionReading | Failure): Contact {
  if (responds(contact) || isFailure(session) || session.server !== contact.address) return contact;
  return { ...contact, status: { mode: session.isReadOnly ? "read-only" : "serving" } };
}
