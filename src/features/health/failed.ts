import { type Failure, formatReason, isUnanswered } from "../../core/failure";
import { advise, type Text, text } from "../../core/text";
import type { UnreadHealthRule } from "../rules/health-rules";
import type { Health } from "./snapshot";

/** The verdict if no sample could be read. It is "unavailable" only if a server has said so. */
export function healthAfter(failure: Failure, takenAt: number): Health {
  const {
    fix = advise(text("Use “Test Connection” to find the cause."), {
      outside: "Check the address and the login of the connection.",
    }),
  } = failure;
  const reason = formatReason(failure);
  const isUnavailable = failure.outage;
  const state = isUnavailable ? "unavailable" : "unknown";
  const rule: UnreadHealthRule = isUnavailable
    ? "not-serving"
    : isUnreachable(failure)
      ? "unreachable"
      : "connection-failed";
  const summary = summarizeFailure(failure);
  return {
    takenAt,
    state,
    level: state,
    tolerates: isUnavailable ? 0 : undefined,
    critical: [],
    isCriticalComplete: false,
    summary,
    headline: summary,
    isSingleNode: false,
    isUnread: true,
    nodes: [],
    quorums: [],
    findings: [{ rule, severity: isUnavailable ? "error" : "warning", text: reason, fix }],
    balance: [],
    missing: [{ what: text("The cluster's nodes"), why: reason }],
  };
}

const isUnreachable = (failure: Failure): boolean => isUnanswered(failure) && failure.code !== "tls";

function summarizeFailure(failure: Failure): Text {
  if (failure.outage) return text("Unavailable: {0}", failure.what);
  return isUnreachable(failure)
    ? text("Unknown: unreachable from here. {0}", failure.what)
    : text("Unknown: {0}", failure.what);
}
