import type { Address } from "../../../core/address";
import type { HealthSample, HealthSource } from "../../../core/contract/health";
import type { SessionContext } from "../../../core/contract/system";
import { inSlices, withDeadline } from "../../../core/deadline";
import { Failure, isFailure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { known, probe } from "../../kit/health";
import { RecentCache } from "../../kit/recent-cache";
import { type Api, isDots } from "../client/api";
import { canMonitor, tagsIn } from "../client/tags";
import { buildCluster, listedNodes } from "./cluster";
import { type QueueReading, RAFT_STATUS_VERSION, type Readings, type UserReading } from "./readings";
import { allReplicas, isComplete, worstReplicas } from "./replicas";
import {
  readHasAlarm,
  readNodes,
  readOverview,
  readQueueStatistics,
  readQueues,
  readRaft,
  readUsesKhepri,
  readVhosts,
} from "./requests";
import { buildHealthSample } from "./sample";

const API = text("RabbitMQ's management API");

/** For what rarely changes: the user's tags, the metadata store, the members of streams. */
const CACHE_TTL_MS = 30_000;

/** The first version with Khepri. */
const KHEPRI_VERSION = 313;

/** Reads the whole cluster through the one URL of the connection, the only address that may get the login. */
export class RabbitHealth implements HealthSource {
  private readonly tags = new RecentCache<readonly string[]>(CACHE_TTL_MS);
  private readonly khepri = new RecentCache<boolean>(CACHE_TTL_MS);
  /** The server forgets the listeners of a node that is down. */
  private readonly ports = new Map<string, number>();
  /** Kept, because the statistics of a stream disappear with its leader. */
  private streamMembers: ReadonlyMap<string, readonly string[]> = new Map();
  private streamsReadAt = 0;

  constructor(
    private readonly api: Api,
    private readonly top: Address,
    private readonly context: Pick<SessionContext, "timeout">,
  ) {}

  async sample(signal: AbortSignal): Promise<HealthSample> {
    const lists = await this.readLists(signal);
    this.rememberPorts(lists);
    const [usesKhepri, streamMembers, raft] = await Promise.all([
      this.readKhepri(lists, signal),
      this.readStreamMembers(lists, signal),
      this.readRaftOfWorst(lists, signal),
    ]);
    return inSlices(buildHealthSample({ ...lists, usesKhepri, streamMembers, raft }, this.ports, this.top), signal);
  }

  private probe<T>(signal: AbortSignal, read: (api: Api, signal: AbortSignal) => Promise<T>): Promise<T | Failure> {
    return probe(API, this.context, signal, (inner) => read(this.api, inner));
  }

  private async readLists(signal: AbortSignal): Promise<Readings> {
    const takenAt = Date.now();
    // The alarm check goes first: while a node is frozen, the other requests hang and occupy all sockets.
    const [hasAlarm, queues, user, overview, vhosts] = await Promise.all([
      this.probe(signal, readHasAlarm),
      // The time of two probes, since the server needs seconds for tens of thousands of queues.
      withDeadline(API, this.context.timeout() / 2, signal, (inner) => readQueues(this.api, inner)).catch(
        orFailure(signal),
      ),
      this.probe(signal, (_, inner) => this.readUser(inner)),
      this.probe(signal, readOverview),
      this.probe(signal, readVhosts),
    ]);
    if (isFailure(user) && [hasAlarm, queues, overview, vhosts].every(isFailure)) throw asApiFailure(user);
    return { takenAt, hasAlarm, queues, user, overview, vhosts };
  }

  /** Checks the tags first, because the server logs a warning for each request that it denies. */
  private async readUser(signal: AbortSignal): Promise<UserReading> {
    const tags = await this.tags.load("", signal, async () =>
      tagsIn(await this.api.object("GET /api/whoami", [], signal)),
    );
    const nodes = canMonitor(tags) ? await readNodes(this.api, signal) : undefined;
    return { isAdministrator: tags.includes("administrator"), nodes };
  }

  private rememberPorts(lists: Readings): void {
    for (const [node, port] of known(lists.overview)?.ports ?? []) this.ports.set(node, port);
    const listed = listedNodes(lists);
    for (const node of this.ports.keys()) if (listed?.every(({ name }) => name !== node)) this.ports.delete(node);
  }

  private async readKhepri(lists: Readings, signal: AbortSignal): Promise<Readings["usesKhepri"]> {
    const { overview } = lists;
    if (isFailure(overview)) return this.khepri.get("") ?? overview;
    if ((overview.version ?? KHEPRI_VERSION) < KHEPRI_VERSION || listedNodes(lists)?.length === 1) return false;
    return this.probe(signal, (api, inner) => this.khepri.load("", inner, () => readUsesKhepri(api, inner)));
  }

  private async readStreamMembers(lists: Readings, signal: AbortSignal): Promise<Readings["streamMembers"]> {
    const isStream = ({ type }: QueueReading) => type === "stream";
    const streams = known(lists.queues)?.filter((queue) => isStream(queue) && !queue.members) ?? [];
    const isFresh =
      performance.now() - this.streamsReadAt < CACHE_TTL_MS && streams.every(({ id }) => this.streamMembers.has(id));
    const isUseless = known(lists.overview)?.hasStatistics === false || listedNodes(lists)?.length === 1;
    if (!streams.length || isFresh || isUseless) return this.streamMembers;
    const statistics = known(await this.probe(signal, readQueueStatistics));
    if (!statistics) return this.streamMembers;
    this.streamsReadAt = performance.now();
    this.streamMembers = new Map(
      statistics
        .filter(isStream)
        .flatMap(({ id, members = this.streamMembers.get(id) }) => (members ? [[id, members]] : [])),
    );
    return this.streamMembers;
  }

  /** Skips queues with a member that is down: for those, the request hangs or fails with a crash report in the log. */
  private async readRaftOfWorst(lists: Readings, signal: AbortSignal): Promise<Readings["raft"]> {
    if ((known(lists.overview)?.version ?? 0) < RAFT_STATUS_VERSION) return undefined;
    const cluster = await inSlices(buildCluster(lists, this.ports), signal);
    const worst = await inSlices(worstReplicas(await inSlices(allReplicas(cluster, lists), signal)), signal);
    const queues = worst
      .filter((one) => one.protocol === "Raft" && isComplete(one) && ![one.queue.vhost, one.queue.name].some(isDots))
      .map(({ queue }) => queue);
    const read = async (queue: QueueReading) =>
      [queue.id, await this.probe(signal, (api, inner) => readRaft(api, queue, inner))] as const;
    return new Map(await Promise.all(queues.map(read)));
  }
}

/** An HTTP error of the API, or of a load balancer before it, does not mean that messaging is unavailable. */
function asApiFailure(failure: Failure): Failure {
  const { code, what, why, fix } = failure;
  return code === "unavailable" ? new Failure({ code: "unreachable", what, why, fix, cause: failure }) : failure;
}
