import { isFailure } from "../../../core/failure";
import { ByteList } from "../../kit/names/byte-list";
import { SHORT_VALUE_BYTES } from "../../kit/search/walk";
import { aboutKey, type Command } from "../allowed";
import type { KeyAccess } from "../client/deployment";
import { KeyPipeline } from "../client/key-pipeline";
import { bigIn, bytesIn } from "../client/replies";

const STRING = Buffer.from("string");

/**
 * Reads the beginnings of many strings for a search. MGET would be faster, but has no size limit: a thousand large values
 * would block the server and fill its memory.
 */
export class ShortValues {
  /** Commands that the server has run. Until then they take the client's usual path, which handles refusals. */
  private readonly accepted = new Set<string>();

  constructor(private readonly accessTo: (db: number) => KeyAccess) {}

  /** A value is empty if it is not a string or could not be read. Reading its document tells why. */
  async read(db: number, keys: ByteList, signal: AbortSignal): Promise<ByteList> {
    // GETRANGE on another type would count in the server's error statistics.
    const types = await this.send(db, ["TYPE"], keys, signal);
    const strings = new ByteList(keys.bytes);
    for (let at = 0; at < keys.length; at++) if (isString(types, at)) strings.push(keys.start(at), keys.end(at));
    const read = await this.send(db, ["GETRANGE", "0", `${SHORT_VALUE_BYTES}`], strings, signal);
    if (strings.length === keys.length) return read;
    const values = new ByteList(read.bytes);
    for (let at = 0, next = 0; at < keys.length; at++) {
      if (isString(types, at)) values.push(read.start(next), read.end(next++));
      else values.push(read.end(next - 1), read.end(next - 1));
    }
    return values;
  }

  /** The type and the milliseconds to live of each key, as text. Neither command counts as a use. Empty if it failed. */
  async readFacts(
    db: number,
    keys: ByteList,
    signal: AbortSignal,
  ): Promise<readonly [types: ByteList, ttls: ByteList]> {
    return [await this.send(db, ["TYPE"], keys, signal), await this.send(db, ["PTTL"], keys, signal)];
  }

  private async send(db: number, command: Command, keys: ByteList, signal: AbortSignal): Promise<ByteList> {
    if (keys.length === 0) return ByteList.of([]);
    const { accepted } = this;
    const access = this.accessTo(db);
    // In a cluster, each command may be redirected.
    if (access.mode !== "cluster") {
      if (!accepted.has(command[0])) await this.batch(db, command, [keys.at(0)], signal);
      const [node] = accepted.has(command[0]) ? await access.nodes(signal) : [];
      const replies = await node?.sendForKeys(db, new KeyPipeline(command, keys), signal);
      if (replies) return replies;
    }
    return this.batch(db, command, keys.toArray(), signal);
  }

  private async batch(db: number, command: Command, keys: readonly Buffer[], signal: AbortSignal): Promise<ByteList> {
    const outcomes = await this.accessTo(db).batch(
      db,
      keys.map((key) => ({ key, command: aboutKey(key, command) })),
      signal,
    );
    if (!outcomes.every(isFailure)) this.accepted.add(command[0]);
    return ByteList.of(
      outcomes.map((outcome) =>
        outcome === null || isFailure(outcome)
          ? undefined
          : command[0] === "PTTL"
            ? Buffer.from(`${bigIn(outcome)}`)
            : bytesIn(outcome),
      ),
    );
  }
}

function isString(types: ByteList, index: number): boolean {
  const start = types.start(index);
  for (let at = 0; at < STRING.length; at++) if (types.bytes[start + at] !== STRING[at]) return false;
  return types.size(index) === STRING.length;
}
