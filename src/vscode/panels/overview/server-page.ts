// The page of one server: the charts of its metrics, and the tables that its system declares.
import type { ServerPage } from "../../../core/contract/overview";
import { type LocaleContext, renderAll, text, verbatim } from "../../../core/text";
import type { MetricSeries } from "../../../features/overview/metrics-history";
import type { ConnectionOverview, OverviewSnapshot } from "../../../observer/overview/snapshot";
import { connectionLabel, findSystem } from "../../../systems/index";
import type { Section } from "../../../webview/panel/protocol/sections";
import type { FrameParts, Table } from "../kind";
import { TableWriter } from "../table-writer";
import { getTable, tabFrame, tabTable } from "../tabs/system-tab";
import { getHealth } from "./concerns";
import { locate, writeLink } from "./links";
import { findOldestRead } from "./overview-page";
import { describeState, formatMetric, listAbout, listMetricGaps, OWN_REQUESTS } from "./servers";

export const CHARTS_TAB = "charts";
export const OPEN_JSON = "openJson";

const BYTE_UNITS = ["B", "KB", "MB", "GB", "TB", "PB"];

export const getOffer = (server: ConnectionOverview | undefined): ServerPage =>
  findSystem(server?.connection.system ?? "")?.offers?.overview ?? {};

const findTab = (server: ConnectionOverview | undefined, tab: string | undefined) =>
  getOffer(server).tabs?.find(({ id }) => id === tab);

export function serverFrame(
  reader: LocaleContext,
  snapshot: OverviewSnapshot | undefined,
  chosen: string | undefined,
): FrameParts {
  const write = new TableWriter(reader);
  const { connections: [server] = [], isPaused = false } = snapshot ?? {};
  const { tabs, buttons = [] } = getOffer(server);
  const tab = findTab(server, chosen);
  const all = [{ id: CHARTS_TAB, label: text("Charts") }, ...(tabs ?? [])];
  return {
    ...tabFrame(write, getTable(server?.table?.snapshot), []),
    readsOnce: false,
    heading: {
      name: server ? connectionLabel(server.connection) : write.say(text("Server")),
      icon: "database",
      badge: server && renderAll(listAbout(server), reader),
      facts: (server?.metrics?.snapshot?.metrics ?? []).map((metric) => ({
        text: `${write.say(metric.label)} ${metric.caveat ? write.say(text("{0} ({1})", "{0}", metric.caveat)) : "{0}"}`,
        value: write.say(formatMetric(metric, isPaused)),
        title: write.say(metric.note),
      })),
      buttons: buttons.map(({ command, label }) => ({ id: command, label: write.say(label), hasLabel: true })),
    },
    tabs: tabs && {
      all: all.map(({ id, label }) => ({ id, label: write.say(label) })),
      selected: tab?.id ?? CHARTS_TAB,
    },
    toolbar: tab?.hasDocument ? [{ id: OPEN_JSON, label: write.say(text("Open as JSON")), icon: "json" }] : [],
  };
}

export async function serverContent(
  snapshot: OverviewSnapshot,
  reader: LocaleContext,
  tab: string | undefined,
): Promise<Table> {
  const write = new TableWriter(reader);
  const [server] = snapshot.connections;
  if (!server) return tabTable(write, undefined, []);
  const base = { rows: [], facets: [], missing: [], summary: "", takenAt: findOldestRead(snapshot) };
  const { table, metrics } = server;
  if (table?.snapshot) return { ...base, ...(await tabTable(write, table.snapshot, [])) };
  if (table && findTab(server, tab)) return { ...base, takenAt: undefined, isLoading: !table.failure };
  const { times = [], metrics: series = [] } = metrics?.snapshot ?? {};
  const { word, tone } = describeState(server);
  const link = getHealth(server)?.isUnread
    ? writeLink(text("Test Connection"), locate("test", server.connection), write)
    : writeLink(text("Show Health"), locate("health", server.connection), write);
  const lines = [
    { text: write.say(word), tone, link },
    ...(series.length ? [{ text: write.say(OWN_REQUESTS), tone: "muted" as const }] : []),
  ];
  return {
    ...base,
    missing: listMetricGaps(server).map((why) => ({ text: write.say(why), tone: "warning" })),
    sections: [{ kind: "sentences", id: "state", lines }, ...series.map((one) => buildChart(one, times, write))],
  };
}

function buildChart({ id, label, unit, values }: MetricSeries, times: readonly number[], write: TableWriter): Section {
  const largest = Math.max(1, ...values.map((value) => value ?? 0));
  const power = unit === "bytes" ? BYTE_UNITS.findLastIndex((_, at) => largest >= 1024 ** at) : 0;
  const units = { bytes: BYTE_UNITS[power] ?? "", count: "", percent: "%", ms: "ms" };
  const title = write.say(label);
  return {
    kind: "chart",
    id,
    title,
    unit: write.say(unit === "rate" ? text("per second") : verbatim(units[unit])),
    times,
    series: [{ label: title, values: values.map((value) => value && value / 1024 ** power) }],
  };
}
