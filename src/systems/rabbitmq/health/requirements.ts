import type { Requirement } from "../../../core/contract/health";
import { text } from "../../../core/text";
import type { Cluster } from "./cluster";
import type { Replicas } from "./replicas";

export function* buildRequirements(
  all: readonly Replicas[],
  { running, drained, majority, nodeId }: Cluster,
  usesKhepri: boolean,
): Generator<void, Requirement[]> {
  if (!running.size) return [];
  const requirements: Requirement[] = [];
  const streamLeaders = new Set<string>();
  for (const { queue, protocol, leader, online, needed, isIncomplete } of all) {
    const what = text("writes to {0}", queue.id);
    // Any other running node may be a member of a stream that reports none.
    const uncertain = isIncomplete ? running.size - online.length : 0;
    requirements.push({ what, nodes: online.map(nodeId), uncertain, needed });
    if (protocol === "Stream" && leader && online.length > 1) streamLeaders.add(leader);
    yield;
  }
  const idsWithout = (isLeftOut: (name: string) => boolean) =>
    [...running].filter((name) => !isLeftOut(name)).map(nodeId);
  requirements.push({ what: text("all messaging"), nodes: idsWithout((name) => drained.has(name)), needed: 1 });
  if (usesKhepri)
    requirements.push({
      what: text("declaring queues and exchanges"),
      nodes: [...running].map(nodeId),
      needed: majority,
    });
  // A stream's leader is chosen by the stream coordinator, a Raft cluster of all nodes.
  const what = text("writes to streams");
  for (const leader of streamLeaders)
    requirements.push({
      what,
      nodes: idsWithout((name) => name === leader),
      needed: majority,
      toReplace: nodeId(leader),
    });
  return requirements;
}
