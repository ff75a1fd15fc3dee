// One line about all connections of a profile, such as "Locks · 2 leaked".

import type { Address } from "../../core/address";
import { type Text, text } from "../../core/text";
import { bySeverity, countFindings } from "./counts";
import { type Findings, isHint, type TroubleState } from "./findings";

export const TROUBLE_TOPICS = ["lag", "jobs", "locks"] as const;

export type TroubleTopic = (typeof TROUBLE_TOPICS)[number];

/** Why a connection has no findings. */
export interface Unread {
  readonly cause: keyof typeof CAUSES | "closed";
  readonly why: Text;
}

export interface ConnectionFindings {
  readonly connection: Address;
  readonly result: Findings | Unread;
}

export interface TroubleSummary {
  readonly topic: TroubleTopic;
  /** "info": a hint such as a silent group, which may be trouble. "unknown": no trouble was found, but there may be some. */
  readonly level: "error" | "warning" | "info" | "unknown" | "ok";
  /** the parts of the line, worst first */
  readonly words: readonly Text[];
  /** what was not read, by the name of its connection */
  readonly gaps: readonly Text[];
  /** where to look first */
  readonly target: TroubleTarget;
}

export interface TroubleTarget {
  readonly connection: Address;
  /** the ID of the worst row in the panel, and its state */
  readonly id?: string;
  readonly state?: TroubleState;
  /** The worst row of each further connection that has findings, the worse ones first. */
  readonly others?: readonly TroubleTarget[];
  /** set if the connection is not read because of this trace */
  readonly trace?: Text;
}

/** What the user is told before checks that leave a trace. */
export const TRACE_OF_CHECKS = {
  trace: text("On this server, reading a key marks it as recently used, which can change what a full cache evicts."),
  choices: text(
    "“Check” applies until you close or reload this window. “Always Allow” is saved in the profile, and also lets searches and other tools read this connection's values without asking.",
  ),
};

/** If no connection was read, the line has the first of these that applies. */
const CAUSES = {
  checking: text("checking…"),
  failed: text("unknown"),
  trace: text("click to check"),
  production: text("not checked in production"),
  unconfigured: text("not set up"),
};

const isUnread = (result: Findings | Unread): result is Unread => "cause" in result;

/** Undefined while none of the connections is in use. */
export function summarizeTrouble(topic: TroubleTopic, all: readonly ConnectionFindings[]): TroubleSummary | undefined {
  const read = all.flatMap(({ connection, result }) => (isUnread(result) ? [] : { connection, ...result }));
  const gaps = all.flatMap(({ connection, result }) =>
    (isUnread(result) ? [result.why] : result.gaps).map((why) => text("{0}: {1}", connection.connection, why)),
  );
  const [first] = read;
  if (!first) return summarizeUnread(topic, all, gaps);
  const findings = read
    .flatMap(({ connection, findings }) => findings.map((finding) => ({ connection, ...finding })))
    .sort(bySeverity);
  const [worst] = findings;
  const [target, ...others] = [...Map.groupBy(findings, ({ connection }) => connection.connection).values()].flatMap(
    ([own]) => (own ? { connection: own.connection, id: own.id, state: own.state } : []),
  );
  const counts = countFindings(findings, topic === "jobs", topic === "lag").map(({ words }) => words);
  const hasHint = findings.some(({ state }) => isHint(state));
  const isChecking = all.some(({ result }) => (isUnread(result) ? result.cause === "checking" : result.isProvisional));
  const quiet = hasHint ? "info" : worst || isChecking || gaps.length ? "unknown" : "ok";
  const unread = all.flatMap(({ connection, result }) =>
    isUnread(result) && result.cause !== "checking" ? connection.connection : [],
  );
  const hasRows = read.some(({ rows }) => rows > 0);
  // "OK" would be false comfort about a connection that was read only in part.
  const isPartial = read.some((one) => one.gaps.length > 0);
  const calm = isPartial || isChecking ? [] : hasRows ? [text("OK")] : unread.length ? [] : [text("none found")];
  const caveats = [
    ...(isChecking ? [CAUSES.checking] : []),
    ...(isPartial ? [text("not fully checked")] : []),
    ...(unread.length ? [text("{0} not checked", unread.join(", "))] : []),
  ];
  return {
    topic,
    level: worst && worst.severity !== "info" ? worst.severity : quiet,
    words: [...(worst ? counts : calm), ...caveats],
    gaps,
    target: target
      ? { ...target, ...(others.length > 0 && { others }) }
      : { connection: (read.find(({ rows }) => rows > 0) ?? first).connection },
  };
}

function summarizeUnread(
  topic: TroubleTopic,
  all: readonly ConnectionFindings[],
  gaps: readonly Text[],
): TroubleSummary | undefined {
  const order = [...Object.keys(CAUSES), "closed"];
  const [first] = all
    .flatMap(({ connection, result }) => (isUnread(result) ? { connection, ...result } : []))
    .sort((one, other) => order.indexOf(one.cause) - order.indexOf(other.cause));
  if (!first || first.cause === "closed") return undefined;
  const { connection, cause, why } = first;
  const target = { connection, ...(cause === "trace" && { trace: why }) };
  return { topic, level: "unknown", words: [CAUSES[cause]], gaps, target };
}
