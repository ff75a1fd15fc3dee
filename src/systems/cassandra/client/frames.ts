import { Reader } from "../../../decoders/reader";
import { FLAGS, ONE, OPCODES } from "../allowed";
import { type ResultColumns, readResultColumns } from "./result-columns";

/** The version of the native protocol that everything from Cassandra 2.2 on speaks. Its frames are not nested in others. */
const VERSION = 4;
export const HEADER = 9;

/** Opcodes of answers. */
export const RESPONSES = { error: 0x00, ready: 0x02, authenticate: 0x03, result: 0x08, authSuccess: 0x10 } as const;

export interface Query {
  readonly statement: string;
  /** one for each `?` */
  readonly values?: readonly Uint8Array[];
  /** rows at most */
  readonly limit: number;
  /** the `next` of the previous answer to the same statement */
  readonly after?: Uint8Array;
  /** the default is ONE */
  readonly consistency?: number;
  /** true: every coordinator gives the same rows, so that `balance` may choose one */
  readonly isBalanced?: boolean;
  /** True: the user wrote it, so the server is asked for the columns of its result. */
  readonly isTyped?: boolean;
}

/** A column of a row, as the server keeps it. */
export type Cell = Uint8Array | null;

export interface Rows {
  readonly rows: readonly (readonly Cell[])[];
  /** where the next rows begin: a server keeps nothing for it, so that every session and every node can go on */
  readonly next?: Uint8Array;
  /** of all cells */
  readonly bytes: number;
  /** Present if the query `isTyped`. */
  readonly columns?: ResultColumns;
}

function frame(opcode: number, ...body: readonly Uint8Array[]): Buffer {
  const length = body.reduce((sum, part) => sum + part.length, 0);
  return Buffer.concat([Buffer.from([VERSION, 0, 0, 0, opcode]), int(length), ...body]);
}

const short = (value: number): Buffer => Buffer.from([value >> 8, value & 0xff]);

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

const shortString = (text: string): readonly Buffer[] => [short(Buffer.byteLength(text)), Buffer.from(text)];
const longBytes = (value: Uint8Array): readonly Uint8Array[] => [int(value.length), value];

/** The name is shown in `system_views.clients`. */
export const startup = (): Buffer =>
  frame(
    OPCODES.STARTUP,
    short(2),
    ...["CQL_VERSION", "3.0.0", "DRIVER_NAME", "Cluster Observer"].flatMap((text) => shortString(text)),
  );

/** SASL PLAIN */
export const login = (user: string, password: string): Buffer =>
  frame(OPCODES.AUTH_RESPONSE, ...longBytes(Buffer.from(`\0${user}\0${password}`)));

export function queryFrame({ statement, values = [], limit, after, consistency = ONE, isTyped }: Query): Buffer {
  const flags =
    (isTyped ? 0 : FLAGS.skipMetadata) |
    FLAGS.pageSize |
    (values.length ? FLAGS.values : 0) |
    (after ? FLAGS.pagingState : 0);
  return frame(
    OPCODES.QUERY,
    ...longBytes(Buffer.from(statement)),
    short(consistency),
    Uint8Array.of(flags),
    ...(values.length ? [short(values.length), ...values.flatMap(longBytes)] : []),
    int(limit),
    ...(after ? longBytes(after) : []),
  );
}

/** The flag of an answer that begins with warnings, for example of many deleted rows. */
const WARNINGS = 0x08;
/** The flag of an answer in which a map from a query handler follows the warnings. */
const CUSTOM_PAYLOAD = 0x04;

/** What an answer says, without warnings and payload. Throws a `DecodeError` where it has what was not asked for: a trace, compression. */
export function extractContent(flags: number, body: Uint8Array): Uint8Array {
  const reader = new Reader(body);
  if (flags & ~(WARNINGS | CUSTOM_PAYLOAD)) throw reader.error();
  if (flags & WARNINGS) for (let left = reader.uint16(); left > 0; left--) reader.take(reader.uint16());
  for (let left = flags & CUSTOM_PAYLOAD ? reader.uint16() : 0; left > 0; left--) {
    stringIn(reader);
    bytesIn(reader);
  }
  return reader.take(reader.left);
}

const ROWS = 2;
const [ONE_TABLE, HAS_MORE, NO_METADATA] = [0x01, 0x02, 0x04];

/**
 * The rows in the body of a RESULT. Throws a `DecodeError` where they are damaged, and a `LimitError` where they have so
 * many cells, which may take four bytes each, that they would fill the memory.
 * @param expected the number of columns that were asked for; undefined if the server describes them
 */
export function rowsIn(body: Uint8Array, expected: number | undefined): Rows {
  const reader = new Reader(body);
  if (reader.int32() !== ROWS) throw reader.error(0);
  const flags = reader.int32();
  const columns = reader.int32();
  const isDescribed = (flags & NO_METADATA) === 0;
  // A server cannot claim more rows than it sends, since each has at least the lengths of its cells.
  if (expected !== (isDescribed ? undefined : columns) || columns <= 0) throw reader.error(4);
  const next = flags & HAS_MORE ? (bytesIn(reader) ?? undefined) : undefined;
  const described = isDescribed && { columns: readResultColumns(reader, columns, (flags & ONE_TABLE) !== 0) };
  const rows: Cell[][] = [];
  const begin = reader.at + 4;
  const count = reader.int32();
  reader.budget.spend(Math.max(0, count) * columns);
  for (let left = count; left > 0; left--) {
    const row: Cell[] = [];
    for (let column = 0; column < columns; column++) row.push(bytesIn(reader));
    rows.push(row);
  }
  return { rows, next, bytes: reader.at - begin, ...described };
}

/** Bytes after their length; null where it is negative. */
export function bytesIn(reader: Reader): Cell {
  const length = reader.int32();
  return length < 0 ? null : reader.take(length);
}

/** The code and the message of an ERROR, or the name in an AUTHENTICATE. */
export const stringIn = (reader: Reader): string => Buffer.from(reader.take(reader.uint16())).toString();
