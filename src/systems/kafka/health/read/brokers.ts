import { isFailure } from "../../../../core/failure";
import { CLIENT_SOFTWARE } from "../../client/brokers";
import { brokerName, type Cluster } from "../../client/cluster";
import { api } from "../../client/protocol/schema";
import type { Readings } from "../readings";
import { probeWith } from "./probes";

export interface Capabilities {
  readonly mode: "kraft" | "zookeeper" | "hidden";
  readonly capsMinIsr: boolean;
}

/** The API key of LeaderAndIsr, which only brokers in ZooKeeper mode support. */
const LEADER_AND_ISR = 4;

export async function readCapabilities(cluster: Cluster): Promise<Capabilities> {
  const response = await cluster.ask("ApiVersions", CLIENT_SOFTWARE);
  const versions = new Map(response.list("apiKeys").map((one) => [one.number("apiKey"), one.number("maxVersion")]));
  const otherMode = versions.has(LEADER_AND_ISR) ? "zookeeper" : "hidden";
  return {
    mode: versions.has(api("DescribeQuorum").key) ? "kraft" : otherMode,
    // Both came with Kafka 3.7 (KAFKA-15583 and KIP-919), and no request returns the release.
    capsMinIsr: (versions.get(api("DescribeCluster").key) ?? 0) >= 1,
  };
}

/** Each broker that is asked keeps a connection open. */
const MAX_CONTACTED_BROKERS = 256;

export async function readContacts(cluster: Cluster, listed: readonly number[]): Promise<Readings["contacts"]> {
  const contact = async (id: number) => {
    const response = await probeWith(brokerName(cluster, id), cluster, (inner) =>
      inner.askNode(id, "ApiVersions", CLIENT_SOFTWARE),
    );
    return [id, isFailure(response) ? response : "responds"] as const;
  };
  return new Map(await Promise.all(listed.slice(0, MAX_CONTACTED_BROKERS).map(contact)));
}
