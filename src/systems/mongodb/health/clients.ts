import { BoundedMap } from "../../../core/collections/bounded-map";
import { getOrCreate } from "../../../core/collections/group-by";
import { cancelled, withDeadline } from "../../../core/deadline";
import { Failure, hasCode, isFailure, isUnanswered, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { formatHostPort, type HostPort } from "../../kit/fields";
import { probe } from "../../kit/health";
import { allowLooking } from "../allowed";
import type { Fields } from "../bson/write";
import { Client, type ClientOptions } from "../client/client";
import { buildCredentials } from "../client/driver-options";
import { dialledServer } from "../client/failures";
import type { Location } from "../client/location";
import { ADMIN } from "../client/queries";

/** Twice the members of the largest replica set, under two names each. */
const MAX_CLIENTS = 200;
const LOGIN_OPTIONS = ["authmechanism", "authsource"];

export type HealthOptions = Omit<ClientOptions, "permit" | "writes">;

/** Returns undefined for an unexpected response. */
type Parse<T> = (response: Buffer, signal: AbortSignal) => T | undefined | Promise<T | undefined>;

export type Ask = <T>(command: Fields, parse: Parse<T>) => Promise<T | Failure>;

interface Recipient {
  readonly host: HostPort;
  /** the connection's, with the options from DNS; absent: no login is sent */
  readonly loginFrom?: Location;
}

/** A client for each server, whatever its role and the URL's read preference. Each closes its sockets when it is idle. */
export class ServerClients {
  private readonly clients = new BoundedMap<string, Client>(MAX_CLIENTS, { onEvict: (client) => client.close() });
  private isClosed = false;

  constructor(private readonly options: HealthOptions) {}

  /** Runs a command in `admin`, without a login. */
  ask<T>(host: HostPort, command: Fields, parse: Parse<T>, signal: AbortSignal): Promise<T | Failure> {
    return probe(dialledServer(host).server, this.options, signal, (inner) =>
      this.run({ host }, command, parse, inner),
    );
  }

  /**
   * For the commands of one sample to a server that has just responded. Await each, so that they share one socket and one
   * login. After a timeout, the others are not sent. A refused login rejects,
   * because repeating it could lock the account.
   */
  sequence(recipient: Recipient, signal: AbortSignal): Ask {
    const { server } = dialledServer(recipient.host);
    let fatal: Failure | undefined;
    return async (command, parse) => {
      if (fatal) return fatal;
      // More time than a probe has, since it may include a password command and the login.
      const result = await withDeadline(server, this.options.timeout() / 2, signal, (inner) =>
        this.run(recipient, command, parse, inner),
      ).catch(orFailure(signal));
      if (hasCode(result, "authentication") && this.logsIn(recipient.loginFrom)) throw result;
      if (isFailure(result) && isUnanswered(result)) fatal = result;
      return result;
    };
  }

  close(): void {
    this.isClosed = true;
    for (const client of this.clients.values()) client.close();
    this.clients.clear();
  }

  private async run<T>(recipient: Recipient, command: Fields, parse: Parse<T>, signal: AbortSignal): Promise<T> {
    const { server } = dialledServer(recipient.host);
    if (this.isClosed) throw cancelled(server);
    const parsed = await parse(await this.clientFor(recipient).ask(ADMIN, command, signal), signal);
    if (parsed !== undefined) return parsed;
    throw new Failure({ code: "protocol", what: text("{0} sent an unexpected response.", server) });
  }

  private logsIn(location: Location | undefined): boolean {
    return location !== undefined && buildCredentials(location, this.options.login) !== undefined;
  }

  private clientFor({ host, loginFrom }: Recipient): Client {
    const logsIn = loginFrom !== undefined && this.logsIn(loginFrom);
    return getOrCreate(this.clients, `${logsIn} ${formatHostPort(host)}`, () => {
      const options = new Map(logsIn ? [...loginFrom.options].filter(([name]) => LOGIN_OPTIONS.includes(name)) : []);
      return new Client({
        ...this.options,
        location: { ...this.options.location, srv: undefined, hosts: [host], isDirect: true, tagSets: [], options },
        login: logsIn ? this.options.login : {},
        permit: allowLooking,
        writes: false,
      });
    });
  }
}
