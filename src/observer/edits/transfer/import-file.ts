import { open, stat } from "node:fs/promises";
import { basename } from "node:path";
import { crc32 } from "node:zlib";
import type { ImportInput } from "../../../core/contract/transfer";
import { throwIfAborted } from "../../../core/deadline";
import { errorMessage, Failure, isFailure } from "../../../core/failure";
import { text, verbatim } from "../../../core/text";
import { parseSummary } from "./envelope";
import { cannotImport, refuseForeignFile } from "./foreign-files";
import { CARRIAGE_RETURN, LINE_FEED, splitLines, withoutEnds } from "./split-lines";

const CHUNK_BYTES = 256 * 1024;
const UTF16: Readonly<Record<string, string>> = { fffe: "utf-16le", feff: "utf-16be" };

/** Returns the buffer for the nth chunk of a file. */
type Allocate = (nth: number) => Buffer;

const allocateChunk = (): Buffer => Buffer.allocUnsafeSlow(CHUNK_BYTES);

export interface ImportFileOptions {
  /** The name that messages use. The default is the file's name. */
  readonly name?: string;
  /** Receives the share of the file that a pass has read, from 0 to 1. */
  readonly onRead?: (fraction: number) => void;
}

/** Reads a file once, for its checksums and its first and last line. The file does not stay open. */
export async function openImportFile(
  path: string,
  signal: AbortSignal,
  { name = basename(path), onRead }: ImportFileOptions = {},
): Promise<ImportInput> {
  const file = new CheckedFile(path, name);
  let head: string | undefined;
  let tail: Buffer[] = [];
  let lineEnd = CARRIAGE_RETURN;
  // Only the last two chunks are kept, while the next is read. New buffers would cost a full collection every 64 MB.
  const buffers = Array.from({ length: 3 }, allocateChunk);
  for await (const chunk of file.read(signal, undefined, (nth) => buffers[nth % buffers.length] as Buffer)) {
    head ??= chunk.toString();
    tail = [...tail.slice(-1), chunk];
    if (lineEnd !== LINE_FEED && chunk.includes(LINE_FEED)) lineEnd = LINE_FEED;
  }
  if (!head?.trim() && tail.length < 2) throw new Failure({ code: "invalid", what: text("{0} is empty.", name) });
  const summary = parseSummary(name, head ?? "", Buffer.concat(tail).toString());
  return {
    name,
    checksum: file.checksum,
    summary,
    readChunks: (inner) => file.read(inner, onRead),
    readLines(inner) {
      const pages = splitLines(name, file.read(inner, onRead), lineEnd);
      return summary ? withoutEnds(name, pages) : pages;
    },
  };
}

/** The text of an editor as an input, so that it need not be saved first. */
export function openImportText(name: string, content: string): ImportInput {
  async function* readChunks(): AsyncGenerator<Buffer> {
    yield Buffer.from(content);
  }
  return { name, readChunks, readLines: () => splitLines(name, readChunks(), LINE_FEED) };
}

/** A file whose chunks are compared with those of the first pass, so that nothing unchecked is ever written. */
class CheckedFile {
  private readonly checksums: number[] = [];

  constructor(
    private readonly path: string,
    private readonly name: string,
  ) {}

  /** The checksum of the chunks read so far, which covers the whole file once the first pass has ended. */
  get checksum(): number {
    return crc32(this.checksums.join());
  }

  async *read(
    signal: AbortSignal,
    onRead?: ImportFileOptions["onRead"],
    allocate: Allocate = allocateChunk,
  ): AsyncGenerator<Buffer> {
    let decoder: InstanceType<typeof TextDecoder> | undefined;
    let nth = 0;
    try {
      for await (const chunk of this.readStored(signal, allocate)) {
        const start = nth++ === 0 ? chunk.toString("hex", 0, 4) : "";
        const refusal = start && refuseForeignFile(this.name, chunk);
        if (refusal) throw refusal;
        const encoding = UTF16[start.slice(0, 4)];
        if (encoding) decoder = new TextDecoder(encoding, { fatal: true });
        yield decoder
          ? Buffer.from(decoder.decode(chunk, { stream: true }))
          : chunk.subarray(start.startsWith("efbbbf") ? 3 : 0);
        onRead?.(nth / (this.checksums.length - 1));
      }
      decoder?.decode();
    } catch (error) {
      throw isFailure(error) ? error : cannotImport(this.name, verbatim(errorMessage(error)));
    }
  }

  private async *readStored(signal: AbortSignal, allocate: Allocate): AsyncGenerator<Buffer> {
    if (this.path === "-" || !(await stat(this.path)).isFile())
      throw cannotImport(
        this.name,
        text("Only a regular file can be checked before it is imported. Save the data to a file first."),
      );
    const file = await open(this.path, "r");
    try {
      for (let nth = 0; ; nth++) {
        throwIfAborted(signal);
        const { buffer, bytesRead } = await file.read(allocate(nth));
        const chunk = buffer.subarray(0, bytesRead);
        const checksum = bytesRead * 2 ** 32 + crc32(chunk);
        this.checksums[nth] ??= checksum;
        if (this.checksums[nth] !== checksum)
          throw new Failure({
            code: "changed",
            what: text("{0} has changed since it was checked.", this.name),
            fix: text("Wait until nothing writes to the file."),
          });
        if (bytesRead === 0) return;
        yield chunk;
      }
    } finally {
      await file.close();
    }
  }
}
