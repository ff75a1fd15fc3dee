// HSET removes the time to live that a field has of its own (Redis 7.4, Valkey 9), so edits restore it.
import { isFailure } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import type { Command } from "../allowed";
import { ifRefused } from "../client/refusals";
import { bytesListIn, numberIn, serverMessage } from "../client/replies";
import type { KeyReader } from "../documents/key-reader";

/** undefined if the user may not read them */
type FieldTtls = readonly (readonly [field: Buffer, ms: number])[] | undefined;

/** The fields that have a time to live. */
export async function readFieldTtls(reader: KeyReader, fields: readonly Buffer[]): Promise<FieldTtls> {
  if (fields.length === 0) return [];
  try {
    const ttls = bytesListIn(await reader.ask("HPTTL", "FIELDS", `${fields.length}`, ...fields)).map(numberIn);
    return fields.flatMap((name, index) => ((ttls[index] ?? -1) >= 0 ? [[name, ttls[index] ?? 0] as const] : []));
  } catch (error) {
    // A server that does not know the command has no field TTLs. After any other refusal, it may have some.
    return isFailure(error) && /unknown command/i.test(serverMessage(error)) ? [] : ifRefused(error);
  }
}

export const restoreFieldTtls = (key: Buffer, ttls: FieldTtls = []): readonly Command[] =>
  ttls.map(([name, ms]) => ["HPEXPIRE", key, `${Math.max(1, ms)}`, "FIELDS", "1", name]);

export function fieldTtlEffects(ttls: FieldTtls): readonly Text[] {
  if (!ttls)
    return [
      text(
        "Fields that are set lose their own time to live, if they have one: your user is not authorized to read it ({0}).",
        "HPTTL",
      ),
    ];
  return ttls.length ? [text("Fields that keep their own time to live: {0}.", count(ttls.length))] : [];
}
