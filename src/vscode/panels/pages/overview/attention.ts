// The block “Needs attention”: the findings of all connections, the worst first.

import { describeNotRunning, explainNotRunning } from "../../../../connections/outage";
import type { Problem } from "../../../../connections/profile";
import { connectionAddress } from "../../../../core/address";
import { clip } from "../../../../core/bytes";
import { count, joinSentences, plural, type Text, text } from "../../../../core/text";
import { abbreviateNames } from "../../../../core/wording/abbreviate-names";
import { formatCause } from "../../../../features/lag/advice";
import { LAG_NOTES } from "../../../../features/lag/notes";
import { bySeverity } from "../../../../features/trouble/counts";
import { TRACE_OF_CHECKS } from "../../../../features/trouble/summary";
import type { ConnectionOverview, OverviewSnapshot } from "../../../../observer/overview/snapshot";
import { connectionLabel } from "../../../../systems/index";
import type { Block, Card } from "../../../../webview/panel/protocol/overview";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import { writeReachLink } from "../../frame/failure-link";
import { CONTINUES_BY_ITSELF } from "../../frame/status";
import type { TableWriter } from "../../frame/table-writer";
import { needsLook } from "../lag/group-rows";
import { describeChecks, needsConsent } from "./checks";
import { type Concern, listConcerns, MAX_NAME_LENGTH } from "./concerns";
import { locate, writeLink } from "./links";

export const OPEN_SETTINGS = "openProfilesSetting";

/** Of one state in one connection, so that a hundred stopped groups do not hide the one that is falling behind. */
const MAX_OF_KIND = 3;

const FURTHER: Readonly<Record<Concern["topic"], (amount: Text, connection: string) => Text>> = {
  health: (amount, connection) => text("{0} more findings about the health of {1}.", amount, connection),
  lag: (amount, connection) => text("{0} more findings about lag in {1}.", amount, connection),
  jobs: (amount, connection) => text("{0} more findings about job queues in {1}.", amount, connection),
  locks: (amount, connection) => text("{0} more findings about locks in {1}.", amount, connection),
};

/** Returns the block, and its number of findings in words. */
export function buildAttention(
  snapshot: OverviewSnapshot,
  problems: readonly Problem[],
  write: TableWriter,
): { block: Block; summary: Text } {
  const { connections } = snapshot;
  const concerns = connections.flatMap(listConcerns).sort(worstFirst);
  const toPlace = ({ topic, connection }: Concern) => `${topic} ${connection.name}`;
  const kinds = [...Map.groupBy(concerns, (one) => `${one.state} ${toPlace(one)}`).values()];
  // A line about one more finding takes as much room as that finding.
  const omitted = new Set(kinds.flatMap((own) => (own.length > MAX_OF_KIND + 1 ? own.slice(MAX_OF_KIND) : [])));
  const further = [...Map.groupBy([...omitted], toPlace).values()];
  const isAmbiguous = ({ connection: { system }, topic }: Concern) =>
    topic !== "health" && connections.filter(({ connection }) => connection.system === system).length > 1;
  const findings = problems.length + concerns.length;
  const cards = [
    ...problems.map((one, at) => writeProblem(one, at, write)),
    ...concerns.filter((one) => !omitted.has(one)).map((one) => writeConcern(one, isAmbiguous(one), write)),
    ...connections.filter(needsConsent).map((one) => askForConsent(one, write)),
  ];
  const remarks = [
    ...noteStopped(connections, write),
    ...further.flatMap((own) => noteFurther(own, write)),
    ...describeChecks(snapshot, findings > 0, write),
    ...connections.flatMap((one) => writeNotes(one, write)),
  ];
  return {
    block: { id: "attention", title: cards.length ? write.say(text("Needs attention")) : undefined, cards, remarks },
    summary: plural(findings, "1 finding", "{0} findings"),
  };
}

/** A server in trouble or a malformed record blocks all work, while a stopped group is often left from an earlier run. */
const rank = ({ topic, state }: Concern): number =>
  topic === "health" || state === "malformed" ? 0 : state === "STOPPED" ? 2 : 1;

const worstFirst = (one: Concern, other: Concern): number => bySeverity(one, other) || rank(one) - rank(other);

function writeConcern(
  { connection, severity, key, describe }: Concern,
  namesConnection: boolean,
  write: TableWriter,
): Card {
  const { subject, sentence, button, fixes = [], ...destination } = describe();
  const said = write.say(sentence);
  const link = writeLink(button, destination, write);
  const { link: mapping } = writeReachLink(sentence, (part) => write.say(part), connectionAddress(connection));
  return {
    id: `${link.action} ${link.row}${key ? ` ${key}` : ""}`,
    tone: severity,
    subject: namesConnection ? `${connection.name} › ${subject}` : subject,
    // The failure of a connection begins with the name of its system.
    text: said.startsWith(`${subject} `) ? said.slice(subject.length + 1) : said,
    buttons: [...fixes.map((fix) => writeLink(fix.button, fix, write)), ...(mapping ? [mapping] : []), link],
  };
}

/** An invalid setting comes first, since a connection that has one may be missing from all other findings. */
const writeProblem = ({ field, why }: Problem, at: number, write: TableWriter): Card => ({
  id: `setting ${at}`,
  tone: "warning",
  subject: write.say(text("Invalid setting")),
  text: write.say(text("{0} {1}", field, why)),
  buttons: [{ label: write.say(text("Open Settings")), action: OPEN_SETTINGS, row: "" }],
});

/** One line for all servers that are not running, or one for each Compose file that defines some of them. A port of another project has its own. */
function noteStopped(connections: readonly ConnectionOverview[], write: TableWriter): Sentence[] {
  const stopped = connections.flatMap(({ connection, outage }) =>
    outage?.kind === "notRunning" && !outage.takenPort ? { name: connectionLabel(connection), outage } : [],
  );
  const explained = stopped.flatMap(({ name, outage }) => explainNotRunning(name, outage) ?? []);
  const plain = stopped.filter(({ name, outage }) => !explainNotRunning(name, outage));
  const lines = [...Map.groupBy(plain, ({ outage }) => outage.composeFile)].map(
    ([, own]): Sentence => ({
      text: write.say(joinSentences(describeNotRunning(own), CONTINUES_BY_ITSELF)),
      tone: "info",
    }),
  );
  const taken = connections.flatMap(({ outage }) => (outage?.kind === "notRunning" && outage.takenPort) || []);
  const say = (sentence: Text) => write.say(sentence);
  return [
    ...taken.map((one): Sentence => ({ text: say(one), tone: "warning", ...writeReachLink(one, say) })),
    ...explained.map((one): Sentence => ({ text: say(one), tone: "info" })),
    ...lines,
  ];
}

function noteFurther(concerns: readonly Concern[], write: TableWriter): Sentence[] {
  return concerns.slice(0, 1).map(({ topic, connection, severity }) => ({
    text: write.say(FURTHER[topic](count(concerns.length), connectionLabel(connection))),
    tone: severity,
    // Only Consumer Lag lists all job queues.
    link: writeLink(text("Show All"), locate(topic === "jobs" ? "lag" : topic, connection), write),
  }));
}

function writeNotes({ connection, lag }: ConnectionOverview, write: TableWriter): Sentence[] {
  return LAG_NOTES.flatMap(({ applies, format }) => {
    const groups = lag?.snapshot?.groups.filter((group) => applies(group, needsLook)) ?? [];
    const names = abbreviateNames(groups.map(({ sample }) => clip(sample.id, MAX_NAME_LENGTH)));
    return groups.slice(0, 1).map(
      ({ sample, verdict, cause }): Sentence => ({
        text: write.say(format(names)),
        note: cause ? write.say(formatCause(cause)) : verdict.caveat && write.say(verdict.caveat),
        tone: "info",
        link: writeLink(text("Show Lag"), locate("lag", connection, sample.id), write),
      }),
    );
  });
}

const askForConsent = ({ connection }: ConnectionOverview, write: TableWriter): Card => ({
  id: `consent ${connection.name}`,
  tone: "info",
  subject: write.say(text("Check {0} for lag, locks and failed jobs?", connectionLabel(connection))),
  text: write.say(TRACE_OF_CHECKS.trace),
  note: write.say(TRACE_OF_CHECKS.choices),
  buttons: [
    writeLink(text("Check"), locate("check", connection), write),
    writeLink(text("Always Allow"), locate("allowTrace", connection), write),
  ],
});
