// A baseline as nested objects of strings: the content of its file, and the form in which an earlier run is stored.
import { isRecord } from "../../../core/collections/is-record";
import { findNearestName } from "../../../core/names/nearest-name";
import { joinSentences, type Text, text } from "../../../core/text";
import {
  formatCount,
  formatField,
  formatTtl,
  formatTypes,
  parseCount,
  parseField,
  parseTtl,
  parseTypes,
} from "./notation";
import { type Baseline, COUNT_NAMES, type CountName, type Range, type Shape, VALUE_TYPES } from "./shape";

export const VERSION = 1;

/** The names that a file and a pattern can have, in the order in which they are written. */
export const FILE_KEYS = ["version", "ignore", "changes"] as const;
export const SHAPE_KEYS = ["optional", "type", ...COUNT_NAMES, "ttl", "consumed", "fields"] as const;

export interface Plain {
  readonly [name: string]: Plain | readonly string[] | string | undefined;
}

const mapValues = <V>(map: ReadonlyMap<string, V>, format: (value: V) => Plain | string): Plain =>
  Object.fromEntries([...map].map(([name, value]) => [name, format(value)]));

export const toPlain = ({ shapes, ignore }: Baseline): Plain => ({
  version: `${VERSION}`,
  ignore: ignore.length ? ignore : undefined,
  changes: mapValues(shapes, toPlainShape),
});

const toPlainShape = ({ isOptional, counts, consumed, types, ttl, fields }: Shape): Plain => ({
  optional: isOptional ? "true" : undefined,
  type: types && formatTypes(types),
  ...mapValues(counts, formatCount),
  ttl: ttl && formatTtl(ttl),
  consumed: consumed.size ? mapValues(consumed, formatCount) : undefined,
  fields: fields && mapValues(fields, formatField),
});

/** The names that lead to a value. */
export type Path = readonly (string | number)[];

/** @param isName true: the last name of the path is wrong, and not its value */
export type ReportProblem = (path: Path, why: Text, isName?: boolean) => void;

const COUNT = text("A count looks like {0}. A range begins with its lower bound.", "3, 10..20, 1.., any");
const TTL = text("A time to live looks like {0}.", "30s, 10m..2h, 7d | none");
const TYPE = text("A type looks like {0}.", "hash, string | list");
const FIELD = text(
  "A field looks like {0}. Its types are: {1}.",
  "text, number | null, text (optional), text (in some), text (in 3)",
  VALUE_TYPES.join(", "),
);

/** Reads what is valid, and reports all the rest. */
export function readPlain(content: unknown, report: ReportProblem): Baseline {
  const reader = new PlainReader(report);
  // This comes first, since it explains all other problems of a file that is no baseline.
  if (!isRecord(content) || content.version === undefined)
    report([], text("A baseline begins with “{0}”.", `version: ${VERSION}`));
  const file = new Map(reader.listEntries(content, [], FILE_KEYS));
  const [version, ignore] = [file.get("version"), file.get("ignore") || []];
  if (version !== undefined && version !== `${VERSION}`)
    report(["version"], text("Only version {0} is known. A later one needs a newer Cluster Observer.", VERSION));
  if (!Array.isArray(ignore)) report(["ignore"], text("This must be a list of patterns."));
  const readPattern = (written: string) => written || undefined;
  return {
    ignore: (Array.isArray(ignore) ? ignore : []).flatMap(
      (item, at) => reader.read(item, ["ignore", at], readPattern, text("This must be a pattern.")) ?? [],
    ),
    shapes: reader.readMap(file.get("changes"), ["changes"], (value, path) => reader.readShape(value, path)),
  };
}

class PlainReader {
  constructor(private readonly report: ReportProblem) {}

  readShape(content: unknown, path: Path): Shape {
    if (!`${path.at(-1)}`.includes("/"))
      this.report(path, text("A pattern begins with its system, as in {0}.", "redis/2/cart:*"), true);
    const own = new Map(this.listEntries(content, path, SHAPE_KEYS));
    const read = <T>(name: string, parse: (written: string) => T | undefined, why: Text) =>
      own.has(name) ? this.read(own.get(name), [...path, name], parse, why) : undefined;
    const readAll = <T>(name: string, parse: (written: string) => T | undefined, why: Text) =>
      this.readMap(own.get(name), [...path, name], (value, inner) => this.read(value, inner, parse, why));
    const counts = new Map<CountName, Range>();
    for (const name of COUNT_NAMES) {
      const range = read(name, parseCount, COUNT);
      if (range) counts.set(name, range);
    }
    return {
      isOptional: read("optional", parseBoolean, text("This must be true or false.")),
      counts,
      consumed: readAll("consumed", parseCount, COUNT),
      types: read("type", parseTypes, TYPE),
      ttl: read("ttl", parseTtl, TTL),
      fields: own.get("fields") ? readAll("fields", parseField, FIELD) : undefined,
    };
  }

  read<T>(content: unknown, path: Path, parse: (written: string) => T | undefined, why: Text): T | undefined {
    const value = typeof content === "string" ? parse(content.trim()) : undefined;
    if (value === undefined) this.report(path, why);
    return value;
  }

  readMap<T>(content: unknown, path: Path, read: (value: unknown, path: Path) => T | undefined): Map<string, T> {
    const map = new Map<string, T>();
    for (const [name, inner] of this.listEntries(content, path)) {
      const value = read(inner, [...path, name]);
      if (value !== undefined) map.set(name, value);
    }
    return map;
  }

  /** A name without anything after it is an empty mapping. */
  listEntries(content: unknown, path: Path, known?: readonly string[]): readonly (readonly [string, unknown])[] {
    if (!isRecord(content)) {
      if (content) this.report(path, text("This must have names with values, each on a line such as “name: value”."));
      return [];
    }
    const entries = Object.entries(content).filter(([, value]) => value !== undefined);
    for (const [name] of entries)
      if (known && !known.includes(name)) this.report([...path, name], suggestName(name, known), true);
    return entries;
  }
}

/** Says that a name is none of the known ones, and which of them was probably meant. */
export function suggestName(name: string, known: readonly string[]): Text {
  const nearest = findNearestName(name, known);
  const fix = nearest ? text("Did you mean “{0}”?", nearest) : text("Use one of these: {0}.", known.join(", "));
  return joinSentences(text("“{0}” is unknown here.", name), fix);
}

const parseBoolean = (written: string): boolean | undefined =>
  /^(?:true|false)$/i.test(written) ? written.toLowerCase() === "true" : undefined;
