import type { Fact } from "../../../../core/contract/fact";
import type { Connection } from "../../../../core/contract/system";
import { count, joinWithComma, type LocaleContext, plural, type Text, text } from "../../../../core/text";
import type { ConnectionHealth, ProfileHealth } from "../../../../features/health/profile-subscription";
import { HEALTH_STATES, type Health, type HealthState, type NodeHealth } from "../../../../features/health/snapshot";
import { connectionLabel } from "../../../../systems/index";
import type { Row } from "../../../../webview/panel/protocol/table";
import type { FrameParts, Table } from "../../frame/kind";
import { formatLowerBound, NONE, type StateWord, TableWriter } from "../../frame/table-writer";
import type { WatchMessage } from "../../frame/watches";
import { healthHeading } from "./health-heading";

export const STATES: Readonly<Record<HealthState, StateWord>> = {
  unavailable: { word: text("Unavailable"), tone: "error" },
  degraded: { word: text("Degraded"), tone: "warning" },
  unknown: { word: text("Unknown"), tone: "muted" },
  available: { word: text("Available"), tone: "ok" },
};

/** Nodes that are named in one line. */
const MAX_NAMES = 8;

export function healthFrame(reader: LocaleContext, snapshot?: ProfileHealth): FrameParts {
  const write = new TableWriter(reader);
  const tolerates = text(
    "Further failures, in the worst case, after which all data can still be read and written. If there are several machines, each fails with all its nodes.",
  );
  return {
    heading: healthHeading(write, snapshot?.connections),
    layout: "fewRows",
    columns: [
      write.column("connection", text("Connection"), { grow: 1, minWidth: 100, essential: true, isName: true }),
      write.column("health", text("Health"), { grow: 8, minWidth: 220, priority: 2, narrow: { minWidth: 150 } }),
      write.column("tolerates", text("Fault Tolerance"), { minWidth: 150, help: tolerates }),
      write.figures("nodes", text("Nodes Up"), 80),
      { ...write.figures("findings", text("Findings"), 75), priority: 1 },
      write.figures("age", text("Age"), 70, text("Time since this connection was read. A node that hangs delays it.")),
    ],
    actions: [
      { id: "reveal", label: write.say(text("Show in Tree")), icon: "list-tree" },
      { id: "watch", label: write.say(text("Watch Health")), icon: "eye" },
      { id: "unwatch", label: write.say(text("Stop Watching Health")), icon: "eye-closed" },
      { id: "test", label: write.say(text("Test Connection")) },
    ],
    noRows: write.say(text("This profile has no connections.")),
  };
}

export function healthTable(
  { takenAt, connections }: ProfileHealth,
  reader: LocaleContext,
  listActions: (connection: Connection) => readonly string[],
): Table {
  const write = new TableWriter(reader);
  const worst = connections.find(({ health }) => health && health.level !== "available");
  return {
    ...(worst && { suggested: worst.connection.name }),
    rows: connections.map((row) => ({ ...tableRow(row, write), actions: listActions(row.connection) })),
    facets: [],
    takenAt,
    summary: write.say(summarizeProfile(connections)),
    missing: [],
  };
}

/** The line of the worst connection, unless there are several and all are available. */
function summarizeProfile(connections: readonly ConnectionHealth[]): Text {
  const [worst, other] = connections;
  if (!worst) return text("Cluster Health");
  if (other && connections.every(({ health }) => health?.level === "available"))
    return text("All {0} available", count(connections.length));
  const summary = worst.health ? shortHeadline(worst.health) : text("Loading…");
  return other ? text("{0} · {1}", connectionLabel(worst.connection), summary) : summary;
}

/** The headline without the cause of a failed read, which the row and the finding already give. */
export const shortHeadline = ({ isUnread, headline, state }: Health): Text =>
  isUnread ? STATES[state].word : headline;

function tableRow({ connection, health }: ConnectionHealth, write: TableWriter): Row {
  const label = connectionLabel(connection);
  if (!health) return { id: connection.name, cells: { connection: label, health: write.muted(text("Loading…")) } };
  const { level, headline, tolerates, nodes, findings } = health;
  const { tone } = STATES[level];
  const up = nodes.filter(({ status }) => status === "up").length;
  const isExact = nodes.every(({ status }) => status === "up" || status === "down");
  const nodesUp = text("{0} of {1}", formatLowerBound(up, isExact), count(nodes.length));
  const severity = findings[0]?.severity;
  return {
    id: connection.name,
    cells: {
      connection: label,
      health: write.state({ word: headline, tone }, { sort: HEALTH_STATES.indexOf(level) }),
      tolerates: write.figure(formatTolerance(health), tolerates),
      nodes: up || (isExact && nodes.length) ? write.figure(nodesUp, up) : write.figure(NONE, undefined),
      age: { kind: "countup", from: health.takenAt, tone: "muted", sort: -health.takenAt },
      findings: write.cell(count(findings.length), {
        sort: findings.length,
        tone: severity === "info" ? undefined : (severity ?? "muted"),
      }),
    },
    search: [connection.system, ...findings.map(({ rule }) => rule), ...nodes.map(({ id }) => id)].join("\n"),
    tone,
  };
}

function formatTolerance({ state, tolerates, failureUnit }: Health): Text {
  if (state === "unavailable") return NONE;
  if (tolerates === undefined) return text("unknown");
  if (failureUnit === "machine")
    return tolerates ? plural(tolerates, "1 machine may fail", "{0} machines may fail") : text("No machine may fail");
  return tolerates ? plural(tolerates, "1 node may fail", "{0} nodes may fail") : text("No node may fail");
}

/** "a, b, c (and 7 more)" */
export function listText(first: readonly Text[], total = first.length): Text | undefined {
  const shown = first.slice(0, MAX_NAMES);
  if (!shown.length) return undefined;
  const list = shown.reduce(joinWithComma);
  return total > shown.length ? text("{0} (and {1} more)", list, count(total - shown.length)) : list;
}

/** No node is marked as critical where something has stopped already, or where each is the only one of its role. */
export const isCritical = ({ stops }: NodeHealth, { state, isSingleNode, hasOneNodePerRole }: Health): boolean =>
  stops.total > 0 && state !== "unavailable" && !isSingleNode && !hasOneNodePerRole;

export const criticalNodes = (health: Health): Text | undefined =>
  listText(health.nodes.filter((node) => isCritical(node, health)).map(({ name }) => name));

export function treeFacts(health: Health): readonly Fact[] {
  const critical = criticalNodes(health);
  return [
    { label: text("Health"), value: health.headline },
    ...(critical ? [{ label: text("Critical nodes"), value: critical }] : []),
  ];
}

/**
 * A watch reports each change of the state or level, and trouble that it finds at the start.
 * @param name of the profile and the connection
 */
export function buildNotice(
  told: string | undefined,
  { state, level, headline }: Health,
  name: Text,
): { readonly told: string; readonly message: WatchMessage } | undefined {
  const now = state === level ? state : `${state} ${level}`;
  if (now === (told ?? "available")) return undefined;
  // No "has recovered": a cluster also becomes available by giving up on a node.
  return { told: now, message: { text: text("{0} · {1}", name, headline), isWarning: level !== "available" } };
}
