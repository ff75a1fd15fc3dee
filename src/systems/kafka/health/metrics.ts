import type { MetricsSample, OverviewSource } from "../../../core/contract/overview";
import { plural, text } from "../../../core/text";
import { inSense } from "../../../core/wording/in-sense";
import { known } from "../../kit/health";
import { buildCounter, buildGauge, listRefusals, orRefusal, sumAll } from "../../kit/metrics";
import { addressIn, type CallContext, type RunCall } from "../call-context";
import { listGroups } from "../client/groups";
import { fetchUnsortedMetadata, hidesReplicas, isInternal, isLed, isUnderReplicated } from "../client/metadata";
import { LATEST, listOffsets } from "../client/offsets";
import { withObservers } from "../client/placement";
import type { ItemCache } from "../client/protocol/decode";

export function kafkaOverview(run: RunCall): OverviewSource {
  const cache: ItemCache = {};
  return { sample: (signal) => run(signal, (call) => readMetrics(call, cache)) };
}

/** Brokers report their own rates only over JMX, so the rate of records is the growth of the end offsets. */
async function readMetrics(call: CallContext, cache: ItemCache): Promise<MetricsSample> {
  const { cluster } = call;
  const metadata = await fetchUnsortedMetadata(cluster, "all", cache);
  const all = [...metadata.topics.values()];
  const topics = all.filter((topic) => !isInternal(topic));
  const [ends, listed, placed] = await Promise.all([
    listOffsets(cluster, topics, LATEST, 0),
    listGroups(cluster, { ...metadata, topics: all }).catch(orRefusal),
    withObservers(cluster, all),
  ]);
  const written = new Map(
    topics.map(({ name, partitions, error }) => {
      const offsets = ends.found.get(name);
      return [name, error ? undefined : sumAll(partitions.map(({ index }) => offsets?.get(index)?.offset))];
    }),
  );
  const partitions = placed.flatMap((topic) => topic.partitions);
  const { groups, failures } = known(listed) ?? {};
  const describe = (tool: string) => text("{0}, as far as the user may describe them", tool);
  return {
    about: [plural(metadata.brokers.length, "1 broker", "{0} brokers")],
    metrics: [
      buildCounter(
        "records",
        text("Records"),
        written,
        text("The growth of the end offsets, without internal topics. It includes the markers of transactions."),
      ),
      buildGauge("topics", text("Topics"), topics.length, describe("kafka-topics --list --exclude-internal")),
      buildGauge(
        "groups",
        inSense("consumers", text("Groups")),
        failures?.size ? undefined : groups?.length,
        describe("kafka-groups --list"),
      ),
      buildGauge(
        "underReplicated",
        text("Under-replicated partitions"),
        partitions.some(hidesReplicas) ? undefined : partitions.filter(isUnderReplicated).length,
        text("Partitions that have a leader, and a replica that is not in sync."),
      ),
      buildGauge(
        "offline",
        text("Offline partitions"),
        partitions.filter((partition) => !isLed(partition)).length,
        describe("kafka-topics --describe --unavailable-partitions"),
      ),
    ],
    topics: { parent: addressIn(call, "topics"), written },
    missing: listRefusals(listed, ...new Map([...(failures ?? []), ...ends.failures]).values()),
  };
}
