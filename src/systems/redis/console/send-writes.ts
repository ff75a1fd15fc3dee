import type { Address } from "../../../core/address";
import type { ConsoleLine, ConsoleResponder, ConsoleResponse } from "../../../core/contract/console";
import type { Gap } from "../../../core/contract/coverage";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { EditStep } from "../../../core/contract/edit";
import { gap } from "../../../core/coverage";
import { Failure, formatReason, isFailure, orFailure } from "../../../core/failure";
import { plural, text } from "../../../core/text";
import { Meter, unsure } from "../../kit/edits";
import { shownKey } from "../../kit/keys/edited-key";
import type { ServerNode } from "../client/deployment";
import { ErrorResponse, MixedPipeline, Oversized, type TextCommand } from "../client/mixed-pipeline";
import { bigIn, type Reply, serverMessage } from "../client/replies";
import { encodeWrites } from "../client/write-command";
import { isUncheckedUse } from "../commands/command";
import type { RedisEditContext } from "../keys/edit-context";
import { fromLatin1 } from "../values/entries";
import { MemberWriter } from "../values/member-writer";
import type { ConsoleCall } from "./call";
import { formatList, formatObject } from "./response-json";
import type { ScriptStopper } from "./script-stopper";
import { MAX_RESPONSE_BYTES } from "./size-check";
import { OK, toResponse } from "./to-response";
import { explainWriteError } from "./write-errors";

export interface WriteTarget {
  readonly db: number;
  readonly database: Address;
  readonly decoder?: ValueDecoder;
  readonly respond: ConsoleResponder;
}

export interface LineCall {
  readonly line: ConsoleLine;
  readonly call: ConsoleCall;
}

export const isScript = ({ call }: LineCall): boolean => call.spec.use === "script";

const QUEUED: ConsoleResponse = { ...OK, json: '"QUEUED"' };
const TOO_LARGE: ConsoleResponse = {
  ...OK,
  json: "",
  gaps: [gap(text("The command has run, but its response is too large to show."))],
};

/** Unlike the client library, it keeps the other responses of a transaction in which one command fails. */
class TypedPipeline extends MixedPipeline {
  constructor(commands: readonly TextCommand[]) {
    super(commands, { maxResponse: MAX_RESPONSE_BYTES, room: 2 * MAX_RESPONSE_BYTES });
  }

  override request(): Buffer {
    return encodeWrites(this.commands);
  }

  protected override readInteger(bytes: Buffer, start: number, end: number): bigint {
    return bigIn(bytes.subarray(start, end));
  }
}

/** Sends each line or transaction once, and waits for its response. Returns the failure that stopped them, if any. */
export async function sendWrites(
  target: WriteTarget,
  context: RedisEditContext,
  calls: readonly LineCall[],
  stopper: ScriptStopper,
  progress: (step: EditStep) => void,
): Promise<readonly Failure[]> {
  const { opened, signal } = context;
  const locate = await opened.deployment.locate(signal);
  const meter = new Meter(progress, calls.length);
  for (let at = 0; at < calls.length && !signal.aborted;) {
    const isTransaction = calls[at]?.call.name === "MULTI";
    const end = isTransaction ? calls.findIndex(({ call }, index) => index > at && call.name === "EXEC") : at;
    if (end < 0) throw new Error("MULTI without EXEC");
    const part = calls.slice(at, end + 1);
    if (part.some(isScript))
      progress({ text: text("A script is running. Cancel asks Redis to stop it, which can take 5 seconds.") });
    const sender = new Sender(target, context, locate(findRoute(part)), stopper);
    await (isTransaction ? sender.sendTransaction(part) : sender.sendLines(part));
    if (sender.failure) return [sender.failure];
    meter.add(part.length, () => text("Line {0}", `${part[0]?.line.number}`));
    at = end + 1;
  }
  return [];
}

/** The name whose slot decides the node. A channel has a slot, too. */
function findRoute(calls: readonly LineCall[]): Buffer {
  const [key] = calls.flatMap(({ call }) => call.keys);
  return key ?? fromLatin1(calls.flatMap(({ call }) => call.args)[0] ?? "");
}

/** Sends one line or one transaction to its node. */
class Sender {
  /** the first error */
  failure?: Failure;

  constructor(
    private readonly target: WriteTarget,
    private readonly context: RedisEditContext,
    private readonly node: ServerNode,
    private readonly stopper: ScriptStopper,
  ) {}

  async sendLines(calls: readonly LineCall[]): Promise<void> {
    for (const one of calls)
      if (one.call.spec.isForAllNodes && this.isInCluster) this.report(one, await this.sendToAll(one));
      else this.report(one, await this.format(one, (await this.send([one]))[0]));
  }

  async sendTransaction(calls: readonly LineCall[]): Promise<void> {
    // MULTI goes alone: if it was refused, the commands after it would run at once.
    await this.sendLines(calls.slice(0, 1));
    const [queued, exec] = [calls.slice(1, -1), calls.at(-1)];
    if (this.failure || !exec) return;
    const responses = await this.send([...queued, exec]);
    for (const [at, one] of queued.entries())
      this.report(one, responses[at] === "QUEUED" ? QUEUED : await this.format(one, responses[at]));
    const results = responses.at(-1);
    this.report(
      exec,
      Array.isArray(results) ? await this.formatResults(queued, results) : await this.format(exec, results),
    );
  }

  private get isInCluster(): boolean {
    return this.context.opened.deployment.mode === "cluster";
  }

  /** Goes on after an error, so that running the line again can bring the nodes back in step. */
  private async sendToAll(one: LineCall): Promise<ConsoleResponse | Failure> {
    const members: [hostPort: string, json: string][] = [];
    const gaps: Gap[] = [];
    for (const node of await this.context.opened.deployment.nodes(this.context.signal)) {
      const result = await this.format(one, (await this.send([one], node))[0], node);
      if (isFailure(result)) {
        this.failure ??= result;
        gaps.push(gap(text("{0}: {1}", node.hostPort, formatReason(result))));
      } else members.push([node.hostPort, result.json]);
    }
    return this.failure && !members.length ? this.failure : { ...OK, json: formatObject(members), gaps };
  }

  /** A response that did not arrive is a `Failure`. */
  private async send(calls: readonly LineCall[], node = this.node): Promise<readonly unknown[]> {
    const pipeline = new TypedPipeline(calls.map(({ call }) => call.words));
    const send = (signal: AbortSignal) => node.sendOnce(this.target.db, pipeline, signal);
    const { signal } = this.context;
    const lost = calls.some(isScript)
      ? await this.stopper.run(node, send)
      : await send(signal).catch(orFailure(signal));
    const failure = isFailure(lost) && lost.code !== "forbidden" ? explainLoss(lost, calls) : notSent();
    return calls.map((_, at) => (at < pipeline.responses.length ? pipeline.responses[at] : failure));
  }

  private async format(
    { call }: LineCall,
    response: unknown,
    { hostPort } = this.node,
  ): Promise<ConsoleResponse | Failure> {
    if (isFailure(response)) return response;
    if (response instanceof ErrorResponse) return explainWriteError(response.message, call, hostPort, this.stopper);
    if (response instanceof Oversized) return TOO_LARGE;
    const { decoder, database } = this.target;
    // The write is done, so a cancellation must not hide its response.
    const { signal } = new AbortController();
    const writers = call.keys.map((key) => new MemberWriter(key, signal, decoder));
    const isOnAnyNode = this.isInCluster && isUncheckedUse(call.spec.use) && call.keys.length === 0;
    const notes = isOnAnyNode ? [text("{0} names no key, and was sent only to {1}.", call.name, hostPort)] : [];
    return { ...(await toResponse(call, writers, database, { reply: toReply(response) })), notes };
  }

  /** Redis undoes nothing if a command of a transaction fails. */
  private async formatResults(calls: readonly LineCall[], results: readonly unknown[]): Promise<ConsoleResponse> {
    const items: (ConsoleResponse | Failure)[] = [];
    for (const [at, one] of calls.entries()) items.push(await this.format(one, results[at] ?? null));
    const errors = items.filter(isFailure);
    this.failure ??= errors[0];
    const warning = plural(
      errors.length,
      "1 command failed. The others have run.",
      "{0} commands failed. The others have run.",
    );
    return {
      ...OK,
      json: formatList(
        items.map((item) => (isFailure(item) ? `{ "error": ${JSON.stringify(serverMessage(item))} }` : item.json)),
      ),
      notes: items.flatMap((item) => (isFailure(item) ? [] : item.notes)),
      gaps: [...(errors.length ? [gap(warning)] : []), ...items.flatMap((item) => (isFailure(item) ? [] : item.gaps))],
    };
  }

  private report({ line }: LineCall, result: ConsoleResponse | Failure): void {
    if (isFailure(result)) this.failure ??= result;
    this.target.respond(line, result);
  }
}

function toReply(response: unknown): Reply {
  if (Array.isArray(response)) return response.map(toReply);
  if (typeof response === "bigint") return `${response}`;
  if (typeof response === "string") return fromLatin1(response);
  if (response instanceof ErrorResponse) return Buffer.from(`(error) ${response.message}`);
  return Buffer.isBuffer(response) ? response : null;
}

function explainLoss(lost: Failure, calls: readonly LineCall[]): Failure {
  const [key] = calls.flatMap(({ call }) => call.keys);
  return lost.unconfirmed ? lost : unsure(lost, key ? shownKey(key) : text("anything"));
}

const notSent = (): Failure =>
  new Failure({
    code: "unavailable",
    what: text("The connection was lost before this line was sent."),
    fix: text("Try again later."),
  });
