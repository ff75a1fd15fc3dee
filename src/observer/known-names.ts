import type { Address } from "../core/address";
import { BoundedMap } from "../core/collections/bounded-map";
import { getOrCreate } from "../core/collections/group-by";
import type { ItemState } from "../core/contract/changes";
import type { CodeName, CodeNames } from "../core/contract/names";
import { type Connection, listDetails, type Node, type Page, type PageRequest } from "../core/contract/system";
import { type Text, verbatim } from "../core/text";
import type { Change, MarkedItem } from "../features/changes/change";

/**
 * The most names that are kept for each connection. Those that were seen longest ago are dropped first.
 * @limit Views | Names that the hover knows | {count} for each connection
 */
export const MAX_KNOWN_NAMES = 10_000;
/** @limit Views | A name that the hover knows | {count} characters */
export const MAX_NAME_LENGTH = 300;
/** The number of items that are taken from one mark or comparison of a place, which may have millions. */
const MAX_BATCH = 4_000;

export interface KnownName extends CodeName {
  /** When the name was last seen, in milliseconds since 1970. */
  readonly seenAt: number;
  /** The detail that the item's row had at `seenAt`. */
  readonly detail?: readonly Text[];
  readonly expiresAt?: number | null;
  /** True if the item was added since a mark. If it is deleted again, the next comparison does not mention it. */
  readonly isAdded?: boolean;
}

/** What the known names need of the observer. */
export interface NameHost {
  connection(address: Address): Connection | undefined;
  codeNames(connection: Connection): CodeNames | undefined;
}

/** The known names of one connection, by the result of `toId`. */
type Names = Map<string, KnownName>;

/** The names that calls have returned, so that an editor can recognize them in code without asking a server. */
export class KnownNames {
  /** True if names are recorded. Only an editor uses them, so it is off by default. */
  isEnabled = false;
  /** The names of each connection. A changed profile has new `Connection` objects, so its names are dropped. */
  private readonly byConnection = new WeakMap<Connection, Names>();

  constructor(private readonly host: NameHost) {}

  has(connection: Connection): boolean {
    return Boolean(this.byConnection.get(connection)?.size);
  }

  /** The names of a connection, without those whose time to live has ended. */
  list(connection: Connection, now: number): readonly KnownName[] {
    const all = [...(this.byConnection.get(connection)?.values() ?? [])];
    return all.filter(({ expiresAt }) => (expiresAt ?? Number.POSITIVE_INFINITY) > now);
  }

  /** Records the result of a call. The connection is looked up first, since the profile may change meanwhile. */
  async record<T>(address: Address, call: Promise<T>, take: (recorder: NameRecorder, result: T) => void): Promise<T> {
    const recorder = this.at(address);
    const result = await call;
    if (recorder) take(recorder, result);
    return result;
  }

  /** Returns the recorder for an address, or undefined if nothing is recorded for its connection. */
  at(address: Address): NameRecorder | undefined {
    const connection = this.isEnabled ? this.host.connection(address) : undefined;
    const codeNames = connection && this.host.codeNames(connection);
    if (!connection || !codeNames) return undefined;
    const names = getOrCreate(this.byConnection, connection, (): Names => new BoundedMap(MAX_KNOWN_NAMES));
    return new NameRecorder(names, codeNames, address);
  }
}

/** Updates the known names with what was read at one address. */
export class NameRecorder {
  constructor(
    private readonly names: Names,
    private readonly codeNames: CodeNames,
    private readonly address: Address,
  ) {}

  addPage({ cursor, filter }: PageRequest, { nodes, next, coverage, listedAt }: Page): void {
    if (cursor === undefined && next === undefined && !filter && !coverage.gaps.length && listedAt === undefined) {
      const own = toIdPrefix(this.address);
      const ownId = toId(this.address);
      const listed = new Set(nodes.map(({ address }) => toId(address)));
      const parents = nodes.filter(({ expandable }) => expandable).map(({ address }) => toIdPrefix(address));
      const isListed = (id: string) => listed.has(id) || parents.some((parent) => id.startsWith(parent));
      // A prefix exists only as long as it has keys.
      const isOwnKept = nodes.length > 0 || !isPrefix(this.address);
      this.forget((id) => (id === ownId ? !isOwnKept : id.startsWith(own) && !isListed(id)));
    }
    for (const node of nodes) this.addNode(node);
  }

  /** Records the result of `find`. If that is undefined, the names at the address are forgotten. */
  addFound(node: Node | undefined): void {
    if (node) this.addNode(node);
    else this.forgetAt([this.address]);
  }

  /** Adds names without details. A name that is already known keeps its details and its `seenAt`. */
  addAddresses(items: readonly { readonly address: Address }[]): void {
    for (const { address } of items.slice(0, MAX_BATCH)) {
      const name = this.codeNames.read(address);
      if (name && !this.names.has(toId(name.address))) this.add({ ...name, seenAt: Date.now() });
    }
  }

  addMarked(items: Iterable<MarkedItem>, takenAt: number): void {
    let left = MAX_BATCH;
    for (const { address, state } of items) {
      if (left-- === 0) break;
      this.addItem(address, state, takenAt, false);
    }
  }

  addChanges(changes: readonly Change[], comparedAt: number): void {
    const own = toIdPrefix(this.address);
    // Beyond the batch, any name may have been deleted.
    this.forget((id, { isAdded }) => `${id}/`.startsWith(own) && (isAdded || changes.length > MAX_BATCH));
    const batch = changes.slice(0, MAX_BATCH);
    for (const { address, kind, after } of batch)
      if (kind !== "deleted") this.addItem(address, after, comparedAt, kind === "added");
    this.forgetAt(batch.filter(({ kind }) => kind === "deleted").map(({ address }) => address));
  }

  private addNode(node: Node): void {
    const { address, kind, detail, readable, expandable, tone } = node;
    const name = this.codeNames.kinds.includes(kind) ? this.codeNames.read(address) : undefined;
    if (!name) return;
    // These are the rows of a key that is gone, and of a prefix for which a scan has found nothing yet.
    const isAbsent = this.codeNames.levels === "keys" && (expandable ? tone === "muted" : !readable);
    // The row of a key leaves its type to the icon, which a hover lacks.
    const isKey = this.codeNames.levels === "keys" && !expandable;
    if (isAbsent) this.names.delete(toId(address));
    else this.add({ ...name, seenAt: Date.now(), detail: isKey ? listDetails(node) : detail });
  }

  private addItem(address: Address, state: ItemState | undefined, seenAt: number, isAdded: boolean): void {
    const name = this.codeNames.read(address);
    if (!name) return;
    // The state of a record or document says nothing about its topic or collection.
    const isOwn = state && name.address.path.length === address.path.length;
    const facts = isOwn ? { detail: [verbatim(state.type)], expiresAt: state.expiresAt, isAdded } : {};
    this.add({ ...name, seenAt, ...facts });
  }

  private add(name: KnownName): void {
    if (name.text.length > MAX_NAME_LENGTH) return;
    this.names.set(toId(name.address), name);
  }

  /** Forgets items with all below them, and the prefixes above them, which may be empty now. */
  private forgetAt(addresses: readonly Address[]): void {
    if (!addresses.length) return;
    const ids = addresses.map(toId);
    const gone = new Set(ids);
    const prefixes = addresses.filter(isPrefix).map(toIdPrefix);
    this.forget((id, { address }) => {
      if (prefixes.some((prefix) => id.startsWith(prefix))) return true;
      if (!isPrefix(address)) return address.path.some((_, at) => gone.has(address.path.slice(0, at + 1).join("/")));
      const own = toIdPrefix(address);
      return ids.some((other) => other.startsWith(own));
    });
  }

  private forget(isGone: (id: string, name: KnownName) => boolean | undefined): void {
    for (const [id, name] of this.names) if (isGone(id, name)) this.names.delete(id);
  }
}

export const isPrefix = ({ path }: Address): boolean => path.at(-1) === "";

const toId = ({ path }: Address): string => path.join("/");

/** What the IDs of all items below an address begin with. */
const toIdPrefix = (address: Address): string =>
  isPrefix(address) ? toId(address).slice(0, -1) : address.path.map((name) => `${name}/`).join("");
