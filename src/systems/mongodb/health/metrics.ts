import { shown } from "../../../core/bytes";
import type { MetricsSample } from "../../../core/contract/overview";
import { text, verbatim } from "../../../core/text";
import { known } from "../../kit/health";
import { buildCounter, buildGauge, listRefusals, orRefusal, parseTotal, sumAll } from "../../kit/metrics";
import { numberIn, textIn, valueAt } from "../bson/elements";
import type { Client } from "../client/client";
import { ADMIN } from "../client/queries";

/** Without its largest parts. `metrics: 0` would also leave out `mem`. */
const SERVER_STATUS = { serverStatus: 1, locks: 0, tcmalloc: 0, wiredTiger: 0 };
const WRITES = ["insert", "update", "delete"];
const MEBIBYTE = 1024n * 1024n;

/** The metrics that mongostat shows of the one server that the connection reads from. */
export async function readMetrics(client: Client, signal: AbortSignal): Promise<MetricsSample> {
  const response = await client.ask(ADMIN, SERVER_STATUS, signal).catch(orRefusal);
  const find = (...path: string[]) => valueAt(known(response), ...path);
  const get = (...path: string[]) => parseTotal(String(numberIn(find(...path))));
  const [host, version] = [shown(textIn(find("host"))), shown(textIn(find("version")))];
  // A secondary counts the writes that it replicates separately. A router has no such counters.
  const replicated = WRITES.map((kind) => get("opcountersRepl", kind) ?? 0n);
  const sum = (kinds: readonly string[], more = 0n) =>
    new Map([
      [`${host} ${get("pid")}`, sumAll([...kinds.map((kind) => get("opcounters", kind)), ...replicated, more])],
    ]);
  // `opcounters` has findAndModify among the commands, although it writes.
  const writes = sum(WRITES, get("metrics", "commands", "findAndModify", "total"));
  const isRouter = textIn(find("process")).includes("mongos");
  const resident = get("mem", "resident");
  return {
    about: [...(version ? [verbatim(version)] : []), ...(isRouter || find("repl") ? [text("only {0}", host)] : [])],
    uptimeMs: numberIn(find("uptimeMillis")),
    metrics: [
      buildCounter(
        "operations",
        text("Operations"),
        sum([...WRITES, "query", "getmore", "command"]),
        "serverStatus: opcounters, opcountersRepl",
      ),
      buildCounter(
        "writes",
        text("Writes"),
        writes,
        "serverStatus: opcounters, opcountersRepl (insert + update + delete), metrics.commands.findAndModify",
      ),
      buildGauge(
        "connections",
        text("Connections"),
        get("connections", "current"),
        "serverStatus: connections.current",
      ),
      buildGauge(
        "queued",
        text("Queued operations"),
        isRouter ? null : get("globalLock", "currentQueue", "total"),
        "serverStatus: globalLock.currentQueue.total",
      ),
      buildGauge("memory", text("Memory"), resident && resident * MEBIBYTE, "serverStatus: mem.resident", "bytes"),
    ],
    missing: listRefusals(response),
  };
}
