// One line about all connections of a profile, such as "Locks · 2 leaked".
import type { Address } from "../../core/address";
import { groupBy } from "../../core/group-by";
import { count, type Text, text } from "../../core/text";
import { isProblem, RULE_LEVELS } from "../rules/level";
import type { Findings, TroubleState } from "./findings";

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
  /** "info": a group is silent, which may be trouble. "unknown": no trouble was found, but there may be some. */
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
  /** set if the connection is not read because of this trace */
  readonly trace?: Text;
}

/** If no connection was read, the line has the first of these that applies. */
const CAUSES = {
  checking: text("checking…"),
  failed: text("unknown"),
  trace: text("click to check (leaves a trace)"),
  production: text("not checked in production"),
  unconfigured: text("not set up"),
};

const STATES: Readonly<Record<TroubleState, (amount: Text) => Text>> = {
  DATA_LOSS: (amount) => text("{0} with data loss", amount),
  STOPPED: (amount) => text("{0} stopped", amount),
  STALLED: (amount) => text("{0} stalled", amount),
  TXN_BLOCKED: (amount) => text("{0} blocked", amount),
  FALLING_BEHIND: (amount) => text("{0} falling behind", amount),
  REWOUND: (amount) => text("{0} rewound", amount),
  split: (amount) => text("{0} split", amount),
  notLockShaped: (amount) => text("{0} not a lock", amount),
  leaked: (amount) => text("{0} leaked", amount),
  stuck: (amount) => text("{0} stuck", amount),
  stalled: (amount) => text("{0} stalled", amount),
  fragile: (amount) => text("{0} fragile", amount),
  residue: (amount) => text("{0} residual", amount),
  heldLong: (amount) => text("{0} held long", amount),
  failed: (amount) => text("{0} failed", amount),
  silent: (amount) => text("{0} silent", amount),
  measuring: (amount) => text("{0} being measured", amount),
  unknown: (amount) => text("{0} unknown", amount),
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
    .sort((one, other) => RULE_LEVELS.indexOf(one.severity) - RULE_LEVELS.indexOf(other.severity));
  const [worst] = findings;
  // Beside real trouble, a verdict that is still to come is not worth the space.
  const named = isProblem(worst?.severity) ? findings.filter(({ state }) => state !== "measuring") : findings;
  const counts = [...groupBy(named, ({ state }) => state)].map(([state, own]) =>
    STATES[state](count(own.reduce((sum, { amount = 1 }) => sum + amount, 0))),
  );
  const isSilent = findings.some(({ state }) => state === "silent");
  const quiet = isSilent ? "info" : worst || gaps.length ? "unknown" : "ok";
  const unread = all.flatMap(({ connection, result }) => (isUnread(result) ? connection.connection : []));
  const calm = read.some(({ rows }) => rows > 0) ? [text("OK")] : unread.length ? [] : [text("none found")];
  const caveat = unread.length ? text("{0} not checked", unread.join(", ")) : text("partial");
  return {
    topic,
    level: worst && worst.severity !== "info" ? worst.severity : quiet,
    words: [...(worst ? counts : calm), ...(gaps.length ? [caveat] : [])],
    gaps,
    target: worst
      ? { connection: worst.connection, id: worst.id, state: worst.state }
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
