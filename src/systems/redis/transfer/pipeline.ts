import { getOrCreate } from "../../../core/collections/group-by";
import { isFailure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { MAX_REPLY_BYTES } from "../client/client";
import type { Deployment, KeyCommand, ServerNode } from "../client/deployment";
import { ErrorResponse, MixedPipeline, type TextCommand } from "../client/mixed-pipeline";
import { redirection, replyFailure } from "../client/replies";
import { encodeWrites, toTextCommand, type WriteCommand } from "../client/write-command";
import { findKeyArgument } from "../permits/imports";
import { fromLatin1 } from "../values/entries";

/** For the commands without a key: where the neighbor with that of their transaction is. */
const KEYLESS: Readonly<Record<string, number>> = { MULTI: 1, EXEC: -1 };

/**
 * Sends commands whose arguments have one character for each byte to the nodes of their keys. None runs twice.
 * A response is a `Failure` if the server refused it or its node was lost. Otherwise, `Number` or `String` reads it.
 */
export async function sendPipeline(
  deployment: Deployment,
  db: number,
  commands: readonly WriteCommand[],
  signal: AbortSignal,
): Promise<readonly unknown[]> {
  if (commands.length === 0) return [];
  const locate = await deployment.locate(signal);
  // MULTI and EXEC go to the node of the commands between them.
  const findNode = (at: number) =>
    locate(toKey(commands[at + (KEYLESS[commands[at]?.[0] ?? ""] ?? 0)] as WriteCommand));
  if (deployment.mode !== "cluster") return sendToNode(findNode(0), db, commands, signal);
  const responses = new Array<unknown>(commands.length).fill(null);
  const send = async (indexes: readonly number[], ask: (own: WriteCommand[]) => Promise<readonly unknown[]>) => {
    const own = await ask(indexes.map((at) => commands[at] as WriteCommand));
    for (const [at, index] of indexes.entries()) responses[index] = own[at];
  };
  const shards = [...Map.groupBy(commands.keys(), findNode)];
  await Promise.all(shards.map(([node, indexes]) => send(indexes, (own) => sendToNode(node, db, own, signal))));
  // A redirection aborts a transaction, whose commands must not be repeated one by one.
  let isInTransaction = false;
  const moved = [...commands.keys()].filter((at) => {
    const name = commands[at]?.[0];
    const isPart = isInTransaction || name === "MULTI";
    isInTransaction = isPart && name !== "EXEC";
    return !isPart && redirection(responses[at]);
  });
  if (moved.length)
    await send(moved, (own) => deployment.batch(db, toKeyCommands(own), signal).catch(failAll(own, signal)));
  return responses;
}

class BytePipeline extends MixedPipeline {
  constructor(private readonly writes: readonly WriteCommand[]) {
    // The client reads only names and keys from these, which are text.
    super(writes as readonly TextCommand[], { maxResponse: MAX_REPLY_BYTES, room: MAX_REPLY_BYTES });
  }

  override request(): Buffer {
    return encodeWrites(this.writes);
  }
}

async function sendToNode(node: ServerNode, db: number, commands: readonly WriteCommand[], signal: AbortSignal) {
  const pipeline = new BytePipeline(commands);
  const lost = await node.sendOnce(db, pipeline, signal).catch(orFailure(signal));
  const { responses, error } = pipeline;
  if (isFailure(lost)) while (responses.length < commands.length) responses.push(lost);
  // The connection was busy, so nothing was sent.
  if (responses.length === 0) {
    const plain = toKeyCommands(commands).map(({ command }) => command);
    return node.batch(db, plain, signal).catch(failAll(commands, signal));
  }
  if (!error) return responses;
  const known = new Map<string, unknown>();
  const explain = ({ message }: ErrorResponse) =>
    getOrCreate(known, message, () => replyFailure(message, text("Redis at {0}", node.hostPort)));
  const explainAll = (response: unknown): unknown =>
    response instanceof ErrorResponse
      ? explain(response)
      : Array.isArray(response)
        ? response.map(explainAll)
        : response;
  return responses.map(explainAll);
}

const failAll = (commands: readonly WriteCommand[], signal: AbortSignal) => (error: unknown) =>
  new Array<unknown>(commands.length).fill(orFailure(signal)(error));

const toKey = (command: WriteCommand): Buffer => fromLatin1(`${findKeyArgument(command) ?? ""}`);

const toKeyCommands = (commands: readonly WriteCommand[]): KeyCommand[] =>
  commands
    .map(toTextCommand)
    .map((command) => ({ key: toKey(command), command: [command[0], ...command.slice(1).map(fromLatin1)] }));
