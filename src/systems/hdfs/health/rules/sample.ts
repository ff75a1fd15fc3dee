import type { Address } from "../../../../core/address";
import type { HealthSample } from "../../../../core/contract/health";
import { isFailure } from "../../../../core/failure";
import { DEFAULT_SETTINGS, type Readings } from "../readings";
import { blockFindings } from "./blocks";
import { dataNodesPart, groupDataNodes, writesPart } from "./datanodes";
import { journalNodesPart } from "./journalnodes";
import { activeInfo, bestInfo, nameNodesPart } from "./namenodes";
import type { Part } from "./part";
import { readsPart } from "./replicas";

/** @param root the address of the connection */
export function buildHealthSample(readings: Readings, root: Address, takenAt: number): HealthSample {
  const settings = isFailure(readings.settings) ? DEFAULT_SETTINGS : readings.settings;
  const [active, info] = [activeInfo(readings.nameNodes), bestInfo(readings.nameNodes)];
  const dataNodes = groupDataNodes(info?.dataNodes ?? [], settings);
  const roles: readonly Part[] = [
    nameNodesPart(readings, settings),
    journalNodesPart(info?.journalNodes ?? [], readings),
    dataNodesPart(dataNodes),
  ];
  const parts = [...roles];
  if (active) {
    const { blocks, safeMode } = active;
    parts.push({ findings: blockFindings(blocks, dataNodes, root) }, writesPart(dataNodes, settings));
    // In both cases the counts say nothing about the replicas of the other blocks.
    if (!safeMode && blocks.missing === 0) parts.push(readsPart(blocks, dataNodes, settings.replication));
  }
  return {
    takenAt,
    nodes: parts.flatMap((part) => part.nodes ?? []),
    quorums: parts.flatMap((part) => part.quorums ?? []),
    requirements: parts.flatMap((part) => part.requirements ?? []),
    findings: parts.flatMap((part) => part.findings ?? []),
    balance: parts.flatMap((part) => part.balance ?? []),
    missing: parts.flatMap((part) => part.missing ?? []),
    hasOneNodePerRole: roles.every(({ nodes = [] }) => nodes.length <= 1),
  };
}
