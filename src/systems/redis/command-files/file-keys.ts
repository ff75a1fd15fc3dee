import { size, text } from "../../../core/text";
import { Arena, BLOCK_MASK, BLOCK_SIZE, headerFor, headerLength, nameLength, writeName } from "../../kit/names/arena";
import { DigestMap } from "../../kit/transfer/digest-map";
import { CommandProblem } from "./arguments";
import type { ByteString } from "./split-line";
import type { KeyExpiry } from "./steps";

const MAX_TABLE_BYTES = 1024 * 1024 * 1024;
const MIN_KEYS = 1_024;
/** Approximate memory of a key beside its name. */
const KEY_OVERHEAD = 64;

/**
 * The keys of a file, numbered from 0, with a column for each fact. A `Map` with an object for each of a million keys
 * would exceed the memory of an import by itself.
 */
export class FileKeys {
  size = 0;
  dbs = new Uint32Array(MIN_KEYS);
  /** indexes of `KEY_TYPES` */
  types = new Uint8Array(MIN_KEYS);
  /** indexes of `CONTENTS` */
  contents = new Uint8Array(MIN_KEYS);
  /** The number of the step that begins the final value. Earlier steps need not be sent. */
  firstSteps = new Uint32Array(MIN_KEYS);
  /** The number of the step that completes it. */
  lastSteps = new Uint32Array(MIN_KEYS);
  /** 0: none; negative: absolute */
  private expiries = new Float64Array(MIN_KEYS);
  private positions = new Uint32Array(MIN_KEYS);
  /** The number of each key. */
  private readonly numbers = new DigestMap();
  private readonly names = new Arena();
  private used = BLOCK_SIZE;
  private scratch = new Uint8Array(256);

  /** The number of a key, which is added if it is new. */
  locate(db: number, key: ByteString): number {
    const known = this.numbers.add(key, this.size, db);
    if (known !== undefined) return known;
    const index = this.size++;
    this.dbs[index] = db;
    this.positions[index] = this.store(key);
    if (this.size === this.dbs.length) this.grow();
    return index;
  }

  name(index: number): ByteString {
    const position = this.positions[index] as number;
    const block = this.names.block(position) as Buffer;
    const at = position & BLOCK_MASK;
    const start = at + headerLength(block, at);
    return block.toString("latin1", start, start + nameLength(block, at));
  }

  expiry(index: number): KeyExpiry | undefined {
    const ms = this.expiries[index];
    return ms ? { ms: Math.abs(ms), isAbsolute: ms < 0 } : undefined;
  }

  /** @param expiry in the future */
  setExpiry(index: number, expiry: KeyExpiry | undefined): void {
    this.expiries[index] = expiry?.isAbsolute ? -expiry.ms : (expiry?.ms ?? 0);
  }

  private store(key: ByteString): number {
    const { names } = this;
    const needed = headerFor(key.length) + key.length;
    if (this.used + needed > BLOCK_SIZE) {
      if (names.bytes + KEY_OVERHEAD * this.size > MAX_TABLE_BYTES)
        throw new CommandProblem(
          text("The keys up to here take {0} of memory. Split the file.", size(MAX_TABLE_BYTES)),
        );
      names.add(Buffer.allocUnsafeSlow(Math.max(BLOCK_SIZE, needed)));
      this.used = 0;
    }
    if (key.length > this.scratch.length) this.scratch = new Uint8Array(key.length);
    const { scratch } = this;
    for (let at = 0; at < key.length; at++) scratch[at] = key.charCodeAt(at);
    const position = (names.next - 1) * BLOCK_SIZE + this.used;
    this.used = writeName(names.block(position), this.used, scratch, 0, key.length);
    return position;
  }

  private grow(): void {
    const length = 2 * this.size;
    this.dbs = copyInto(new Uint32Array(length), this.dbs);
    this.types = copyInto(new Uint8Array(length), this.types);
    this.contents = copyInto(new Uint8Array(length), this.contents);
    this.firstSteps = copyInto(new Uint32Array(length), this.firstSteps);
    this.lastSteps = copyInto(new Uint32Array(length), this.lastSteps);
    this.expiries = copyInto(new Float64Array(length), this.expiries);
    this.positions = copyInto(new Uint32Array(length), this.positions);
  }
}

function copyInto<Column extends Uint8Array | Uint32Array | Float64Array>(larger: Column, column: Column): Column {
  larger.set(column);
  return larger;
}
