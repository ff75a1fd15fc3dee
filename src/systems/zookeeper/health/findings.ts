import type { Balance, Finding } from "../../../core/contract/health";
import { isFailure } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import { RESTORE_QUORUM } from "../client/failures";
import { type Attendance, isServing, type Peer } from "./attendance";
import type { ServerReading } from "./reading";

/** A healthy server has next to none. It throttles its clients at 1,000, which an ensemble divides among its followers. */
const MAX_OUTSTANDING = 100;
const MAX_FINDINGS = 20;

export const serverName = (id: string): Text => text("server {0}", id);

/** @param servers those that respond */
export function noQuorumFinding(servers: readonly ServerReading[]): Finding {
  const isReadOnly = servers.some(({ status }) => !isFailure(status) && status.mode === "read-only");
  return {
    rule: "no-quorum",
    severity: "error",
    text: text("No server that responds has a quorum: {0}.", servers.map(({ address }) => address).join(", ")),
    fix: RESTORE_QUORUM,
    impact: {
      state: "unavailable",
      clause: isReadOnly
        ? text("ZooKeeper has no quorum and is read-only")
        : text("ZooKeeper has no quorum and serves no requests"),
    },
  };
}

/** For counts that prove that some members are missing, but not which. */
export function unsyncedFindings({ silent, synced, verdict }: Attendance): readonly Finding[] {
  if (synced === undefined || verdict) return [];
  const ids = silent.map(({ id }) => id).join(", ");
  return [
    {
      rule: "members-not-synced",
      severity: "warning",
      text: text(
        "Of the servers that do not respond from here ({0}), the leader counts only {1} as synchronized.",
        ids,
        count(synced),
      ),
      fix: text(
        "Check these servers. To see which is affected, list them in the connection or map them with “hostMap”.",
      ),
      impact: { state: "degraded", clause: text("not all servers are synchronized with the leader") },
    },
  ];
}

export function outstandingFindings(peers: readonly Peer[], formatName = serverName): readonly Finding[] {
  const outstanding = ({ status }: Peer): number => status?.outstanding ?? 0;
  const busy = peers.filter((peer) => outstanding(peer) >= MAX_OUTSTANDING);
  const finding = (found: Text): Finding => ({
    rule: "outstanding-requests",
    severity: "warning",
    text: found,
    fix: text("Check the latency of the disk with the transaction log, garbage collection, and the busiest clients."),
  });
  const rest = busy.length - MAX_FINDINGS;
  return [
    ...busy
      .slice(0, MAX_FINDINGS)
      .map((peer) => finding(text("{0} requests are queued at {1}.", count(outstanding(peer)), formatName(peer.id)))),
    ...(rest > 0 ? [finding(text("Further servers with queued requests: {0}.", count(rest)))] : []),
  ];
}

export function connectionBalance(peers: readonly Peer[]): readonly Balance[] {
  const shares = peers
    .filter(isServing)
    .flatMap(({ id, status }) => (status?.connections === undefined ? [] : [{ node: id, value: status.connections }]));
  if (shares.length < 2) return [];
  const fix = text("List all servers in each client's connection string. Clients only move when they reconnect.");
  return [{ what: "connections", title: text("Connections per server"), unit: "count", shares, fix }];
}
