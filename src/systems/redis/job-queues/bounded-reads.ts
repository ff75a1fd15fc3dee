import { BoundedMap } from "../../../core/collections/bounded-map";
import { Failure, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Deployment } from "../client/deployment";
import { type ByteBudget, Oversized, type TextCommand } from "../client/mixed-pipeline";
import { isCommandRefused, isKeyDenied, isLost } from "../client/refusals";
import { serverMessage } from "../client/replies";
import { COLLECTIONS, type Collection } from "../values/types";
import { getKey, ReadSender } from "./read-sender";

const MAX_REMEMBERED = 50_000;
/** The commands that read several elements, each with the command that counts them. */
const LENGTHS: ReadonlyMap<string, string> = new Map(
  Object.values<Collection>(COLLECTIONS).flatMap(({ range = [], scan, length }) =>
    [...range, scan].flatMap((command) => (command ? [[command, length] as const] : [])),
  ),
);

/** What earlier reads of a database have shown. The server logs each refusal, and copies each large response. */
export class ReadHistory {
  /** The commands that were tried, with their refusal if there was one. */
  readonly commands = new Map<string, Failure | undefined>();
  readonly deniedKeys = new BoundedMap<string, Failure>(MAX_REMEMBERED);
  /** The sizes of dropped responses, by the text of their command. */
  readonly oversized = new BoundedMap<string, number>(MAX_REMEMBERED);
  /** The memory of collections in bytes, and their lengths. Both are 0 if they are unknown. */
  readonly sizes = new BoundedMap<string, { readonly memory: number; readonly length: number }>(MAX_REMEMBERED);
}

/** The reads of one call in one database, without those that would be refused or too large. */
export class BoundedReads {
  private readonly sender: ReadSender;
  private last: Promise<unknown> = Promise.resolve();
  private tooLarge?: Failure;

  constructor(
    deployment: Deployment,
    db: number,
    private readonly history: ReadHistory,
    private readonly budget: ByteBudget,
    signal: AbortSignal,
  ) {
    this.sender = new ReadSender(deployment, db, budget, signal);
  }

  /** See `JobDatabase.read`. */
  read(commands: readonly TextCommand[]): Promise<readonly unknown[]> {
    return this.inTurn(() => this.measure(commands).then(() => this.send(commands)));
  }

  /** Requests take turns, because a pipeline needs the connection for itself. */
  inTurn<T>(request: () => Promise<T>): Promise<T> {
    const result = this.last.then(request);
    this.last = result.catch(() => {});
    return result;
  }

  /** A thousand jobs of a megabyte would fill the server's output buffer, so collections are measured first. */
  private async measure(commands: readonly TextCommand[]): Promise<void> {
    const { sizes } = this.history;
    const unknown = new Map<string, string>();
    for (const command of commands) {
      const length = LENGTHS.get(command[0]);
      if (length && !sizes.has(getKey(command))) unknown.set(getKey(command), length);
    }
    if (!unknown.size) return;
    const responses = await this.send(
      [...unknown].flatMap(([key, length]): TextCommand[] => [
        ["MEMORY", "USAGE", key],
        [length, key],
      ]),
    );
    for (const [at, key] of [...unknown.keys()].entries())
      sizes.set(key, { memory: Number(responses[2 * at]) || 0, length: Number(responses[2 * at + 1]) || 0 });
  }

  /** A command is first tried on one key, so that a user who lacks it is refused once. */
  private async send(commands: readonly TextCommand[]): Promise<readonly unknown[]> {
    const { budget, history } = this;
    const responses: unknown[] = [];
    const pending: TextCommand[] = [];
    let room = budget.room;
    for (const command of commands) {
      let response: unknown = this.findRefusal(command);
      const bytes = response ? 0 : this.estimate(command);
      if (bytes > 0 && bytes > Math.min(budget.maxResponse, room)) response = this.refuseSize();
      else room -= bytes;
      if (!response && !history.commands.has(command[0])) response = await this.tryCommand(command);
      if (response === undefined) pending.push(command);
      responses.push(response);
    }
    const received = pending.length ? await this.sender.send(pending, false) : [];
    for (let at = 0, next = 0; at < responses.length; at++)
      if (responses[at] === undefined) responses[at] = this.learn(commands[at] as TextCommand, received[next++]);
    return responses;
  }

  private async tryCommand(command: TextCommand): Promise<unknown> {
    const [response] = await this.sender.send([command], true);
    if (!isLost(response)) this.history.commands.set(command[0], undefined);
    return this.learn(command, response);
  }

  private findRefusal(command: TextCommand): Failure | undefined {
    const { commands, deniedKeys } = this.history;
    return commands.get(command[0]) ?? (deniedKeys.size ? deniedKeys.get(getKey(command)) : undefined);
  }

  /** The expected size of a response in bytes; 0 if it is unknown. */
  private estimate(command: TextCommand): number {
    const { oversized, sizes } = this.history;
    const dropped = oversized.size ? oversized.get(command.join(" ")) : undefined;
    const size = LENGTHS.has(command[0]) ? sizes.get(getKey(command)) : undefined;
    if (dropped || !size?.length) return dropped ?? 0;
    const elements = command.at(-2) === "COUNT" ? Number(command.at(-1)) : Number(command[3]) - Number(command[2]) + 1;
    return size.memory * (elements > 0 ? Math.min(1, elements / size.length) : 1);
  }

  private learn(command: TextCommand, response: unknown = null): unknown {
    if (typeof response !== "object") return response;
    if (response instanceof Oversized) {
      this.history.oversized.set(command.join(" "), response.bytes);
      this.history.sizes.delete(getKey(command));
      return this.refuseSize();
    }
    if (!isFailure(response)) return response;
    if (serverMessage(response).startsWith("WRONGTYPE")) return null;
    if (isKeyDenied(response)) this.history.deniedKeys.set(getKey(command), response);
    else if (isCommandRefused(response)) this.history.commands.set(command[0], response);
    return response;
  }

  private refuseSize(): Failure {
    this.tooLarge ??= new Failure({
      code: "tooLarge",
      what: text("The jobs are too large to be read here."),
      fix: text("Open the key that holds them."),
    });
    return this.tooLarge;
  }
}
