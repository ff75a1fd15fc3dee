// Rewrites the commands on a lock that the profile describes, as if it were a string that has only its holder.
import type { Words } from "../../../../core/contract/lock-feed";
import type { OwnConvention } from "../../../../core/contract/locks";
import { parseOwnHolder, toBinary } from "../../conventions/own";
import { SETS } from "../shadow/operations";

/** The holder that a value names. A release may pass either. */
export const toOwnHolder = (own: OwnConvention, word: string): string =>
  own.type === "hash" ? word : (parseOwnHolder(own, word) ?? word);

/** Empty if the command only concerns other fields than the holder's. */
export function rewriteOwnCommand(own: OwnConvention, words: Words): readonly Words[] {
  const [name = "", key = "", ...rest] = words;
  if (own.type !== "hash") {
    const hasValue = SETS.includes(name) || name === "DELEX" || name === "DELIFEQ";
    return [hasValue ? [name, key, ...rest.map((word) => toOwnHolder(own, word))] : words];
  }
  if (own.holder === undefined || !name.startsWith("H")) return [words];
  const index = rest.indexOf(toBinary(own.holder));
  if (index < 0) return name === "HGETALL" ? [["GET", key]] : [];
  const value = rest[index + 1] ?? "";
  if (name === "HSETNX") return [["SETNX", key, value]];
  if (name === "HSET" || name === "HMSET") return [["SET", key, value, "KEEPTTL"]];
  return [[name === "HDEL" ? "DEL" : name === "HEXISTS" ? "EXISTS" : "GET", key]];
}
