import type { HealthSample, NodeSample, QuorumSample, Requirement } from "../../../src/core/contract/health";
import { text, verbatim } from "../../../src/core/text";

export const node = (id: string, status: NodeSample["status"] = "up"): NodeSample => ({
  id,
  name: text("broker {0}", id),
  status,
});

export const requirement = (what: string, nodes: string[], needed: number, more: Partial<Requirement> = {}) => ({
  what: verbatim(what),
  nodes,
  needed,
  ...more,
});

/** Three nodes that are up, of which two are needed, unless `parts` says otherwise. */
export const sample = (parts: Partial<HealthSample> = {}): HealthSample => ({
  takenAt: 1_000,
  nodes: ["1", "2", "3"].map((id) => node(id)),
  quorums: [],
  requirements: [requirement("writes to orders", ["1", "2", "3"], 2)],
  findings: [],
  balance: [],
  missing: [],
  ...parts,
});

/** The default sample after broker 3 has failed. */
export const degraded = (parts: Partial<HealthSample> = {}) =>
  sample({
    nodes: [node("1"), node("2"), node("3", "down")],
    requirements: [requirement("writes to orders", ["1", "2"], 2)],
    ...parts,
  });

export const quorum = (leader: string | undefined, term: bigint, name = "controllers"): QuorumSample => ({
  name,
  protocol: "KRaft",
  leader,
  term,
  members: ["1", "2", "3"].map((id) => ({ id, role: id === leader ? "leader" : "follower" })),
});
