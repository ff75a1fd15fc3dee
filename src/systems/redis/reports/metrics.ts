import { shown } from "../../../core/bytes";
import type { Gauge, MetricsSample } from "../../../core/contract/overview";
import { isFailure, isUnanswered, orFailure } from "../../../core/failure";
import { count, joinWithComma, type Text, text, verbatim } from "../../../core/text";
import { buildCounter, buildGauge, buildHitRate, listRefusals, parseTotal, sumAll } from "../../kit/metrics";
import type { Opened } from "../client/connect";
import { infoIn, textIn } from "../client/replies";
import { findFullest, type Info, sumField } from "./info-summary";

/** The sums over the primaries. Replicas would count each key twice. */
export async function readMetrics({ deployment, home }: Opened, signal: AbortSignal): Promise<MetricsSample> {
  const nodes = await deployment.nodes(signal);
  const replies = await Promise.all(
    nodes.map((node) => node.callAmong(nodes.length, home, ["INFO"], signal).catch(orFailure(signal))),
  );
  if (replies.every(isUnanswered)) throw replies[0];
  const infos = replies.map((reply) => (isFailure(reply) ? new Map<string, string>() : infoIn(reply)));
  const sum = (name: string) => sumField(infos, name);
  const totals = (name: string) =>
    new Map(infos.map((info, at) => [`${nodes[at]?.hostPort} ${info.get("run_id")}`, parseTotal(info.get(name))]));
  const scope = describeScope(infos);
  const ownReads = text("includes Cluster Observer's reads");
  const keys = sumAll(replies.map((reply) => (isFailure(reply) ? undefined : countKeys(textIn(reply)))));
  const valkey = infos[0]?.get("valkey_version");
  const version = valkey ? `Valkey ${valkey}` : infos[0]?.get("redis_version");
  const uptimes = infos.flatMap((info) => parseTotal(info.get("uptime_in_seconds")) ?? []).map(Number);
  return {
    // Redis counts whole seconds. Rounding up keeps the first second of a server from looking like another restart.
    uptimeMs: uptimes.length ? (Math.min(...uptimes) + 1) * 1_000 : undefined,
    about: [
      ...(version ? [verbatim(shown(version))] : []),
      ...(nodes.length > 1 ? [text("{0} primaries", count(nodes.length))] : []),
    ],
    metrics: [
      {
        ...buildCounter(
          "commands",
          text("Commands"),
          totals("total_commands_processed"),
          "INFO: total_commands_processed",
        ),
        caveat: scope,
      },
      buildMemory(
        infos,
        nodes.map(({ hostPort }) => hostPort),
      ),
      buildGauge("keys", text("Keys"), keys, "INFO: keyspace"),
      {
        ...buildHitRate(totals("keyspace_hits"), totals("keyspace_misses"), "INFO: keyspace_hits, keyspace_misses"),
        caveat: scope ? joinWithComma(ownReads, scope) : ownReads,
      },
      { ...buildGauge("clients", text("Clients"), sum("connected_clients"), "INFO: connected_clients"), caveat: scope },
    ],
    missing: listRefusals(...replies),
  };
}

/** Says which servers a figure leaves out. Only the number of keys needs no such note, since replicas have the same. */
function describeScope(infos: readonly Info[]): Text | undefined {
  if (infos.length === 1 && infos[0]?.get("role") === "slave") return text("only this replica");
  return infos.some((info) => parseTotal(info.get("connected_slaves"))) ? text("without replicas") : undefined;
}

/** The memory of the fullest primary, or the sum if none has a limit. */
function buildMemory(infos: readonly Info[], hosts: readonly string[]): Gauge {
  const total = sumField(infos, "used_memory");
  const gauge = {
    ...buildGauge("memory", text("Memory"), total, "INFO: used_memory, maxmemory", "bytes"),
    caveat: describeScope(infos),
  };
  const fullest = findFullest(infos);
  if (!fullest || total === undefined) return gauge;
  const caveat = hosts.length > 1 ? text("on the fullest primary, {0}", hosts[fullest.index] ?? "") : gauge.caveat;
  return { ...gauge, value: fullest.used, max: fullest.limit, caveat };
}

/** An empty database has no line, so only the section's title tells an empty server from a proxy that omits it. */
function countKeys(info: string): bigint | undefined {
  if (!/^# Keyspace/im.test(info)) return undefined;
  return sumAll([...info.matchAll(/^db\d+:keys=(\d+)/gm)].map(([, keys]) => parseTotal(keys)));
}
