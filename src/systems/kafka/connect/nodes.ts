import { clip, shown } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/fact";
import type { Node } from "../../../core/contract/system";
import { type Failure, isFailure } from "../../../core/failure";
import { count, type Text, text, verbatim } from "../../../core/text";
import { addressIn, type CallContext } from "../call-context";
import { CONFIGURATION } from "../target";
import type { Connector, UnitStatus } from "./connector";

/** The segment of the list of connectors. */
export const CONNECTORS = "connectors";

type NodeContext = Pick<CallContext, "connection">;

const MAX_CAUSE_LENGTH = 300;

const STATES = new Map<string, Pick<Node, "icon" | "tone"> & { readonly word: Text }>([
  ["RUNNING", { word: text("RUNNING"), icon: "plug" }],
  ["FAILED", { word: text("FAILED"), icon: "error", tone: "error" }],
  ["PAUSED", { word: text("PAUSED"), icon: "debug-pause", tone: "muted" }],
  ["STOPPED", { word: text("STOPPED"), icon: "debug-stop", tone: "muted" }],
  ["UNASSIGNED", { word: text("UNASSIGNED"), icon: "warning", tone: "warning" }],
  ["UNKNOWN", { word: text("UNKNOWN"), icon: "question", tone: "warning" }],
  ["RESTARTING", { word: text("RESTARTING"), icon: "debug-restart", tone: "warning" }],
]);

export const NO_STATUS = text("Connect has no status for it, as for a connector that has never started.");

const quote = (value: string) => verbatim(shown(clip(value, MAX_CAUSE_LENGTH)));
const quoteAll = (...values: readonly (string | undefined)[]) => values.flatMap((value) => (value ? quote(value) : []));
const describeState = (state: string) => STATES.get(state) ?? { word: quote(state), icon: "question" };
const countRunning = ({ tasks }: Connector) => tasks.filter(({ state }) => state === "RUNNING").length;
const formatTasks = (connector: Connector) =>
  connector.hasStatus
    ? text("{0}/{1} tasks running", count(countRunning(connector)), count(connector.tasks.length))
    : NO_STATUS;

/** "RUNNING · 2/2 tasks running" */
export const formatState = (connector: Connector): Text =>
  text("{0} · {1}", describeState(connector.state).word, formatTasks(connector));

/** Costs no request, so that a slow Connect delays no other row. */
export const connectorsNode = (context: NodeContext): Node => ({
  address: addressIn(context, CONNECTORS),
  kind: "kafka.connectors",
  label: "Connectors",
  title: text("Connectors"),
  icon: "plug",
  expandable: true,
  readable: false,
  role: text("list of connectors"),
});

export function connectorNode(context: NodeContext, connector: Connector): Node {
  const { name, state, type, tasks, failed } = connector;
  const { word, ...look } = describeState(state);
  return {
    address: addressIn(context, CONNECTORS, name),
    kind: "kafka.connector",
    label: shown(name),
    ...(shown(name) !== name && { name }),
    detail: [word, ...quoteAll(failed[0]?.cause, type), formatTasks(connector)],
    ...look,
    ...(state === "RUNNING" && countRunning(connector) < Math.max(1, tasks.length) && { tone: "warning" }),
    expandable: true,
    readable: true,
    role: text("connector"),
  };
}

/** The rows below a connector. */
export const listConnectorParts = (context: NodeContext, { name, tasks }: Connector): readonly Node[] => [
  ...tasks.map(({ task = 0, state, cause, worker }) => {
    const { word, ...look } = describeState(state);
    return {
      address: addressIn(context, CONNECTORS, name, String(task)),
      kind: "kafka.connectorTask",
      label: `Task ${task}`,
      title: text("Task {0}", task),
      detail: [word, ...quoteAll(cause, worker)],
      ...look,
      expandable: false,
      readable: true,
    };
  }),
  {
    address: addressIn(context, CONNECTORS, name, CONFIGURATION),
    kind: "kafka.connectorConfiguration",
    label: "Configuration",
    title: text("Configuration"),
    icon: "settings",
    tone: "muted",
    expandable: false,
    readable: true,
  },
];

const toFacts = (label: Text, value: string | null | undefined): readonly Fact[] =>
  value ? [{ label, value: quote(value) }] : [];

export const listUnitFacts = ({ cause, state, worker }: UnitStatus): readonly Fact[] => [
  ...toFacts(text("Root cause"), cause),
  { label: text("State"), value: describeState(state).word },
  ...toFacts(text("Worker"), worker),
];

export const listConnectorFacts = (connector: Connector, topics: readonly string[] | Failure): readonly Fact[] => [
  ...listUnitFacts({ ...connector.instance, state: connector.state, cause: connector.failed[0]?.cause }),
  { label: text("Tasks"), value: formatTasks(connector), isSelfExplanatory: true },
  ...toFacts(text("Type"), connector.type),
  ...toFacts(text("Class"), connector.readConfig()["connector.class"]),
  ...(isFailure(topics)
    ? [{ label: text("Topics"), value: topics.why ?? topics.what, isMissing: true }]
    : toFacts(text("Topics"), topics.join(", "))),
];

/** One sentence about the first failure of a connector; undefined if it has none. */
export function explainConnectorFailure({ name, failed: [first] }: Connector): Text | undefined {
  if (!first) return undefined;
  const cause = first.cause ? quote(first.cause.replace(/\.$/, "")) : text("unknown");
  return first.task === undefined
    ? text("Connector {0} failed: {1}.", shown(name), cause)
    : text("Task {0} of connector {1} failed: {2}.", first.task, shown(name), cause);
}
