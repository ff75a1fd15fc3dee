import type { Connection, SessionContext } from "../../../core/contract/system";
import { Failure, isFailure, isUnanswered, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { fieldText, formatHostPort } from "../../kit/fields";
import { probe } from "../../kit/health";
import { type Opened, openAnnounced, openDeployment } from "../client/connect";
import { getHistory } from "./history";
import { redisHealth } from "./source";

/**
 * Like `openDeployment`, but asks other nodes if the server does not respond. A cluster is opened at a node that
 * responded to the last health sample. A master that its Sentinels report as down gives a failure "unavailable".
 */
export async function openDuringOutage(
  connection: Connection,
  context: SessionContext,
  signal: AbortSignal,
): Promise<Opened> {
  const opened = await openDeployment(connection.values, context, signal).catch(orFailure(signal));
  if (!isFailure(opened)) return opened;
  if (!isUnanswered(opened)) throw opened;
  if (fieldText(connection.values.master)) throw (await masterDown(connection, context, signal)) ?? opened;
  const other = await openAtFallback(connection, context, signal);
  if (!other) throw opened;
  return other;
}

async function masterDown(
  connection: Connection,
  context: SessionContext,
  signal: AbortSignal,
): Promise<Failure | undefined> {
  const health = redisHealth(undefined, connection, context);
  try {
    const sample = await health.sample(signal).catch(orFailure(signal));
    const finding = isFailure(sample) ? undefined : sample.findings.find(({ rule }) => rule === "master-down");
    return finding && new Failure({ code: "unavailable", outage: true, what: finding.text, fix: finding.fix });
  } finally {
    health.close();
  }
}

async function openAtFallback(
  connection: Connection,
  context: SessionContext,
  signal: AbortSignal,
): Promise<Opened | undefined> {
  const { fallbacks, cluster } = getHistory(connection, context);
  for (const address of fallbacks) {
    // The URL has just failed.
    const announcement = { ...cluster.announce(address), recognizeAtUrl: undefined };
    const open = (inner: AbortSignal) => openAnnounced(connection.values, context, announcement, inner);
    const opened = await probe(text("Redis at {0}", formatHostPort(address)), context, signal, open);
    if (!isFailure(opened)) return opened;
  }
  return undefined;
}
