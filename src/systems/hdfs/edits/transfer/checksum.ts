import { createHash, type Hash } from "node:crypto";
import { advanceCrc, type CrcType, crcTables } from "../../../../core/binary/crc32";
import { hasCode, orUnknown } from "../../../../core/failure";
import { count, type Text, text } from "../../../../core/text";
import { jsonBody } from "../../client/client";
import { type FileStatus, integer, type Json, member, own, type Path, string } from "../../client/path";
import { askForData, type ReadResponse } from "../../client/redirect";
import { remoteException } from "../../client/remote";
import { type HdfsEditContext, serverDefaults } from "../changes";

export interface SumKind {
  readonly type: CrcType;
  /** number of bytes per CRC */
  readonly bytesPerCrc: number;
  /** bytes */
  readonly blockSize: number;
}

/** A file's checksum as returned by GETFILECHECKSUM. */
export interface RemoteSum {
  readonly type: CrcType;
  readonly bytesPerCrc: number;
  /** 0 if the file has one block */
  readonly crcPerBlock: number;
  /** hexadecimal */
  readonly md5: string;
}

/** Reads `MD5-of-0MD5-of-512CRC32C` and its bytes in hexadecimal; undefined for other algorithms. */
export function parseSum(algorithm: string, bytes: string): RemoteSum | undefined {
  const [, perBlock, perCrc, type] = /^MD5-of-(\d{1,12})MD5-of-(\d{1,9})(CRC32C?)$/.exec(algorithm) ?? [];
  if ((type !== "CRC32" && type !== "CRC32C") || !/^[0-9a-f]{56}/i.test(bytes)) return undefined;
  return {
    type,
    bytesPerCrc: Number(perCrc),
    crcPerBlock: Number(perBlock),
    md5: bytes.slice(24, 56).toLowerCase(),
  };
}

/** Whether the server's checksum can be compared with one of this kind. */
export const isComparable = (remote: RemoteSum, kind: SumKind): boolean =>
  remote.type === kind.type &&
  remote.bytesPerCrc === kind.bytesPerCrc &&
  remote.bytesPerCrc > 0 &&
  kind.blockSize % kind.bytesPerCrc === 0 &&
  (remote.crcPerBlock === 0 || remote.crcPerBlock * remote.bytesPerCrc === kind.blockSize);

/** number of CRCs that are hashed at a time */
const BATCH = 4_096;

/**
 * Computes HDFS's checksum of a file while its bytes are read: the MD5 of the blocks' MD5s, each of which covers the
 * CRCs of its chunks.
 */
export class FileSum {
  private readonly tables: Int32Array;
  private readonly crcs = Buffer.alloc(BATCH * 4);
  private readonly blocks: Buffer[] = [];
  private waiting = 0;
  private block: Hash | undefined;
  private crc = -1;
  private inChunk = 0;
  private inBlock = 0;

  /** @param lengths bytes of each block, if blocks other than the last are not full */
  constructor(
    readonly kind: SumKind,
    private readonly lengths: readonly number[] = [],
  ) {
    this.tables = crcTables(kind.type);
  }

  update(bytes: Uint8Array): void {
    const { bytesPerCrc } = this.kind;
    let at = 0;
    while (at < bytes.length) {
      const blockSize = this.lengths[this.blocks.length] ?? this.kind.blockSize;
      const take = Math.min(bytes.length - at, bytesPerCrc - this.inChunk, blockSize - this.inBlock);
      this.crc = advanceCrc(this.tables, this.crc, bytes, at, at + take);
      at += take;
      this.inChunk += take;
      this.inBlock += take;
      if (this.inChunk === bytesPerCrc || this.inBlock === blockSize) this.endChunk();
      if (this.inBlock === blockSize) this.endBlock();
    }
  }

  /** hexadecimal; no bytes may be added afterwards */
  digest(): string {
    if (this.inChunk) this.endChunk();
    if (this.inBlock) this.endBlock();
    // Hadoop hashes its whole buffer, which doubles as it grows. So zeros follow the checksums.
    let length = 32;
    while (length < this.blocks.length * 16) length *= 2;
    const all = Buffer.concat([...this.blocks], length);
    return createHash("md5").update(all).digest("hex");
  }

  private endChunk(): void {
    this.crcs.writeUInt32BE(~this.crc >>> 0, this.waiting * 4);
    this.crc = -1;
    this.inChunk = 0;
    if (++this.waiting === BATCH) this.flush();
  }

  private flush(): void {
    this.block ??= createHash("md5");
    this.block.update(this.crcs.subarray(0, this.waiting * 4));
    this.waiting = 0;
  }

  private endBlock(): void {
    this.flush();
    if (this.block) this.blocks.push(this.block.digest());
    this.block = undefined;
    this.inBlock = 0;
  }
}

/** HDFS's own checksum of a file. "open" if it is being written; undefined if it cannot be compared. */
export async function remoteSum(
  { client, call }: HdfsEditContext,
  path: Path,
  status: FileStatus,
): Promise<RemoteSum | "open" | undefined> {
  // For encrypted files it covers the encrypted bytes, for erasure-coded ones the stripes.
  if (status.encrypted || status.erasureCoded || !status.length) return undefined;
  try {
    const asked = { method: "GET", operation: "GETFILECHECKSUM", path };
    const read: ReadResponse<Json> = async (message, server, json) => json ?? jsonBody(message, server);
    const sum = member(await askForData(client, asked, call(), read), "FileChecksum");
    return parseSum(string(own(sum, "algorithm")) ?? "", string(own(sum, "bytes")) ?? "");
  } catch (error) {
    if (hasCode(error, "cancelled")) throw error;
    return isUnderConstruction(error) ? "open" : undefined;
  }
}

/** WebHDFS has no operation for this, but refuses the checksum of an open file before it reads any block. */
export async function isBeingWritten({ client, call }: HdfsEditContext, path: Path): Promise<boolean> {
  try {
    return await askForData(client, { method: "GET", operation: "GETFILECHECKSUM", path }, call(), async () => false);
  } catch (error) {
    // A damaged or very large file has no checksum either, and must remain replaceable.
    if (!remoteException(error) && !hasCode(error, "timeout")) throw error;
    return isUnderConstruction(error);
  }
}

const isUnderConstruction = (error: unknown): boolean =>
  /under construction/i.test(remoteException(error)?.message ?? "");

/** The length of each block. In a concatenated file, any block may be shorter. */
export async function blockLengths(
  { client, call }: HdfsEditContext,
  path: Path,
): Promise<readonly number[] | undefined> {
  const response = await client.json("GETFILEBLOCKLOCATIONS", path, {}, call()).catch(orUnknown);
  const blocks = own(member(response, "BlockLocations"), "BlockLocation");
  if (!Array.isArray(blocks)) return undefined;
  const lengths = blocks.map((block) => Number(integer(own(block, "length")) ?? 0n));
  return lengths.every((length) => length > 0) ? lengths : undefined;
}

/** The kind of checksum that HDFS uses for new files; undefined if it does not say. */
export async function newSumKind(context: HdfsEditContext): Promise<SumKind | undefined> {
  const defaults = await serverDefaults(context);
  const figure = (name: string) => Number(integer(own(defaults, name)) ?? 0n);
  const [blockSize, bytesPerCrc] = [figure("blockSize"), figure("bytesPerChecksum")];
  const type = figure("checksumType") === 2 ? "CRC32C" : "CRC32";
  return blockSize > 0 && bytesPerCrc > 0 ? { type, bytesPerCrc, blockSize } : undefined;
}

export function describeChecks(compared: number, done: number): Record<"done" | "warnings", readonly Text[]> {
  if (compared >= done) return { done: done ? [text("The checksums match.")] : [], warnings: [] };
  const warning =
    compared === 0
      ? text("Verified by length only: HDFS returned no supported checksum.")
      : text("Verified by length, and {0} of {1} also by checksum.", count(compared), count(done));
  return { done: [], warnings: [warning] };
}
