import type { ImportInput, InputLine } from "../../../../core/contract/transfer";
import { readJsonValues } from "../../../kit/transfer/json-values";
import { tryParse } from "../../../kit/transfer/lines";

/** How another program's file is divided into items. */
export interface FileLayout {
  /** true: one JSON array, or JSON values that span lines; false: one item a line */
  readonly isJson: boolean;
  readonly first: InputLine | undefined;
  read(signal: AbortSignal): AsyncIterable<readonly InputLine[]>;
}

/** The first line of JSON that goes on. A log line such as `[2024-05-01] started` does not match. */
const OPEN_JSON = /^(?:\{\s*(?:$|".*[,{[]\s*$)|\[\s*(?:$|[{["]|(?:-?[\d.]+|true|false|null)\s*,))/;

export async function detectLayout(input: ImportInput, signal: AbortSignal): Promise<FileLayout> {
  const head = (await readFirst(input.readChunks(signal)))?.toString("latin1") ?? "";
  const [line = "", next] = head.trim().split(/[\r\n]+/, 2);
  const value = tryParse(line);
  const isJson = value === undefined ? OPEN_JSON.test(line) : Array.isArray(value) && next === undefined;
  const read = (inner: AbortSignal) => (isJson ? readJsonValues(input, inner) : input.readLines(inner));
  return { isJson, read, first: (await readFirst(read(signal)))?.[0] };
}

async function readFirst<T extends ArrayLike<unknown>>(pages: AsyncIterable<T>): Promise<T | undefined> {
  for await (const page of pages) if (page.length) return page;
  return undefined;
}
