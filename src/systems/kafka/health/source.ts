import type { HealthSource } from "../../../core/contract/health";
import { inSlices } from "../../../core/deadline";
import { isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { addressIn, type CallContext, type RunCall } from "../call-context";
import { fencedBrokers } from "../client/brokers";
import type { Cluster } from "../client/cluster";
import { fetchUnsortedMetadata, type Topic } from "../client/metadata";
import { readCapabilities, readContacts } from "./read/brokers";
import { LogDirsCache } from "./read/log-dirs";
import { MinIsrCache } from "./read/min-isr";
import { probeWith } from "./read/probes";
import { QuorumReader } from "./read/quorum";
import { readReassignments } from "./read/reassignments";
import type { Controllers, Readings } from "./readings";
import { buildSample } from "./sample";

/** @param toControllers separate connections for the requests that brokers forward to the controllers */
export function kafkaHealth(run: RunCall, toControllers: Cluster): HealthSource {
  const readers = { quorum: new QuorumReader(), minIsr: new MinIsrCache(), logDirs: new LogDirsCache() };
  return {
    sample: (signal) =>
      run(signal, async (call) => {
        const readings = await readAll(call, toControllers.with(call.cluster.signal), readers);
        return inSlices(buildSample(readings), call.cluster.signal);
      }),
  };
}

interface Readers {
  readonly quorum: QuorumReader;
  readonly minIsr: MinIsrCache;
  readonly logDirs: LogDirsCache;
}

async function readAll(call: CallContext, toControllers: Cluster, readers: Readers): Promise<Readings> {
  const { cluster } = call;
  const takenAt = Date.now();
  // A small request first, which finds a broker that responds.
  const { mode, capsMinIsr } = await readCapabilities(cluster);
  const readingQuorum = mode === "kraft" ? readers.quorum.read(cluster, toControllers) : undefined;
  // It is awaited below, unless the metadata fails first.
  readingQuorum?.catch(() => {});
  const { brokers, topics, controllerId } = await fetchUnsortedMetadata(cluster, "all");
  const listed = [...new Set(brokers.map(({ id }) => id))].sort((one, other) => one - other);
  const { partitions, hasLaggingReplicas } = await inSlices(survey(topics, new Set(listed)), cluster.signal);

  const readBrokers = async (): Promise<Pick<Readings, "contacts" | "logDirs">> => {
    const contacts = await readContacts(cluster, listed);
    const responding = listed.filter((id) => contacts.get(id) === "responds");
    return { contacts, logDirs: await readers.logDirs.read(cluster, responding, topics, partitions) };
  };
  const readControllers = async (): Promise<Pick<Readings, "controllers" | "reassignments">> => {
    const withoutQuorum: Controllers = mode === "zookeeper" ? { is: mode, controller: controllerId } : { is: "hidden" };
    const controllers = (await readingQuorum) ?? withoutQuorum;
    if (!hasLaggingReplicas || controllers.is === "silent") return { controllers, reassignments: new Map() };
    // The request needs the same permission and takes the same path as that for the quorum.
    if (controllers.is === "unread") return { controllers, reassignments: controllers.failure };
    const reading = mode === "kraft" ? readReassignments(toControllers) : readReassignments(cluster, controllerId);
    return { controllers, reassignments: await reading };
  };
  const [fenced, minIsr, ofBrokers, ofControllers] = await Promise.all([
    probeWith(text("The list of brokers"), cluster, fencedBrokers),
    readers.minIsr.read(cluster, topics),
    readBrokers(),
    readControllers(),
  ]);
  const fencedIds = isFailure(fenced) ? [] : fenced.map(({ id }) => id);
  const root = addressIn(call);
  return { takenAt, root, listed, fenced: fencedIds, topics, minIsr, capsMinIsr, ...ofBrokers, ...ofControllers };
}

/** A replica is lagging if it is out of sync although its broker is up. Only then can a reassignment be the cause. */
function* survey(
  topics: ReadonlyMap<string, Topic>,
  listed: ReadonlySet<number>,
): Generator<void, { readonly partitions: number; readonly hasLaggingReplicas: boolean }> {
  let [partitions, hasLaggingReplicas] = [0, false];
  for (const topic of topics.values()) {
    for (const { replicas, inSync } of topic.partitions) {
      if (!hasLaggingReplicas && inSync.length < replicas.length) {
        const synced = new Set(inSync);
        hasLaggingReplicas = replicas.some((id) => listed.has(id) && !synced.has(id));
      }
      if (++partitions % 1_000 === 0) yield;
    }
  }
  return { partitions, hasLaggingReplicas };
}
