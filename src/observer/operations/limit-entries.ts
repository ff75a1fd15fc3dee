// `limit` for a value that is a list of items: a Redis collection, or the newest records of a topic.
import { hash } from "node:crypto";
import { isRecord } from "../../core/collections/is-record";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { exactJson } from "./exact-json";

export interface EntryPage {
  readonly value: unknown;
  /** The number of entries that the value had. */
  readonly total: number;
  /** Absent if the page ends with the value's last entry. */
  readonly cursor?: string;
}

interface EntryList {
  readonly entries: readonly unknown[];
  rebuild(entries: readonly unknown[]): unknown;
}

function listEntries(value: unknown, isTopic: boolean): EntryList | undefined {
  if (Array.isArray(value)) return { entries: value, rebuild: (entries) => entries };
  if (!isRecord(value)) return undefined;
  if (isTopic)
    return Array.isArray(value.records)
      ? { entries: value.records, rebuild: (records) => ({ ...value, records }) }
      : undefined;
  return { entries: Object.entries(value), rebuild: (entries) => Object.fromEntries(entries as [string, unknown][]) };
}

const digest = (entry: unknown): string => hash("sha256", exactJson([entry]), "hex").slice(0, 12);

/**
 * One page of an exported value. Undefined if it is no list. A cursor names the last entry of its page, and so stays
 * right while a writer adds others in front.
 */
export function limitEntries(
  value: unknown,
  isTopic: boolean,
  limit: number,
  cursor: string | undefined,
): EntryPage | undefined {
  const list = listEntries(value, isTopic);
  if (!list) return undefined;
  const { entries } = list;
  const start = cursor === undefined ? 0 : findStart(entries, cursor);
  const end = start + limit;
  return {
    value: list.rebuild(entries.slice(start, end)),
    total: entries.length,
    ...(end < entries.length && { cursor: `after ${end}-${digest(entries[end - 1])}` }),
  };
}

function findStart(entries: readonly unknown[], cursor: string): number {
  const [, index, last] = /^after (\d+)-(\w+)$/.exec(cursor) ?? [];
  const places = entries.flatMap((entry, at) => (digest(entry) === last ? at + 1 : []));
  const start = places.length === 1 ? places[0] : places.find((at) => at === Number(index));
  if (start !== undefined) return start;
  throw new Failure({
    code: "changed",
    what: text("The entry at which this page begins is no longer there."),
    fix: text("Read again from the start."),
  });
}
