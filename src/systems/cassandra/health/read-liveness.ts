import { inSlices } from "../../../core/deadline";
import { type Failure, isFailure, orFailure } from "../../../core/failure";
import { ALL, COUNT_REPLICAS } from "../allowed";
import type { Querier } from "../client/client";
import { LoginUnavailable, orUnsupported, ReplicaTimeout, TooFewReplicas } from "../client/failures";
import { addressText } from "../client/ring";
import { readSystem } from "../client/schema";
import type { Layout } from "./layout";
import { deduce, findSuspects, type Liveness, planCounts, type ReplicaCount, withSignsOfLife } from "./liveness";
import type { Member } from "./members";
import type { ReplicaSet } from "./placement";

/** The first round settles a healthy ring; the others narrow down which nodes are down. */
const MAX_ROUNDS = 5;
const MAX_PARALLEL_READS = 4;

export interface LivenessReading {
  readonly states: Liveness;
  readonly counts: readonly ReplicaCount[];
  /** why a count failed */
  readonly countFailure?: Failure;
  /** why the coordinator's connections to other nodes could not be read */
  readonly linksFailure?: Failure;
}

export interface LivenessRequest {
  readonly coordinator: Querier;
  /** further connections to the same node, for the counts */
  readonly counter: Querier;
  /** the coordinator comes first */
  readonly members: readonly Member[];
  readonly layout: Layout;
  /** ids of the nodes that have responded to this extension */
  readonly responding: readonly string[];
  /** runs a call with a deadline */
  probe<T>(call: (signal: AbortSignal) => Promise<T>): Promise<T | Failure>;
  /** whether the sample has time for another round */
  hasTime(): boolean;
}

/** CQL has no table with the failure detector's verdicts, but an Unavailable error has the number of live replicas. */
export async function readLiveness(request: LivenessRequest, signal: AbortSignal): Promise<LivenessReading> {
  const { coordinator, members, layout, responding, probe, hasTime } = request;
  const counts: ReplicaCount[] = [];
  const itself: Liveness = new Map(members.slice(0, 1).map(({ id }) => [id, true]));
  let countFailure: Failure | undefined;
  // Then only the coordinator's first connection is left.
  let isLockedOut = false;
  for (let round = 0; round < MAX_ROUNDS && (round === 0 || hasTime()); round++) {
    const planning = planCounts(layout.traces?.sets ?? [], counts, deduce(counts, itself), members.length);
    const planned = await inSlices(planning, signal);
    if (!planned.length) break;
    const result = await countAll(isLockedOut ? { ...request, counter: coordinator } : request, planned);
    counts.push(...result.counts);
    countFailure = result.failure;
    if (!isLockedOut && countFailure instanceof LoginUnavailable) isLockedOut = true;
    else if (!result.counts.length) break;
  }

  const counted = deduce(counts, itself);
  const states = withSignsOfLife(counts, counted, responding);
  if (states.size === members.length) return { states, counts };
  const linked = await probe((inner) => readLinks(coordinator, inner));
  if (isFailure(linked)) return { states, counts, countFailure, linksFailure: linked };
  // The connections to a frozen node stay open until it is marked as down.
  const suspects = findSuspects(counts, states);
  const connected = members.filter(({ id, internode }) => linked.has(internode) && !suspects.has(id));
  const signs = connected.map(({ id }) => id);
  return { states: withSignsOfLife(counts, states, signs), counts, countFailure };
}

/** Sets that were not reached before the deadline have no count. */
async function countAll(request: LivenessRequest, sets: readonly ReplicaSet[]) {
  const queue = sets.values();
  const started = new Map<ReplicaSet, number | undefined>();
  let failure: Failure | undefined;
  const work = async (signal: AbortSignal): Promise<void> => {
    for (let set = queue.next().value; set; set = queue.next().value) {
      started.set(set, undefined);
      const alive = await countAlive(request, set, signal).catch(orFailure(signal));
      if (isFailure(alive)) {
        // Only this worker ends: a new connection may fail to log in while an older one still works.
        failure = alive;
        started.delete(set);
        return;
      }
      started.set(set, alive);
    }
  };
  const length = request.counter === request.coordinator ? 1 : MAX_PARALLEL_READS;
  await request.probe((signal) => Promise.all(Array.from({ length }, () => work(signal))));
  return { counts: [...started].map(([{ nodes }, alive]): ReplicaCount => ({ nodes, alive })), failure };
}

async function countAlive(
  { counter, layout }: LivenessRequest,
  { nodes, example }: ReplicaSet,
  signal: AbortSignal,
): Promise<number | undefined> {
  const values = layout.space ? [layout.space.encode(example)] : [];
  try {
    await counter.query({ statement: COUNT_REPLICAS, values, limit: 1, consistency: ALL }, 1, signal);
    return nodes.length;
  } catch (error) {
    if (error instanceof ReplicaTimeout) return undefined;
    // Other numbers are about another read, such as that of the user's role, or about a ring that has just changed.
    if (!(error instanceof TooFewReplicas) || error.consistency !== ALL) throw error;
    if (error.required !== layout.traces?.replication.factor || error.alive < 0 || error.alive > nodes.length)
      throw error;
    return error.alive;
  }
}

/** The internode addresses to which the coordinator has an open connection. Empty before Cassandra 4.0. */
async function readLinks(coordinator: Querier, signal: AbortSignal): Promise<ReadonlySet<string>> {
  const columns = { address: "inet", port: "int", active_connections: "bigint" };
  const rows = await readSystem(coordinator, "system_views.internode_outbound", columns, signal).catch(orUnsupported);
  return new Set(rows?.filter(([, , open]) => Number(open) > 0).map(([host, port]) => addressText(host, port)));
}
