import type { MissingHealth, Requirement } from "../../../../core/contract/health";
import { type Text, text } from "../../../../core/text";
import type { Blocks, DataNode } from "../readings";
import { type DataNodeGroups, listIds, sumBy } from "./datanodes";
import type { Part } from "./part";

/** How many more DataNodes may fail before a block cannot be read. Negative: some cannot be read already. */
export interface Spare {
  readonly min: number;
  readonly max: number;
}

/** The counts of blocks and of replicas are not taken at the same moment. */
const COUNT_ERROR = 0.001;

/** Stands for a DataNode that certainly is critical, but that the counts do not identify. It is no node of the sample. */
const UNIDENTIFIED = "unidentified DataNode";

/** JMX has no replication per file, only counts. These bound the replicas of the weakest block. */
export function readsPart(blocks: Blocks, nodes: DataNodeGroups, replication: number | undefined): Part {
  const holders = nodes.up.filter((node) => node.blocks !== 0);
  const parts: Part[] = [];
  if (blocks.replicated.total > 0) {
    const spare = spareReplicas(blocks, nodes, replication);
    parts.push(buildPart(text("reads of some files"), spare, holders, soleHolders(blocks, nodes, replication)));
  }
  if (blocks.striped.total > 0) {
    // If a block group needs as many DataNodes as are left, it is on all of them.
    const needsAll = blocks.policies.every(({ data }) => data >= holders.length) && blocks.policies.length > 0;
    const spare = spareStripes(blocks, nodes);
    parts.push(buildPart(text("reads or writes of erasure-coded files"), spare, holders, needsAll ? holders : []));
  }
  return {
    requirements: parts.flatMap((part) => part.requirements ?? []),
    missing: parts.flatMap((part) => part.missing ?? []),
  };
}

function buildPart(what: Text, { min, max }: Spare, holders: readonly DataNode[], sole: readonly DataNode[]): Part {
  const why = text("JMX has only totals. “hdfs fsck / -files -blocks -locations” lists the replicas of each block.");
  const unknown: MissingHealth = {
    what: text("The number of DataNodes needed for {0}", what),
    why,
    hides: min < 0 ? "state" : undefined,
  };
  const missing = min < max && max >= 0 ? [unknown] : [];
  // Listing the holders would make all of them critical.
  if (max === 0 && min < 0) return { requirements: [{ what, nodes: [], needed: 1, uncertain: 1 }], missing };
  if (max !== 0) {
    // `needed` must stay positive even if there are fewer holders than the assumed replicas.
    const needed = Math.max(1, holders.length - min);
    const uncertain = Math.max(0, needed + max - holders.length);
    return { requirements: [{ what, nodes: listIds(holders), needed, uncertain }], missing };
  }
  const requirements = (sole.length ? listIds(sole) : [UNIDENTIFIED]).map(
    (id): Requirement => ({ what, nodes: [id], needed: 1 }),
  );
  const unnamed = { what: text("The DataNodes that are critical for {0}", what), why };
  return { requirements, missing: sole.length === holders.length ? [] : [unnamed] };
}

export function spareReplicas(blocks: Blocks, nodes: DataNodeGroups, replication: number | undefined): Spare {
  const { total, low, lastCopy } = blocks.replicated;
  const { members, up } = nodes;
  const stale = nodes.stale.filter((node) => node.blocks !== 0);
  const settled = settledBlocks(blocks, up, replication);
  const replicas = replicasOn(up);
  const counted = replicas + replicasOn(stale);

  // Files are assumed to have the default replication, unless there are too few replicas for that.
  const expected = Math.min(replication ?? 1, up.length + stale.length);
  const ofLow = Math.min(expected, lastCopy === 0 ? 2 : 1);
  const isPlausible = counted >= settled * expected - low * (expected - ofLow);
  const assumed = isPlausible ? (low > 0 ? ofLow : expected) : 1;
  // The counts of DataNodes include the parts of erasure-coded blocks.
  const isPure = blocks.striped.total === 0;
  const onEvery = isPure ? up.filter((node) => (node.blocks ?? 0) >= total).length : 0;
  // The NameNode lists a DataNode as dead up to five minutes before it discounts its replicas.
  const unnoticed = replicas < settled && members.length > up.length ? 1 : 0;
  const min = Math.max(onEvery, assumed - Math.max(stale.length, unnoticed), 0);

  // The weakest block has at most the mean.
  const mean = settled > 0 ? Math.floor(replicas / settled) : up.length;
  const exceedsDefault = replication === undefined || (isPure && counted >= total * (replication + 1));
  const isAtLastCopy = Boolean(lastCopy) && !isDraining(nodes);
  const bound = Math.min(mean, up.length, exceedsDefault ? mean : Math.max(expected, onEvery), isAtLastCopy ? 1 : mean);
  // If all nodes are up and no block is missing, each block has a replica.
  const max = members.length > up.length ? bound : Math.max(1, bound);
  return { min: Math.min(min, max) - 1, max: max - 1 };
}

/** JMX does not tell which of the enabled policies are used. */
export function spareStripes({ striped, policies }: Blocks, nodes: DataNodeGroups): Spare {
  const stale = nodes.stale.filter((node) => node.blocks !== 0).length;
  const counted = nodes.up.length + stale;
  const spares = policies.map(({ data, parity }) => Math.min(parity, counted - data)).filter((spare) => spare >= 0);
  const [minSpare, maxSpare] = spares.length ? [Math.min(...spares), Math.max(...spares)] : [0, counted - 1];
  const max = striped.lastCopy && !isDraining(nodes) ? 0 : maxSpare;
  const min = Math.min(max, minSpare, striped.low === 0 ? minSpare : Number(striped.lastCopy === 0));
  const needed = policies.length ? Math.min(...policies.map(({ data }) => data)) : 1;
  // Without stale DataNodes, the NameNode would report unreadable groups as missing.
  const limit = Math.min(max, Math.max(nodes.up.length - needed, stale ? -1 : 0));
  return { min: Math.min(min - stale, limit), max: limit };
}

/** Those without which too few replicas are left for all blocks. */
function soleHolders(blocks: Blocks, { up }: DataNodeGroups, replication: number | undefined): readonly DataNode[] {
  const holders = up.filter((node) => node.blocks !== 0);
  const [replicas, settled] = [replicasOn(up), settledBlocks(blocks, up, replication)];
  const isEverySingle = replicas <= blocks.replicated.total && (replication === 1 || replicas === settled);
  return holders.filter((node) => holders.length === 1 || isEverySingle || replicas - (node.blocks ?? 0) < settled);
}

/** The replicated blocks that are certainly complete. DataNodes are not credited with one that is being written. */
export function settledBlocks({ replicated, openFiles }: Blocks, up: readonly DataNode[], replication = 1): number {
  // The count of open files is up to 10 seconds old, and that of scheduled replicas expires after 10 minutes.
  const scheduled = sumBy(up, (node) => node.scheduled) / Math.max(1, Math.min(replication, up.length));
  const open = Math.max(openFiles, Math.ceil(scheduled));
  return Math.max(0, replicated.total - open - Math.floor(replicated.total * COUNT_ERROR));
}

/** The NameNode does not count the replicas of a DataNode that leaves service, although they can be read. */
export const isDraining = ({ up }: DataNodeGroups): boolean =>
  up.some(({ adminState }) => adminState === "Decommission In Progress" || adminState === "Entering Maintenance");

const replicasOn = (nodes: readonly DataNode[]): number => sumBy(nodes, (node) => node.blocks);
