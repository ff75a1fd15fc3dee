// What a line of an answer leaves out, and how it writes times.
import { isRecord } from "../core/collections/is-record";
import { MAX_ISO_TIME_MS } from "../core/values/decoded";
import { dataLine } from "./answer";

/** The members that hold the user's data, or in which null says something. They stay as they are. */
const KEPT: ReadonlySet<string> = new Set(["value", "values", "before", "after", "arguments", "lag", "ttlMs", "to"]);

/** The members whose numbers are milliseconds since 1970. */
const TIME = /^(time|at|since|knownSince|modified|deadline|\w+At)$/;

/** The members that hold further members of ours, and no data with names of its own. */
const NESTED: ReadonlySet<string> = new Set(["stream", "history", "past", "waiters", "activity"]);

const isEmpty = (name: string, value: unknown): boolean =>
  value === null ||
  value === undefined ||
  (value === "" && name !== "key") ||
  (Array.isArray(value) && value.length === 0) ||
  (name !== "key" &&
    isRecord(value) &&
    Object.getPrototypeOf(value) === Object.prototype &&
    !Object.keys(value).length);

/** Drops empty members, and writes times in ISO 8601, which `from`, `to` and `since` take back. */
function tidy(item: unknown, hasPeriod: boolean): unknown {
  if (Array.isArray(item)) return item.map((one) => tidy(one, hasPeriod));
  if (!isRecord(item)) return item;
  return Object.fromEntries(
    Object.entries(item).flatMap(([name, value]) => {
      const isTime = TIME.test(name) || (hasPeriod && (name === "from" || name === "to"));
      if (isTime && typeof value === "number" && Math.abs(value) <= MAX_ISO_TIME_MS)
        return [[name, new Date(value).toISOString()]];
      if (KEPT.has(name)) return [[name, value]];
      return isEmpty(name, value) ? [] : [[name, NESTED.has(name) ? tidy(value, hasPeriod) : value]];
    }),
  );
}

/** The line of an object whose members are ours. Stored data needs `dataLine`. */
export const resultLine = (label: string, item: unknown): string => dataLine(label, tidy(item, label === "event"));

/** Returns a function that leaves out what an earlier row has said, and names that row in `sameAs`. */
export function createSayOnce(): <Notes extends object>(row: string, notes: Notes) => object {
  const first = new Map<string, string>();
  return (row, notes) => {
    const kept: Record<string, unknown> = {};
    const sameAs: Record<string, string> = {};
    for (const [name, note] of Object.entries(notes)) {
      if (note === undefined) continue;
      const earlier = first.get(`${name} ${note}`);
      if (earlier === undefined) {
        first.set(`${name} ${note}`, row);
        kept[name] = note;
      } else sameAs[name] = earlier;
    }
    return { ...kept, sameAs };
  };
}
