import { isDeepStrictEqual } from "node:util";
import { isContinuation } from "../../../core/bytes";
import type { CollectionType } from "../../../core/contract/entries";
import type { ExportPage } from "../../../core/contract/transfer";
import { gap } from "../../../core/coverage";
import { Failure, isFailure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { bytesIn, textIn } from "../client/replies";
import { formatBytes, showName } from "../values/byte-text";
import { KeyReader } from "../values/key-reader";
import { TYPES } from "../values/types";
import { joinElements, PIECE_BYTES, readElementPages } from "./export-pages";
import type { ExportScope } from "./export-scope";
import { readStreamPieces } from "./export-stream";
import { formatDiscard, formatElement, formatKeyLine, type KeyHead, type LineType, toLineType } from "./key-line";

/** The JSON for each line of a value. Returns false if the value is known to have changed meanwhile. */
type Pieces = AsyncGenerator<string, boolean>;

/** Reads one key of any size, in as many lines as it takes. */
export async function* exportKey(scope: ExportScope, name: Buffer): AsyncGenerator<ExportPage> {
  const { deployment, db, signal } = scope.bulk;
  const reader = new KeyReader(deployment, db, name, signal);
  const key = name.toString("latin1");
  /** Set once a line is out. */
  let later: KeyHead | undefined;
  try {
    const sentAt = Date.now();
    const [type = "", left] = (await reader.askAll([["TYPE"], ["PTTL"]])).map(textIn);
    if (type === "none" || left === "-2") return void scope.missing.push(name);
    const first = { db: scope.db, key, type: toLineType(type), ttlMs: scope.toTtl(Number(left), sentAt) };
    const pieces = readPieces(scope, reader, first.type);
    let held: string | undefined;
    let next = await pieces.next();
    for (; !next.done; next = await pieces.next()) {
      if (held !== undefined) {
        yield scope.toPage([formatKeyLine(later ?? first, held, true)], 0);
        later ??= { ...first, ttlMs: undefined };
      }
      held = next.value;
    }
    if (held === undefined || textIn(await reader.ask("TYPE")) !== type)
      throw new Failure({ code: "changed", what: text("They were deleted or replaced while they were read.") });
    const torn = text(
      "The key {0} changed while it was read in parts, so some may be missing or repeated.",
      showName(key),
    );
    yield { lines: [formatKeyLine(later ?? first, held)], items: 1, gaps: next.value ? [] : [gap(torn)] };
  } catch (error) {
    scope.skip(orFailure(signal)(error));
    yield scope.toPage(later ? [formatDiscard(later)] : [], 0);
  }
}

function readPieces(scope: ExportScope, reader: KeyReader, type: LineType): Pieces {
  if (type === "string") return readString(reader);
  if (type === "json" || type === "dump") return readWhole(reader, type === "json" ? "JSON.GET" : "DUMP");
  return type === "stream" ? readStreamPieces(scope.bulk, reader) : readCollection(scope, reader, type);
}

/** Ends each piece between characters, so that text stays readable. @param read includes the byte at `last` */
async function* splitBytes(read: (first: number, last: number) => Promise<Buffer>): AsyncGenerator<string, number> {
  for (let offset = 0; ; ) {
    const bytes = await read(offset, offset + PIECE_BYTES);
    let end = Math.min(bytes.length, PIECE_BYTES);
    while (end > PIECE_BYTES - 3 && isContinuation(bytes[end])) end--;
    yield formatBytes(bytes.toString("latin1", 0, end));
    offset += end;
    if (end === bytes.length) return offset;
  }
}

async function* readString(reader: KeyReader): Pieces {
  const read = async (first: number, last: number) => bytesIn(await reader.ask("GETRANGE", `${first}`, `${last}`));
  const [length, beginning] = [await reader.length("STRLEN"), await read(0, PIECE_BYTES)];
  const total = yield* splitBytes(read);
  return total === (length ?? total) && beginning.equals(await read(0, PIECE_BYTES));
}

async function* readWhole(reader: KeyReader, command: string): Pieces {
  const whole = await reader.ask(command);
  if (whole !== null) yield* splitBytes(async (first, last) => bytesIn(whole).subarray(first, last + 1));
  return true;
}

async function* readCollection(scope: ExportScope, reader: KeyReader, type: Exclude<CollectionType, "stream">): Pieces {
  const key = reader.key.toString("latin1");
  // A scan finds every element that stays. Positions shift, even where a queue keeps its length.
  const isScanned = type === "hash" || type === "set";
  const readEnds = async () => {
    const range = type === "list" ? "LRANGE" : "ZRANGE";
    return isScanned
      ? []
      : reader.askAll([
          [range, "0", "0"],
          [range, "-1", "-1"],
        ]);
  };
  const readState = async () => [await reader.length(TYPES[type]?.length ?? ""), await readEnds()];
  async function* formatPages() {
    for await (const entries of readElementPages(scope.bulk, reader.key, type)) {
      const [fields] = type === "hash" && scope.hasFieldTtls ? await scope.formatFields([{ key, entries }]) : [];
      if (isFailure(fields)) throw fields;
      yield fields ?? entries.map((entry) => formatElement(type, entry));
    }
  }
  const before = await readState();
  yield* joinElements(formatPages());
  return isDeepStrictEqual(before, await readState());
}
