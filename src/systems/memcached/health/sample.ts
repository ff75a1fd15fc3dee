import type { Address } from "../../../core/address";
import type { HealthSample, MissingHealth } from "../../../core/contract/health";
import { formatReason, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { connectionFindings } from "./connections";
import { memoryFindings } from "./memory";
import type { Readings } from "./readings";

const WHAT = text("all reads and writes");

/** @param id the server's `host:port` */
export function buildHealthSample(readings: Readings, id: string, top: Address): HealthSample {
  return {
    takenAt: readings.takenAt,
    nodes: [{ id, name: text("Memcached at {0}", id), status: "up" }],
    quorums: [],
    requirements: [{ what: WHAT, nodes: [id], needed: 1 }],
    findings: [...memoryFindings(readings, top), ...connectionFindings(readings)],
    balance: [],
    missing: listMissingParts(readings),
  };
}

function listMissingParts({ stats, settings, slabs }: Readings): MissingHealth[] {
  // Memcached's built-in proxy has the first counter; other proxies have no memory limit to report.
  if (stats.has("proxy_conn_requests") || !stats.has("limit_maxbytes")) {
    const why = text("A proxy reports only its own statistics. Add a connection for each server.");
    return [{ what: text("The servers behind the proxy"), why, hides: "state" }];
  }
  const what = text("Whether memory is left for writes");
  if (isFailure(slabs)) return [{ what, why: formatReason(slabs), hides: "state" }];
  // Some managed services block `stats settings`. Evictions are on by default, and refused writes are still counted.
  return isFailure(settings) ? [{ what: text("The server's settings"), why: formatReason(settings) }] : [];
}
