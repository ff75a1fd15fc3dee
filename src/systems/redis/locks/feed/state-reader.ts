// Reads what MONITOR does not print: the state of a key that is in doubt, and whether keys were evicted.
import type { KeyReading } from "../../../../core/contract/lock-feed";
import type { Command } from "../../allowed";
import type { ServerNode } from "../../client/deployment";
import { Permissions } from "../../client/refusals";
import { arrayIn, bytesIn, infoIn, numberIn, type Reply } from "../../client/replies";
import { MAX_WORD_BYTES } from "../../profiler/word-cutter";

/** What `PTTL` returns for a key that does not exist, and for one that never expires. */
const [ABSENT, ENDLESS] = [-2, -1];
/** Max keys that fail before reading stops, since the server logs each one that it denies. */
const MAX_FAILED_KEYS = 10;

export interface KeyStates {
  /** The server's times before and after the reads. Absent if it does not tell. */
  readonly from?: number;
  readonly at?: number;
  readonly states: readonly Pick<KeyReading, "key" | "found">[];
}

/** The reader of one server. A command that is refused is not sent again. */
export class StateReader {
  private readonly permissions = new Permissions();
  private readonly failedKeys = new Set<string>();
  private evicted: string | undefined;

  constructor(private readonly node: ServerNode) {}

  async readKeys(db: number, wanted: readonly string[], signal: AbortSignal): Promise<KeyStates> {
    const { permissions, failedKeys } = this;
    const keys = wanted.filter((key) => !failedKeys.has(key));
    const mayRead = permissions.may("PTTL") && permissions.may("GETRANGE") && failedKeys.size < MAX_FAILED_KEYS;
    if (!mayRead || !keys.length) return { states: [] };
    const clock: readonly Command[] = permissions.may("TIME") ? [["TIME"]] : [];
    // The expiry comes first, since it says for how long the value belongs to the same write.
    const reads = keys.flatMap((key): Command[] => [
      ["PTTL", Buffer.from(key, "latin1")],
      ["GETRANGE", Buffer.from(key, "latin1"), "0", `${MAX_WORD_BYTES - 1}`],
    ]);
    const outcomes = await this.node.batch(db, [...clock, ...reads, ...clock], signal);
    const [from, at] = clock.length
      ? [0, -1].map((index) => permissions.learn("TIME", outcomes.at(index), parseTime))
      : [];
    const states = keys.flatMap((key, index): KeyStates["states"] => {
      const ttl = permissions.learn("PTTL", outcomes[clock.length + 2 * index], numberIn);
      const value = permissions.learn("GETRANGE", outcomes[clock.length + 2 * index + 1], bytesIn)?.toString("latin1");
      if (ttl === undefined || value === undefined) {
        failedKeys.add(key);
        return [];
      }
      if (ttl === ABSENT) return [{ key }];
      // An empty value may mean that the key has expired between the two commands.
      return value ? [{ key, found: { value, ttl: ttl === ENDLESS ? Infinity : ttl } }] : [];
    });
    return { from, at, states };
  }

  /** Whether the server has evicted keys since the previous call. */
  async hasEvicted(db: number, signal: AbortSignal): Promise<boolean> {
    const { permissions, evicted: before } = this;
    if (!permissions.may("INFO")) return false;
    const [outcome] = await this.node.batch(db, [["INFO", "stats"]], signal);
    this.evicted = permissions.learn("INFO", outcome, infoIn)?.get("evicted_keys") ?? before;
    return before !== undefined && this.evicted !== undefined && BigInt(this.evicted) > BigInt(before);
  }
}

function parseTime(reply: Reply): number {
  const [seconds, micros] = arrayIn(reply);
  return numberIn(seconds) * 1_000 + numberIn(micros) / 1_000;
}
