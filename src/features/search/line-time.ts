import { MONTHS, readTime, type WrittenTime } from "../../core/input/time";
import { DAY_MS } from "../../core/time-units";
import type { Decoded } from "../../core/values/decoded";
import { timeIn } from "./compare-times";
import { writtenValue } from "./words";

/** The fields in which structured logs have their time, the most certain first. */
const TIME_FIELDS = ["@timestamp", "@t", "timestamp", "time", "ts", "timeMillis", "asctime", "datetime", "t", "at"];
/** The number of characters at the start of a line in which its stamp is looked for. */
const MAX_HEAD_LENGTH = 200;

/** What may precede a stamp: a level, Ruby's `I, `, or Redis's `1:M `. A time after other words belongs to the message. */
const LEAD =
  /^(?:\[?(?:TRACE|DEBUG|INFO|NOTICE|WARN(?:ING)?|ERROR|FATAL|CRITICAL) *\]?[\s:|-]*(?:\[\D[^\]]*\] )?|[DIWEF], |\d+:[MSCX] )?\[?/i;
const ZONE = String.raw`Z| ?(?:UTC|GMT)?[+-]\d\d:?\d\d\b|[+-]\d\d\b| (?:UTC|GMT)\b(?![+-])`;
const CLOCK = String.raw`(?<clock>\d\d?:\d\d:\d\d(?:\.\d{1,9}|,\d{3}\b)?(?: [AP]M\b)?(?:${ZONE})?)(?!\d)`;
const [YEAR, NAME, DAY] = [String.raw`(?<year>\d{4})`, "(?<month>[A-Z][a-z]{2})", String.raw`(?<day>\d\d?)`];

const STAMPS = [
  // ISO 8601, Log4j, Python, Go, and logfmt
  String.raw`(?:(?:\w+=[^\s"]* )*(?:time|timestamp|ts|t)="?)?${YEAR}[-/](?<month>\d\d)[-/]${DAY}[T ]${CLOCK}`,
  // Access logs, Tomcat and Redis
  String.raw`(?:\S+ \S+ \S+ \[(?=\d\d/))?${DAY}[-/ ]${NAME}[-/ ]${YEAR}[: ]${CLOCK}`,
  // java.util.logging
  `${NAME} ${DAY}, ${YEAR} ${CLOCK}`,
  // Apache's error log
  `[A-Z][a-z]{2} ${NAME} +${DAY} ${CLOCK} ${YEAR}`,
  // syslog
  `${NAME} +${DAY} ${CLOCK}`,
  // glog
  String.raw`[IWEF]${YEAR}?(?<month>\d\d)${DAY} ${CLOCK}`,
  // Spark and Hadoop
  String.raw`(?<shortYear>\d\d)/(?<month>\d\d)/${DAY} ${CLOCK}`,
].map((source) => new RegExp(`^${source}`));

/** The maximum age of a line with a date such as `26/03/04`. If it seems older, the date probably has another order. */
const MAX_SHORT_DATE_AGE_MS = 31 * DAY_MS;

/**
 * The time with which a log line is stamped; undefined if it has none, or no date.
 * @param modified The modification time of its file, which supplies a missing year.
 */
export function readLineTime(line: string, modified: number | undefined): WrittenTime | undefined {
  if (line.startsWith("{")) return readJsonTime(line);
  const head = line.slice(0, MAX_HEAD_LENGTH).replace(LEAD, "");
  const stamp = STAMPS.find((pattern) => pattern.test(head))?.exec(head)?.groups;
  if (!stamp) return undefined;
  const { year, shortYear, month = "", day, clock } = stamp;
  const readIn = (fullYear: string | number): WrittenTime | undefined => {
    const time = readTime(`${fullYear}-${MONTHS.indexOf(month.toLowerCase()) + 1 || month}-${day} ${clock}`);
    return time === "invalid" ? undefined : time;
  };
  if (year) return readIn(year);
  if (modified === undefined) return undefined;
  // The line's zone may be ahead of UTC.
  const latest = modified + DAY_MS;
  const lastYear = new Date(latest).getUTCFullYear();
  const earliest = shortYear ? modified - MAX_SHORT_DATE_AGE_MS : 0;
  return (shortYear ? [`20${shortYear}`] : [lastYear, lastYear - 1])
    .map(readIn)
    .find((time) => time && time.wallClock >= earliest && time.wallClock <= latest);
}

/** Like `readLineTime`, for a file that was read as a table. */
export function readRowTime(row: Decoded, modified: number | undefined): WrittenTime | undefined {
  if (!(row instanceof Map)) return undefined;
  const [first] = row.values();
  const stamped = row.size === 1 && typeof first === "string" ? readLineTime(first, modified) : undefined;
  return stamped ?? readFieldTime((name) => writtenValue(row.get(name) ?? null, MAX_HEAD_LENGTH));
}

function readJsonTime(line: string): WrittenTime | undefined {
  try {
    const fields: Readonly<Record<string, unknown>> = JSON.parse(line);
    return readFieldTime((name) => (typeof fields[name] === "object" ? "" : String(fields[name])));
  } catch {
    return undefined;
  }
}

const readFieldTime = (read: (name: string) => string): WrittenTime | undefined =>
  TIME_FIELDS.map((name) => timeIn(read(name))).find((time) => time && time.precisionMs < DAY_MS);
