import type { ApiHealth } from "../../../api";
import { type Address, formatAddress } from "../../../core/address";
import type { NodeSample } from "../../../core/contract/health";
import { coverageOf, gap, missingGap } from "../../../core/coverage";
import { english, render, text } from "../../../core/text";
import type { ProfileHealth } from "../../../features/health/profile-subscription";
import type { Health } from "../../../features/health/snapshot";
import { apiMissing } from "../exported-rows";
import type { ExportedRows } from "../kind";

const IS_UP: Readonly<Record<NodeSample["status"], boolean | null>> = {
  up: true,
  down: false,
  unreachable: null,
  unknown: null,
};

/** A verdict for programs: in English, and with null for what is unknown. */
export function apiHealth<Link>(health: Health, linkTo: (address: Address) => Link): ApiHealth<Link> {
  const reader = english();
  const isUp = new Map(health.nodes.map(({ id, status }) => [id, IS_UP[status]]));
  return {
    takenAt: health.takenAt,
    state: health.state,
    tolerates: health.tolerates ?? null,
    critical: health.critical,
    summary: render(health.summary, reader),
    quorums: health.quorums.map(({ name, protocol, leader = null, term, members }) => ({
      name,
      protocol,
      leader,
      ...(term !== undefined && { term: Number(term) }),
      members: members.map(({ id, role, lag }) => ({
        id,
        role,
        up: isUp.get(id) ?? null,
        ...(lag && { lag: Number(lag.value), lagUnit: lag.unit }),
      })),
    })),
    findings: health.findings.map(({ rule, severity, text, fix, address }) => ({
      rule,
      severity,
      text: render(text, reader),
      fix: render(fix, reader),
      ...(address && { uri: linkTo(address) }),
    })),
    balance: health.balance.map(({ what, shares }) => ({ what, shares })),
    missing: apiMissing(health.missing),
  };
}

const HEADER = ["connection", "system", "time", "state", "tolerates", "critical", "summary"];
const FINDING_HEADER = ["rule", "severity", "finding", "fix", "uri"];

/** CSV has one line for each finding, and one for a connection without any. JSON has the API's result. */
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
