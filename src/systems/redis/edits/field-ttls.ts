// HSET removes the time to live that a field has of its own (Redis 7.4, Valkey 9), so edits restore it.
import { plural, type Text, text } from "../../../core/text";
import type { Command } from "../allowed";
import { readTtls } from "../values/field-ttls";
import type { KeyReader } from "../values/key-reader";

/** undefined if the user may not read them */
type FieldTtls = readonly (readonly [field: Buffer, ms: number])[] | undefined;

/** The fields that have a time to live. */
export async function readFieldTtls(reader: KeyReader, fields: readonly Buffer[]): Promise<FieldTtls> {
  const ttls = await readTtls(reader, fields);
  return ttls?.flatMap((ms, index) => (ms >= 0 && fields[index] ? [[fields[index], ms] as const] : []));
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
  return ttls.length
    ? [plural(ttls.length, "1 field keeps its own time to live.", "{0} fields keep their own time to live.")]
    : [];
}
