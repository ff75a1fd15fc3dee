import type { HealthSample, HealthSource } from "../../../core/contract/health";
import { inSlices, withDeadline } from "../../../core/deadline";
import { Failure, isFailure, pickBestFailure } from "../../../core/failure";
import { text, verbatim } from "../../../core/text";
import { formatHostPort, parseHostPort } from "../../kit/fields";
import { RecentCache } from "../../kit/recent-cache";
import type { Location } from "../client/location";
import { resolveLocation } from "../client/srv";
import { type Ask, type HealthOptions, ServerClients } from "./clients";
import { MemberCheck } from "./member-check";
import type { Reporter, ServerReading } from "./reading";
import { replicaSetSample } from "./replica-set";
import {
  announcedBy,
  parseFsyncLock,
  parseMonitoredSets,
  parseServerStatus,
  parseSetConfig,
  parseSetStatus,
} from "./responses";
import { shardedSample } from "./sharded";
import { detectService, managedSample, singleServerSample } from "./single-server";
import { Survey } from "./survey";

/** MongoDB's drivers look SRV records up as often. */
const DNS_TTL_MS = 60_000;
/** Without nine tenths of the response. */
const SERVER_STATUS = { serverStatus: 1, locks: 0, metrics: 0, tcmalloc: 0, wiredTiger: 0 };
/** Matches no operation and needs no privilege. The response still tells whether the server is locked. */
const FSYNC_LOCK = { currentOp: 1, $ownOps: true, opid: -1 };

/** Reads one server's view of the deployment. The others are only asked while it is not the primary, or does not tell. */
export class MongodbHealth implements HealthSource {
  private readonly clients: ServerClients;
  private readonly check: MemberCheck;
  private readonly locations = new RecentCache<Location>(DNS_TTL_MS);
  /** of the previous sample: it leads to the members even if the listed servers are down */
  private previous: Reporter | undefined;

  constructor(private readonly options: HealthOptions) {
    this.clients = new ServerClients(options);
    this.check = new MemberCheck(this.clients, options);
  }

  async sample(signal: AbortSignal): Promise<HealthSample> {
    const takenAt = Date.now();
    const location = await this.resolve(signal);
    const survey = await this.survey(location, signal);
    const { reporter } = survey;
    const host = reporter && parseHostPort(reporter.address);
    if (!reporter || !host)
      throw pickBestFailure(survey.contacts.map(({ hello }) => hello).filter(isFailure)) ?? noServers();
    this.previous = reporter;
    const { kind, role } = reporter.hello;
    const ask = this.clients.sequence({ host, loginFrom: role === "arbiter" ? undefined : location }, signal);
    const base = { takenAt, reporter };
    const service = detectService(reporter);
    if (service) return managedSample(base, service);
    if (kind === "router") {
      const sets = await ask({ connPoolStats: 1 }, (response, inner) => inSlices(parseMonitoredSets(response), inner));
      const serverStatus = await ask(SERVER_STATUS, parseServerStatus);
      return inSlices(shardedSample({ ...base, serverStatus, sets }), signal);
    }
    if (kind !== "member") return singleServerSample({ ...base, ...(await readWriteBlocks(ask, reporter)) });
    const status = await ask({ replSetGetStatus: 1 }, parseSetStatus);
    const config = await ask({ replSetGetConfig: 1 }, parseSetConfig);
    const [blocks] = await Promise.all([
      readWriteBlocks(ask, reporter),
      isFailure(status) && !location.isDirect ? survey.ask(survey.announced) : undefined,
    ]);
    return replicaSetSample({
      ...base,
      ...blocks,
      status,
      config,
      contacts: survey.contacts,
      w: location.options.get("w"),
    });
  }

  close(): void {
    this.clients.close();
  }

  private resolve(signal: AbortSignal): Promise<Location> {
    const { location, hasRoute, timeout } = this.options;
    return this.locations.load("", signal, () =>
      withDeadline(verbatim("DNS"), timeout() / 2, signal, () => resolveLocation(location, timeout() / 4, hasRoute)),
    );
  }

  /** Widens the search until a server accepts writes. */
  private async survey(location: Location, signal: AbortSignal): Promise<Survey> {
    const previous = this.previous?.hello;
    const listed = location.hosts.map(formatHostPort);
    // As in server selection, an announced server only gets the login if it is in the replica set that announced it.
    const survey = new Survey(
      this.clients,
      this.check,
      listed,
      signal,
      location.options.get("replicaset") || previous?.setName || undefined,
    );
    if (this.previous && previous?.role === "primary") await survey.ask([this.previous.address]);
    const remembered = previous && !location.isDirect ? announcedBy(previous) : [];
    if (!survey.hasWritable) await survey.ask([...listed, ...remembered]);
    if (!survey.hasWritable && !location.isDirect) await survey.ask(survey.announced);
    // The servers may have been replaced by another deployment.
    if (!survey.reporter && survey.contacts.some(({ hello }) => isFailure(hello) && hello.code === "invalid"))
      this.previous = undefined;
    return survey;
  }
}

async function readWriteBlocks(
  ask: Ask,
  { hello }: Reporter,
): Promise<Pick<ServerReading, "serverStatus" | "isFsyncLocked">> {
  if (hello.role !== "primary") return {};
  const isFsyncLocked = await ask(FSYNC_LOCK, parseFsyncLock);
  return { isFsyncLocked, serverStatus: await ask(SERVER_STATUS, parseServerStatus) };
}

const noServers = (): Failure => new Failure({ code: "invalid", what: text("The profile lists no servers.") });
