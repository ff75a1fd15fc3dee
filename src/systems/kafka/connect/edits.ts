// Restarts, pauses and resumes a connector. Connect accepts such a request before anything has happened, so the report
// has only the states that it shows afterwards.

import { isDeepStrictEqual } from "node:util";
import { type Address, child, root, segmentText } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { Answers, EditOutcome } from "../../../core/contract/edit";
import type { ConnectorEditId } from "../../../core/contract/lag";
import type { Connection, SessionContext } from "../../../core/contract/system";
import { withDeadline } from "../../../core/deadline";
import { NO_LOSS } from "../../../core/edits/edit-plan";
import { Failure, isBroken, isFailure, orFailure } from "../../../core/failure";
import { type Text, text, verbatim } from "../../../core/text";
import { SEE_CURRENT_STATE } from "../../../core/wording/advice";
import { notAllowed } from "../../kit/allowed";
import { type EditKind, invalid, required, unsure } from "../../kit/edits";
import { CONNECT, type ConnectEditRequest } from "../connection/connect-service";
import { CHANGES, type ConnectorChange } from "./changes";
import { ConnectClient } from "./client";
import { confirmChange } from "./confirm-change";
import type { Connector } from "./connector";
import { CONNECTORS, formatState } from "./nodes";

interface EditParts {
  readonly connection: Connection;
  readonly context: SessionContext;
}

type ConnectorEditKind = EditKind<{ readonly signal: AbortSignal }>;

export const connectorEdits = (parts: EditParts): Readonly<Record<ConnectorEditId, ConnectorEditKind>> => ({
  restartConnector: toKind(parts, CHANGES.restartConnector),
  pauseConnector: toKind(parts, CHANGES.pauseConnector),
  resumeConnector: toKind(parts, CHANGES.resumeConnector),
});

/** @param edit the only request that the client may send; absent: it reads */
async function withClient<T>(
  { connection, context }: EditParts,
  use: (client: ConnectClient) => Promise<T>,
  edit?: ConnectEditRequest,
): Promise<T> {
  if (edit && connection.profile.access !== "edit") throw notAllowed("Kafka", edit);
  const url = CONNECT.address(connection.values);
  if (!url) throw invalid(text("This connection has no “{0}”. Add it with “Edit Profile…”.", CONNECT.names.url));
  const client = new ConnectClient(url, connection.values, context, edit);
  try {
    return await use(client);
  } catch (error) {
    // With its own code, the failure would mark the whole connection as broken, although the brokers work.
    throw isFailure(error) && isBroken(error) ? new Failure({ ...error, code: "unavailable" }) : error;
  } finally {
    client.close();
  }
}

/** The sink connector that reads with a group. Undefined also if the connection has no Connect, or it does not respond. */
export async function findSink(parts: EditParts, group: string, signal: AbortSignal): Promise<Connector | undefined> {
  const list = (client: ConnectClient) =>
    withDeadline(client.name, parts.context.timeout() / 2, signal, (inner) => client.listConnectors(inner));
  const all = await withClient(parts, list).catch(orFailure(signal));
  const sinks = isFailure(all) ? [] : all.filter((connector) => connector.group === group);
  return sinks.find(({ failed }) => failed.length > 0) ?? sinks[0];
}

/** The palette gives the connection as the target. The connector is then an answer. */
const isConnection = (targets: readonly Address[]): boolean => targets.length === 1 && targets[0]?.path.length === 0;

function parseName(targets: readonly Address[], answers: Answers): string {
  if (isConnection(targets)) return required(answers, "connector");
  const [list, segment = "", extra] = targets[0]?.path ?? [];
  const name = list === CONNECTORS && extra === undefined && targets.length === 1 && segmentText(segment);
  if (name) return name;
  throw invalid(text("This action is not available for the selected rows."));
}

const toKind = (parts: EditParts, change: ConnectorChange): ConnectorEditKind => ({
  async form({ signal }, targets) {
    if (!isConnection(targets)) return [];
    const fitting = (await withClient(parts, (client) => client.listConnectors(signal))).filter(change.fits);
    if (!fitting.length) throw invalid(change.none);
    const options = fitting.map((one) => ({
      value: one.name,
      label: verbatim(shown(one.name)),
      detail: formatState(one),
    }));
    return [{ name: "connector", type: "choice", label: text("Connector"), options }];
  },

  async draft({ signal }, targets, answers) {
    const name = parseName(targets, answers);
    const all = await withClient(parts, (client) => client.listConnectors(signal));
    const connector = all.find((candidate) => candidate.name === name);
    if (!connector)
      throw new Failure({ code: "notFound", what: text("There is no connector or task {0}.", shown(name)) });
    if (!change.fits(connector)) throw invalid(change.refuse(shown(name)), formatState(connector));
    return {
      ...change.describe(connector),
      destroys: NO_LOSS,
      lacksConditionalWrite: true,
      writes: [],
      run: async (current, progress) => {
        progress({ text: text("Waiting for Connect to confirm the state of {0}", shown(name)) });
        const { profile, name: own } = parts.connection;
        const outcome = await withClient(parts, (client) => apply(parts, client, change, connector, current.signal));
        return { ...outcome, left: [], changed: [child(root(profile.id, own), CONNECTORS, name)] };
      },
    };
  },
});

async function apply(
  parts: EditParts,
  reader: ConnectClient,
  change: ConnectorChange,
  planned: Connector,
  signal: AbortSignal,
): Promise<Pick<EditOutcome, "done" | "failed">> {
  const { name } = planned;
  const differs = text("The connector {0} has changed in the meantime, so nothing was sent.", shown(name));
  const listed = (await reader.listConnectors(signal)).find((one) => one.name === name);
  if (listed && !isDeepStrictEqual(listed.readConfig(), planned.readConfig()))
    throw new Failure({
      code: "changed",
      what: differs,
      why: text("It has another configuration."),
      fix: SEE_CURRENT_STATE,
    });
  const before = await reader.readStatus(name, signal);
  if (!change.fits(before)) throw changedSincePlan(change.refuse(shown(name)), before);
  const hasNewFailure = before.failed.some(({ task }) => !planned.failed.some((old) => old.task === task));
  if (hasNewFailure || before.instance.state !== planned.instance.state) throw changedSincePlan(differs, before);
  const send = (client: ConnectClient) =>
    client.change(change.request, name, signal).catch((error: unknown) => {
      throw unsure(error, shown(name));
    });
  const response = await withClient(parts, send, change.request);
  const limitMs = parts.context.timeout() * TIMEOUTS_TO_CONFIRM;
  return change.explainResponse?.(before, response) ?? confirmChange(reader, change, before, limitMs, signal);
}

/** A worker gives a task 5 seconds to stop, and a rebalance can come on top of that. */
const TIMEOUTS_TO_CONFIRM = 3;

const changedSincePlan = (what: Text, connector: Connector): Failure =>
  new Failure({ code: "changed", what, why: formatState(connector), fix: SEE_CURRENT_STATE });
