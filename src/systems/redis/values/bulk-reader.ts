import { setImmediate } from "node:timers/promises";
import { getOrCreate } from "../../../core/collections/group-by";
import { type Failure, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { ByteList } from "../../kit/names/byte-list";
import { aboutKey, type Command, fullName } from "../allowed";
import type { Outcome } from "../client/client";
import type { KeyAccess, ReadNode } from "../client/deployment";
import { KeyPipeline, listDistinct } from "../client/key-pipeline";
import { isCommandRefused } from "../client/refusals";
import { bytesIn, redirection, replyFailure } from "../client/replies";
import { encodeReply } from "../client/resp";
import { KeyReader, PAGE_BYTES } from "./key-reader";
import { findReplyRoom } from "./reply-room";

/** One reply for each key, in the form of `KeyPipeline`. */
export interface BulkReplies {
  readonly list: ByteList;
  /** by the index of the key */
  readonly failures: ReadonlyMap<number, Failure>;
}

/** With the moments between which the server has run the commands, in milliseconds since 1970. */
export interface TimedReplies extends BulkReplies {
  readonly sentAt: number;
  readonly receivedAt: number;
}

interface SendOptions {
  /** see `KeyPipeline` */
  readonly fields?: ByteList;
  /** The expected bytes of the reply for a key, if it is more than a number or a word. */
  readonly sizeAt?: (index: number) => number;
}

/** Bytes of a command beside its key, and of a short reply. */
const COMMAND_BYTES = 48;

/** Sends one command for each of many keys of one database, for searches, counts, marks, exports and the key analysis. */
export class BulkReader {
  private queue: Promise<unknown> = Promise.resolve();

  /**
   * @param node has all the keys; undefined: each command is routed by its key
   * @param accepted commands that the server has run. Others are tried on one key first, since it logs each refusal.
   */
  constructor(
    readonly deployment: KeyAccess,
    private readonly node: (ReadNode & { readonly hostPort?: string }) | undefined,
    readonly db: number,
    private readonly accepted: Set<string>,
    readonly signal: AbortSignal,
  ) {}

  /**
   * A pipeline needs the connection for itself. With several callers, the server works for the next one while the
   * previous one processes its replies.
   */
  inTurn<T>(request: () => Promise<T>): Promise<T> {
    const result = this.queue.then(request);
    this.queue = result.catch(() => {});
    return result;
  }

  /** A reader of one key, whose pages take the same fast path. */
  open(key: Buffer): KeyReader {
    return new PipelinedKeyReader(this, key);
  }

  /** How many bytes of responses about these keys may be requested at once. A replica evicts nothing by itself. */
  async findRoom(_keys: ByteList): Promise<number> {
    return this.findRoomAt(this.node);
  }

  protected async findRoomAt(node: BulkReader["node"]): Promise<number> {
    return node?.hostPort ? findReplyRoom(node, this.db, this.signal) : Number.POSITIVE_INFINITY;
  }

  /** Sends a command for each key: in one pipeline, or in as many as the server has room for. */
  send(command: Command, keys: ByteList, options?: SendOptions): Promise<TimedReplies> {
    return this.sendEach(new Array<Command>(keys.length).fill(command), keys, options);
  }

  /** Like `send`, with a command of its own for each key. Equal commands must be the same object. */
  async sendEach(
    commands: readonly Command[],
    keys: ByteList,
    { fields, sizeAt }: SendOptions = {},
  ): Promise<TimedReplies> {
    const exchange = async () => {
      const room = keys.length > 1 ? await this.findRoom(keys) : Number.POSITIVE_INFINITY;
      const sentAt = Date.now();
      if (room === Number.POSITIVE_INFINITY)
        return { sentAt, ...(await this.exchange(commands, keys, fields)), receivedAt: Date.now() };
      const parts: BulkReplies[] = [];
      for (const indexes of splitBySize(keys.length, (at) => COMMAND_BYTES + keys.size(at) + (sizeAt?.(at) ?? 0), room))
        parts.push(await this.exchange(pick(commands, indexes), keys.select(indexes), fields?.select(indexes)));
      return { sentAt, ...concatReplies(parts), receivedAt: Date.now() };
    };
    if (keys.length === 0) return exchange();
    const replies = await this.inTurn(exchange);
    // Lets the next request leave before the caller goes on.
    await setImmediate();
    return replies;
  }

  private async exchange(commands: readonly Command[], keys: ByteList, fields?: ByteList): Promise<BulkReplies> {
    if (keys.length === 0) return toReplies([]);
    const distinct = listDistinct(commands);
    const untried = distinct.filter((command) => !this.accepted.has(fullName(command)));
    if (untried.length) {
      const firsts = untried.map((command) => commands.indexOf(command));
      const outcomes = await this.batch(untried, keys.select(firsts), fields?.select(firsts));
      const accepted = untried.filter((_, at) => !isFailure(outcomes[at]) || !isCommandRefused(outcomes[at]));
      for (const command of accepted) this.accepted.add(fullName(command));
      if (untried.length === keys.length) return toReplies(outcomes);
      // Only `batch` leaves out the commands on which a proxy hangs up.
      if (accepted.length < untried.length)
        return toReplies(
          distinct.length === 1 ? new Array(keys.length).fill(outcomes[0]) : await this.batch(commands, keys, fields),
        );
    }
    return this.sendAccepted(commands, keys, fields);
  }

  protected async sendAccepted(
    commands: readonly Command[],
    keys: ByteList,
    fields?: ByteList,
    node = this.node,
  ): Promise<BulkReplies> {
    const pipeline = new KeyPipeline(commands, keys, fields);
    const list = await node?.sendForKeys(this.db, pipeline, this.signal);
    const failures = this.toFailures(pipeline.errors, node?.hostPort);
    if (list && ![...new Set(failures.values())].some(redirection)) return { list, failures };
    return toReplies(await this.batch(commands, keys, fields));
  }

  private batch(commands: readonly Command[], keys: ByteList, fields?: ByteList): Promise<readonly Outcome[]> {
    const requests = commands.map(([name, ...args], at) => {
      const key = keys.at(at);
      return { key, command: aboutKey(key, [name, ...(fields ? [fields.at(at)] : []), ...args]) };
    });
    return this.deployment.batch(this.db, requests, this.signal);
  }

  private toFailures(errors: ReadonlyMap<number, string>, hostPort = "?"): ReadonlyMap<number, Failure> {
    const server = text("Redis at {0}", hostPort);
    const known = new Map<string, Failure>();
    const toFailure = (message: string) => getOrCreate(known, message, () => replyFailure(message, server));
    return new Map([...errors].map(([index, message]) => [index, toFailure(message)]));
  }
}

class PipelinedKeyReader extends KeyReader {
  private readonly keys: ByteList;

  constructor(
    private readonly bulk: BulkReader,
    key: Buffer,
  ) {
    super(bulk.deployment, bulk.db, key, bulk.signal);
    this.keys = ByteList.of([key]);
  }

  override async askEncoded(command: Command): Promise<Buffer> {
    const { list, failures } = await this.bulk.send(command, this.keys);
    if (failures.size) throw failures.get(0);
    return list.at(0);
  }

  override async measureFields(fields: ByteList): Promise<readonly number[]> {
    const { list } = await this.bulk.send(["HSTRLEN"], this.keys.select(new Array(fields.length).fill(0)), { fields });
    return Array.from({ length: list.length }, (_, at) => numberAt(list, at) ?? 0);
  }

  override async limitBytes(wanted = PAGE_BYTES): Promise<number> {
    return Math.min(wanted, await this.bulk.findRoom(this.keys));
  }
}

export const pick = (commands: readonly Command[], indexes: readonly number[]): readonly Command[] =>
  indexes.map((index) => commands[index] as Command);

/** Groups the indexes below `length` so that each group has at most `maxBytes`, or else one index. */
function* splitBySize(length: number, sizeAt: (index: number) => number, maxBytes: number): Generator<number[]> {
  for (let next = 0; next < length;) {
    const group = [next];
    for (let bytes = sizeAt(next++); next < length && bytes + sizeAt(next) <= maxBytes; bytes += sizeAt(next++))
      group.push(next);
    yield group;
  }
}

function concatReplies(parts: readonly BulkReplies[]): BulkReplies {
  const failures = new Map<number, Failure>();
  let offset = 0;
  for (const part of parts) {
    for (const [at, failure] of part.failures) failures.set(offset + at, failure);
    offset += part.list.length;
  }
  return { list: ByteList.concat(parts.map(({ list }) => list)), failures };
}

export function toReplies(outcomes: readonly Outcome[]): BulkReplies {
  const failures = new Map<number, Failure>();
  const replies = outcomes.map((outcome, index) => {
    if (isFailure(outcome)) failures.set(index, outcome);
    if (outcome === null || isFailure(outcome)) return undefined;
    return Array.isArray(outcome) ? encodeReply(outcome) : bytesIn(outcome);
  });
  return { list: ByteList.of(replies), failures };
}

/** A reply as text. */
export const textAt = (list: ByteList, index: number): string =>
  list.bytes.toString("latin1", list.start(index), list.end(index));

const [MINUS, ZERO] = [0x2d, 0x30];

/** A reply as a number; undefined for an error or a null. */
export function numberAt(list: ByteList, index: number): number | undefined {
  const [start, end] = [list.start(index), list.end(index)];
  if (start === end) return undefined;
  const isNegative = list.bytes[start] === MINUS;
  let value = 0;
  for (let at = isNegative ? start + 1 : start; at < end; at++) value = value * 10 + (list.bytes[at] as number) - ZERO;
  return isNegative ? -value : value;
}
