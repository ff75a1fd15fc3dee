import { chunks } from "../../../core/collections/chunks";
import { getOrCreate } from "../../../core/collections/group-by";
import { type Failure, isFailure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { MAX_REPLY_BYTES } from "../client/client";
import type { Deployment, ServerNode } from "../client/deployment";
import { type ByteBudget, ErrorResponse, Oversized, type TextCommand } from "../client/mixed-pipeline";
import { redirection, replyFailure } from "../client/replies";

/** Commands in one request, so that encoding it does not block the event loop. */
const MAX_PIPELINE = 5_000;

export const getKey = (command: TextCommand): string => command[command[0] === "MEMORY" ? 2 : 1] ?? "";

/** Sends the reads of one call to the nodes with their keys. A response may also be a `Failure` or `Oversized`. */
export class ReadSender {
  /** The nodes that have failed in this call. Each further round would wait for them again. */
  private readonly lost = new Map<ServerNode, Failure>();
  private readonly failures = new Map<string, Failure>();

  constructor(
    private readonly deployment: Deployment,
    private readonly db: number,
    private readonly budget: ByteBudget,
    private readonly signal: AbortSignal,
  ) {}

  /** @param isTrial true: through the client library, which notices a proxy that hangs up on a command */
  async send(commands: readonly TextCommand[], isTrial: boolean): Promise<readonly unknown[]> {
    const { deployment, db, signal } = this;
    const nodes = await deployment.nodes(signal);
    if (deployment.mode !== "cluster" && nodes[0]) return this.sendTo(nodes[0], 1, commands, isTrial);
    const locate = await deployment.locate(signal);
    const routed = commands.map((command, index) => ({ command, index, key: Buffer.from(getKey(command)) }));
    const responses = new Array<unknown>(commands.length);
    await Promise.all(
      [...Map.groupBy(routed, ({ key }) => locate(key))].map(async ([node, own]) => {
        const received = await this.sendTo(
          node,
          nodes.length,
          own.map(({ command }) => command),
          isTrial,
        );
        for (const [at, { index }] of own.entries()) responses[index] = received[at];
      }),
    );
    const moved = routed.filter(({ index }) => redirection(responses[index]));
    const outcomes = moved.length ? await deployment.batch(db, moved, signal) : [];
    for (const [at, { index }] of moved.entries()) responses[index] = outcomes[at];
    return responses;
  }

  private async sendTo(node: ServerNode, nodes: number, commands: readonly TextCommand[], isTrial: boolean) {
    const responses: unknown[] = [];
    for (const chunk of chunks(commands, MAX_PIPELINE)) {
      const received =
        this.lost.get(node) ?? (await this.exchange(node, nodes, chunk, isTrial).catch(orFailure(this.signal)));
      if (!isFailure(received)) {
        for (const one of received) responses.push(one instanceof ErrorResponse ? this.toFailure(one, node) : one);
      } else if (received.code === "tooLarge") {
        // Only a pipeline of our own can tell which of the responses it was.
        responses.push(...chunk.map(() => (chunk.length === 1 ? new Oversized(MAX_REPLY_BYTES) : received)));
      } else {
        this.lost.set(node, received);
        responses.push(...chunk.map(() => received));
      }
    }
    return responses;
  }

  private async exchange(node: ServerNode, nodes: number, commands: readonly TextCommand[], isTrial: boolean) {
    const { db, budget, signal } = this;
    const responses = isTrial ? undefined : await node.sendMixed(nodes, db, commands, budget, signal);
    if (responses) return responses;
    const outcomes = await (nodes > 1 ? node.batchBriefly(db, commands, signal) : node.batch(db, commands, signal));
    return outcomes.map((outcome): unknown => {
      const bytes = countBytes(outcome);
      if (bytes > Math.min(budget.maxResponse, budget.room) && Array.isArray(outcome)) return new Oversized(bytes);
      budget.room -= bytes;
      return outcome;
    });
  }

  private toFailure({ message }: ErrorResponse, { hostPort }: ServerNode): Failure {
    return getOrCreate(this.failures, hostPort + message, () => replyFailure(message, text("Redis at {0}", hostPort)));
  }
}

function countBytes(response: unknown): number {
  if (Array.isArray(response)) return response.reduce((sum: number, item) => sum + countBytes(item), 0);
  return Buffer.isBuffer(response) ? response.length : 0;
}
