import { ByteList } from "../../kit/names/byte-list";

/** What the server's list tells about an item. */
export interface DumpedItem {
  readonly name: Buffer;
  /** seconds since 1970; -1: never */
  readonly expires: number;
  /** seconds since 1970 */
  readonly used: number;
  /** The digits of its CAS value, which the server counts up with each write of any key. */
  readonly cas?: string;
  /** in memory, in bytes, including the name and the server's overhead; absent before 1.5.4 */
  readonly memory?: number;
}

const SPACE = 0x20;
const PERCENT = 0x25;
const K = 0x6b;
const EQUALS = 0x3d;
/** the length of `key=` */
const BEGIN = 4;

/**
 * Reads the names in lines such as `key=app%3Auser%3A1 exp=-1 la=1798051818 cas=1 fetch=no cls=1 size=89`.
 * @param each gets the rest of the line, too
 */
export function namesIn(lines: Buffer, each?: (name: Buffer, rest: string) => void): ByteList {
  const decoded = Buffer.allocUnsafe(lines.length);
  const names = new ByteList(decoded);
  // Finding a line end in a string takes a fraction of the time of `Buffer.indexOf`.
  const content = lines.toString("latin1");
  let to = 0;
  for (let begin = 0, end = 0; begin < lines.length; begin = end + 1) {
    end = content.indexOf("\n", begin);
    if (end < 0) end = lines.length;
    if (lines[begin] !== K || lines[begin + BEGIN - 1] !== EQUALS) continue;
    const from = to;
    let at = begin + BEGIN;
    for (; at < end; at++) {
      const byte = lines[at] ?? 0;
      if (byte <= SPACE) break;
      const escaped = byte === PERCENT ? (hex(lines[at + 1]) << 4) | hex(lines[at + 2]) : -1;
      if (escaped >= 0) at += 2;
      decoded[to++] = escaped < 0 ? byte : escaped;
    }
    names.push(from, to);
    each?.(decoded.subarray(from, to), content.slice(at, end));
  }
  return names;
}

export function itemsIn(lines: Buffer): readonly DumpedItem[] {
  const items: DumpedItem[] = [];
  namesIn(lines, (name, rest) => {
    const [, expires, used, cas, memory] = /^ exp=(-?\d+) la=(\d+)(?: cas=(\d+))?(?:.* size=(\d+))?/.exec(rest) ?? [];
    if (expires === undefined) return;
    const item = { name, expires: Number(expires), used: Number(used), cas };
    items.push(memory === undefined ? item : { ...item, memory: Number(memory) });
  });
  return items;
}

/** The value of a hexadecimal digit; -1 for anything else. */
function hex(byte = 0): number {
  if (byte >= 0x30 && byte <= 0x39) return byte - 0x30;
  const letter = byte | 0x20;
  return letter >= 0x61 && letter <= 0x66 ? letter - 0x61 + 10 : -1;
}
