import type { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import type { Cluster } from "../../client/cluster";
import { responseFailure } from "../../client/protocol/errors";
import type { Fields } from "../../client/protocol/schema";
import type { Reassignments } from "../readings";
import { probeWith } from "./probes";

const REASSIGNMENTS = text("The list of reassignments");

/** @param controller the broker to ask in ZooKeeper mode; with KRaft, any broker forwards the request */
export function readReassignments(cluster: Cluster, controller?: number): Promise<Reassignments | Failure> {
  return probeWith(REASSIGNMENTS, cluster, async (inner) => {
    const found = new Map<string, ReadonlyMap<number, readonly number[]>>();
    const take = (topic: Fields): void => {
      const adding = topic
        .list("partitions")
        .map((one) => [one.number("partitionIndex"), one.numbers("addingReplicas")] as const);
      found.set(topic.string("name"), new Map(adding));
    };
    const fields = { timeoutMs: Math.min(Math.round(inner.timeout), 60_000), topics: null };
    const pieces = { list: "topics", take };
    const response = await (controller === undefined
      ? inner.ask("ListPartitionReassignments", fields, undefined, pieces)
      : inner.askNode(controller, "ListPartitionReassignments", fields, undefined, pieces));
    const error = response.number("errorCode");
    if (error) throw responseFailure(error, REASSIGNMENTS);
    return found;
  });
}
