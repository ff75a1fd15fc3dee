// The block “Recently ended”: the trouble of the last hour that is over, and how much of that hour is known.
import { clip } from "../../../../core/bytes";
import type { Connection } from "../../../../core/contract/system";
import { age, clockTime, count, joinSentences, plural, type Text, text } from "../../../../core/text";
import { abbreviateNames } from "../../../../core/wording/abbreviate-names";
import { type EndedTrouble, RECENT_MS } from "../../../../features/trouble/ended";
import type { ConnectionOverview } from "../../../../observer/overview/snapshot";
import { connectionLabel } from "../../../../systems/index";
import type { Block, Card } from "../../../../webview/panel/protocol/overview";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import type { TableWriter } from "../../frame/table-writer";
import { groupName } from "../lag/kinds";
import { isStopped, MAX_NAME_LENGTH } from "./concerns";
import { locate, type OverviewAction, writeLink } from "./links";

export const READ_PAST = "readPast";

/** Of one kind in one connection, so that the outage of a hundred groups does not hide the restart that caused it. */
const MAX_OF_KIND = 3;
/** A past that begins less than this before the first check is not worth a sentence of its own. */
const MIN_LONGER_MS = 60_000;

interface Entry {
  readonly connection: Connection;
  readonly worst: EndedTrouble;
  /** The number of other incidents of the same subject. */
  readonly others: number;
}

type Page = readonly [action: OverviewAction, button: Text];

const LAG_PAGE: Page = ["lag", text("Show Lag")];
const PAGES: Readonly<Record<EndedTrouble["kind"], Page>> = {
  group: LAG_PAGE,
  stream: LAG_PAGE,
  queue: LAG_PAGE,
  jobs: ["jobs", text("Show Jobs")],
  lock: ["locks", text("Show Lock")],
  health: ["health", text("Show Health")],
  burst: ["burst", text("Show Records")],
  server: ["server", text("Show Server")],
};

export function buildRecent(connections: readonly ConnectionOverview[], write: TableWriter): Block | undefined {
  const watched = connections.flatMap(({ recent }) => recent?.watchedSince ?? []);
  if (!watched.length || connections.every(isStopped)) return undefined;
  const kinds = connections.flatMap((one) => [...Map.groupBy(listEntries(one), ({ worst }) => worst.kind).values()]);
  const isAmbiguous = ({ system }: Connection) =>
    connections.filter(({ connection }) => connection.system === system).length > 1;
  const cards = kinds
    .flatMap((own) => own.slice(0, MAX_OF_KIND))
    .sort((one, other) => other.worst.to - one.worst.to)
    .map((one) => writeEntry(one, isAmbiguous(one.connection), write));
  return {
    id: "recent",
    title: cards.length ? write.say(text("Recently ended")) : undefined,
    cards,
    remarks: [
      ...kinds.flatMap((own) => noteFurther(own.slice(MAX_OF_KIND), write)),
      describeKnown(connections, Math.max(...watched), write),
    ],
  };
}

/** A loss is the worst incident, although it takes no time. Of the others, the longest is. */
const weigh = ({ rule, from, to }: EndedTrouble): number => (rule === "lag-data-loss" ? Number.MAX_VALUE : to - from);

/** The worst incident of each subject, newest first. */
function listEntries({ connection, recent }: ConnectionOverview): Entry[] {
  const sorted = (recent?.ended ?? []).toSorted((one, other) => weigh(other) - weigh(one) || other.to - one.to);
  return [...Map.groupBy(sorted, ({ kind, id }) => `${kind} ${id}`).values()]
    .flatMap(([worst, ...rest]) => (worst ? { connection, worst, others: rest.length } : []))
    .sort((one, other) => other.worst.to - one.worst.to);
}

function formatName({ kind, id, names }: EndedTrouble): string | undefined {
  if (kind === "health" || kind === "server") return undefined;
  return clip(kind === "lock" || kind === "burst" ? (names[0] ?? id) : groupName({ id, kind }), MAX_NAME_LENGTH);
}

function writeEntry({ connection, worst, others }: Entry, namesConnection: boolean, write: TableWriter): Card {
  const { kind, id, from, to, isSampled } = worst;
  const [action, button] = PAGES[kind];
  const link = writeLink(button, locate(action, connection, kind === "server" ? undefined : id), write);
  const name = formatName(worst);
  const sentences = [
    // The findings about health are in the present tense.
    kind === "health" ? text("No longer reported: {0}", worst.text) : worst.text,
    ...(others ? [plural(others, "It had 1 other incident.", "It had {0} other incidents.")] : []),
  ];
  return {
    id: `${link.action} ${link.row}`,
    tone: "muted",
    tag: write.say(isSampled ? text("last seen {0}", age(to)) : age(to)),
    subject: name === undefined ? connectionLabel(connection) : namesConnection ? `${connection.name} › ${name}` : name,
    text: write.say(sentences.reduce(joinSentences)),
    note: write.say(
      isSampled
        ? text("First seen {0}, last seen {1}.", clockTime(from), clockTime(to))
        : from === to
          ? clockTime(to)
          : text("From {0} to {1}.", clockTime(from), clockTime(to)),
    ),
    buttons: [link],
  };
}

/** No other page lists what has ended, so it has names instead of a link. */
function noteFurther(entries: readonly Entry[], write: TableWriter): Sentence[] {
  const names = entries.map(({ worst }) => formatName(worst) ?? worst.id);
  return entries.slice(0, 1).map(({ connection }) => ({
    text: write.say(
      text("{0} more in {1}: {2}", count(names.length), connectionLabel(connection), abbreviateNames(names)),
    ),
  }));
}

/** @param watchedSince that of the connection that was watched last, so that it claims too much for none */
function describeKnown(connections: readonly ConnectionOverview[], watchedSince: number, write: TableWriter): Sentence {
  const pasts = connections.flatMap(({ connection, lag }) =>
    lag?.snapshot?.past ? { ...lag.snapshot.past, name: connectionLabel(connection) } : [],
  );
  const start = write.reader.now - RECENT_MS;
  const longer = pasts.filter(({ since }) => since < watchedSince - MIN_LONGER_MS);
  const formatPeriod = (since: number) =>
    since > start ? text("since {0}", clockTime(since)) : text("for the last hour");
  const ofLag = [...Map.groupBy(longer, ({ since }) => Math.max(since, start))].map(([since, own]) =>
    text("Past lag in {0} is known {1}.", own.map(({ name }) => name).join(", "), formatPeriod(since)),
  );
  const known = longer.length
    ? ofLag.reduce(joinSentences)
    : text("Past findings are known {0}.", formatPeriod(watchedSince));
  const reasons = pasts.flatMap(({ name, why }) => (why ? write.say(text("{0} · {1}", name, why)) : []));
  return {
    text: write.say(known),
    ...(reasons.length > 0 && { note: reasons.join("\n") }),
    ...(pasts.some(({ state }) => state === "onRequest") && {
      link: { label: write.say(text("Read the Last Hour")), action: READ_PAST, row: "" },
    }),
  };
}
