import { type Address, formatAddress, segmentBytes, shownPath } from "../../core/address";
import { encodeUtf8 } from "../../core/bytes";
import type { Coverage } from "../../core/contract/coverage";
import { type SearchScreen, UNMASKABLE } from "../../core/contract/disclosure";
import { expiredCursor, Failure, orFailure } from "../../core/failure";
import { type Text, text } from "../../core/text";
import { MASKED, type Mask } from "../../features/masking/mask";
import { hideInBytes, toMarker } from "../../features/masking/mask-name";
import type { Observer } from "../observer";
import { confine, isForeign } from "./databases";
import { hideInAddress } from "./hidden-names";
import { withoutQuotes } from "./screen-texts";
import { seal, unseal } from "./seal";

/** Begins a sealed segment. No name has it, since `segment` writes a tilde as `~7E`. */
const SEALED = "~masked.";
/** A key with fields of its own, or with a digest of its document. `{"$date":"…"}` is a single value. */
const STRUCTURED = /^\[|^(?!\{"\$\w+":"[^"{]*"\}$).*\{/s;

/** Keeps stored values out of the addresses and cursors of one call of an agent, in both directions. */
export class Screen implements SearchScreen {
  /** by the address of a table: whether its key has no masked field. The rows of other tables are sealed. */
  private readonly hasPlainKey = new Map<string, boolean>();

  constructor(
    private readonly observer: Observer,
    readonly mask: Mask,
  ) {}

  isUnmaskable(address: Address): boolean {
    return this.isForeign(address) || (this.observer.disclosure(address)?.isUnmaskable?.(address) ?? false);
  }

  /** Whether an address is in a database that agents may not read. */
  isForeign(address: Address): boolean {
    return isForeign(this.observer, address);
  }

  /** The parts of some places that agents may read. */
  confine(places: readonly Address[]): readonly Address[] {
    return places.flatMap((place) => confine(this.observer, place));
  }

  isKeyPrefix(address: Address): boolean {
    const connection = address.path.at(-1) === "" ? this.observer.connection(address) : undefined;
    return connection !== undefined && this.observer.codeNames(connection)?.levels === "keys";
  }

  maskKey(name: Uint8Array): Uint8Array {
    return hideInBytes(name, this.mask, toMarker);
  }

  /**
   * Creates a test for the keys that begin with a prefix in their visible part. Undefined unless the address is a
   * prefix that ends within a level.
   */
  compilePrefixTest(address: Address): ((name: Uint8Array) => boolean) | undefined {
    const last = this.isKeyPrefix(address) ? address.path.at(-2) : undefined;
    if (last === undefined || last.endsWith(":")) return undefined;
    const prefix = Buffer.from(this.maskKey(segmentBytes(last)));
    // A prefix that reaches into the marker would select by the secret's own first letters.
    const isMarked = prefix.includes("[") && !prefix.includes(MASKED);
    return (name) => {
      const visible = Buffer.from(this.maskKey(name));
      return visible.subarray(0, prefix.length).equals(prefix) && !(isMarked && visible.includes(MASKED));
    };
  }

  /** Whether the label and detail of a row have no stored value. */
  isPlain(address: Address, kind: string): boolean {
    return this.observer.disclosure(address)?.plainKinds.includes(kind) ?? false;
  }

  /** Whether the addresses of a connection may contain the values of fields. */
  hasKeys(address: Address): boolean {
    return this.observer.disclosure(address)?.keyDepth !== undefined;
  }

  /** Finds out which of these addresses need no seal. */
  async prepare(addresses: Iterable<Address>, signal: AbortSignal): Promise<void> {
    for (const address of addresses) {
      const table = this.findTable(address);
      if (!table || table.path.length === address.path.length) continue;
      await this.loadKey(table, signal).catch((error: unknown) => {
        orFailure(signal)(error);
        this.hasPlainKey.set(formatAddress(table), false);
      });
    }
  }

  /** The address as an agent may see it; the same object if nothing is hidden. */
  hide(address: Address): Address {
    return hideInAddress(this.seal(address), this.mask);
  }

  private seal(address: Address): Address {
    const table = this.findTable(address);
    const key = table ? address.path.slice(table.path.length) : [];
    if (!table || !key.length) return address;
    const scope = formatAddress(table);
    if (this.hasPlainKey.get(scope) && !key.some((name) => isStructured(segmentBytes(name)))) return address;
    return { ...table, path: [...table.path, ...key.map((name) => SEALED + seal(scope, name))] };
  }

  /** Whether the key in an address is masked as a whole. */
  isHidden(address: Address): boolean {
    return this.seal(address) !== address;
  }

  /**
   * The real address for one that an agent gave; the same object unless it was sealed. Rejects if the answer, or the mere
   * existence of the row, would tell a masked value.
   */
  async admit(given: Address, signal: AbortSignal): Promise<Address> {
    if (this.isUnmaskable(given))
      throw new Failure({
        code: "forbidden",
        what: UNMASKABLE,
        fix: text("Ask the user to look at it in the editor."),
      });
    if (this.observer.disclosure(given)?.isEntry?.(given))
      throw refuse(
        text("A single entry cannot be masked."),
        text("Read {0} instead.", shownPath(given.path.slice(0, -1))),
      );
    const table = this.findTable(given);
    const key = table ? given.path.slice(table.path.length) : [];
    if (!table || !key.length) return given;
    if (key.every((name) => name.startsWith(SEALED))) {
      const names = key.map((name) => unseal(formatAddress(table), name.slice(SEALED.length)));
      if (names.every((name) => name !== undefined)) return { ...given, path: [...table.path, ...names] };
      throw new Failure({ code: "notFound", what: text("This address has expired."), fix: LIST_AGAIN });
    }
    await this.loadKey(table, signal);
    if (this.isHidden(given)) throw refuse(text("The key of this row is masked."), LIST_AGAIN);
    return given;
  }

  async maskNames(folder: Address, signal: AbortSignal): Promise<((name: Uint8Array) => Uint8Array) | undefined> {
    const table = this.findTable(folder);
    const hide = (name: Uint8Array) => hideInBytes(name, this.mask, toMarker, folder.path.at(-1));
    if (!table) return hide;
    const isPlain = await this.loadKey(table, signal);
    const marker = encodeUtf8(MASKED);
    return (name) => (isPlain && !isStructured(name) ? hide(name) : marker);
  }

  /** A cursor may hold the key of the last row, and a forged one would compare a guess with the stored keys. */
  sealCursor(address: Address, cursor: string | undefined): string | undefined {
    return cursor === undefined ? undefined : seal(`cursor ${formatAddress(address)}`, cursor);
  }

  unsealCursor(address: Address, sealed: string | undefined): string | undefined {
    if (sealed === undefined) return undefined;
    const cursor = unseal(`cursor ${formatAddress(address)}`, sealed);
    if (cursor !== undefined) return cursor;
    throw expiredCursor();
  }

  screenCoverage(coverage: Coverage): Coverage {
    return { ...coverage, gaps: coverage.gaps.map((one) => ({ ...one, why: withoutQuotes(one.why) })) };
  }

  /** The table or collection at or above an address, if its rows are addressed by their fields. */
  private findTable(address: Address): Address | undefined {
    const { profile, connection, path } = address;
    const depth = this.observer.disclosure(address)?.keyDepth;
    return depth === undefined || path.length < depth ? undefined : { profile, connection, path: path.slice(0, depth) };
  }

  private async loadKey(table: Address, signal: AbortSignal): Promise<boolean> {
    const id = formatAddress(table);
    const known = this.hasPlainKey.get(id);
    if (known !== undefined) return known;
    const fields = await this.observer.keyFields(table, signal);
    // A pattern may name the table too: `users.email`.
    const isPlain = fields?.every(({ name, isOpaque }) => !isOpaque && !this.mask.withoutPaths().hides(name)) ?? false;
    this.hasPlainKey.set(id, isPlain);
    return isPlain;
  }
}

const isStructured = (name: Uint8Array): boolean => STRUCTURED.test(Buffer.from(name).toString("latin1"));

const LIST_AGAIN = text("Use an address from a new list or search.");

export const refuse = (what: Text, fix: Text): Failure => new Failure({ code: "invalid", what, fix });
