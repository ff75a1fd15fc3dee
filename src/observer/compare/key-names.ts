// Matches the keys of two sides by their names after each side's prefix, so that `v1:user:7` meets `v2:user:7`.
import { type Address, child, segmentBytes } from "../../core/address";
import { shown } from "../../core/bytes";
import { hideInBytes } from "../../features/masking/mask-name";
import type { Side } from "./subject";

/** An ID has one character for each byte. */
const toBinaryText = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");

export class KeyNames {
  /** The database, or the connection if it has none. */
  private readonly top: Address;
  private readonly prefix: string;
  /** The addresses of the keys whose IDs have pseudonyms. */
  private readonly hidden = new Map<string, Address>();

  constructor(private readonly side: Side) {
    const { address } = side;
    const isPrefix = address.path.at(-1) === "";
    this.top = { ...address, path: isPrefix ? address.path.slice(0, -2) : address.path, part: undefined };
    this.prefix = isPrefix ? toBinaryText(this.hide(segmentBytes(address.path.at(-2) ?? ""))) : "";
  }

  /** Whether an address is that of a key, and not that of all of them. */
  isKey({ path }: Address): boolean {
    return path.length === this.top.path.length + 1;
  }

  /**
   * The ID under which the other side has the same key. Undefined if the side's pattern leaves the key out. For an agent,
   * it has pseudonyms: a match with a visible name would confirm a guess of a secret.
   */
  identify(address: Address, isKept: boolean): string | undefined {
    const name = segmentBytes(address.path.at(-1) ?? "");
    if (this.side.keys?.(name) === false) return undefined;
    const visible = this.hide(name);
    const written = toBinaryText(visible);
    const hasPrefix = written.startsWith(this.prefix);
    const id = hasPrefix ? written.slice(this.prefix.length) : written;
    if (isKept && (visible !== name || !hasPrefix)) this.hidden.set(id, address);
    return id;
  }

  /** The address of a key that was identified with `isKept`. */
  locate(id: string): Address {
    return this.hidden.get(id) ?? child(this.top, Buffer.from(this.prefix + id, "latin1"));
  }

  /** A key's whole name. Without its prefix, a secret such as a session's ID would not be recognized. */
  format(address: Address): string {
    return shown(this.hide(segmentBytes(address.path.at(-1) ?? "")));
  }

  private hide(name: Uint8Array): Uint8Array {
    return this.side.mask ? hideInBytes(name, this.side.mask) : name;
  }
}
