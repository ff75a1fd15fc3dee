import { groupBy } from "../../../core/collections/group-by";
import type { MissingHealth } from "../../../core/contract/health";
import { formatReason } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { namesText } from "../../kit/health";
import { quoted } from "../client/select";
import { findSuspects } from "./liveness";
import type { Reading } from "./reading";

export function listMissingParts(reading: Reading): readonly MissingHealth[] {
  const { members, layout, liveness } = reading;
  const unknown = members.map(({ id }) => id).filter((id) => !liveness.states.has(id));
  // Whatever the replication is, it works while all nodes are up.
  const hides = members.every(({ id }) => liveness.states.get(id)) ? "tolerance" : "state";
  const unplaced = [...groupBy(layout.unplaced, ({ reason }) => reason)].map(
    ([reason, keyspaces]): MissingHealth => ({
      what: text("Replicas of {0}", namesText(keyspaces.map(({ keyspace }) => keyspace))),
      why: text("The placement of replicas by {0} is not supported.", reason),
      hides,
    }),
  );
  if (!unknown.length) return unplaced;
  // It hides nothing by itself: the requirements count these nodes as uncertain.
  return [{ what: text("State of {0}", namesText(unknown)), why: whyUnknown(reading) }, ...unplaced];
}

function whyUnknown({ liveness: { states, counts, countFailure, linksFailure }, user = "" }: Reading): Text {
  const grant = (table: string): Text =>
    text("Ask for “{0}”, or list all nodes in “servers”.", `GRANT SELECT ON ${table} TO ${quoted(user)}`);
  if (findSuspects(counts, states).size)
    return text("A read timed out. Cassandra takes about 20 seconds to mark a failed node as down.");
  if (countFailure)
    return countFailure.code === "denied" ? grant("system_traces.sessions") : formatReason(countFailure);
  if (linksFailure)
    return linksFailure.code === "denied" ? grant("system_views.internode_outbound") : formatReason(linksFailure);
  return text("The coordinator's responses do not tell. Run “nodetool status”, or list all nodes in “servers”.");
}
