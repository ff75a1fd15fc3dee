import { utf8 } from "../../../core/bytes";
import { type BsonValue, readElements, TYPE } from "../bson/elements";
import type { Fields, Written } from "../bson/write";

/** These keep the command within the server's limits on size and nesting. */
const MAX_BYTES = 1024 * 1024;
const MAX_STRINGS = 1_000;
const MAX_DEPTH = 10;

/**
 * Expressions that hold if each string of the stored document has the same bytes as in this one, whatever the
 * collation. Undefined if there are too many, or if an expression cannot address one.
 */
export function sameStrings(document: Buffer): readonly Fields[] | undefined {
  const conditions: Fields[] = [];
  function visit(value: BsonValue, stored: Written, depth: number): boolean {
    const { type, bytes } = value;
    if (type === TYPE.string) {
      const actual = [{ $strLenBytes: stored }, { $indexOfBytes: [stored, { $literal: value }] }];
      // A BSON string has a length prefix and a terminator.
      return conditions.push({ $eq: [actual, [bytes.length - 5, 0]] }) <= MAX_STRINGS;
    }
    if (type !== TYPE.document && type !== TYPE.array) return type !== TYPE.symbol;
    if (depth >= MAX_DEPTH) return false;
    const seen = new Set<string>();
    return readElements(bytes).every((element, index) => {
      if (type === TYPE.array) return visit(element, { $arrayElemAt: [stored, index] }, depth + 1);
      const name = utf8(element.name) ?? "";
      if (!/^[^$.]{1,100}$/.test(name) || seen.has(name)) return false;
      seen.add(name);
      return visit(element, fieldExpression(stored, name), depth + 1);
    });
  }
  const root = { type: TYPE.document, bytes: document };
  return document.length <= MAX_BYTES && visit(root, "$$ROOT", 0) ? conditions : undefined;
}

const fieldExpression = (parent: Written, name: string): Written =>
  typeof parent === "string" ? `${parent}.${name}` : { $let: { vars: { parent }, in: `$$parent.${name}` } };
