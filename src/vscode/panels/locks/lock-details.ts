import type { ActionResult } from "../../../core/contract/lock-actions";
import { count, duration, type LocaleContext, type Text, text, time, verbatim } from "../../../core/text";
import { listHolders, lockName } from "../../../features/locks/labels";
import { clockDifference } from "../../../features/locks/observe";
import { explainResult } from "../../../features/locks/plan-steps";
import type { LockSnapshot, LockStatus, TimelineEntry } from "../../../features/locks/snapshot";
import type { LockChange } from "../../../observer/edits/lock-edits";
import type { Section, Tone } from "../../../webview/panel/protocol";
import type { Details } from "../kind";
import { NONE, type StateWord, TableWriter } from "../table-writer";
import { LOCK_STATE, lifeText, quorumText, typeText, waitersText } from "./lock-rows";
import { clientTable, holderTable, masterTable, queueSection } from "./lock-tables";

export interface LockExtras {
  readonly actions: readonly string[];
  /** the last change that was made to the lock, with its results */
  readonly change?: LockChange;
  /** whether the servers' own events are subscribed to */
  readonly listening?: "waiting" | "live";
}

/** The details of the open row. Evidence and masters are computed only for this row. */
export function lockDetails(
  snapshot: LockSnapshot,
  lock: LockStatus,
  reader: LocaleContext,
  extras: LockExtras,
): Details {
  const write = new TableWriter(reader);
  const { actions, change, listening } = extras;
  const [rule, evidence] = [ruleSection(lock, write), evidenceSection(lock, write)];
  const holders = listHolders(lock);
  const sections =
    lock.state === "plain"
      ? [rule, evidence]
      : [
          rule,
          ...(change ? [changeSection(change, write)] : []),
          ...masterTable(lock, snapshot, write),
          factsSection(lock, snapshot, write),
          timelineSection(lock, write, listening),
          queueSection(lock, snapshot, write),
          ...holderTable(holders, write),
          ...clientTable(holders, write),
          evidence,
        ];
  return { title: lockName(lock), sections, actions };
}

/** The state and the rule behind it, which is the first sentence of the evidence. */
function ruleSection({ state, rule }: LockStatus, write: TableWriter): Section {
  const { word, tone } = LOCK_STATE[state];
  return { kind: "sentences", id: "rule", lines: [{ text: write.say(text("{0}: {1}", word, rule)), tone }] };
}

/** Statements that the user can verify with the system's own tool. */
function evidenceSection({ evidence }: LockStatus, write: TableWriter): Section {
  const lines = evidence.slice(1).map((sentence) => ({ text: write.say(sentence) }));
  return write.sentences("evidence", text("Evidence"), lines);
}

function factsSection(lock: LockStatus, snapshot: LockSnapshot, write: TableWriter): Section {
  const { quorum, acquiredCount, fencing, largestTtlMs } = lock;
  return write.facts("facts", [
    [text("Type"), typeText(lock)],
    [text("Recognized"), CONFIDENCE[lock.confidence]],
    [text("Time to live"), lifeText(lock)],
    [text("Longest time to live seen"), largestTtlMs ? duration(largestTtlMs) : undefined],
    [text("Times acquired"), acquiredCount === undefined ? undefined : count(acquiredCount)],
    [text("Fencing token"), fencing === undefined ? NONE : verbatim(fencing)],
    [text("Masters that agree"), quorumText(lock)],
    [text("Quorum"), quorum && count(quorum.need)],
    [text("Unreachable masters"), quorum && count(quorum.unreachable)],
    [text("Valid for"), quorum?.validityMs === undefined ? undefined : duration(quorum.validityMs)],
    [text("Clock difference"), describeClockDifference(lock, snapshot)],
    [text("Waiters"), waitersText(lock)],
  ]);
}

/** The largest clock difference between the masters of a lock, if known. */
function describeClockDifference({ masters: own, quorum }: LockStatus, { masters }: LockSnapshot): Text | undefined {
  const names = new Set(own.map(({ master }) => master));
  const difference = quorum && clockDifference(masters.filter(({ id }) => names.has(id)));
  return difference && text("{0} ± {1} ms", count(Math.round(difference.ms)), count(Math.ceil(difference.error)));
}

const CONFIDENCE: Readonly<Record<LockStatus["confidence"], Text>> = {
  pattern: text("By name: listed in the profile or added manually"),
  shape: text("By structure: unique to this kind of lock"),
  guess: text("Best guess: other data may look the same"),
};

function timelineSection({ timeline }: LockStatus, write: TableWriter, listening: LockExtras["listening"]): Section {
  const sampled = text("Sampled: changes between two samples are not shown.");
  const note =
    listening === undefined
      ? sampled
      : listening === "live"
        ? text("The servers report its events. Entries marked as sampled come from comparing samples.")
        : text("Subscribing to server events…");
  return {
    kind: "timeline",
    id: "timeline",
    title: write.say(text("Timeline")),
    note: write.say(note),
    events: timeline.map(({ at, source, what, text: message }) => {
      const tone = EVENT_TONES[what];
      return {
        at,
        text: write.say(source === "sampled" ? text("{0} (sampled)", message) : message),
        ...(tone && { tone }),
      };
    }),
  };
}

const EVENT_TONES: Readonly<Record<TimelineEntry["what"], Tone | undefined>> = {
  found: "muted",
  acquired: "ok",
  renewed: undefined,
  handedOver: "info",
  released: undefined,
  expired: "warning",
  gone: undefined,
  state: undefined,
};

function changeSection({ what, at, results }: LockChange, write: TableWriter): Section {
  const title = what === "release" ? text("Release at {0}", time(at)) : text("Extension at {0}", time(at));
  if (!results) return write.sentences("change", title, [{ text: write.say(text("In progress…")) }]);
  return write.table(
    "change",
    title,
    [
      write.column("master", text("Master"), { grow: 2, minWidth: 120 }),
      write.column("result", text("Result"), { grow: 1, minWidth: 110 }),
      write.column("why", text("Explanation"), { grow: 5, minWidth: 160, sortable: false }),
    ],
    results.map((atMaster) => {
      const { master, result } = atMaster;
      const why = write.say(explainResult(atMaster));
      return { id: master, cells: { master, result: write.state(resultWord(what, result)), why } };
    }),
  );
}

function resultWord(what: LockChange["what"], result: ActionResult["result"]): StateWord {
  if (result !== "done") return RESULTS[result];
  return { word: what === "release" ? text("released") : text("extended"), tone: "ok" };
}

const REFUSED: StateWord = { word: text("refused"), tone: "warning" };

const RESULTS: Readonly<Record<Exclude<ActionResult["result"], "done">, StateWord>> = {
  changed: REFUSED,
  gone: { word: text("not found"), tone: "muted" },
  shorter: REFUSED,
  noTtl: REFUSED,
  failed: { word: text("failed"), tone: "error" },
  unconfirmed: { word: text("not confirmed"), tone: "error" },
};
