// Writes saved keys whose names are free. It is an import that replaces nothing, and keeps the original expiries.
import { chunks } from "../../../../core/collections/chunks";
import type { EditOutcome, EditStep } from "../../../../core/contract/edit";
import type { ImportInput } from "../../../../core/contract/transfer";
import type { Text } from "../../../../core/text";
import { changedByMany } from "../../../kit/keys/edited-key";
import type { RedisEditContext } from "../../keys/edit-context";
import type { KeyTarget } from "../../keys/target";
import type { RoomForecast } from "../../transfer/eviction";
import { findExisting } from "../../transfer/existing-keys";
import { readKeyLines } from "../../transfer/read-key-lines";
import { runWrites } from "../../transfer/run-writes";
import { isTimeSeries, warnOfTimeSeries } from "../../transfer/target-features";
import { type LinesToWrite, writeLines } from "../../transfer/write-lines";
import { fromLatin1 } from "../../values/entries";
import { withRoomForecast } from "./evictions";
import type { LeftAlone } from "./left-alone";
import { ReturnWarnings } from "./return-warnings";

/** A key of an edit's export. */
export interface ListedKey extends KeyTarget {
  /** Its position in the export. */
  readonly index: number;
  readonly expiresAt: number | undefined;
  readonly type: string;
  /** The beginning of its first element, if it is a list or a sorted set. */
  readonly sample: string | undefined;
  readonly isTimeSeries: boolean;
  bytes: number;
}

const MAX_BATCH_KEYS = 1_000;
const MAX_SAMPLE_BYTES = 2_000;

export async function listSavedKeys(
  { signal }: RedisEditContext,
  items: ImportInput,
  toTarget: (db: number, key: Buffer) => KeyTarget,
): Promise<readonly ListedKey[]> {
  const exportedAt = items.summary?.exportedAt ?? 0;
  const keys: ListedKey[] = [];
  let index = 0;
  for await (const lines of readKeyLines(items, signal))
    for (const line of lines) {
      const { db = 0, key, type, ttlMs } = line;
      if (line.isFirst) {
        const sample = type === "list" || type === "zset" ? line.items[Number(type === "zset")] : undefined;
        keys.push({
          ...toTarget(db, fromLatin1(key)),
          index: index++,
          expiresAt: ttlMs === undefined ? undefined : exportedAt + ttlMs,
          type,
          // A slice would keep the whole line in memory.
          sample: sample && fromLatin1(sample).toString("latin1", 0, MAX_SAMPLE_BYTES),
          isTimeSeries: isTimeSeries(line),
          bytes: 0,
        });
      }
      const last = keys.at(-1);
      if (line.discard) keys.pop();
      else if (last) last.bytes += line.bytes.length;
    }
  return keys;
}

export const hasExpired = ({ expiresAt }: { readonly expiresAt?: number | null }): boolean =>
  typeof expiresAt === "number" && expiresAt <= Date.now();

/** The keys that can be put back now. The others go to `left`. */
export async function selectFree(
  context: RedisEditContext,
  keys: readonly ListedKey[],
  left: LeftAlone,
): Promise<readonly ListedKey[]> {
  const free: ListedKey[] = [];
  for (const [db, own] of Map.groupBy(keys, (key) => key.db))
    for (const part of chunks(own, MAX_BATCH_KEYS)) {
      const names = part.map(({ key }) => key.toString("latin1"));
      const existing = await findExisting(context, db, names);
      // A key that the user may not access is tried, so that the report has the server's reason.
      for (const [at, key] of part.entries())
        if (existing[at] === true) left.add("exists", key.key);
        else if (hasExpired(key)) left.add("expired", key.key);
        else free.push(key);
    }
  return free;
}

/** @param others further warnings of the plan */
export function foreseeReturn(
  context: RedisEditContext,
  keys: readonly ListedKey[],
  others: readonly Text[] = [],
): Promise<RoomForecast> {
  const warnings = new ReturnWarnings();
  let [bytes, series] = [0, 0];
  for (const key of keys) {
    warnings.add(key.key.toString("latin1"), key.type, key.sample);
    bytes += key.bytes;
    series += Number(key.isTimeSeries);
  }
  return withRoomForecast(context, { keys: keys.length, bytes }, [
    ...warnings.describe(),
    ...warnOfTimeSeries(series),
    ...others,
  ]);
}

export interface PutBack extends Omit<EditOutcome, "done"> {
  /** The keys whose writes the server has confirmed. */
  readonly written: readonly ListedKey[];
}

/** A key that exists by now is skipped, and the warnings say so. */
export async function putBack(
  context: RedisEditContext,
  items: ImportInput,
  keys: readonly ListedKey[],
  progress: (step: EditStep) => void,
): Promise<PutBack> {
  const byIndex = new Map(keys.map((key) => [key.index, key]));
  const written: ListedKey[] = [];
  const source: LinesToWrite = {
    input: items,
    findDatabase: ({ db = 0 }) => db,
    actions: { at: (index) => (byIndex.has(index) ? "add" : undefined) },
    adapt: (write, index) => ({ ...write, onWritten: () => written.push(byIndex.get(index) as ListedKey) }),
  };
  const outcome = await runWrites(
    context,
    {
      total: keys.length,
      changed: changedByMany(context, keys),
      feed: (writer, flush) => writeLines(context, source, writer, flush, items.summary?.exportedAt),
    },
    progress,
  );
  return { ...outcome, written };
}
