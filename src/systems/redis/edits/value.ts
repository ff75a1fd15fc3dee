import { encodeUtf8, utf8 } from "../../../core/bytes";
import { Failure } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import type { WritableType } from "../values/types";

/** The value of a key to be written. Names and members are unique. */
export type Value =
  | { readonly type: "string"; readonly bytes: Buffer }
  | { readonly type: "hash"; readonly fields: readonly (readonly [name: Buffer, value: Buffer])[] }
  | { readonly type: "list"; readonly items: readonly Buffer[] }
  | { readonly type: "set"; readonly items: readonly Buffer[] }
  | { readonly type: "zset"; readonly members: readonly (readonly [member: Buffer, score: number])[] }
  | { readonly type: "ReJSON-RL"; readonly json: string };

/**
 * Reads the value in a document: the bytes of a string, or JSON as written by `readKey`. Rejects "invalid" if it is
 * wrong, or if something would be lost.
 */
export function parseValue(type: WritableType, content: Uint8Array): Value {
  if (type === "string") return { type, bytes: Buffer.from(content) };
  const json = jsonIn(content);
  const parsed = parsedJson(json);
  switch (type) {
    case "ReJSON-RL":
      return { type, json };
    case "hash":
      return { type, fields: distinct(fieldsIn(json, parsed), ([name]) => name) };
    case "list":
      return { type, items: full(listIn(parsed).map(memberIn)) };
    case "set":
      return { type, items: distinct(listIn(parsed).map(memberIn), (member) => member) };
    case "zset": {
      const members = distinct(listIn(parsed).map(scoredIn), ([member]) => member);
      assertExactScores(json);
      return { type, members };
    }
  }
}

/** Reads the fields of a stream entry, which are written like those of a hash. */
export function parseFields(content: Uint8Array): readonly (readonly [name: Buffer, value: Buffer])[] {
  const json = jsonIn(content);
  const fields = fieldsIn(json, parsedJson(json));
  if (fields.length === 0) throw wrong(text("has no field"));
  return fields;
}

function jsonIn(content: Uint8Array): string {
  const json = utf8(content)?.replace(/^\ufeff/, "");
  if (json === undefined) throw wrong(text("is not UTF-8"));
  return json;
}

export const wrong = (why: Text): Failure =>
  new Failure({
    code: "invalid",
    what: text("This is not a value that can be written to Redis."),
    why: text("It {0}.", why),
    fix: text("Write text in quotes, and binary data as {0}.", '{ "base64": "AP8=" }'),
  });

function parsedJson(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch (error) {
    const where = error instanceof Error ? /at position (\d+)/.exec(error.message)?.[1] : undefined;
    if (where === undefined) throw wrong(text("is not JSON"));
    const before = json.slice(0, Number(where)).split("\n");
    throw wrong(
      text("is not JSON: see line {0}, column {1}", `${before.length}`, `${(before.at(-1)?.length ?? 0) + 1}`),
    );
  }
}

function fieldsIn(json: string, parsed: unknown): readonly (readonly [Buffer, Buffer])[] {
  if (Array.isArray(parsed)) {
    return parsed.map((item, index) => {
      if (!hasOnly(item, "field", "value"))
        throw wrong(text("has an entry that is not {0}", '{ "field": …, "value": … }'));
      return [memberIn(item.field, index), memberIn(item.value, index)] as const;
    });
  }
  if (!isObject(parsed)) throw wrong(text("must be an object with the fields of the hash"));
  const twice = repeatedName(json);
  if (twice !== undefined) throw wrong(text("contains the field {0} twice", twice));
  // `Object.entries` would move names that are integers to the front.
  return [...listNames(json)].map((name, index) => [memberIn(name, index), memberIn(parsed[name], index)] as const);
}

function listIn(parsed: unknown): readonly unknown[] {
  if (Array.isArray(parsed)) return parsed;
  throw wrong(text("must be a JSON array"));
}

function scoredIn(item: unknown, index: number): readonly [Buffer, number] {
  if (!hasOnly(item, "member", "score"))
    throw wrong(text("has an entry that is not {0}", '{ "member": …, "score": … }'));
  const { score } = item;
  if (typeof score === "number" && Number.isFinite(score)) return [memberIn(item.member, index), score];
  if (score === "inf" || score === "-inf")
    return [memberIn(item.member, index), score === "inf" ? Infinity : -Infinity];
  throw wrong(text("has a score that is not a number"));
}

/** Reads a text in quotes or `{"base64": "…"}`. Numbers are refused, since they could be written in several ways. */
function memberIn(item: unknown, index: number): Buffer {
  if (typeof item === "string") {
    if (item.isWellFormed()) return Buffer.from(encodeUtf8(item));
    throw wrong(text("has a string with an incomplete character (a lone surrogate)"));
  }
  if (hasOnly(item, "base64") && typeof item.base64 === "string") {
    const bytes = Buffer.from(item.base64, "base64");
    if (bytes.toString("base64") === item.base64) return bytes;
  }
  if (isObject(item) && "clipped" in item) throw wrong(text("contains a truncated member"));
  if (typeof item === "number")
    throw wrong(text("has a number in entry {0}. Redis stores text, so put it in quotes", count(index + 1)));
  throw wrong(text("has a member that is neither a quoted string nor bytes: see entry {0}", count(index + 1)));
}

const isObject = (item: unknown): item is Readonly<Record<string, unknown>> =>
  typeof item === "object" && item !== null && !Array.isArray(item);

function hasOnly<K extends string>(item: unknown, ...names: readonly K[]): item is Readonly<Record<K, unknown>> {
  return (
    isObject(item) && Object.keys(item).length === names.length && names.every((name) => Object.hasOwn(item, name))
  );
}

function full<T>(items: readonly T[]): readonly T[] {
  if (items.length) return items;
  throw wrong(text("is empty: Redis does not store keys without members. To remove the key, delete it"));
}

function distinct<T>(items: readonly T[], getName: (item: T) => Buffer): readonly T[] {
  const known = new Set<string>();
  for (const item of full(items)) {
    const name = getName(item);
    const key = name.toString("latin1");
    if (known.has(key)) throw wrong(text("contains a member twice: see entry {0}", count(known.size + 1)));
    known.add(key);
  }
  return items;
}

/** Strings, brackets and colons of JSON; everything else does not matter here. */
const TOKENS = /"(?:[^"\\]|\\.)*"|[{}[\]:]/gs;

/**
 * A name that occurs twice in the outermost object of valid JSON, where `JSON.parse` would silently keep the last one.
 */
export function repeatedName(json: string): string | undefined {
  const names = new Set<string>();
  for (const name of listNames(json)) {
    if (names.has(name)) return name;
    names.add(name);
  }
  return undefined;
}

/** The names in the outermost object of valid JSON, in the order of the text. */
function* listNames(json: string): Generator<string> {
  let depth = 0;
  let latest = "";
  for (const [token] of json.matchAll(TOKENS)) {
    if (token === "{" || token === "[") depth++;
    else if (token === "}" || token === "]") depth--;
    else if (token !== ":") latest = token;
    else if (depth === 1) yield String(JSON.parse(latest));
  }
}

/** Scores are doubles. An ID with more digits than they hold would silently become another one. */
function assertExactScores(json: string): void {
  for (const [token] of json.matchAll(/"(?:[^"\\]|\\.)*"|[-+.\deE]+/gs)) {
    const score = Number(token);
    // Redis itself prints large scores with the fewest digits that identify them, padded with zeros.
    if (
      /^-?\d{16,}$/.test(token) &&
      BigInt(token) !== BigInt(score) &&
      token !== score.toLocaleString("en", { useGrouping: false })
    )
      throw new Failure({
        code: "invalid",
        what: text("A score has more digits than Redis stores: integers are exact up to 2^53."),
        fix: text("Use a smaller score, or accept the rounding by writing it with an exponent, as in 1.23e18."),
      });
  }
}
