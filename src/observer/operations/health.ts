import type { ApiHealth } from "../../api";
import type { Address } from "../../core/address";
import type { NodeSample } from "../../core/contract/health";
import { missingGap } from "../../core/coverage";
import { inEnglish } from "../../core/text";
import type { Health } from "../../features/health/snapshot";
import { findHealthSubject } from "../../features/rules/apply-policy";
import { apiCompleteness, apiMissing } from "./completeness";
import { apiIgnored } from "./levels";

const IS_UP: Readonly<Record<NodeSample["status"], boolean | null>> = {
  up: true,
  down: false,
  unreachable: null,
  unknown: null,
};

/** A verdict for programs: in English, and with null for what is unknown. */
export function apiHealth<Link>(
  health: Health,
  linkTo: (address: Address) => Link,
  render = inEnglish,
): ApiHealth<Link> {
  const isUp = new Map(health.nodes.map(({ id, status }) => [id, IS_UP[status]]));
  return {
    takenAt: health.takenAt,
    state: health.state,
    tolerates: health.tolerates ?? null,
    ...(health.failureUnit && { failureUnit: health.failureUnit }),
    critical: health.critical,
    summary: render(health.summary),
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
      ...(address?.path.length ? { subject: findHealthSubject({ address }) } : {}),
      text: render(text),
      fix: render(fix),
      ...(address && { uri: linkTo(address) }),
    })),
    ...apiIgnored(health.ignored),
    balance: health.balance.map(({ what, shares }) => ({ what, shares })),
    missing: apiMissing(health.missing, render),
    ...apiCompleteness(health.missing.map(missingGap), render),
  };
}
