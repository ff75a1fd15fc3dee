// The page of one server: the charts of its metrics, and the tables that its system declares.
import type { ServerPage } from "../../../../core/contract/overview";
import { type LocaleContext, renderAll, text, verbatim } from "../../../../core/text";
import type { MetricSeries } from "../../../../features/overview/metrics-history";
import type { ConnectionOverview, OverviewSnapshot } from "../../../../observer/overview/snapshot";
import { connectionLabel, findSystem } from "../../../../systems/index";
import type { Section } from "../../../../webview/panel/protocol/sections";
import type { Heading } from "../../../../webview/shared/heading";
import { NO_ROWS, type RowView, type Table } from "../../frame/kind";
import { TableWriter } from "../../frame/table-writer";
import type { PageTab, PageTabs } from "../../frame/tabs/select-tab";
import { WITHOUT_ROWS, writeGone } from "../../frame/tabs/system-tab";
import { getHealth } from "./concerns";
import { locate, writeLink } from "./links";
import { findOldestRead } from "./overview-page";
import { createServerTab } from "./own-commands";
import { describeState, formatMetric, listAbout, listMetricGaps } from "./servers";

export const CHARTS_TAB = "charts";

const OWN_REQUESTS = text("Figures of requests and clients include those of Cluster Observer.");

const BYTE_UNITS = ["B", "KB", "MB", "GB", "TB", "PB"];

export const getOffer = (server: ConnectionOverview | undefined): ServerPage =>
  findSystem(server?.connection.system ?? "")?.offers?.overview ?? {};

export function listServerTabs(
  snapshot: OverviewSnapshot | undefined,
  openJson: (tab: string) => Promise<void>,
): PageTabs<OverviewSnapshot> {
  const server = snapshot?.connections[0];
  const { snapshot: content, failure } = server?.table ?? {};
  const takenAt = snapshot && content && findOldestRead(snapshot);
  const tables = (getOffer(server).tabs ?? []).map(({ id, label, hasDocument }): PageTab<OverviewSnapshot> => {
    const listToolbar = (write: TableWriter) =>
      hasDocument ? [{ id: "openJson", label: write.say(text("Open as JSON")), icon: "json" }] : [];
    const tab = createServerTab({ id, label, content, takenAt, failure, prefix: "", listToolbar });
    // While the connection is closed, each tab shows its state.
    return server?.table ? { ...tab, act: () => openJson(id) } : { ...tab, table: writeCharts };
  });
  const frame = () => ({ columns: [], actions: [], noRows: "" });
  return [{ ...WITHOUT_ROWS, id: CHARTS_TAB, label: text("Charts"), frame, table: writeCharts }, ...tables];
}

export function buildServerHeading(reader: LocaleContext, snapshot: OverviewSnapshot | undefined): Heading {
  const write = new TableWriter(reader);
  const { connections: [server] = [], isPaused = false } = snapshot ?? {};
  const { buttons = [] } = getOffer(server);
  return {
    name: server ? connectionLabel(server.connection) : write.say(text("Server")),
    icon: "database",
    badge: server && renderAll(listAbout(server), reader),
    facts: (server?.metrics?.snapshot?.metrics ?? []).map((metric) => ({
      text: `${write.say(metric.label)} ${metric.caveat ? write.say(text("{0} ({1})", "{0}", metric.caveat)) : "{0}"}`,
      value: write.say(formatMetric(metric, isPaused)),
      title: write.say(metric.note),
    })),
    buttons: buttons.map(({ command, label }) => ({ id: command, label: write.say(label), hasLabel: true })),
  };
}

async function writeCharts(snapshot: OverviewSnapshot, { reader }: RowView): Promise<Table> {
  const write = new TableWriter(reader);
  const [server] = snapshot.connections;
  if (!server) return writeGone(write);
  const { times = [], metrics: series = [] } = server.metrics?.snapshot ?? {};
  const { word, tone } = describeState(server);
  const link = getHealth(server)?.isUnread
    ? writeLink(text("Test Connection"), locate("test", server.connection), write)
    : writeLink(text("Show Health"), locate("health", server.connection), write);
  const lines = [
    { text: write.say(word), tone, link },
    ...(series.length ? [{ text: write.say(OWN_REQUESTS), tone: "muted" as const }] : []),
  ];
  return {
    ...NO_ROWS,
    takenAt: findOldestRead(snapshot),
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
