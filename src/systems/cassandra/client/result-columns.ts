// Reads the names and types that precede the rows of a result. Only a user's own SELECT asks for them.
import type { Reader } from "../../../decoders/reader";
import { type CqlType, type OwnTypes, parseType } from "./types";

export interface ResultColumns {
  readonly all: readonly { readonly name: string; readonly type: CqlType }[];
  readonly own: OwnTypes;
}

/** The types without parameters, by their IDs in the native protocol. */
const SIMPLE =
  `custom ascii bigint blob boolean counter decimal double float int text timestamp uuid text varint timeuuid
  inet date time smallint tinyint duration`.split(/\s+/);
const [CUSTOM, LIST, MAP, SET, USER_DEFINED, TUPLE] = [0x00, 0x20, 0x21, 0x22, 0x30, 0x31];

/** The Java classes of types that are not named as in CQL. */
const CLASSES: ReadonlyMap<string, string> = new Map([
  ["Byte", "tinyint"],
  ["Bytes", "blob"],
  ["InetAddress", "inet"],
  ["Int32", "int"],
  ["Integer", "varint"],
  ["Long", "bigint"],
  ["Short", "smallint"],
  ["SimpleDate", "date"],
  ["UTF8", "text"],
]);

/** Version 4 of the protocol has no IDs for durations and vectors, and names their Java classes instead. */
const parseClass = (written: string): CqlType =>
  parseType(
    written
      .replace(/org\.apache\.cassandra\.db\.marshal\.(\w+)Type/g, (_, name) => CLASSES.get(name) ?? name.toLowerCase())
      .replaceAll("(", "<")
      .replaceAll(")", ">"),
  );

/** @param hasOneTable true: the keyspace and table are named once, and not for each column */
export function readResultColumns(reader: Reader, count: number, hasOneTable: boolean): ResultColumns {
  const own = new Map<string, (readonly [string, CqlType])[]>();
  const readName = () => Buffer.from(reader.take(reader.uint16())).toString();
  const readFullName = () => `${readName()}.${readName()}`;
  const readInner = (): CqlType => reader.budget.nest(readType);

  function readType(): CqlType {
    reader.budget.spend();
    const id = reader.uint16();
    if (id === CUSTOM) return parseClass(readName());
    if (id === LIST || id === SET) return { name: id === LIST ? "list" : "set", of: [readInner()] };
    if (id === MAP) return { name: "map", of: [readInner(), readInner()] };
    if (id === TUPLE) return { name: "tuple", of: Array.from({ length: reader.uint16() }, readInner) };
    const name = id === USER_DEFINED ? readFullName() : SIMPLE[id];
    if (name === undefined) throw reader.error();
    if (id === USER_DEFINED)
      own.set(
        name,
        Array.from({ length: reader.uint16() }, () => [readName(), readInner()]),
      );
    return { name, of: [] };
  }

  if (count > reader.left) throw reader.error();
  if (hasOneTable) readFullName();
  const all = Array.from({ length: count }, () => {
    if (!hasOneTable) readFullName();
    return { name: readName(), type: readType() };
  });
  return { all, own };
}
