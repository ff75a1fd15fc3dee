import type { ServerDescription } from "mongodb";
import type { Server } from "../../../core/contract/server";
import { throwIfAborted, timedOut, withDeadline } from "../../../core/deadline";
import { Failure, pickBestFailure } from "../../../core/failure";
import { text, verbatim } from "../../../core/text";
import { formatHostPort, type HostPort, parseHostPort } from "../../kit/fields";
import { requestFailure } from "../../kit/network-failure";
import { Driver, type DriverOptions } from "./driver";
import { buildCredentials, type Login } from "./driver-options";
import { dialledServer } from "./failures";
import type { Location } from "./location";
import { parseReadPreference, type ReadPreference, rank } from "./read-preference";
import { resolveLocation } from "./srv";

/** A replica set has at most 50 members, each of which may also have another name in the URL. */
export const MAX_SERVERS = 100;

export interface SelectionOptions extends Omit<DriverOptions, "credentials"> {
  readonly location: Location;
  readonly login: Login;
  /** true: only a server that accepts writes will do */
  readonly writes: boolean;
  /** how to dial a listed or announced address */
  readonly serverAt: (address: HostPort) => Server;
  /** whether the connection goes through SSH or a proxy */
  readonly hasRoute: boolean;
}

export interface SelectedServer {
  readonly driver: Driver;
  /** to send with each command */
  readonly preference: ReadPreference;
}

/**
 * Contacts all servers at once, follows the members they announce, and stops at the first best match.
 * The driver's own discovery would drop a forwarded port, and could send `killCursors` to another server than its `find`.
 */
export async function selectServer(options: SelectionOptions, signal: AbortSignal): Promise<SelectedServer> {
  const timeout = options.timeout();
  const deadline = performance.now() + timeout;
  const location = await withDeadline(verbatim("DNS"), timeout, signal, () =>
    resolveLocation(options.location, timeout / 2, options.hasRoute),
  );
  const credentials = buildCredentials(location, options.login);
  const preference: ReadPreference = options.writes ? { mode: "primary" } : parseReadPreference(location);
  const drivers = new Map<string, Driver>();
  const responded = new Map<ServerDescription, Driver>();
  const failures: Failure[] = [];
  const rankServer = (server: ServerDescription) =>
    location.isDirect && !options.writes ? 0 : rank(server, preference, [...responded.keys()]);

  const done = new AbortController();
  const until = AbortSignal.any([signal, done.signal]);
  const stop = () => done.abort(timedOut(text("MongoDB at {0}", [...drivers.keys()].join(", ")), timeout));
  const stopAfter = (share: number) => setTimeout(stop, Math.max(0, deadline - performance.now()) * share);
  const timers = [stopAfter(1)];

  async function contact(host: HostPort | undefined, setName: string | null | undefined): Promise<void> {
    if (!host || drivers.has(formatHostPort(host)) || drivers.size >= MAX_SERVERS) return;
    try {
      const driver = new Driver(options.serverAt(host), { ...options, credentials });
      drivers.set(formatHostPort(host), driver);
      const server = await driver.connect(until);
      if (setName && server.setName !== setName) throw wrongReplicaSet(host, setName);
      responded.set(server, driver);
      const mayBeStale = server.type === "RSSecondary" && preference.maxStalenessSeconds !== undefined;
      if (rankServer(server) === 0 && !mayBeStale) return stop();
      // Silent members must leave time for the command itself.
      timers.push(stopAfter(0.5));
      const members = location.isDirect ? [] : [...server.hosts, ...server.passives];
      await Promise.all(members.map((member) => contact(parseHostPort(member), server.setName)));
    } catch (error) {
      failures.push(requestFailure(error, dialledServer(host)));
    }
  }
  await Promise.all(location.hosts.map((host) => contact(host, location.options.get("replicaset"))));
  for (const timer of timers) clearTimeout(timer);

  const eligible = signal.aborted ? [] : [...responded].filter(([server]) => rankServer(server) < Infinity);
  const [server, driver] = eligible.sort(([a], [b]) => rankServer(a) - rankServer(b))[0] ?? [];
  for (const other of drivers.values()) if (other !== driver) other.close();
  throwIfAborted(signal);
  const failure = pickBestFailure(failures);
  if (!driver) throw responded.size ? noEligibleServer(options.writes, preference, failure) : failure;
  // A mongos applies the preference to its shards. A member only needs permission to respond as a secondary.
  return { driver, preference: server?.type === "Mongos" ? preference : { mode: "primaryPreferred" } };
}

export const wrongReplicaSet = (host: HostPort, name: string): Failure =>
  new Failure({
    code: "invalid",
    what: text("{0} is not a member of the replica set {1}.", dialledServer(host).server, name),
    fix: text("Check the hosts and the replicaSet option in the URL."),
  });

const noEligibleServer = (writes: boolean, { mode }: ReadPreference, cause?: Failure): Failure =>
  new Failure({
    code: "unavailable",
    what: writes
      ? text("No server in this connection accepts writes: the replica set has no primary that can be reached.")
      : text("No reachable member of the replica set matches the read preference {0}.", mode),
    why: cause?.what,
    fix: writes ? undefined : text("Check readPreference, readPreferenceTags and maxStalenessSeconds in the URL."),
  });
