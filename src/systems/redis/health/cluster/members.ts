import type { NodeSample } from "../../../../core/contract/health";
import { formatReason, isFailure } from "../../../../core/failure";
import { joinSentences, text } from "../../../../core/text";
import { formatHostPort, type HostPort } from "../../../kit/fields";
import { parseNodeAddress } from "../parsing";
import { isResponse, type Reading } from "../reading";
import type { ClusterNode } from "./nodes";

/** A node of the cluster, with its own reading if it was asked. */
export interface Member extends ClusterNode {
  readonly id: string;
  /** what to dial, before `natMap` and `hostMap` */
  readonly address?: HostPort;
  readonly reading?: Reading;
}

/**
 * Names the nodes by `host:port`, or by the cluster's own id if they have no address or another node has taken it over.
 * @param origin the host at which the reporting node was reached
 */
export function buildMembers(nodes: readonly ClusterNode[], origin: string): readonly Member[] {
  const ids = new Set<string>();
  const isGone = ({ flags }: ClusterNode): number => Number(flags.has("fail") || flags.has("fail?"));
  const members = [...nodes]
    .sort((one, other) => isGone(one) - isGone(other))
    .map((node): Member => {
      const host = node.ip || (node.flags.has("myself") ? origin : "");
      const announced = node.flags.has("noaddr") ? undefined : parseNodeAddress(host, node.port);
      if (!announced || ids.has(formatHostPort(announced))) return { ...node, id: node.key };
      const id = formatHostPort(announced);
      ids.add(id);
      return { ...node, id, address: parseNodeAddress(node.endpoint, node.port) ?? announced };
    });
  return members.sort((one, other) => (one.id < other.id ? -1 : 1));
}

export const isMaster = ({ flags }: ClusterNode): boolean => flags.has("master");

/** `fail` is agreed by a majority of the masters; `fail?` is the suspicion of the one node that was asked. */
export function judgeStatus({ flags, isConnected, reading }: Member): Pick<NodeSample, "status" | "why"> {
  if (flags.has("fail")) return { status: "down", why: text("A majority of the masters has flagged it “fail”.") };
  if (isResponse(reading?.info) || (isConnected && !flags.has("fail?"))) return { status: "up" };
  const doubt = text("Another node has lost contact with it, but no majority of the masters has confirmed a failure.");
  if (!isFailure(reading?.info)) return { status: "unknown", why: doubt };
  return { status: "unreachable", why: joinSentences(formatReason(reading.info), doubt) };
}

/** Whether it has failed or is suspected to have. Without a majority of masters, a suspicion is never confirmed. */
export const isFailing = ({ flags }: Member): boolean => flags.has("fail") || flags.has("fail?");
