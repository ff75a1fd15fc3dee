import { type Address, child } from "../../../../core/address";
import type { Finding } from "../../../../core/contract/health";
import { count, plural, text } from "../../../../core/text";
import { splitPath } from "../../client/path";
import { parseTarget } from "../../tree/target";
import type { Blocks } from "../readings";
import type { DataNodeGroups } from "./datanodes";
import { isDraining, settledBlocks } from "./replicas";

const MAX_FILES = 20;

export function blockFindings(blocks: Blocks, nodes: DataNodeGroups, root: Address): Finding[] {
  const findings = blocks.missing > 0 ? missingBlocks(blocks, root) : [];
  if (blocks.corrupt > 0) {
    findings.push({
      rule: "corrupt-replicas",
      severity: "warning",
      text: plural(blocks.corrupt, "1 block has a corrupt replica.", "{0} blocks have a corrupt replica."),
      fix: text("HDFS replaces such a replica if an intact one is left. If the number grows, check the disks."),
    });
  }
  return [...findings, ...lowRedundancy(blocks, nodes)];
}

function missingBlocks({ missing, damagedFiles }: Blocks, root: Address): Finding[] {
  const clause = missing === 1 ? text("1 block is missing") : text("{0} blocks are missing", count(missing));
  const ofFile = (path: string): Finding => {
    const address = child(root, ...splitPath(path));
    return {
      rule: "file-with-missing-blocks",
      severity: "error",
      text: text("{0} cannot be read completely.", path),
      fix: text("Start the DataNodes that had its blocks, or restore the file."),
      address: parseTarget(address) && address,
    };
  };
  return [
    {
      rule: "missing-blocks",
      severity: "error",
      text: plural(missing, "1 block cannot be read.", "{0} blocks cannot be read."),
      fix: text("If DataNodes are down, start them. “hdfs fsck / -list-corruptfileblocks” lists all affected files."),
      impact: { state: "unavailable", clause },
    },
    ...damagedFiles.slice(0, MAX_FILES).map(ofFile),
  ];
}

function lowRedundancy(blocks: Blocks, nodes: DataNodeGroups): Finding[] {
  const { replicated, striped, missing } = blocks;
  // These counts include missing blocks.
  const low = replicated.low + striped.low - missing;
  const lastCopy = (replicated.lastCopy ?? 0) + (striped.lastCopy ?? 0);
  if (low <= 0) return [];
  const found = plural(low, "1 block is under-replicated.", "{0} blocks are under-replicated.");
  const info = { rule: "under-replicated", severity: "info", text: found } as const;
  if (isSmallByDesign(blocks, nodes))
    return [
      {
        ...info,
        fix: text("The replication of files exceeds the number of DataNodes. Lower it with “hdfs dfs -setrep”."),
      },
    ];
  const fix = text("Wait until HDFS has copied them. If the number does not fall, run “hdfs fsck /”.");
  if (isDraining(nodes) && nodes.up.length === nodes.members.length) return [{ ...info, fix }];
  const impact = { state: "degraded", clause: text("some blocks are under-replicated") } as const;
  const findings: Finding[] = [{ ...info, severity: "warning", fix, impact }];
  if (lastCopy > 0) {
    const atRisk = plural(lastCopy, "1 block has no spare replica.", "{0} blocks have no spare replica.");
    findings.push({ rule: "last-replica", severity: "warning", text: atRisk, fix });
  }
  return findings;
}

/** No node is down and each has every block, as on a single DataNode with the default replication of 3. */
function isSmallByDesign(blocks: Blocks, { members, inService }: DataNodeGroups): boolean {
  if (members.length !== inService.length || blocks.striped.low > 0) return false;
  const settled = settledBlocks(blocks, inService, inService.length);
  return inService.length === 1 || inService.every((node) => (node.blocks ?? 0) >= settled);
}
