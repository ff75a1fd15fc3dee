import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import type { SourceContent } from "../../../../core/contract/file-copy";
import { Failure } from "../../../../core/failure";
import { text, verbatim } from "../../../../core/text";
import { diskFailure, onDisk } from "./local-files";

export async function openLocalFile(source: string): Promise<SourceContent> {
  const { size, mtimeMs } = await stat(source).catch(onDisk(source));
  return {
    size,
    read: (offset) => readFrom(source, offset, size),
    async assertUnchanged() {
      const now = await stat(source).catch(onDisk(source));
      if (now.size !== size || now.mtimeMs !== mtimeMs) throw changedHere(source);
    },
  };
}

/** The bytes of a file from `begin` to `end`. Fails if the file has become shorter. */
async function* readFrom(source: string, begin: number, end: number): AsyncGenerator<Buffer> {
  if (begin === end) return;
  let length = 0;
  try {
    const stream = createReadStream(source, { start: begin, end: end - 1, highWaterMark: 256 * 1024 });
    for await (const chunk of stream as AsyncIterable<Buffer>) {
      length += chunk.length;
      yield chunk;
    }
  } catch (error) {
    throw diskFailure(error, source);
  }
  if (length < end - begin) throw changedHere(source);
}

const changedHere = (source: string): Failure =>
  new Failure({
    code: "changed",
    what: text("{0} changed during the upload.", verbatim(source)),
    fix: text("Upload it again when nobody is writing to it."),
  });
