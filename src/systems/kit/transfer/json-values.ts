import type { ImportInput, InputLine } from "../../../core/contract/transfer";
import { CLOSE_ARRAY, COMMA, isJsonSpace, JsonSplitter, OPEN_ARRAY } from "../../../core/json/json-splitter";
import { size, text } from "../../../core/text";
import { badLine, MAX_LINE_BYTES } from "./lines";

/** What may come next between two values. */
type State = "start" | "values" | "firstItem" | "item" | "comma" | "end";

/** The items of one JSON array, or successive values, in any layout. The caller validates each. */
export async function* readJsonValues(input: ImportInput, signal: AbortSignal): AsyncGenerator<readonly InputLine[]> {
  const reader = new ValueReader(input);
  for await (const chunk of input.readChunks(signal)) yield reader.push(chunk);
  yield reader.end();
}

class ValueReader {
  private readonly splitter = new JsonSplitter();
  private state: State = "start";
  private number = 1;
  private previous = 0;
  /** the value that the last chunk ended in */
  private open: { readonly number: number; readonly pieces: Buffer[]; length: number } | undefined;

  constructor(private readonly input: ImportInput) {}

  push(chunk: Buffer): readonly InputLine[] {
    const values: InputLine[] = [];
    for (let at = 0; at < chunk.length;) {
      const end = this.open || this.beginsValue(chunk[at] as number) ? this.readValue(chunk, at, values) : at + 1;
      for (; at < end; at++) {
        const byte = chunk[at] as number;
        if (byte === 0x0d || (byte === 0x0a && this.previous !== 0x0d)) this.number++;
        this.previous = byte;
      }
    }
    return values;
  }

  end(): readonly InputLine[] {
    const number = this.open?.number ?? this.number;
    const values = this.push(Buffer.from("\n"));
    if (!this.open && ["start", "values", "end"].includes(this.state)) return values;
    throw badLine(this.input, number, text("The file ends before its JSON does."));
  }

  private readValue(chunk: Buffer, from: number, values: InputLine[]): number {
    const end = this.splitter.findEnd(chunk, from);
    const piece = chunk.subarray(from, end < 0 ? chunk.length : end);
    const open = this.open ?? { number: this.number, pieces: [], length: 0 };
    open.pieces.push(piece);
    open.length += piece.length;
    if (open.length > MAX_LINE_BYTES)
      throw badLine(this.input, open.number, text("It is longer than {0}.", size(MAX_LINE_BYTES)));
    this.open = end < 0 ? open : undefined;
    if (end >= 0)
      values.push({ number: open.number, bytes: trimEnd(open.pieces.length > 1 ? Buffer.concat(open.pieces) : piece) });
    return from + piece.length;
  }

  /** Advances the state by a byte between values. */
  private beginsValue(byte: number): boolean {
    if (isJsonSpace(byte)) return false;
    const { state } = this;
    if (state === "start" && byte === OPEN_ARRAY) this.state = "firstItem";
    else if (state === "comma" && byte === COMMA) this.state = "item";
    else if ((state === "comma" || state === "firstItem") && byte === CLOSE_ARRAY) this.state = "end";
    else if (state === "comma" || state === "end" || byte === COMMA || byte === CLOSE_ARRAY)
      throw badLine(this.input, this.number, text("A comma or bracket is missing or misplaced."));
    else this.state = state === "start" || state === "values" ? "values" : "comma";
    return this.state === "values" || this.state === "comma";
  }
}

function trimEnd(bytes: Buffer): Buffer {
  let end = bytes.length;
  while (isJsonSpace(bytes[end - 1])) end--;
  return end < bytes.length ? bytes.subarray(0, end) : bytes;
}
