// Follows a field's path into a column, as `PathWalk` in features/search/fields.ts does for a decoded value.

import type { SparkExpression } from "../../core/contract/spark";
import type { Cell, CellType } from "./cell-types";
import { type CellTest, compareCell, compareDigits, compareText } from "./compare-cell";
import { call, cast, FALSE, isNotNull, isNull, itemOf, matches, member, or } from "./expressions";
import { findText, searchWords } from "./find-text";
import { readJsonMember } from "./layout";
import { trim } from "./text-values";
import { any, anyItem, choose, IN_DOUBT, NEVER, possibly, toVerdict, type Verdict, where } from "./verdict";

export interface PathTest extends CellTest {
  /** True if the spaces around a cell of delimited text do not count. */
  readonly trims?: boolean;
}

const JSON_TYPE: CellType = { kind: "json" };
/** A text in which a path may continue, since it resembles JSON. */
const NESTED_JSON = String.raw`^[\s\p{Z}]*[\[{]`;

/** The names that the first steps may stand for, with the steps after each. A name may have dots itself. */
const listSteps = (path: readonly string[]) =>
  path.map((_, last) => ({ name: path.slice(0, last + 1).join("."), rest: path.slice(last + 1) }));

const isIndex = (step = ""): boolean => /^\d{1,9}$/.test(step);
const readJsonList = (value: SparkExpression) => call("try_variant_get", value, "$", "array<variant>");

/** Whether any value at a path passes a test. */
export function testPath(cell: Cell, path: readonly string[], test: PathTest): Verdict {
  const { value, type } = cell;
  const [step] = path;
  if (step === undefined) return testValue(cell, test, true);
  const enter = (inner: SparkExpression, innerType: CellType, rest: readonly string[]) =>
    testPath({ value: inner, type: innerType }, rest, test);
  switch (type.kind) {
    case "struct":
      return where(
        isNotNull(value),
        any(
          ...listSteps(path).map(({ name, rest }) => {
            const field = type.fields.get(name);
            return field ? enter(member(value, name), field, rest) : NEVER;
          }),
        ),
      );
    case "map":
      if (type.key.kind !== "text") return possibly(isNotNull(value));
      return any(
        ...listSteps(path).map(({ name, rest }) =>
          where(call("map_contains_key", value, name), enter(member(value, name), type.value, rest)),
        ),
      );
    case "list": {
      if (step === "length" || mayHoldPairs(type.item)) return possibly(isNotNull(value));
      const inItems = anyItem(value, enter(itemOf(value), type.item, path));
      if (!isIndex(step)) return inItems;
      return choose(
        [
          [
            call(">", call("size", value), Number(step)),
            enter(call("get", value, Number(step)), type.item, path.slice(1)),
          ],
        ],
        inItems,
      );
    }
    case "json":
      return testJsonPath(value, path, test);
    case "text":
      return possibly(matches(value, NESTED_JSON));
    default:
      return type.kind === "bytes" || type.kind === "other" ? possibly(isNotNull(value)) : NEVER;
  }
}

/** Whether the items of a list may stand for the fields of an object, by their `key` and `value`. */
const mayHoldPairs = (item: CellType): boolean =>
  item.kind === "map" || (item.kind === "struct" && item.fields.has("key") && item.fields.has("value"));

function testJsonPath(value: SparkExpression, path: readonly string[], test: PathTest): Verdict {
  const inObject = (object: SparkExpression) =>
    any(
      ...listSteps(path).map(({ name, rest }) =>
        testPath({ value: readJsonMember(object, name), type: JSON_TYPE }, rest, test),
      ),
    );
  const list = readJsonList(value);
  const item = itemOf(list);
  // Text that resembles JSON, a list in a list, and pairs of `key` and `value` are left to our own code.
  const isOdd = (one: SparkExpression, pattern: string) => possibly(matches(call("to_json", one), pattern));
  const inItems = anyItem(
    list,
    any(inObject(item), isOdd(item, String.raw`^(\[|"(\s|\\[nt])*[\[{]|\{.*"key":.*"value":)`)),
  );
  const inList = isIndex(path[0]) || path[0] === "length" ? possibly(isNotNull(list)) : inItems;
  return any(inObject(value), inList, isOdd(value, String.raw`^("(\s|\\[nt])*[\[{]|\{"[$@])`));
}

/** @param hasItems True if a list also stands for its items. The items of those do not count. */
function testValue(cell: Cell, pathTest: PathTest, hasItems: boolean): Verdict {
  const { type } = cell;
  const { test, outline, trims } = pathTest;
  const { comparison, passesList } = outline;
  const value = trims && type.kind === "text" ? trim(cell.value) : cell.value;
  const onNull = where(
    type.kind === "json" ? call("==", call("to_json", value), "null") : isNull(value),
    toVerdict(test(null)),
  );
  if (comparison?.kind === "contains")
    return any(
      onNull,
      ...comparison.texts.map((words) => findText({ value, type }, searchWords(words, comparison.matchCase))),
    );
  const testList = (list: SparkExpression, item: CellType) =>
    any(
      where(isNotNull(list), passesList === undefined ? IN_DOUBT : toVerdict(passesList)),
      hasItems ? anyItem(list, testValue({ value: itemOf(list), type: item }, pathTest, false)) : NEVER,
    );
  if (type.kind === "list") return any(onNull, testList(value, type.item));
  const onObject = comparison?.kind === "type" ? toVerdict(test(new Map([["name", "value"]]))) : IN_DOUBT;
  if (type.kind === "struct" || type.kind === "map") {
    // Extended JSON, such as `{ "$oid": … }`, stands for its content.
    const isWrapper = type.kind === "struct" && [...type.fields.keys()].some((name) => /^[$@]/.test(name));
    return any(onNull, where(isNotNull(value), isWrapper ? IN_DOUBT : onObject));
  }
  if (type.kind !== "json") return any(onNull, compareCell({ value, type }, pathTest));
  const json = call("to_json", value);
  const constants = [null, true, false].map(
    (constant) => [call("==", json, `${constant}`), toVerdict(test(constant))] as const,
  );
  const cases = [
    [call("startswith", json, '"'), compareText(cast(value, "string"), pathTest)],
    [matches(json, String.raw`^-?\d`), compareDigits(json, pathTest)],
    ...constants,
    [matches(json, String.raw`^(\{"[$@]|\["java)`), IN_DOUBT],
    [call("startswith", json, "["), testList(readJsonList(value), JSON_TYPE)],
  ] as const;
  return where(isNotNull(value), choose(cases, onObject));
}

/** The one value at a path, as a count reads it. */
export interface PathValue extends Cell {
  /** Holds where our own code would find another value, as in a list on the way. */
  readonly isOdd: SparkExpression;
}

/** Undefined if the path leads through a list, or to no field of the type. */
export function readPath({ value, type }: Cell, path: readonly string[], isOdd = FALSE): PathValue | undefined {
  const [step] = path;
  if (step === undefined) return { value, type, isOdd };
  const [, ...rest] = path;
  const dotted = listSteps(path)
    .slice(1)
    .map(({ name }) => name);
  if (type.kind === "struct") {
    const found = listSteps(path).find(({ name }) => type.fields.has(name));
    const field = found && type.fields.get(found.name);
    return field && readPath({ value: member(value, found.name), type: field }, found.rest, isOdd);
  }
  if (type.kind === "map" && type.key.kind === "text") {
    const hasDotted = dotted.map((name) => call("map_contains_key", value, name));
    return readPath({ value: member(value, step), type: type.value }, rest, or(isOdd, ...hasDotted));
  }
  if (
    type.kind === "list" &&
    isIndex(step) &&
    (rest.length === 0 || type.item.kind === "struct") &&
    type.item.kind !== "list"
  )
    return readPath({ value: call("get", value, Number(step)), type: type.item }, rest, isOdd);
  if (type.kind !== "json") return undefined;
  const hasDotted = dotted.map((name) => isNotNull(readJsonMember(value, name)));
  const isNoObject = matches(call("to_json", value), String.raw`^(\[[^\]]|"(\s|\\[nt])*[\[{])`);
  return readPath({ value: readJsonMember(value, step), type }, rest, or(isOdd, isNoObject, ...hasDotted));
}
