// HSET removes the time to live that a field has of its own (Redis 7.4, Valkey 9), so edits restore it.
import { chunks } from "../../../core/collections/chunks";
import { plural, type Text, text } from "../../../core/text";
import type { Command } from "../allowed";
import { readTtls } from "../values/field-ttls";
import type { KeyReader } from "../values/key-reader";
import type { Value } from "./value";

/** The fields of one command. */
const MAX_FIELDS = 1_000;

/** undefined if the user may not read them */
export type FieldTtls = readonly (readonly [field: Buffer, ms: number])[] | undefined;

/** The fields that have a time to live. */
export async function readFieldTtls(reader: KeyReader, fields: readonly Buffer[]): Promise<FieldTtls> {
  const parts = await Promise.all(chunks(fields, MAX_FIELDS).map((part) => readTtls(reader, part)));
  const ttls = parts.every((part) => part !== undefined) ? parts.flat() : undefined;
  return ttls?.flatMap((ms, index) => (ms >= 0 && fields[index] ? [[fields[index], ms] as const] : []));
}

/** What a save does to the fields of a hash. */
interface FieldChanges {
  /** Each field that is overwritten or renamed, with its name afterwards. */
  readonly continued: readonly (readonly [before: Buffer, after: Buffer])[];
  /** The fields that are deleted while others are added. They may have been renamed and changed at once. */
  readonly replaced: readonly Buffer[];
}

/** A field counts as renamed if it is the only deleted one with its value, and only one new field has that value. */
export function compareFields(before: Value, after: Value): FieldChanges {
  if (before.type !== "hash" || after.type !== "hash") return { continued: [], replaced: [] };
  const toKey = (bytes: Buffer): string => bytes.toString("latin1");
  const stored = new Map(before.fields.map(([name, value]) => [toKey(name), value]));
  const names = new Set(after.fields.map(([name]) => toKey(name)));
  const overwritten = after.fields.filter(([name, value]) => stored.get(toKey(name))?.equals(value) === false);
  const deleted = before.fields.filter(([name]) => !names.has(toKey(name)));
  const added = after.fields.filter(([name]) => !stored.has(toKey(name)));
  const addedByValue = Map.groupBy(added, ([, value]) => toKey(value));
  const renamed = new Map<Buffer, Buffer>();
  for (const [value, [old, otherOld]] of Map.groupBy(deleted, ([, value]) => toKey(value))) {
    const [now, otherNew] = addedByValue.get(value) ?? [];
    if (old && now && !otherOld && !otherNew) renamed.set(old[0], now[0]);
  }
  return {
    continued: [...overwritten.map(([name]) => [name, name] as const), ...renamed],
    replaced: added.length > renamed.size ? deleted.flatMap(([name]) => (renamed.has(name) ? [] : [name])) : [],
  };
}

/** The times to live that a save must set again, by the new names of their fields. */
export async function readKeptTtls(reader: KeyReader, { continued }: FieldChanges): Promise<FieldTtls> {
  const names = new Map(continued);
  return (await readFieldTtls(reader, [...names.keys()]))?.map(([name, ms]) => [names.get(name) ?? name, ms]);
}

export async function warnOfDroppedTtls(reader: KeyReader, { replaced }: FieldChanges): Promise<readonly Text[]> {
  const ttls = await readFieldTtls(reader, replaced);
  return ttls?.length
    ? [text("A deleted field had its own time to live, but the new fields never expire by themselves.")]
    : [];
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
