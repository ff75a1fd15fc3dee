import { type Address, child } from "../../../core/address";
import type { GroupSample, LagSource, MemberSample, Missing } from "../../../core/contract/lag";
import type { QueueFigures } from "../../../core/contract/queue-figures";
import { type Failure, isFailure, orFailure, orUnknown } from "../../../core/failure";
import { isCeleryControlExchange, isCeleryQueue } from "../../../core/frameworks/celery";
import { count, text } from "../../../core/text";
import { listScope } from "../changes/scope";
import { type Api, type Fields, fieldsIn, textIn } from "../client/api";
import { listUncountedHosts } from "../client/protocols";
import { allQueues, type Queue } from "../client/queues";
import { readVersion } from "../client/version";
import type { HiddenVhost, Visibility } from "../client/visibility";
import type { DeadLetterFinder } from "../dead-letters/finder";
import { connectionLabel } from "../tree/nodes";
import { nameIn, readName } from "../tree/target";
import { readPast } from "./past";
import { readTraffic } from "./traffic";

const CONSUMER_COLUMNS =
  "consumer_tag,queue.vhost,queue.name,channel_details.name,channel_details.connection_name,channel_details.peer_host";
const CONNECTION_COLUMNS = "name,user_provided_name,client_properties.connection_name";

/** Each queue is a group with one partition, whose lag is its backlog. The server counts messages itself. */
export const rabbitLag = (api: Api, visibility: Visibility, finder: DeadLetterFinder, top: Address): LagSource => ({
  async sample({ groups, describe }, signal) {
    const takenAt = Date.now();
    const [queues, seesOtherUsers] = await Promise.all([allQueues(api, signal), visibility.seesOtherUsers(signal)]);
    const isDescribed = describe === "all" || describe.size > 0;
    const [consumers, hidden, dead] = await Promise.all([
      isDescribed ? consumersByQueue(api, signal).catch(orFailure(signal)) : undefined,
      visibility.hiddenVhosts(new Set(queues.map(({ vhost }) => vhost)), signal).catch(orFailure(signal)),
      finder.findAmong(queues, signal),
    ]);
    const known = isFailure(consumers) ? undefined : consumers;
    const missing: Missing[] = isFailure(consumers) ? [{ what: text("The consumers"), why: consumers.what }] : [];
    const ofCelery = await findCeleryQueues(api, queues, signal);
    const uncounted = await findUncounted(api, queues, signal);
    const delays = await finder.findDelays(queues, signal);
    const bySource = Map.groupBy(
      [...dead].flatMap(([id, letters]) => letters.sources.map((source) => ({ id, letters, source }))),
      ({ id, source }) => nameIn(readName(id).vhost, source),
    );
    let hasOtherUsers = false;
    const samples = queues.map((queue) => {
      const id = nameIn(queue.vhost, queue.name);
      const isWanted = describe === "all" || describe.has(id);
      const members = isWanted ? known && (known.get(id) ?? []) : undefined;
      // The count includes consumers that the list lacks: those of other users, and for some seconds new ones.
      const isPartial = members !== undefined && members.length < (queue.consumers ?? 0);
      hasOtherUsers ||= isPartial && !seesOtherUsers;
      const sample = buildGroupSample(
        id,
        queue,
        {
          ...(uncounted.has(queue) && { isUncounted: true }),
          ...(ofCelery.has(queue) && { holdsForLater: true }),
          ...(delays.has(id) && { delay: delays.get(id) }),
        },
        isPartial && !(seesOtherUsers && members.length) ? undefined : members,
      );
      const [deadLetters, deadLetterQueues] = [dead.get(id), bySource.get(id)];
      return { ...sample, ...(deadLetters && { deadLetters }), ...(deadLetterQueues && { deadLetterQueues }) };
    });
    if (hasOtherUsers)
      missing.push({ what: text("The consumers of other users"), why: text("The user needs the tag “monitoring”.") });
    missing.unshift(...listHiddenQueues(hidden));
    const wanted = groups && new Set(groups);
    return { takenAt, groups: wanted ? samples.filter(({ id }) => wanted.has(id)) : samples, missing };
  },

  readPast: (request, signal) => readPast(api, request, signal),
  readTraffic: (address, signal) => readTraffic(api, visibility, address, signal),

  /** A queue has no positions. */
  recordTimes: async () => [],
  retention: async () => new Map(),
  groupAddress(group) {
    const { vhost, name } = readName(group);
    return child(top, vhost, "queues", name);
  },
});

/** Virtual hosts that get a line of their own. */
const MAX_NAMED_VHOSTS = 20;

export function listHiddenQueues(hidden: readonly HiddenVhost[] | Failure): readonly Missing[] {
  if (isFailure(hidden)) return [{ what: text("The queues of some virtual hosts"), why: hidden.what }];
  const why = text("The user needs permissions for it (even empty ones), or the tag “administrator”.");
  const sorted = hidden.toSorted((one, other) => (other.messages ?? 0) - (one.messages ?? 0));
  const named = sorted.slice(0, MAX_NAMED_VHOSTS).map(({ name, messages }) => ({
    what: messages
      ? text("The queues of the virtual host {0} (messages: {1})", name, count(messages))
      : text("The queues of the virtual host {0}", name),
    why,
  }));
  const rest = sorted.slice(MAX_NAMED_VHOSTS).map(({ name }) => name);
  if (!rest.length) return named;
  return [
    ...named,
    {
      what: text("The queues of the virtual hosts {0}", rest.join(", ")),
      why: text("The user needs permissions for them (even empty ones), or the tag “administrator”."),
    },
  ];
}

/** Celery's queues among those whose messages are all with consumers. A running worker has a queue named after its control exchange. */
async function findCeleryQueues(api: Api, queues: readonly Queue[], signal: AbortSignal): Promise<ReadonlySet<Queue>> {
  const hosts = new Set(queues.filter(({ name }) => isCeleryControlExchange(name)).map(({ vhost }) => vhost));
  const held = queues.filter(({ vhost, ready, unacknowledged }) => ready === 0 && unacknowledged && hosts.has(vhost));
  const found = [...Map.groupBy(held, ({ vhost }) => vhost)].map(async ([vhost, own]) => {
    const rows = await listScope(api, "exchanges", { vhost }, ["type"], {}, signal).catch(orUnknown);
    const types = new Map(rows?.map((row) => [textIn(row, "name"), textIn(row, "type")]));
    return own.filter(({ name }) => isCeleryQueue(name, types));
  });
  return new Set((await Promise.all(found)).flat());
}

/** The queues whose backlog seems to stand, in a virtual host with clients whose messages the server does not count. */
async function findUncounted(api: Api, queues: readonly Queue[], signal: AbortSignal): Promise<ReadonlySet<Queue>> {
  const standing = queues.filter(
    ({ consumers, ready, unacknowledged, out }) => consumers && (ready || unacknowledged) && !out,
  );
  const version = standing.length ? await readVersion(api, signal).catch(orUnknown) : undefined;
  const hosts = version ? await listUncountedHosts(api, version, signal).catch(orUnknown) : undefined;
  return new Set(standing.filter(({ vhost }) => hosts?.has(vhost)));
}

async function consumersByQueue(api: Api, signal: AbortSignal): Promise<ReadonlyMap<string, readonly MemberSample[]>> {
  const [consumers, connections = []] = await Promise.all([
    api.list("GET /api/consumers", [], signal, CONSUMER_COLUMNS),
    api.list("GET /api/connections", [], signal, CONNECTION_COLUMNS).catch(orUnknown),
  ]);
  const programs = new Map(connections.map((fields) => [textIn(fields, "name"), connectionLabel(fields)]));
  const byQueue = Map.groupBy(consumers, ({ queue }) => {
    const { vhost, name } = fieldsIn(queue);
    return nameIn(String(vhost), String(name));
  });
  return new Map([...byQueue].map(([id, own]) => [id, own.map((fields) => buildMember(fields, programs))]));
}

function buildGroupSample(
  id: string,
  queue: Queue,
  purpose: Pick<QueueFigures, "holdsForLater" | "delay" | "isUncounted">,
  members: readonly MemberSample[] | undefined,
): GroupSample {
  const { name, type, state, ready, unacknowledged, oldestAt } = queue;
  const problem = findProblem(queue);
  const figures = {
    ...purpose,
    ...(queue.in === undefined ? {} : { in: queue.in }),
    ...(queue.out === undefined ? {} : { out: queue.out }),
    ...(queue.consumed === undefined ? {} : { consumed: queue.consumed }),
    ...(ready === undefined ? {} : { ready }),
    ...(unacknowledged === undefined ? {} : { unacknowledged }),
  };
  return {
    kind: "queue",
    id,
    ...(type ? { type } : {}),
    ...(state ? { state } : {}),
    phase: queue.consumers === undefined ? "unknown" : queue.consumers ? "stable" : "empty",
    ...(members ? { members } : {}),
    partitions: [
      {
        topic: name,
        partition: 0,
        queue: { ...figures, ...(oldestAt === undefined ? {} : { oldestAt }) },
        ...(problem ? { problem } : { lag: BigInt(ready ?? 0) + BigInt(unacknowledged ?? 0) }),
      },
    ],
  };
}

function findProblem({ type, state, ready }: Queue): GroupSample["problem"] {
  if (type === "stream") {
    const why = text("A stream keeps its messages after they are read; only its consumers know their offsets.");
    return { kind: "unsupported", why };
  }
  if (ready !== undefined) return undefined;
  return {
    kind: "unreachable",
    why: text("The server does not report the message count; state: {0}.", state || "?"),
  };
}

/** @param programs the names that programs have given to their connections, by those of the server */
function buildMember(fields: Fields, programs: ReadonlyMap<string, string>): MemberSample {
  const channel = fieldsIn(fields.channel_details);
  const tag = textIn(fields, "consumer_tag");
  return {
    id: `${textIn(channel, "name")} ${tag}`,
    clientId: programs.get(textIn(channel, "connection_name")) ?? tag,
    host: textIn(channel, "peer_host"),
  };
}
