import { formatHostPort, type HostPort, parseHostPort } from "../../../kit/fields";
import type { Origin } from "../../../kit/web-address";
import { webOrigin } from "../../client/live-nodes";
import { integer, type Json, object, own, string } from "../../client/path";
import type { Blocks, DataNode, Heartbeat, JournalNode, NameNodeInfo } from "../readings";

/** More than any cluster has. Each JournalNode gets a request. */
const MAX_JOURNAL_NODES = 15;
const MAX_LIST_ITEMS = 100;

/**
 * Run it with `inSlices`.
 * @param beans the attributes of NameNodeInfo, FSNamesystem and the states of blocks
 * @returns undefined if an attribute that every release has is missing
 */
export function* parseInfo(beans: Json, protocol: Origin["protocol"]): Generator<void, NameNodeInfo | undefined> {
  const [live, dead] = [object(embedded(beans.LiveNodes)), object(embedded(beans.DeadNodes))];
  const [safeMode, blocks] = [string(beans.Safemode), parseBlocks(beans)];
  if (!live || !dead || safeMode === undefined || !blocks) return undefined;
  // A DataNode that has come back with another IP address is in both lists.
  const dataNodes = new Map<string, DataNode>();
  for (const list of [dead, live]) {
    for (const name of Object.keys(list)) {
      const node = parseDataNode(name, object(list[name]) ?? {}, list === dead, protocol);
      dataNodes.set(node.id, node);
      yield;
    }
  }
  return {
    blockPoolId: string(beans.BlockPoolId),
    clusterId: string(beans.ClusterId),
    safeMode,
    txId: parseTxId(beans),
    sinceLastEditsMs: amount(beans.MillisSinceLastLoadedEdits),
    failedDirectories: Object.keys(object(own(embedded(beans.NameDirStatuses), "failed")) ?? {}),
    journalNodes: parseJournalNodes(beans.NameJournalStatus),
    dataNodes: [...dataNodes.values()],
    blocks,
  };
}

/** The ID of the last change to the file system. */
export const parseTxId = (beans: Json): bigint | undefined =>
  integer(own(embedded(beans.JournalTransactionInfo), "LastAppliedOrWrittenTxId"));

function parseDataNode(name: string, node: Json, isDead: boolean, protocol: Origin["protocol"]): DataNode {
  const seconds = amount(node.lastContact);
  // Releases before 2.7 list DataNodes by their host alone.
  const port = /:\d+$/.test(name) ? "" : (/:\d{1,5}$/.exec(string(node.xferaddr) ?? "")?.[0] ?? "");
  const web = webOrigin(name, node, protocol);
  return {
    id: name + port,
    web: web && parseHostPort(formatHostPort(web)) && web,
    isDead,
    adminState: node.decommissioned === true ? "Decommissioned" : (string(node.adminState) ?? "In Service"),
    lastContactMs: seconds === undefined ? undefined : seconds * 1_000,
    blocks: amount(node.numBlocks),
    scheduled: amount(node.blockScheduled) ?? 0,
    used: amount(node.usedSpace),
    remaining: amount(node.remaining),
    capacity: amount(node.capacity),
    failedVolumes: amount(node.volfails) ?? 0,
  };
}

function parseBlocks(beans: Json): Blocks | undefined {
  const [total, missing] = [amount(beans.TotalBlocks), amount(beans.NumberOfMissingBlocks)];
  const low = amount(beans.LowRedundancyReplicatedBlocks ?? beans.UnderReplicatedBlocks);
  if (total === undefined || missing === undefined || low === undefined) return undefined;
  const groups = amount(beans.TotalECBlockGroups) ?? 0;
  const policies = (string(beans.EnabledEcPolicies ?? beans["tag.EnabledEcPolicies"]) ?? "").split(",", MAX_LIST_ITEMS);
  // An entry is the block, in newer releases its replication, and the path.
  const files = parseList(beans.CorruptFiles).map((entry) => /^[^/]*\t(\/.*)$/s.exec(string(entry) ?? "")?.[1]);
  return {
    replicated: {
      total: Math.max(0, total - groups),
      low,
      lastCopy: amount(beans.HighestPriorityLowRedundancyReplicatedBlocks),
    },
    striped: {
      total: groups,
      low: amount(beans.LowRedundancyECBlockGroups) ?? 0,
      lastCopy: amount(beans.HighestPriorityLowRedundancyECBlocks),
    },
    missing,
    corrupt: amount(beans.CorruptBlocks) ?? 0,
    openFiles: amount(beans.NumFilesUnderConstruction) ?? 0,
    damagedFiles: [...new Set(files.flatMap((path) => path ?? []))],
    policies: policies.flatMap((name) => {
      const [, data, parity] = /-(\d{1,3})-(\d{1,3})-\d+k$/.exec(name.trim()) ?? [];
      return data && parity ? [{ data: Number(data), parity: Number(parity) }] : [];
    }),
  };
}

/**
 * `manager` is "QJM to [10.0.0.1:8485, …]". The `stream` of an active NameNode has a line with, for each of them,
 * "10.0.0.1:8485 (Written txid 7 (2 txns/40ms behind) (will try to re-sync on next segment))".
 */
export function parseJournalNodes(status: unknown): readonly JournalNode[] {
  const journal = parseList(status).find((one) => string(own(one, "manager"))?.startsWith("QJM to ["));
  const ids = (string(own(journal, "manager")) ?? "").slice("QJM to [".length, -1).split(", ", MAX_JOURNAL_NODES);
  const reports = (string(own(journal, "stream")) ?? "").split(/\n|, /, MAX_LIST_ITEMS);
  return [...new Set(ids)].flatMap((announced) => {
    const address = parseAddress(announced);
    if (!address) return [];
    const report = reports.find((one) => one.startsWith(`${announced} (`)) ?? "";
    const [, txId, lag] = /\(Written txid (\d{1,20})(?: \((\d{1,20}) txns)?/.exec(report) ?? [];
    const isOutOfSync = /will try to re-sync|never written/.test(report);
    const writes = txId === undefined ? undefined : { txId: BigInt(txId), lag: BigInt(lag ?? 0), isOutOfSync };
    return [{ id: formatHostPort(address), address, writes }];
  });
}

/** A DataNode's `BPServiceActorInfo`, by the address of each NameNode. Older releases do not record responses. */
export function parseHeartbeats(actors: unknown): readonly (readonly [string, Heartbeat])[] {
  return parseList(actors).flatMap((actor) => {
    const address = parseAddress(string(own(actor, "NamenodeAddress")) ?? "");
    const seconds = amount(own(actor, "LastHeartbeatResponseTime"));
    if (!address || seconds === undefined) return [];
    return [[formatHostPort(address), { ageMs: seconds * 1_000, state: parseState(own(actor, "NamenodeHaState")) }]];
  });
}

export const parseState = (state: unknown): string | undefined =>
  ["active", "standby", "observer", "initializing", "stopping"].find((known) => known === state);

/** Hadoop writes IPv6 addresses without brackets. */
const parseAddress = (address: string): HostPort | undefined =>
  parseHostPort(address) ?? parseHostPort(`[${address.replace(/:(\d{1,5})$/, "]:$1")}`);

/** Attributes with a structure are JSON in a string. */
function embedded(value: unknown): unknown {
  try {
    return JSON.parse(string(value) ?? "");
  } catch {
    return undefined;
  }
}

function parseList(value: unknown): readonly unknown[] {
  const list = embedded(value);
  return Array.isArray(list) ? list.slice(0, MAX_LIST_ITEMS) : [];
}

/** A count or a size. These are only compared and shown, so that rounding above 2^53 does not matter. */
function amount(value: unknown): number | undefined {
  const number = typeof value === "number" ? value : Number(integer(value));
  return number >= 0 && number < 2 ** 63 ? number : undefined;
}
