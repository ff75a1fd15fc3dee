import { shown } from "../../../core/bytes";
import type { MetricsSample } from "../../../core/contract/overview";
import { isFailure, isUnanswered, orFailure } from "../../../core/failure";
import { count, text, verbatim } from "../../../core/text";
import { buildCounter, buildGauge, computeHitRate, listRefusals, parseTotal, sumAll } from "../../kit/metrics";
import type { Opened } from "../client/connect";
import { infoIn, textIn } from "../client/replies";
import { findMemoryLimit, sumField } from "./info-summary";

/** The sums over the primaries. Replicas would count each key twice. */
export async function readMetrics({ deployment, home }: Opened, signal: AbortSignal): Promise<MetricsSample> {
  const nodes = await deployment.nodes(signal);
  const replies = await Promise.all(
    nodes.map((node) => node.callAmong(nodes.length, home, ["INFO"], signal).catch(orFailure(signal))),
  );
  if (replies.every(isUnanswered)) throw replies[0];
  const infos = replies.map((reply) => (isFailure(reply) ? new Map<string, string>() : infoIn(reply)));
  const sum = (name: string) => sumField(infos, name);
  const commands = infos.map(
    (info, at) =>
      [`${nodes[at]?.hostPort} ${info.get("run_id")}`, parseTotal(info.get("total_commands_processed"))] as const,
  );
  const keys = sumAll(replies.map((reply) => (isFailure(reply) ? undefined : countKeys(textIn(reply)))));
  const valkey = infos[0]?.get("valkey_version");
  const version = valkey ? `Valkey ${valkey}` : infos[0]?.get("redis_version");
  return {
    about: [
      ...(version ? [verbatim(shown(version))] : []),
      ...(nodes.length > 1 ? [text("{0} primaries", count(nodes.length))] : []),
    ],
    metrics: [
      buildCounter("commands", text("Commands"), new Map(commands), "INFO: total_commands_processed"),
      {
        ...buildGauge("memory", text("Memory"), sum("used_memory"), "INFO: used_memory, maxmemory", "bytes"),
        max: findMemoryLimit(infos),
      },
      buildGauge("keys", text("Keys"), keys, "INFO: keyspace"),
      buildGauge(
        "hitRate",
        text("Hit rate"),
        computeHitRate(sum("keyspace_hits"), sum("keyspace_misses")),
        text("{0}, since the server started", "INFO: keyspace_hits, keyspace_misses"),
        "percent",
      ),
      buildGauge("clients", text("Clients"), sum("connected_clients"), "INFO: connected_clients"),
    ],
    missing: listRefusals(...replies),
  };
}

/** An empty database has no line, so only the section's title tells an empty server from a proxy that omits it. */
function countKeys(info: string): bigint | undefined {
  if (!/^# Keyspace/im.test(info)) return undefined;
  return sumAll([...info.matchAll(/^db\d+:keys=(\d+)/gm)].map(([, keys]) => parseTotal(keys)));
}
