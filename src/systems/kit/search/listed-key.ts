import { type Address, child } from "../../../core/address";
import { type ByteList, copyBytes } from "../names/byte-list";

/** The row of a key of a page. Only a hit or a gap needs its address, so that is built on demand. */
export class ListedKey {
  private built: Address | undefined;

  constructor(
    private readonly top: Address,
    private readonly bytes: Uint8Array,
    readonly size: number,
  ) {}

  get address(): Address {
    this.built ??= child(this.top, this.bytes);
    return this.built;
  }
}

/** A copy, so that a hit does not keep its whole page in memory. Short ones come from Node's pool. */
export function copyItem(list: ByteList, index: number): Buffer {
  const copy = Buffer.allocUnsafe(list.size(index));
  copyBytes(list.bytes, list.start(index), list.end(index), copy, 0);
  return copy;
}
