import type { ItemState, KeptState } from "../../../core/contract/changes";
import { count, type Text, text } from "../../../core/text";
import type { Command } from "../allowed";
import type { Outcome } from "../client/client";
import type { KeyCommand } from "../client/deployment";
import { arrayIn, bytesListIn, pairsIn, type Reply, textIn, unexpected } from "../client/replies";
import { ReplyReader } from "../values/encoding";
import { MAX_ELEMENTS } from "../values/key-reader";
import { isCollection } from "../values/types";

/** Responds to commands from a kept value as the server did, so that the usual code builds its document. */
export class KeptKey {
  private readonly bytes: Buffer;
  private readonly elements: readonly Reply[] = [];
  /** of a stream of which only the newest entries were kept */
  readonly total: string | undefined;
  private fields: ReadonlyMap<string, Buffer> | undefined;

  constructor(private readonly state: KeptState) {
    this.bytes = Buffer.from(state.value);
    if (!isCollection(state.type)) return;
    const reader = new ReplyReader(this.bytes);
    this.elements = arrayIn(reader.read());
    const [total] = state.type === "stream" ? arrayIn(reader.read()) : [];
    this.total = total === undefined ? undefined : textIn(total);
  }

  async batch(_: number, commands: readonly KeyCommand[]): Promise<readonly Outcome[]> {
    return commands.map(({ command }) => this.respond(command));
  }

  private respond([name, , ...args]: Command): Reply {
    const { bytes, elements } = this;
    const [start, end] = [Number(args[0]), Number(args[1]) + 1];
    switch (name) {
      case "TYPE":
        return this.state.type;
      // Small enough for each document to be read in one step.
      case "MEMORY":
        return "1";
      case "STRLEN":
        return `${bytes.length}`;
      case "GETRANGE":
        return bytes.subarray(start, end);
      case "JSON.GET":
        return bytes;
      case "LLEN":
      case "SCARD":
      case "XLEN":
        return this.total ?? `${elements.length}`;
      case "HLEN":
      case "ZCARD":
        return `${elements.length / 2}`;
      case "LRANGE":
        return elements.slice(start, end);
      case "ZRANGE":
        return elements.slice(2 * start, 2 * end);
      case "HSCAN":
      case "SSCAN":
        return ["0", elements];
      case "HKEYS":
        return elements.filter((_, at) => at % 2 === 0);
      case "HSTRLEN":
        return `${this.findField(args[0] ?? "")?.length ?? 0}`;
      case "HMGET":
        return args.map((field) => this.findField(field));
      case "XRANGE":
        return args[0] === "-" ? elements : [];
      case "XREVRANGE":
        return args[0] === "+" ? elements.toReversed() : [];
      default:
        throw unexpected(name);
    }
  }

  private findField(name: string | Buffer): Buffer | null {
    this.fields ??= new Map(
      pairsIn(bytesListIn(this.elements)).map(([field, value]) => [field.toString("latin1"), value]),
    );
    return this.fields.get(name.toString("latin1")) ?? null;
  }
}

/** Names a difference that the documents of the two states may not show. */
export function describeHidden(before: ItemState | undefined, after: ItemState | undefined): Text | undefined {
  if (!before?.value || !after?.value || before.type !== after.type || !isCollection(after.type)) return undefined;
  // That a time to live was set or removed matters more.
  if ((before.expiresAt === null) !== (after.expiresAt === null)) return undefined;
  const [one, other] = [new ReplyReader(before.value), new ReplyReader(after.value)];
  const width = after.type === "hash" || after.type === "zset" ? 2 : 1;
  const [from, to] = [arrayIn(one.read()).length / width, arrayIn(other.read()).length / width];
  const isSame = Buffer.compare(before.value.subarray(0, one.at), after.value.subarray(0, other.at)) === 0;
  if (isSame && Buffer.compare(before.value, after.value) !== 0)
    return after.type === "hash"
      ? text("The time to live of a field was set or removed.")
      : text("Older entries were deleted.");
  if (isSame || after.type === "set" || Math.max(from, to) <= MAX_ELEMENTS) return undefined;
  return text("It had {0} elements and has {1}. Only the first ones are shown.", count(from), count(to));
}
