import type { Fact } from "../../../core/contract/fact";
import type { ReadSource } from "../../../core/contract/read-source";
import type { Node, Page } from "../../../core/contract/system";
import { text } from "../../../core/text";

/** The labels of what was read from the primary although the profile asks for replicas. */
export const FROM_PRIMARY = {
  noReplica: text("From the primary: no replica is available"),
  afterEdit: text("From the primary: no replica has caught up with your edit"),
  missingKey: text("From the primary: the replica does not have this yet"),
  continued: text("From the primary, where the first part was read"),
} as const;

/** For an answer of several replicas, whose addresses would not fit into a line. */
export const FROM_REPLICAS: ReadSource = { isReplica: true, label: text("From replicas, may be stale") };

export const replicaOrigin = ([first, second]: readonly string[]): ReadSource =>
  first === undefined || second !== undefined
    ? FROM_REPLICAS
    : { isReplica: true, label: text("From replica {0}, may be stale", first) };

/** Why a replica's idle times are not shown: a key that is read all day would look unused, and might get deleted. */
export const NO_IDLE_TIME = text("a replica does not know when a key was last used on the primary");

export const withOrigin = <T extends object>(result: T, origin: ReadSource | undefined): T & { origin?: ReadSource } =>
  origin ? { ...result, origin } : result;

/** The label comes first, since a narrow sidebar cuts off the end. */
export function labelRow(node: Node, origin: ReadSource | undefined): Node {
  if (!origin) return node;
  const label = origin.isReplica ? text("replica") : text("primary");
  return { ...node, detail: [label, ...(node.detail ?? [])] };
}

export function labelPage(page: Page, origin: ReadSource | undefined): Page {
  if (!origin) return page;
  const nodes = page.nodes.map((node) => labelRow(node, origin));
  return {
    ...page,
    nodes,
    ...(page.parent && { parent: labelRow(page.parent, origin) }),
    ...(page.ancestors && { ancestors: page.ancestors.map((node) => labelRow(node, origin)) }),
  };
}

export const labelFacts = (facts: readonly Fact[], origin: ReadSource | undefined): readonly Fact[] =>
  origin ? [{ label: text("Source"), value: origin.label }, ...facts] : facts;
