import type { Decoded } from "../../core/values/decoded";
import type { Reader } from "../reader";
import { type Entries, withEntry } from "../values/entries";
import { type ReadFrame, record } from "./frame";

/** `\x89BIN\r\n\x1a\n`, and the version 1. */
const SIGNATURE = [0x89, 0x42, 0x49, 0x4e, 0x0d, 0x0a, 0x1a, 0x0a, 0, 1];

/** FastStream's message in Redis: the signature, the offsets of headers and body, and these two. */
export const fastStreamFrame: ReadFrame = (reader) => {
  if (!SIGNATURE.every((byte, at) => reader.bytes[at] === byte)) return undefined;
  reader.take(SIGNATURE.length);
  const [headersAt, bodyAt] = [reader.uint32(), reader.uint32()];
  if (headersAt !== reader.at || bodyAt < headersAt + 2) return undefined;
  const headers = readHeaders(reader.inner(bodyAt - headersAt)) ?? reader.bytes.subarray(headersAt, bodyAt);
  return {
    format: "faststream",
    parts: [reader.take(reader.left)],
    evidence: "certain",
    assemble: ([body]) => record({ body, headers }),
  };
};

/** Undefined if the lengths do not fit. FastStream counts characters instead of bytes, so any non-ASCII text breaks them. */
function readHeaders(reader: Reader): Decoded | undefined {
  const readText = () => {
    const length = reader.left < 2 ? undefined : reader.uint16();
    return length === undefined || length > reader.left ? undefined : reader.text(length);
  };
  let headers: Entries = new Map();
  for (let left = reader.uint16(); left > 0; left--) {
    const [name, value] = [readText(), readText()];
    if (name === undefined || value === undefined) return undefined;
    reader.budget.spend(2);
    headers = withEntry(headers, name, value);
  }
  return reader.left === 0 ? headers : undefined;
}
