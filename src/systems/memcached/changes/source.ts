import { hash, randomUUID } from "node:crypto";
import { type Address, child, root, segmentBytes } from "../../../core/address";
import {
  type ItemName,
  type ItemPage,
  type ItemSource,
  type ItemState,
  type KeptState,
  MAX_ITEM_BYTES,
  type ScannedItem,
  type ScanRequest,
} from "../../../core/contract/changes";
import type { DocumentPart } from "../../../core/contract/document";
import { gap } from "../../../core/coverage";
import { Failure } from "../../../core/failure";
import { size, type Text, text } from "../../../core/text";
import { keyName, type NameTarget } from "../../kit/names/name-address";
import { RecentCache } from "../../kit/recent-cache";
import type { Client } from "../client/client";
import type { DumpedItem } from "../client/dumped-items";
import { type Items, type ItemValue, itemSource, UNASKABLE } from "../client/items";
import { requireTarget } from "../tree/target";
import { Listing } from "./listing";

/** Limits of one page. */
const PAGE_KEYS = 1_000;
const PAGE_BYTES = 4 * 1024 * 1024;
/** Largest value that is read. Only a server with a raised `-I` has larger ones. */
const MAX_VALUE_BYTES = 64 * 1024 * 1024;
/** A kept value begins with the item's flags, which decide how it is decoded. */
const FLAGS_BYTES = 4;
/** Listings that are kept between two pages: for how many milliseconds, and how many. */
const [LISTING_TTL, MAX_LISTINGS] = [60_000, 64];
const TYPE = "item";

const TOO_LARGE = text("Values of more than {0} are not compared.", size(MAX_VALUE_BYTES));

export interface ChangeContext {
  readonly client: Client;
  readonly items: Items;
  /** the server's time in milliseconds since 1970 */
  readonly now: () => number;
  /** of one call in milliseconds */
  readonly timeout: () => number;
}

/** The keys of a server or a prefix, or one key. All names are listed first, since a dump cannot be paused. */
export class MemcachedChanges implements ItemSource {
  readonly kind = "items";
  readonly describeChange = describeFlags;
  private readonly listings = new RecentCache<Listing | undefined>(LISTING_TTL, MAX_LISTINGS);

  constructor(
    private readonly context: ChangeContext,
    private readonly delimiter: () => string,
    private readonly valueTrace: Text,
  ) {}

  get nameItem(): (address: Address) => ItemName {
    return nameKeys(this.delimiter());
  }

  async trace(address: Address): Promise<Text> {
    requireKeys(address);
    return this.valueTrace;
  }

  async scan(address: Address, { cursor, readsValues }: ScanRequest, signal: AbortSignal): Promise<ItemPage> {
    const { client, items, timeout } = this.context;
    const target = requireKeys(address);
    if (target.kind === "name" && readsValues && items.keepsOrder && items.isAskable(target.name))
      return this.readKey(address, target.name, signal);
    const [id = "", first] = cursor?.split(" ") ?? [randomUUID(), "0"];
    const listing = cursor ? this.listings.get(id) : new Listing(client, timeout, (name) => contains(target, name));
    if (!listing) throw new Failure({ code: "closed", what: text("The listing of the keys was interrupted.") });
    this.listings.set(id, listing);
    if (!listing.isDone) await listing.step(signal);
    if (!listing.isDone) return { items: [], cursor: `${id} 0` };

    const top = root(address.profile, address.connection);
    const listed = takePage(listing.items, Number(first));
    const page = await this.readPage(top, listed, readsValues, signal);
    const next = Number(first) + listed.length;
    if (next < listing.items.length) return { ...page, cursor: `${id} ${next}` };
    this.listings.set(id, undefined);
    const isFound = target.kind === "name" && listed.length > 0;
    if (listing.gap && !isFound)
      return { ...page, gaps: [...(page.gaps ?? []), listing.gap], unlisted: [top], lastSequence: listing.lastCas };
    return { ...page, isAbsent: target.kind === "name" && !isFound };
  }

  async confirmDeleted(addresses: readonly Address[], signal: AbortSignal): Promise<readonly Address[]> {
    const keys = addresses.map(({ path }) => segmentBytes(path[0] ?? ""));
    const found = await this.context.items.lookAt(keys, signal);
    return addresses.filter((_, at) => found[at] === "gone");
  }

  async toDocument({ path }: Address, { value }: KeptState): Promise<DocumentPart> {
    const bytes = value.subarray(FLAGS_BYTES);
    return { bytes, total: bytes.length, source: itemSource(segmentBytes(path[0] ?? ""), flagsIn(value)) };
  }

  private async readKey(address: Address, key: Buffer, signal: AbortSignal): Promise<ItemPage> {
    const sentAt = Date.now();
    const [value] = await this.context.items.readAll([key], signal);
    if (!value) return { items: [], isAbsent: true };
    const { ttl = -1 } = value;
    const expiresAt = ttl < 0 ? null : Math.round((sentAt + Date.now()) / 2) + ttl;
    return { items: [{ address, type: TYPE, expiresAt, ...toContent(value) }] };
  }

  private async readPage(
    top: Address,
    listed: readonly DumpedItem[],
    readsValues: boolean,
    signal: AbortSignal,
  ): Promise<ItemPage> {
    const { items, now } = this.context;
    const whyUnread = ({ name, memory = 0 }: DumpedItem) =>
      !items.isAskable(name) ? UNASKABLE : memory > MAX_VALUE_BYTES ? TOO_LARGE : undefined;
    const reasons = readsValues ? listed.map(whyUnread) : [];
    const keys = readsValues ? listed.filter((_, at) => !reasons[at]).map(({ name }) => name) : [];
    const values = (await items.readAll(keys, signal)).values();
    const ahead = now() - Date.now();
    const scanned = listed.flatMap(({ name, expires, cas = 0, memory }, at): ScannedItem | [] => {
      const expiresAt = expires < 0 ? null : expires * 1_000 - ahead;
      const item = { address: child(top, name), type: TYPE, expiresAt, sequence: BigInt(cas) };
      if (!readsValues || reasons[at]) return { ...item, size: memory };
      const { value } = values.next();
      return value ? { ...item, ...toContent(value) } : [];
    });
    return { items: scanned, gaps: reasons.flatMap((why) => (why ? gap(why, { count: 1, unit: "keys" }) : [])) };
  }
}

function requireKeys(address: Address): NameTarget {
  const target = requireTarget(address);
  if (target.kind !== "slabs") return target;
  throw new Failure({ code: "invalid", what: text("Only keys can be marked.") });
}

function contains(target: NameTarget, name: Buffer): boolean {
  if (target.kind === "namespace") return target.prefix.equals(name.subarray(0, target.prefix.length));
  return target.kind === "top" || target.name.equals(name);
}

/** At least one item, if there is one left. */
function takePage(items: readonly DumpedItem[], first: number): readonly DumpedItem[] {
  let end = first;
  for (let bytes = 0; end < items.length && end - first < PAGE_KEYS && bytes < PAGE_BYTES; end++)
    bytes += items[end]?.memory ?? 0;
  return items.slice(first, end);
}

function toContent({ flags, bytes }: ItemValue): Pick<ItemState, "value" | "digest"> {
  const value = Buffer.allocUnsafe(FLAGS_BYTES + bytes.length);
  bytes.copy(value, value.writeUInt32BE(flags >>> 0));
  return value.length > MAX_ITEM_BYTES ? { digest: hash("sha256", value, "buffer") } : { value };
}

const flagsIn = (value: Uint8Array): number => new DataView(value.buffer, value.byteOffset).getUint32(0);

function describeFlags(before: ItemState | undefined, after: ItemState | undefined): Text | undefined {
  // That a time to live was set or removed matters more.
  if (!before?.value || !after?.value || (before.expiresAt === null) !== (after.expiresAt === null)) return undefined;
  const [from, to] = [flagsIn(before.value), flagsIn(after.value)];
  return from === to ? undefined : text("Its flags changed from {0} to {1}.", `${from}`, `${to}`);
}

const nameKeys =
  (delimiter: string) =>
  ({ path: [key = ""] }: Address): ItemName => ({ path: keyName(key), delimiter: delimiter || undefined });
