import { type Address, formatAddress } from "../../../core/address";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { DocumentPart } from "../../../core/contract/document";
import type { Access, Range } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { ONLY_KEYS } from "../../../core/wording/advice";
import { keyValue } from "../../kit/names/name-address";
import { RecentCache } from "../../kit/recent-cache";
import type { Opened } from "../client/connect";
import { requireTarget } from "../keys/target";
import { withOrigin } from "../replicas/origin";
import { pinParts, unpinnedPart } from "../replicas/pins";
import type { Reads, Route } from "../replicas/reads";
import { parseEntry } from "../values/entry-target";
import { KeyReader, TraceWatch } from "../values/key-reader";
import { MemberWriter } from "../values/member-writer";
import { decodeFields } from "./decoded-fields";
import { readKey } from "./document";
import { readEntry } from "./entry";

const PIN_TTL_MS = 60_000;
const MAX_PINS = 64;

/** Reads the documents of keys and of their entries. */
export class KeyDocuments {
  /** The node that each document was last read from. Ranges from two replicas could be of two versions of a value. */
  private readonly pins = new RecentCache<string>(PIN_TTL_MS, MAX_PINS);

  constructor(
    private readonly opened: Opened,
    private readonly reads: Reads,
    private readonly access: Access,
    private readonly decoder?: ValueDecoder,
  ) {}

  withDecoder(decoder: ValueDecoder): KeyDocuments {
    return decoder === this.decoder ? this : new KeyDocuments(this.opened, this.reads, this.access, decoder);
  }

  async read(address: Address, range: Range, signal: AbortSignal): Promise<DocumentPart> {
    const { position: part, pin } = unpinnedPart(address.part);
    const name = formatAddress({ ...address, part: undefined });
    const readVia = async (route: Route) => {
      const documentPart = await this.readVia(route, { ...address, part }, range, signal);
      if (route.pin) this.pins.set(name, route.pin);
      return documentPart;
    };
    return this.reads.key("document", readVia, pin ?? (part || range.offset ? this.pins.get(name) : undefined));
  }

  /** Like `read`, from the nodes of a scan. */
  readAlong(scan: Route, address: Address, range: Range, signal: AbortSignal): Promise<DocumentPart> {
    const { position: part, pin } = unpinnedPart(address.part);
    return this.readVia(scan.fork(pin), { ...address, part }, range, signal);
  }

  private async readVia(route: Route, address: Address, range: Range, signal: AbortSignal): Promise<DocumentPart> {
    const watch = new TraceWatch(route, this.opened);
    const { writable, ...documentPart } = await this.readContent(watch, address, range, signal);
    const allowed = writable && this.access === "edit" ? { ...documentPart, writable } : documentPart;
    const { rereading } = watch;
    return withOrigin(pinParts(range.lines ? { ...allowed, rereading } : allowed, route.pin), route.origin);
  }

  private async readContent(
    route: Pick<Route, "batch">,
    address: Address,
    range: Range,
    signal: AbortSignal,
  ): Promise<DocumentPart> {
    const { decoder } = this;
    const entry = parseEntry(address);
    const target = entry ?? requireTarget(address);
    if (target.kind !== "key") throw new Failure({ code: "invalid", what: ONLY_KEYS });
    const reader = new KeyReader(route, target.db, target.key, signal);
    const members = new MemberWriter(target.key, signal, range.decoded ? decoder : undefined);
    if (entry) return readEntry(reader, members, address, entry, range, range.lines === true && this.access === "edit");
    const { writable, ...read } = await readKey(reader, members, address.part, range, this.opened.namesOnly);
    const source = keyValue(target.key);
    const decodable = read.decodable || (read.language !== undefined && decoder?.hasRule(source));
    const isEditable = writable && !range.decoded;
    // A key with a rule opens as a decoded document, which follows changes of the rule.
    const mayMix = isEditable && range.lines && this.access === "edit" && decoder && !decoder.hasRule(source);
    const decoded = mayMix && (await decodeFields(read, new MemberWriter(target.key, signal, decoder)));
    return { ...read, ...decoded, source, writable: isEditable, ...(decodable ? { decodable } : {}) };
  }
}
