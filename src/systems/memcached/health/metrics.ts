import type { Address } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { MetricsSample, OverviewSource } from "../../../core/contract/overview";
import type { PageSource, TabTable } from "../../../core/contract/place-page";
import { text, verbatim } from "../../../core/text";
import { buildCounter, buildGauge, buildHitRate, parseTotal, sumAll } from "../../kit/metrics";
import type { Client } from "../client/client";
import { numberIn, readStats, type Stats } from "../client/stats";

export const memcachedOverview = (client: Client): OverviewSource => ({
  sample: async (signal) => buildSample(await readStats(client, "", signal)),
});

export const memcachedPages = (client: Client): PageSource => ({
  readTab: async (top, id, signal) => buildTable(await readStats(client, id === "settings" ? id : "", signal), top),
});

function buildSample(stats: Stats): MetricsSample {
  const get = (name: string) => parseTotal(stats.get(name));
  const total = (...names: string[]) => new Map([[stats.get("pid") ?? "", sumAll(names.map(get))]]);
  const [version, uptime] = [stats.get("version"), numberIn(stats, "uptime")];
  return {
    about: version ? [verbatim(shown(version))] : [],
    uptimeMs: uptime && uptime * 1_000,
    metrics: [
      buildCounter("requests", text("Gets and sets"), total("cmd_get", "cmd_set"), "stats: cmd_get + cmd_set"),
      {
        ...buildGauge("memory", text("Memory"), get("bytes"), "stats: bytes, limit_maxbytes", "bytes"),
        max: get("limit_maxbytes"),
      },
      buildGauge("keys", text("Keys"), get("curr_items"), "stats: curr_items"),
      buildHitRate(total("get_hits"), total("get_misses"), "stats: get_hits, get_misses"),
      buildGauge(
        "evictions",
        text("Evicted keys"),
        get("evictions"),
        text("{0}, since the server started", "stats: evictions"),
      ),
    ],
    missing: [],
  };
}

const buildTable = (stats: Stats, address: Address): TabTable => ({
  columns: [
    { id: "name", label: text("Name"), content: "text", minWidth: 220 },
    { id: "value", label: text("Value"), content: "text" },
  ],
  rows: [...stats].map(([id, value]) => {
    const title = verbatim(shown(id));
    return { id, title, address, cells: { name: { text: title }, value: { text: verbatim(shown(value)) } } };
  }),
  missing: [],
});
