import type { AllowedRequests } from "../../core/contract/system";
import { notAllowed } from "../kit/allowed";
import { isKeyword, splitCql } from "./cql-tokens";

/**
 * The allowed messages of the native protocol, with their opcodes. PREPARE is omitted on purpose: it leaves an entry in
 * a table on the server.
 */
export const OPCODES = { STARTUP: 0x01, QUERY: 0x07, AUTH_RESPONSE: 0x0f } as const;

/** The consistency level ONE. A read from more replicas would trigger read repair, which writes. */
export const ONE = 0x0001;
/** The consistency level LOCAL_QUORUM, for the rows of a mark whose trace the user has allowed. */
export const LOCAL_QUORUM = 0x0006;
/** The consistency level ALL, allowed only for `COUNT_REPLICAS`. */
export const ALL = 0x0005;

/**
 * The query that counts the live replicas of a token. At consistency ALL, the coordinator either gets a response from
 * every replica, or reports how many are alive. It causes no read repair, because each stored trace has only a 1 in
 * 2^64 chance of having that token.
 */
export const COUNT_REPLICAS = 'SELECT "session_id" FROM "system_traces"."sessions" WHERE TOKEN("session_id") = ?';

/** Flags of a QUERY, which say what follows in its body. */
export const FLAGS = { values: 0x01, skipMetadata: 0x02, pageSize: 0x04, pagingState: 0x08 } as const;

const NAME = '"(?:[^"]|"")+"';
const SELECTED = `(?:${NAME}|(?:TTL|WRITETIME)\\(${NAME}\\))`;
const RELATION = `${NAME} (?:[<>]?= \\?|IN \\(\\?(?:, \\?)*\\))`;

/**
 * The statements that the product builds. Names are quoted and values are bound, so that no text from outside becomes part of a
 * statement.
 */
const STATEMENTS: Readonly<Record<string, RegExp>> = {
  "QUERY SELECT": new RegExp(
    `^SELECT (?:DISTINCT )?${SELECTED}(?:, ${SELECTED})* FROM ${NAME}\\.${NAME}(?: WHERE ${RELATION}(?: AND ${RELATION})*)?(?: ORDER BY ${NAME} (?:ASC|DESC))?$`,
  ),
  "QUERY DESCRIBE": new RegExp(`^DESCRIBE (?:KEYSPACE ${NAME}|(?:TABLE|MATERIALIZED VIEW) ${NAME}\\.${NAME})$`),
};

/**
 * Whether the user's own statement only reads. CQL's grammar chooses the kind of a statement by its first word, a SELECT
 * contains no other statement, and a function has no access to tables. The server, too, takes only one statement.
 */
function isOneSelect(query: string): boolean {
  const tokens = splitCql(query);
  return (
    isKeyword(tokens[0], "SELECT") &&
    !tokens.some(({ is, written }) => is === "comment" || is === "unclosed" || written === ";")
  );
}

export const allowed: readonly AllowedRequests[] = [
  { names: ["STARTUP", "AUTH_RESPONSE", ...Object.keys(STATEMENTS)] },
];

/**
 * The name of an allowed message. Throws a "forbidden" failure for any other, including a query that has another
 * consistency level, is traced, or has no page size.
 * @param frame as it is written to the socket
 */
export function requireAllowedOperation(frame: Buffer): string {
  const [, frameFlags, , , opcode] = frame;
  const name = Object.entries(OPCODES).find(([, known]) => known === opcode)?.[0] ?? `opcode ${opcode}`;
  // The flags of a frame ask for compression or for a trace.
  if (frameFlags !== 0 || !(name in OPCODES)) throw notAllowed("Cassandra", name);
  if (name !== "QUERY") return name;
  const end = 13 + frame.readInt32BE(9);
  const query = frame.toString("utf8", 13, end);
  const consistency = frame.readUInt16BE(end);
  const hasLimit = ((frame[end + 2] ?? 0) & FLAGS.pageSize) !== 0;
  if (hasLimit && consistency === ALL && query === COUNT_REPLICAS) return "QUERY SELECT";
  // Only the user's own statement asks for the columns of its result.
  const isTyped = ((frame[end + 2] ?? 0) & FLAGS.skipMetadata) === 0;
  if (hasLimit && isTyped && consistency === ONE && isOneSelect(query)) return "QUERY SELECT";
  const isLimited = hasLimit && (consistency === ONE || (consistency === LOCAL_QUORUM && query.startsWith("SELECT ")));
  const found = Object.keys(STATEMENTS).find((known) => isLimited && STATEMENTS[known]?.test(query));
  if (found === undefined) throw notAllowed("Cassandra", `QUERY ${query.split(/\s/, 1)[0]}`);
  return found;
}
