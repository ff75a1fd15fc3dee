// Who reads what in one connection, as boxes and arrows. It has only what the server reports, so no producers.

import { child, connectionAddress, shownPath } from "../../../../core/address";
import { shown } from "../../../../core/bytes";
import type { LagKind } from "../../../../core/contract/lag";
import type { RouteEnd } from "../../../../core/contract/overview";
import { classifyName } from "../../../../core/frameworks/dead-letters";
import { count, plural, type Text, text, verbatim } from "../../../../core/text";
import { jobFigures } from "../../../../features/lag/job-rows";
import type { GroupLag } from "../../../../features/lag/snapshot";
import type { Rates } from "../../../../features/overview/metrics-history";
import type { ConnectionOverview } from "../../../../observer/overview/snapshot";
import type { Tone } from "../../../../webview/shared/heading";
import { needsLook } from "../lag/group-rows";
import { groupName, streamName } from "../lag/kinds";
import { groupLag, rate, rowTone, rowWords } from "../monitors/lag-figures";
import { type Destination, locate } from "./links";

export type BoxRole = "topic" | "stream" | "queue" | "exchange" | "group" | "workers";

export interface Box {
  readonly id: string;
  readonly role: BoxRole;
  /** Present if it is in trouble, or may be. */
  readonly tone?: Tone;
  /** What arrives per second; absent if that is unknown. */
  readonly rate?: number;
  /** True: a topic that is named as one of dead letters has been written to. It is shown even while nothing arrives. */
  readonly hasDeadLetters?: boolean;
  /** Called only for the few boxes that are shown. */
  describe(): BoxLook;
}

interface BoxLook extends Destination {
  readonly name: Text;
  readonly kind?: Text;
  readonly icon: string;
  readonly value?: Text;
  readonly trend?: Rates;
}

export interface Arrow {
  readonly from: string;
  readonly to: string;
  readonly meaning: "read" | "binding" | "deadLetter";
  readonly tone?: Tone;
}

export interface FlowGraph {
  readonly boxes: Map<string, Box>;
  readonly arrows: Arrow[];
}

/** The samples that the rate of a topic is the mean of, so that one with a record now and then does not come and go. */
const AVERAGED_RATES = 6;

export function buildGraph(overview: ConnectionOverview): FlowGraph {
  const graph: FlowGraph = { boxes: new Map(), arrows: [] };
  const { topics, routes = [] } = overview.metrics?.snapshot ?? {};
  for (const name of topics?.written.keys() ?? []) addTopic(graph, name, overview);
  for (const group of overview.lag?.snapshot?.groups ?? []) ADD_ROW[group.sample.kind](graph, group, overview);
  for (const { from, to, isDeadLetter } of routes)
    graph.arrows.push({
      from: addEnd(graph, from),
      to: addEnd(graph, to),
      meaning: isDeadLetter ? "deadLetter" : "binding",
    });
  return graph;
}

const toBoxId = (role: BoxRole, name: string): string => `${role} ${name}`;

/** Returns the ID. The first box of a name stays. */
function addBox({ boxes }: FlowGraph, name: string, box: Omit<Box, "id">): string {
  const id = toBoxId(box.role, name);
  if (!boxes.has(id)) boxes.set(id, { ...box, id });
  return id;
}

function addTopic(graph: FlowGraph, name: string, { connection, metrics }: ConnectionOverview): string {
  const known = graph.boxes.get(toBoxId("topic", name));
  if (known) return known.id;
  const { topics, getTopicRates } = metrics?.snapshot ?? {};
  const trend = (topics?.written.has(name) && getTopicRates?.(name)) || [];
  const recent = trend.slice(trend.lastIndexOf(null) + 1).slice(-AVERAGED_RATES);
  const mean = recent.length ? recent.reduce<number>((sum, one) => sum + (one ?? 0), 0) / recent.length : undefined;
  const written = topics?.written.get(name) ?? 0n;
  const hasDeadLetters = written > 0n && classifyName({ path: name }) === "certain";
  const describe = (): BoxLook => ({
    name: verbatim(shown(name)),
    kind: hasDeadLetters ? text("dead letters") : text("topic"),
    icon: "list-ordered",
    // The offsets also count what has been deleted since.
    value: hasDeadLetters && !mean ? plural(written, "up to 1 record", "up to {0} records") : rate(mean),
    trend: trend.some(Boolean) ? trend : undefined,
    ...(topics ? { action: "topic", address: child(topics.parent, name) } : locate("topics", connection)),
  });
  return addBox(graph, name, { role: "topic", rate: mean, hasDeadLetters, describe });
}

const QUEUE = { kind: text("queue"), icon: "layers" };
const EXCHANGE = { kind: text("exchange"), icon: "arrow-swap" };

const addEnd = (graph: FlowGraph, { kind, name, address }: RouteEnd): string =>
  addBox(graph, name, {
    role: kind,
    describe: () => ({
      ...(kind === "queue" ? QUEUE : EXCHANGE),
      name: verbatim(shown(name)),
      action: "reveal",
      address,
    }),
  });

const findTrouble = (group: GroupLag): Tone | undefined => (needsLook(group) ? rowTone(group) : undefined);

/** "Stalled · lag 52,080". The queue of jobs shows their number itself. */
const formatVerdict = (group: GroupLag): Text =>
  group.lag.total && group.sample.kind !== "jobs"
    ? text("{0} · {1}", rowWords(group), text("lag {0}", groupLag(group)))
    : rowWords(group);

function addReader(graph: FlowGraph, role: BoxRole, group: GroupLag, look: () => Omit<BoxLook, "icon">): string {
  const describe = () => ({ icon: rowTone(group), value: formatVerdict(group), ...look() });
  return addBox(graph, group.sample.id, { role, tone: findTrouble(group), describe });
}

const ADD_ROW: Readonly<Record<LagKind, (graph: FlowGraph, group: GroupLag, overview: ConnectionOverview) => void>> = {
  group(graph, group, overview) {
    const { sample, verdict, partitions } = group;
    const to = addReader(graph, "group", group, () => ({
      name: verbatim(sample.connector ? shown(sample.connector.name) : groupName(sample)),
      kind: sample.connector && text("connector"),
      ...locate("lag", overview.connection, sample.id),
    }));
    const read = partitions.filter((one) => one.verdict.state !== "LEFT" && one.sample.problem?.kind !== "deleted");
    for (const [topic, own] of Map.groupBy(read, (one) => one.sample.topic)) {
      const isAffected = verdict.topic === undefined || own.some((one) => one.verdict.state === verdict.state);
      const tone = isAffected ? findTrouble(group) : undefined;
      graph.arrows.push({ from: addTopic(graph, topic, overview), to, meaning: "read", tone });
    }
  },

  stream(graph, group, { connection }) {
    const { sample, rates } = group;
    // The ID is the path of the stream, and then the group's name.
    const path = sample.id.split("/");
    const name = shownPath(path.splice(2));
    const from = addBox(graph, path.join("/"), {
      role: "stream",
      rate: rates.in,
      describe: () => ({
        name: verbatim(streamName(path.join("/"))),
        kind: text("stream"),
        icon: "pulse",
        value: rate(rates.in),
        action: "stream",
        address: { ...connectionAddress(connection), path },
      }),
    });
    const to = addReader(graph, "group", group, () => ({
      name: verbatim(name),
      ...locate("lag", connection, sample.id),
    }));
    graph.arrows.push({ from, to, meaning: "read", tone: findTrouble(group) });
  },

  queue(graph, group, { connection }) {
    const { sample, rates } = group;
    const hasConsumers = sample.phase === "stable";
    const destination = () => locate("lag", connection, sample.id);
    const from = addBox(graph, sample.id, {
      role: "queue",
      rate: rates.in,
      tone: hasConsumers ? undefined : findTrouble(group),
      describe: () => ({
        ...QUEUE,
        name: verbatim(groupName(sample)),
        value: hasConsumers ? rate(rates.in) : formatVerdict(group),
        ...destination(),
      }),
    });
    if (!hasConsumers) return;
    const to = addReader(graph, "workers", group, () => ({ name: text("Consumers"), ...destination() }));
    graph.arrows.push({ from, to, meaning: "read", tone: findTrouble(group) });
  },

  jobs(graph, group, { connection }) {
    const { id } = group.sample;
    const { name = "", library = "", db, waiting, workers } = jobFigures(group.sample) ?? {};
    const from = addBox(graph, id, {
      role: "queue",
      describe: () => ({
        name: verbatim(shown(name)),
        kind: verbatim(db ? `${library}, db${db}` : library),
        icon: "checklist",
        value: waiting === undefined ? text("unknown") : text("{0} waiting", count(waiting)),
        ...locate("jobs", connection, id),
      }),
    });
    const to = addReader(graph, "workers", group, () => ({
      name: workers ? plural(workers.length, "1 worker", "{0} workers") : text("Workers"),
      ...locate("lag", connection, id),
    }));
    graph.arrows.push({ from, to, meaning: "read", tone: findTrouble(group) });
  },
};
