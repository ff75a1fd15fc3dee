import type { Address } from "../../../core/address";
import type { ConsoleLine, ConsoleResponder, ConsoleResponse } from "../../../core/contract/console";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { EditStep } from "../../../core/contract/edit";
import { gap } from "../../../core/coverage";
import { Failure, isFailure, orFailure } from "../../../core/failure";
import { plural, text } from "../../../core/text";
import { Meter, unsure } from "../../kit/edits";
import { shownKey } from "../../kit/keys/edited-key";
import { type Permit, refusal } from "../allowed";
import type { ServerNode } from "../client/deployment";
import { ErrorResponse, MixedPipeline, Oversized, type TextCommand } from "../client/mixed-pipeline";
import { bigIn, type Reply, replyFailure, serverMessage } from "../client/replies";
import { encodeCommands } from "../client/resp";
import { CONSOLE_WRITES } from "../commands/table";
import type { RedisEditContext } from "../keys/edit-context";
import { fromLatin1 } from "../values/entries";
import { MemberWriter } from "../values/member-writer";
import { type ConsoleCall, findName } from "./call";
import { allowConsole } from "./connection";
import { formatList } from "./response-json";
import { MAX_RESPONSE_BYTES } from "./size-check";
import { OK, toResponse } from "./to-response";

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

const QUEUED: ConsoleResponse = { ...OK, json: '"QUEUED"' };
const TOO_LARGE: ConsoleResponse = {
  ...OK,
  json: "",
  gaps: [gap(text("The command has run, but its response is too large to show."))],
};

/**
 * The permit for one connection that writes for the console. EXEC needs a MULTI on the same connection: after a
 * reconnection, the commands before it would run one by one.
 */
export function allowConsoleWrites(): Permit {
  let isBegun = false;
  return (commands) => {
    const last = commands.at(-1)?.[0];
    if (last === "EXEC" && !isBegun) throw refusal(last);
    isBegun = last === "MULTI";
    allowConsole(commands.filter((command) => !CONSOLE_WRITES.has(findName(command))));
  };
}

/** Unlike the client library, it keeps the other responses of a transaction in which one command fails. */
class TypedPipeline extends MixedPipeline {
  constructor(commands: readonly TextCommand[]) {
    super(commands, { maxResponse: MAX_RESPONSE_BYTES, room: 2 * MAX_RESPONSE_BYTES });
  }

  override request(): Buffer {
    return encodeCommands(this.commands, "latin1");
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
  progress: (step: EditStep) => void,
): Promise<readonly Failure[]> {
  const { opened, signal } = context;
  const locate = await opened.deployment.locate(signal);
  const meter = new Meter(progress, calls.length);
  for (let at = 0; at < calls.length && !signal.aborted; ) {
    const isTransaction = calls[at]?.call.name === "MULTI";
    const end = isTransaction ? calls.findIndex(({ call }, index) => index > at && call.name === "EXEC") : at;
    if (end < 0) throw new Error("MULTI without EXEC");
    const part = calls.slice(at, end + 1);
    const sender = new Sender(target, locate(findRoute(part)), signal);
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

/** Sends one line or one transaction to one node. */
class Sender {
  /** the first error */
  failure?: Failure;

  constructor(
    private readonly target: WriteTarget,
    private readonly node: ServerNode,
    private readonly signal: AbortSignal,
  ) {}

  async sendLines(calls: readonly LineCall[]): Promise<void> {
    const responses = await this.send(calls);
    for (const [at, one] of calls.entries()) this.report(one, await this.format(one, responses[at]));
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

  /** A response that did not arrive is a `Failure`. */
  private async send(calls: readonly LineCall[]): Promise<readonly unknown[]> {
    const pipeline = new TypedPipeline(calls.map(({ call }) => call.words));
    const lost = await this.node.sendOnce(this.target.db, pipeline, this.signal).catch(orFailure(this.signal));
    const [key] = calls.flatMap(({ call }) => call.keys);
    const failure =
      isFailure(lost) && lost.code !== "forbidden" ? unsure(lost, key ? shownKey(key) : text("anything")) : notSent();
    return calls.map((_, at) => (at < pipeline.responses.length ? pipeline.responses[at] : failure));
  }

  private async format({ call }: LineCall, response: unknown): Promise<ConsoleResponse | Failure> {
    if (isFailure(response)) return response;
    if (response instanceof ErrorResponse) return explainWriteError(response.message, call.name, this.node.hostPort);
    if (response instanceof Oversized) return TOO_LARGE;
    const { decoder, database } = this.target;
    // The write is done, so a cancellation must not hide its response.
    const { signal } = new AbortController();
    const writers = call.keys.map((key) => new MemberWriter(key, signal, decoder));
    return toResponse(call, writers, database, { reply: toReply(response) });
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
  if (response instanceof ErrorResponse) return Buffer.from(response.message);
  return Buffer.isBuffer(response) ? response : null;
}

const notSent = (): Failure =>
  new Failure({
    code: "unavailable",
    what: text("The connection was lost before this line was sent."),
    fix: text("Try again later."),
  });

/** The failure for an error response to a typed write. Its `why` has the server's words, as redis-cli prints them. */
function explainWriteError(message: string, name: string, hostPort: string): Failure {
  const failure = replyFailure(message, text("Redis at {0}", hostPort));
  const { why } = failure;
  if (/^(?:CROSSSLOT|MOVED|ASK) /.test(message))
    return new Failure({
      code: "unsupported",
      what: text("In a cluster, the keys of a command or transaction must be in one slot, which must not be moving."),
      why,
      fix: text("Write them one by one. Only names with the same {…} are sure to share a slot."),
    });
  // The usual texts of these assume that the extension chose the command.
  const isTyped =
    /^(?:WRONGTYPE|BUSYGROUP)/.test(message) || failure.code === "unknown" || failure.code === "unsupported";
  return isTyped ? new Failure({ code: "invalid", what: text("Redis refused {0}.", name), why }) : failure;
}
