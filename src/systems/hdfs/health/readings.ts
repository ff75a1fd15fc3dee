import type { Failure } from "../../../core/failure";
import type { HostPort } from "../../kit/fields";
import type { Origin } from "../../kit/web-address";

/** What one round of requests has found. */
export interface Readings {
  readonly nameNodes: readonly NameNodeReading[];
  /** URLs of the profile that report nothing, although all of the cluster's NameNodes are accounted for */
  readonly strays: readonly { readonly id: string; readonly failure: Failure }[];
  readonly settings: Settings | Failure;
  /** by the id of a JournalNode */
  readonly contacts: ReadonlyMap<string, JournalContact>;
  readonly epoch?: bigint;
}

export interface NameNodeReading {
  /** the HTTP address in the profile, or else in the cluster's settings */
  readonly id: string;
  /** of its RPC address: the one in the profile may be that of a tunnel or gateway */
  readonly host?: string;
  readonly isInProfile: boolean;
  readonly report: NameNodeReport | Failure;
  /** its most recent response to any of the DataNodes that were asked */
  readonly heartbeat?: Heartbeat;
}

export interface NameNodeReport {
  /** "active", "standby", "observer", "initializing", "stopping" */
  readonly state: string;
  readonly rpcAddress?: string;
  readonly info: NameNodeInfo | Failure;
}

export interface Heartbeat {
  readonly ageMs: number;
  readonly state?: string;
}

export interface NameNodeInfo {
  readonly blockPoolId?: string;
  readonly clusterId?: string;
  /** the NameNode's explanation; empty if safe mode is off */
  readonly safeMode: string;
  /** the last transaction that it has written or applied */
  readonly txId?: bigint;
  /** for a standby, the time since it applied a transaction */
  readonly sinceLastEditsMs?: number;
  readonly failedDirectories: readonly string[];
  readonly journalNodes: readonly JournalNode[];
  readonly dataNodes: readonly DataNode[];
  readonly blocks: Blocks;
}

export interface JournalNode {
  /** the RPC address */
  readonly id: string;
  readonly address: HostPort;
  /** only known to the active NameNode */
  readonly writes?: { readonly txId: bigint; readonly lag: bigint; readonly isOutOfSync: boolean };
}

/**
 * What the RPC port of a JournalNode shows from here. "lost": it does not respond, although it did before or the others
 * do · "hidden": it does not respond, which says nothing about it.
 */
export type JournalContact = "responds" | "lost" | "hidden";

export interface DataNode {
  /** host name and port for block transfers */
  readonly id: string;
  readonly web?: Origin;
  readonly isDead: boolean;
  /** "In Service", "Decommission In Progress", "Decommissioned", "Entering Maintenance", "In Maintenance" */
  readonly adminState: string;
  readonly lastContactMs?: number;
  readonly blocks?: number;
  /** replicas that are being written to it */
  readonly scheduled: number;
  /** bytes */
  readonly used?: number;
  readonly remaining?: number;
  readonly capacity?: number;
  readonly failedVolumes: number;
}

export interface BlockCounts {
  readonly total: number;
  /** those with fewer replicas than they should have, or with all of them in one rack */
  readonly low: number;
  /** those of `low` without a spare replica on a DataNode in service; Hadoop 2 does not count them */
  readonly lastCopy?: number;
}

export interface Blocks {
  readonly replicated: BlockCounts;
  /** erasure-coded block groups */
  readonly striped: BlockCounts;
  readonly missing: number;
  /** those with a corrupt replica */
  readonly corrupt: number;
  readonly openFiles: number;
  /** some of the files with missing blocks */
  readonly damagedFiles: readonly string[];
  /** the enabled ones */
  readonly policies: readonly { readonly data: number; readonly parity: number }[];
}

/** From the configuration of one NameNode. */
export interface Settings {
  readonly replication?: number;
  readonly minReplication: number;
  /** bytes */
  readonly blockSize: number;
  readonly heartbeatMs: number;
  readonly staleMs: number;
  /** all NameNodes of the nameservice; empty without high availability */
  readonly members: readonly Member[];
  /** the name of the member that these settings are from */
  readonly self?: string;
  /** whether a failover controller promotes a standby; absent: unknown, or there is no high availability */
  readonly hasAutomaticFailover?: boolean;
  readonly journal?: { readonly name: string; readonly webPort: number };
}

export interface Member {
  /** "nn1" */
  readonly name: string;
  readonly web: HostPort;
  /** where DataNodes send their heartbeats */
  readonly service?: HostPort;
}

/** Hadoop's defaults, for a cluster whose settings cannot be read. */
export const DEFAULT_SETTINGS: Settings = {
  minReplication: 1,
  blockSize: 128 * 1024 * 1024,
  heartbeatMs: 3_000,
  staleMs: 30_000,
  members: [],
};
