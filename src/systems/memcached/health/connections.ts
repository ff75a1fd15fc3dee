import type { Finding } from "../../../core/contract/health";
import { isFailure } from "../../../core/failure";
import { count, duration, text } from "../../../core/text";
import { numberIn } from "../client/stats";
import { computeGrowth, type Readings, sampleInterval } from "./readings";

const NEAR_LIMIT = 0.9;

const RAISE_LIMIT = text("Look for clients that leak connections, or restart Memcached with a higher limit (-c).");
const REFUSES = { state: "unavailable", clause: text("Memcached refuses new connections") } as const;

export function connectionFindings(readings: Readings): Finding[] {
  const { stats } = readings;
  if (stats.get("accepting_conns") === "0") {
    const found = text("Memcached has run out of file descriptors and does not accept connections.");
    return [{ rule: "not-accepting", severity: "error", text: found, fix: RAISE_LIMIT, impact: REFUSES }];
  }
  const near = nearLimit(readings);
  const rejected = computeGrowth(readings, "rejected_connections");
  if (!rejected) return near ? [near] : [];
  return [
    {
      rule: "connections-rejected",
      text: text("Connections rejected in the last {0}: {1}.", duration(sampleInterval(readings)), count(rejected)),
      fix: RAISE_LIMIT,
      // After a burst, there is room again.
      ...(near ? { severity: "error", impact: REFUSES } : { severity: "warning" }),
    },
    ...(near ? [near] : []),
  ];
}

function nearLimit({ stats, settings }: Readings): Finding | undefined {
  const max = numberIn(stats, "max_connections") ?? (isFailure(settings) ? undefined : numberIn(settings, "maxconns"));
  const open = numberIn(stats, "curr_connections");
  // The limit is one of file descriptors, so the server's own count as well.
  const reserved = numberIn(stats, "reserved_fds") ?? 0;
  if (!max || open === undefined || open + reserved < max * NEAR_LIMIT) return undefined;
  return {
    rule: "connection-limit",
    severity: "warning",
    text: text(
      "{0} connections are open. The limit is {1}, of which the server itself uses about {2}.",
      count(open),
      count(max),
      count(reserved),
    ),
    fix: RAISE_LIMIT,
  };
}
