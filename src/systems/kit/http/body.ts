import type { IncomingMessage } from "node:http";
import { Failure } from "../../../core/failure";
import { size, type Text, text } from "../../../core/text";

/** Reads a whole body. Fails if it is longer than `maxBytes`, without reading the rest. */
export async function readBody(response: IncomingMessage, maxBytes: number, server: Text): Promise<Buffer> {
  const { bytes, cut } = await readUpTo(response, maxBytes);
  if (cut) throw new Failure({ code: "tooLarge", what: text("{0} sent more than {1}.", server, size(maxBytes)) });
  return bytes;
}

/** Reads the start of a body. The first chunk after `until`, a time of `performance.now()`, ends the read. */
export async function readUpTo(
  response: IncomingMessage,
  maxBytes: number,
  until = Number.POSITIVE_INFINITY,
): Promise<{ bytes: Buffer; cut: boolean; late?: boolean }> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    const room = maxBytes - length;
    if (chunk.length > room) {
      chunks.push(chunk.subarray(0, room));
      return { bytes: Buffer.concat(chunks), cut: true };
    }
    chunks.push(chunk);
    length += chunk.length;
    if (performance.now() >= until) return { bytes: Buffer.concat(chunks), cut: false, late: length < maxBytes };
  }
  return { bytes: Buffer.concat(chunks), cut: false };
}
