import type { ImportInput } from "../../../../src/core/contract/transfer";

export function toInput(content: string | Buffer, chunkBytes = 256 * 1024): ImportInput {
  const bytes = Buffer.from(content);
  return {
    name: "seed.redis",
    async *readChunks() {
      for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
    },
    readLines() {
      throw new Error("RESP cannot be read by line.");
    },
  };
}

/** @param commands with one character for each byte */
export function toResp(commands: readonly (readonly string[])[]): Buffer {
  const lines = commands.flatMap((words) => [
    `*${words.length}`,
    ...words.flatMap((word) => [`$${word.length}`, word]),
  ]);
  return Buffer.from(lines.map((line) => `${line}\r\n`).join(""), "latin1");
}
