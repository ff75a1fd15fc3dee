import { getOrCreate } from "../../../../core/collections/group-by";
import type { ItemName } from "../../../../core/contract/changes";
import { isBookkeepingName } from "../../../../core/frameworks/bookkeeping";
import { text, verbatim } from "../../../../core/text";
import { type Change, cacheByTopic, type MarkedItem } from "../../change";
import type { Finding } from "../../finding";
import { findStablePart, formatName, isKey, toPattern } from "../../names";
import { findPlaceholder, type Placeholder } from "../../placeholders";
import { buildFinding, hasAny, MIN_SIBLINGS, nameItems } from "../evidence";
import type { Symptom } from "./siblings";

/** The names that begin alike, up to their placeholder. */
interface Suspects {
  readonly placeholder: Placeholder;
  readonly name: ItemName;
  readonly changes: Change[];
}

/** Ruby, PHP and Go print a missing value as nothing, which leaves an empty level. It needs evidence, as braces do. */
export function findInName(name: ItemName): Placeholder | undefined {
  const { path, delimiter = "" } = name;
  const found = findPlaceholder(path);
  if (found || !isKey(name)) return found;
  const at = (path + delimiter).indexOf(delimiter + delimiter);
  return at > 0 && !/\d/.test(path.slice(at)) ? { kind: "braces", token: "", at: at + delimiter.length } : undefined;
}

/** Equal for names that have any identifiers at the same levels. */
const toOutline = (name: ItemName): string =>
  toPattern(name)
    .split(name.delimiter ?? "\n")
    .map((level) => (level.includes("*") ? "*" : level))
    .join("\n");

const toFilledOutline = ({ name, placeholder: { at, token } }: Suspects): string =>
  toOutline({ ...name, path: `${name.path.slice(0, at)}0${name.path.slice(at + token.length)}` });

const toStart = (name: ItemName, { at, token }: Placeholder): string =>
  toPattern({ ...name, path: name.path.slice(0, at) }) +
  token.replace(/(?<=^b').*(?=')|(?<=^Optional\[).*(?=\])|(?<=@|0x)[\da-f]+|(?<==).*(?=\))/i, "*");

/** Finds `undefined` and its kind in the names of keys, paths, topics, queues and tables. Yields often. */
export function* findMissingNames(
  changes: readonly Change[],
  marked: Iterable<MarkedItem>,
): Generator<void, readonly Finding[]> {
  const groups = new Map<string, Suspects>();
  let steps = 0;
  const findGroup = cacheByTopic(({ name, kind }) => {
    const placeholder = kind !== "deleted" && findInName(name);
    if (!placeholder || !(isCertain(placeholder) || mayBeMistake(name, placeholder))) return undefined;
    return getOrCreate(groups, toStart(name, placeholder), () => ({ placeholder, name, changes: [] }));
  });
  for (const change of changes) {
    if (++steps % 500 === 0) yield;
    findGroup(change)?.changes.push(change);
  }
  /** The number of names with an identifier in the place of a placeholder, by outline. */
  const filled = new Map<string, number>();
  for (const group of groups.values()) {
    if (++steps % 500 === 0) yield;
    if (!isCertain(group.placeholder)) filled.set(toFilledOutline(group), 0);
  }
  for (const items of filled.size ? [marked, changes] : [])
    for (const item of items) {
      if (++steps % 500 === 0) yield;
      if ("kind" in item && item.kind !== "added") continue;
      const placeholder = findInName(item.name);
      // What may be meant, and was there before, is a habit.
      if (placeholder && !isCertain(placeholder) && items === marked) groups.delete(toStart(item.name, placeholder));
      const outline = toOutline(item.name);
      const known = filled.get(outline);
      if (known !== undefined && !placeholder) filled.set(outline, known + 1);
    }
  const findings: Finding[] = [];
  for (const [subject, group] of groups) {
    if (++steps % 500 === 0) yield;
    const {
      placeholder: { kind, token, at },
      name,
      changes: own,
    } = group;
    const hasSiblings = (filled.get(toFilledOutline(group)) ?? 0) >= MIN_SIBLINGS;
    const isVariable = /(?:[{_.']id|Id|ID)['\]]*\}$/.test(token);
    // One of several arguments may be optional, as in `search:shoes:None:2`.
    const isArgument =
      kind === "null" &&
      isKey(name) &&
      name.path.split(name.delimiter ?? "").filter(Boolean).length > 3 &&
      /\d/.test(name.path.slice(at));
    if (!hasAny(own) || (!hasSiblings && (isArgument || (kind === "braces" && !isVariable)))) continue;
    const items = name.member === undefined ? nameItems(own) : verbatim(formatName(name.path));
    const sentence = token
      ? text("The name of {0} contains {1}.", items, formatName(token))
      : text("The name of {0} is empty where its siblings have an identifier.", items);
    const searchText = findStablePart({ ...name, path: name.path.slice(0, at) || name.path });
    const symptom: Symptom = { kind: "name", paths: [], odd: kind };
    findings.push({ ...buildFinding("missing-value", sentence, own, searchText, subject), symptom });
  }
  return findings;
}

const isCertain = ({ kind }: Placeholder): boolean => kind !== "null" && kind !== "braces";

/** The key of a cache may list the arguments of a call, of which some are optional, or name a route: `/users/{id}`. */
function mayBeMistake(name: ItemName, { kind, at }: Placeholder): boolean {
  if (isBookkeepingName(name)) return false;
  if (!isKey(name)) return true;
  return !/[=(,"?]/.test(name.path) && !(kind === "braces" && name.path[at - 1] === "/");
}
