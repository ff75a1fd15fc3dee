import { utf8 } from "../../../core/bytes";
import type { Decoding } from "../../../core/contract/decoding";
import { Tagged } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import { fieldTag } from "../../kit/decoded-value";

/**
 * Largest number of bytes that are shown of one member.
 * @limit Servers | A member of a Redis collection that is shown or searched | {size}
 */
export const MAX_MEMBER_BYTES = 128 * 1024;

/**
 * A member as JSON without loss: UTF-8 as a string, anything else as `{"base64": "…"}`. Long members are truncated:
 * `{"clipped": <the beginning>, "bytes": <the whole length>}`.
 */
export function memberJson(bytes: Uint8Array): string {
  if (bytes.length <= MAX_MEMBER_BYTES) return plainJson(bytes);
  return clippedJson(takeBeginning(bytes), bytes.length);
}

/**
 * A decoded member with its format: `{ "$msgpack": { "id": 7 } }`. Text and bytes in an unknown format stay as they
 * are.
 */
export function decodedMemberJson(bytes: Uint8Array, decoding: Decoding): string {
  const { format, value } = decoding;
  if (format.at(-1) === "bytes" || (format.length === 1 && format[0] === "text")) return memberJson(bytes);
  return decodedJson(new Tagged(fieldTag(decoding), value), { indent: "  ", maxLength: MAX_MEMBER_BYTES });
}

export function clippedJson(beginning: Uint8Array, length: number): string {
  return `{ "clipped": ${plainJson(beginning)}, "bytes": ${length} }`;
}

function plainJson(bytes: Uint8Array): string {
  const decoded = utf8(bytes);
  return decoded === undefined ? `{ "base64": "${Buffer.from(bytes).toString("base64")}" }` : JSON.stringify(decoded);
}

/** The beginning of a member, without an incomplete last character. */
function takeBeginning(bytes: Uint8Array): Uint8Array {
  for (let cut = 0; cut < 4; cut++) {
    const beginning = bytes.subarray(0, MAX_MEMBER_BYTES - cut);
    if (utf8(beginning) !== undefined) return beginning;
  }
  return bytes.subarray(0, MAX_MEMBER_BYTES);
}

/** A score as the server writes it; a string only if JSON has no such number. */
export function numberJson(digits: string): string {
  return /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/.test(digits) ? digits : JSON.stringify(digits);
}

/** Reads a score as the server writes it. */
export const parseScore = (written: string): number => Number(written.replace("inf", "Infinity"));

/** A score as the server reads it. */
export const scoreText = (score: number): string =>
  Number.isFinite(score) ? (Object.is(score, -0) ? "-0" : `${score}`) : score > 0 ? "+inf" : "-inf";

export type Pair = readonly [name: Uint8Array, value: string];

/**
 * Fields and values as JSON: an object if all names are UTF-8 and unique, otherwise a list of `{"field": …, "value":
 * …}`. The values are JSON already.
 * @param decoded the JSON of the names that were decoded
 */
export function pairsJson(pairs: readonly Pair[], indent = "", decoded?: ReadonlyMap<Uint8Array, string>): string {
  const names = pairs.map(([name]) => (name.length <= MAX_MEMBER_BYTES ? utf8(name) : undefined));
  const plain = names.every((name) => name !== undefined) && new Set(names).size === names.length;
  if (plain && !decoded?.size)
    return objectJson(
      pairs.map(([, value], index) => `${JSON.stringify(names[index])}: ${value}`),
      indent,
    );
  return listJson(
    pairs.map(([name, value]) => `{ "field": ${decoded?.get(name) ?? memberJson(name)}, "value": ${value} }`),
    indent,
  );
}

export const scoredJson = (member: string, score: string): string =>
  `{ "member": ${member}, "score": ${numberJson(score)} }`;

export const streamEntryJson = (id: string, fields: string): string =>
  `{ "id": ${JSON.stringify(id)}, "fields": ${fields} }`;

export const objectJson = (items: readonly string[], indent = ""): string => block("{", "}", items, indent);

export const listJson = (items: readonly string[], indent = ""): string => block("[", "]", items, indent);

/** One line for each item. */
function block(open: string, close: string, items: readonly string[], indent: string): string {
  if (items.length === 0) return `${open}${close}`;
  return `${open}\n${items.map((item) => `${indent}  ${item}`).join(",\n")}\n${indent}${close}`;
}
