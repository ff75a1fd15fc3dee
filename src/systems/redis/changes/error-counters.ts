// Reads how many commands each primary has answered with an error.

import type { ErrorCounts } from "../../../core/contract/changes";
import { isFailure, orFailure } from "../../../core/failure";
import type { Command } from "../allowed";
import type { Opened } from "../client/connect";
import type { ServerNode } from "../client/deployment";
import { readOwnErrors } from "../client/own-errors";
import { infoIn, type Reply, textIn } from "../client/replies";
import { type NodeCounters, subtractCounters } from "./failed-commands";

/** Before Redis 7, INFO takes one section. */
const SECTIONS: readonly Command[] = ["server", "commandstats", "errorstats"].map((name) => ["INFO", name]);

/** A server reports its uptime in whole seconds. */
const CLOCK_SLACK = 2_000;

/** See `ItemSource.countErrors`. */
export async function countErrors(
  { deployment, identity, home }: Opened,
  since: string | undefined,
  signal: AbortSignal,
): Promise<ErrorCounts | undefined> {
  // The server logs each refused command.
  if (!identity.tells) return undefined;
  const nodes = await deployment.nodes(signal);
  const read = await Promise.all(nodes.map((node) => readNode(node, home, since === undefined, signal)));
  const counters = read.filter((one) => one !== undefined);
  if (!counters.length) return undefined;
  const marked: readonly NodeCounters[] = since === undefined ? [] : JSON.parse(since);
  const results = counters.flatMap((now) => {
    const then = marked.find(({ runId }) => runId === now.runId) ?? marked.find(({ node }) => node === now.node);
    // A replica that was promoted has counted since before the mark.
    return then && (then.runId === now.runId || now.startedAt >= then.readAt - CLOCK_SLACK)
      ? subtractCounters(then, now)
      : [];
  });
  const isWhole =
    results.length === nodes.length && results.length === marked.length && results.every(({ isWhole }) => isWhole);
  const byCommand = Map.groupBy(
    results.flatMap(({ failed }) => failed),
    ({ command }) => command,
  );
  const failed = [...byCommand].map(([command, parts]) => ({
    command,
    count: parts.reduce((sum, { count }) => sum + count, 0),
    codes: [...new Set(parts.flatMap(({ codes }) => codes))].sort(),
    isExact: isWhole && parts.every(({ isExact }) => isExact),
  }));
  const server = counters
    .map(({ runId }) => runId)
    .sort()
    .join();
  return { server, cursor: JSON.stringify(counters), failed, isWhole };
}

/** Undefined if the node does not respond, refuses INFO, or does not count errors, as before Redis 6.2. */
async function readNode(
  node: ServerNode,
  db: number,
  isMark: boolean,
  signal: AbortSignal,
): Promise<NodeCounters | undefined> {
  // An error of ours that arrives meanwhile is subtracted rather than reported.
  const ownBefore = readOwnErrors(node.hostPort);
  const outcomes = await node.batchBriefly(db, SECTIONS, signal).catch(orFailure(signal));
  if (isFailure(outcomes) || outcomes.some(isFailure)) return undefined;
  const [server = null, commandStats = null, errorStats = null] = outcomes as readonly Reply[];
  const codes = Object.fromEntries(
    listLines(errorStats, "errorstat_").map(([code, line]) => [code, readCount(line, "count")]),
  );
  // Scripts can invent codes, and after 128 of them the server stops counting.
  if (!/^# Errorstats/m.test(textIn(errorStats)) || "ERRORSTATS_DISABLED" in codes) return undefined;
  const commands = listLines(commandStats, "cmdstat_").map(([name, line]) => [
    name.toUpperCase().replace("|", " "),
    {
      calls: readCount(line, "calls"),
      failed: readCount(line, "failed_calls"),
      rejected: readCount(line, "rejected_calls"),
    },
  ]);
  const facts = infoIn(server);
  const readAt = Date.now();
  return {
    node: node.hostPort,
    runId: facts.get("run_id") ?? node.hostPort,
    readAt,
    startedAt: readAt - Number(facts.get("uptime_in_seconds") ?? Number.POSITIVE_INFINITY) * 1_000,
    commands: Object.fromEntries(commands),
    codes,
    own: isMark ? ownBefore : readOwnErrors(node.hostPort),
  };
}

const listLines = (info: Reply, prefix: string): (readonly [name: string, line: string])[] =>
  [...infoIn(info)]
    .filter(([name]) => name.startsWith(prefix))
    .map(([name, line]) => [name.slice(prefix.length), line]);

const readCount = (line: string, name: string): number =>
  Number(new RegExp(`(?:^|,)${name}=(\\d+)`).exec(line)?.[1] ?? 0);
