import { type Address, child, segmentBytes } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { Node } from "../../../core/contract/system";
import { size, type Text, text, verbatim } from "../../../core/text";
import { withIsoDates } from "../../../core/values/extended-dates";
import { type BsonValue, eachElement, TYPE, valueAt } from "../bson/elements";
import { jsonOfValue } from "../bson/json";
import { LEGACY_UUID, uuidIn } from "../bson/uuids";
import { idText } from "../documents/id";
import type { LegacyUuids } from "../documents/legacy-uuids";
import { parseLocator } from "../documents/locator";
import type { ListedDocument } from "../listing/listings";

/** The most characters that a row shows of its `_id`, and of another value. */
const MAX_LABEL_LENGTH = 100;
const MAX_VALUE_LENGTH = 40;
/** The most fields that a row shows. */
const MAX_SHOWN_FIELDS = 5;

/** @param collection as a rule names it: `shop.orders` */
export function documentNode(
  parent: Address,
  collection: string,
  { document, name }: ListedDocument,
  uuids: LegacyUuids,
): Node {
  const id = valueAt(document, "_id");
  const { key, index = 0 } = parseLocator(name) ?? {};
  // Measurements and operations are known by their time.
  const time = key && (key.type === TYPE.date || key.type === TYPE.timestamp) && !isSame(key, id) ? key : undefined;
  const whole = id ? idText(id) : time ? formatTime(time) : `[${index}]`;
  const label = clip(shown(whole), MAX_LABEL_LENGTH);
  const formatUuid = (value: BsonValue, field: string) => uuids.format(value, `${collection}.${field}`);
  const fields = summarizeDocument(document, formatUuid, time);
  const legacyId = id && uuidIn(id, LEGACY_UUID);
  const title = time
    ? ((id && formatOldDate(time)) ?? formatTime(time))
    : id && legacyId
      ? formatUuid(id, "_id")
      : undefined;
  const bytes = legacyId ? [verbatim(`BinData(3, "${legacyId.toString("base64")}")`)] : [];
  return {
    address: child(parent, name),
    kind: "mongodb.document",
    label,
    ...(title || !id ? { title: verbatim(title ?? label) } : {}),
    ...(typeof whole === "string" && whole !== label ? { name: whole } : {}),
    detail: [...fields, ...bytes],
    icon: "json",
    expandable: false,
    readable: true,
    copyable: true,
    role: text("document"),
  };
}

const isSame = (one: BsonValue, other: BsonValue | undefined): boolean =>
  one.type === other?.type && one.bytes.equals(other.bytes);

const formatTime = (time: BsonValue): string =>
  time.type === TYPE.date ? shortText(time) : `Timestamp(${time.bytes.readUInt32LE(4)}, ${time.bytes.readUInt32LE(0)})`;

/** What a search takes for the key of a row: its `_id`, and nothing of a locator, whose digits would match by chance. */
export function searchedName({ address, label, name = label, title }: Node): Uint8Array {
  const segment = segmentBytes(address.path.at(-1) ?? "");
  if (address.path.length < 3 || !parseLocator(segment)) return segment;
  const hasNoId = title !== undefined && "verbatim" in title && title.verbatim === label;
  return Buffer.from(hasNoId ? "" : name);
}

/**
 * The first fields after `_id`. `display` is set if the tree shows them otherwise than the API: with the text of UUIDs
 * instead of their size, with dates before 1970 as text, and without the `time` that is the row's title.
 */
function summarizeDocument(
  document: Buffer,
  formatUuid: (value: BsonValue, field: string) => string | undefined,
  time: BsonValue | undefined,
): readonly Text[] {
  const parts: Text[] = [];
  let seen = 0;
  eachElement(document, ({ name, ...value }) => {
    const label = clip(shown(name.subarray(0, 4 * MAX_VALUE_LENGTH)), MAX_VALUE_LENGTH);
    if (label === "_id") return false;
    const isBinary = value.type === TYPE.binary;
    const readable = isBinary
      ? (formatUuid(value, name.toString()) ?? size(value.bytes.length - 5))
      : formatOldDate(value);
    if (!isSame(value, time)) parts.push(text("{0}: {1}", label, readable ?? shortText(value)));
    return ++seen === MAX_SHOWN_FIELDS;
  });
  return parts;
}

/** A date that Extended JSON has as a number, in ISO 8601. Undefined for any other value. */
function formatOldDate(value: BsonValue): string | undefined {
  if (value.type !== TYPE.date) return undefined;
  const json = jsonOfValue(value);
  const readable = withIsoDates(json, (iso) => iso);
  return readable === json ? undefined : readable;
}

function shortText({ type, bytes }: BsonValue): string {
  if (type === TYPE.document) return bytes.length > 5 ? "{…}" : "{}";
  if (type === TYPE.array) return bytes.length > 5 ? "[…]" : "[]";
  if (type === TYPE.string)
    return clip(shown(bytes.subarray(4, Math.min(bytes.length - 1, 4 + 4 * MAX_VALUE_LENGTH))), MAX_VALUE_LENGTH);
  if (bytes.length > 4 * MAX_VALUE_LENGTH) return "…";
  // The value itself: {"$date":"2026-01-02T03:04:05.000Z"}
  const written = jsonOfValue({ type, bytes }).replace(/^\{"\$\w+":"(.*)"\}$/, "$1");
  return type === TYPE.date ? written : clip(written, MAX_VALUE_LENGTH);
}
