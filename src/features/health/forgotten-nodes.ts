import type { Finding, HealthSample, NodeSample } from "../../core/contract/health";
import { text, time } from "../../core/text";
import { nodeLabel } from "./snapshot";

/** How long a missing node is reported. After that, it is assumed to have been removed on purpose. */
const REMEMBER_MS = 600_000;
const MAX_FINDINGS = 20;

interface Sighting {
  readonly name: NodeSample["name"];
  readonly at: number;
}

/**
 * Reports nodes that the cluster no longer lists. Some clusters forget a failed node, as a Redis master does its
 * replica, so only earlier samples show that it is gone.
 */
export class ForgottenNodes {
  /** by label */
  private readonly seen = new Map<string, Sighting>();

  /** Returns the sample with a finding for each node that it no longer lists. */
  check(sample: HealthSample): HealthSample {
    const { nodes, findings, missing, takenAt } = sample;
    // An incomplete sample may lack nodes that the cluster still lists.
    if (!nodes.length || missing.some(({ hides }) => hides)) return sample;
    for (const [label, { at }] of this.seen) if (takenAt - at > REMEMBER_MS) this.seen.delete(label);
    const listed = new Set(nodes.map(nodeLabel));
    const added = [...listed].filter((label) => !this.seen.has(label)).length;
    const gone = [...this.seen].filter(([label]) => !listed.has(label));
    // A new node is taken for a replacement: a restarted container has another address.
    for (const [label] of gone.splice(0, added)) this.seen.delete(label);
    for (const node of nodes) this.seen.set(nodeLabel(node), { name: node.name, at: takenAt });
    const found = gone.slice(0, MAX_FINDINGS).map(([, sighting]) => buildFinding(sighting));
    return found.length ? { ...sample, findings: [...findings, ...found] } : sample;
  }
}

const buildFinding = ({ name, at }: Sighting): Finding => ({
  rule: "node-gone",
  severity: "warning",
  text: text("The cluster no longer lists {0}, which was last seen at {1}.", name, time(at)),
  fix: text("Unless it was removed on purpose, check that it is running."),
  impact: { state: "unconfirmed", clause: text("{0} is no longer listed", name) },
});
