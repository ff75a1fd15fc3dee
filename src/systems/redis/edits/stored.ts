import { plural, size, type Text, text, verbatim } from "../../../core/text";
import { gone } from "../../kit/keys/edited-key";
import { ifUnavailable, numberIn, textIn } from "../client/replies";
import type { KeyReader } from "../values/key-reader";
import { TYPES } from "../values/types";

/** What a key holds on the server. */
export interface Stored {
  readonly type: string;
  /** bytes of a string, or entries; undefined for the types of modules, and if the user may not ask */
  readonly length: number | undefined;
}

/** Undefined if the key does not exist. */
export async function readStored(reader: KeyReader): Promise<Stored | undefined> {
  const type = textIn(await reader.ask("TYPE"));
  if (type === "none") return undefined;
  const command = TYPES[type]?.length;
  return { type, length: command ? await reader.ask(command).then(numberIn, ifUnavailable) : undefined };
}

export function storedText({ type, length }: Stored): Text {
  if (length === undefined) return text("{0}, size unknown", verbatim(type));
  if (type === "string") return text("string, {0}", size(length));
  if (type === "stream")
    return plural(
      length,
      "stream with 1 entry and its consumer groups",
      "stream with {0} entries and its consumer groups",
    );
  if (type === "hash") return plural(length, "hash with 1 field", "hash with {0} fields");
  if (type === "list") return plural(length, "list with 1 element", "list with {0} elements");
  return plural(length, "{1} with 1 member", "{1} with {0} members", verbatim(type));
}

/** The time to live to restore after a write, in milliseconds; undefined if the key never expires. */
export async function remainingTtl(reader: KeyReader): Promise<number | undefined> {
  const ttl = numberIn(await reader.ask("PTTL"));
  // Before Redis 6.0.9, expiry does not abort a transaction, and the key would come back without a time to live.
  if (ttl === -2) throw gone(reader.key);
  return ttl < 0 ? undefined : Math.max(1, ttl);
}
