import { Transform } from "node:stream";
import { deserializeMessage } from "@modelcontextprotocol/server";
import { isRecord } from "../core/collections/is-record";

const MAX_LINE_BYTES = 4 * 1024 * 1024;
const PARSE_ERROR = -32700;
const INVALID_REQUEST = -32600;

/**
 * Passes on the lines that are JSON-RPC messages, and answers the others with an error. The SDK alone would ignore them,
 * which leaves the client waiting, and would close the connection at a line of 10 MB.
 * @param respond takes one line for the client
 */
export function filterRequestLines(respond: (line: string) => void): Transform {
  let parts: Buffer[] = [];
  let length = 0;

  function refuse(code: number, message: string, id?: unknown): undefined {
    const known = typeof id === "string" || typeof id === "number" ? { id } : {};
    respond(`${JSON.stringify({ jsonrpc: "2.0", ...known, error: { code, message } })}\n`);
  }

  function check(line: string): string | undefined {
    if (!line.trim()) return undefined;
    let message: unknown;
    try {
      message = JSON.parse(line);
      deserializeMessage(line);
      return `${line}\n`;
    } catch {
      if (message === undefined) return refuse(PARSE_ERROR, "A line is not JSON. Send one JSON-RPC message per line.");
      return refuse(INVALID_REQUEST, "A line is not a JSON-RPC 2.0 message.", isRecord(message) && message.id);
    }
  }

  function add(part: Buffer): void {
    length += part.length;
    if (length <= MAX_LINE_BYTES) parts.push(part);
  }

  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      let start = 0;
      for (let end = chunk.indexOf("\n"); end >= 0; end = chunk.indexOf("\n", start)) {
        add(chunk.subarray(start, end));
        const line =
          length > MAX_LINE_BYTES
            ? refuse(INVALID_REQUEST, `A message must not exceed ${MAX_LINE_BYTES} bytes.`)
            : check(Buffer.concat(parts).toString());
        if (line) this.push(line);
        [parts, length, start] = [[], 0, end + 1];
      }
      add(chunk.subarray(start));
      done();
    },
  });
}
