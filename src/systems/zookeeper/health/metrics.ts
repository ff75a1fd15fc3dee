import type { MetricsSample } from "../../../core/contract/overview";
import { isFailure, orFailure } from "../../../core/failure";
import { text, verbatim } from "../../../core/text";
import { buildCounter, buildGauge, listRefusals, parseTotal } from "../../kit/metrics";
import type { Client } from "../client/client";

/** The metrics of the server that has the session, from `srvr`. That is the only four-letter word that is allowed by default. */
export async function readMetrics(client: Client, signal: AbortSignal): Promise<MetricsSample> {
  const { server } = await client.about(signal);
  // A proxy may pass the session on, but no four-letter word.
  const response = await client.status(signal).catch(orFailure(signal));
  const find = (line: string) => (isFailure(response) ? undefined : new RegExp(`^${line}`, "m").exec(response)?.[1]);
  const get = (label: string) => parseTotal(find(`${label}: (\\d+)$`));
  const [version, mode] = [find("Zookeeper version: ([\\d.]+)"), find("Mode: ([\\w-]+)")];
  const latency = find("Latency min/avg/max: \\d+/(\\d+(?:\\.\\d+)?)/");
  const silence = { what: text("Some metrics"), why: text("{0} does not report them with “srvr”.", server) };
  return {
    about: [...(version ? [verbatim(version)] : []), ...(mode === "standalone" ? [] : [text("only {0}", server)])],
    metrics: [
      buildCounter("requests", text("Requests"), new Map([[server, get("Received")]]), "srvr: Received"),
      buildGauge("znodes", text("Znodes"), get("Node count"), "srvr: Node count"),
      buildGauge("connections", text("Connections"), get("Connections"), "srvr: Connections"),
      buildGauge("outstanding", text("Outstanding requests"), get("Outstanding"), "srvr: Outstanding"),
      buildGauge(
        "latency",
        text("Average latency"),
        latency === undefined ? undefined : Number(latency),
        text("{0}, since the server started", "srvr: Latency"),
        "ms",
      ),
    ],
    missing: mode || isFailure(response) ? listRefusals(response) : [silence],
  };
}
