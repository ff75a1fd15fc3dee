import { formatAddress } from "../../core/address";
import { coverageOf, gap, missingGap } from "../../core/coverage";
import { text } from "../../core/text";
import type { ProfileHealth } from "../../features/health/profile-subscription";
import { apiHealth } from "../operations/health";
import type { ExportedRows } from "./exported-rows";

const HEADER = ["connection", "system", "time", "state", "tolerates", "critical", "summary"];
const FINDING_HEADER = ["rule", "severity", "finding", "fix", "uri"];

/**
 * Exports the health of the named connections. CSV has one line for each finding, and one for a connection without any.
 * JSON has the API's result.
 */
export function exportedHealth({ connections }: ProfileHealth, names: readonly string[]): ExportedRows {
  const rows = names.flatMap((name) => connections.find(({ connection }) => connection.name === name) ?? []);
  const json = rows.flatMap(({ connection: { name, system }, health }) =>
    health ? [{ connection: name, system, ...apiHealth(health, formatAddress) }] : [],
  );
  const lines = json.flatMap(({ connection, system, takenAt, state, tolerates, critical, summary, findings }) => {
    const own = [connection, system, new Date(takenAt).toISOString(), state, tolerates, critical.join(" "), summary];
    const found = findings.map(({ rule, severity, text, fix, uri }) => [...own, rule, severity, text, fix, uri]);
    return found.length ? found : [[...own, ...FINDING_HEADER.map(() => undefined)]];
  });
  const gaps = rows.flatMap(
    ({ connection, health }) =>
      health?.missing.map((one) => missingGap({ ...one, what: text("{0} · {1}", connection.name, one.what) })) ??
      gap(text("{0} has not been read yet.", connection.name)),
  );
  return { header: [...HEADER, ...FINDING_HEADER], lines, json, coverage: coverageOf(json.length, ...gaps) };
}
