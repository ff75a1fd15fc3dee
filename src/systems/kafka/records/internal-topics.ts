import { text } from "../../../core/text";
import { type Decoded, exactInteger } from "../../../core/values/decoded";
import { DecodeError } from "../../../decoders/budget";
import { isoTime } from "../../../decoders/times";
import { readAssignment, readSubscription } from "../client/group-details";
import { decode } from "../client/protocol/decode";
import recordSchemas from "../client/protocol/record-schemas.json";
import {
  isList,
  isStruct,
  type Layout,
  MalformedError,
  parseSchema,
  type Struct,
  type Type,
  type Value,
} from "../client/protocol/schema";

/** One kind of record in an internal topic. */
interface RecordKind {
  readonly name: string;
  readonly key: string;
  readonly value: string;
  /** the newest supported version of the value, and the first one with compact lengths */
  readonly highest: number;
  readonly flexible: number;
}

const TOPICS: ReadonlyMap<string, ReadonlyMap<number, RecordKind>> = new Map(
  Object.entries(recordSchemas).map(([topic, kinds]) => [
    topic,
    new Map(Object.entries<RecordKind>(kinds).map(([id, kind]) => [Number(id), kind])),
  ]),
);

export const isInternalTopic = (topic: string): boolean => TOPICS.has(topic);

/**
 * Decodes a record of an internal topic. Keys and values begin with the numbers of their kind and version.
 * @param keepsSubscriptions whether the subscription of a classic member stays bytes, instead of becoming its topics
 */
export function decodeInternal(
  topic: string,
  record: { readonly key: Uint8Array | null; readonly value: Uint8Array | null },
  keepsSubscriptions = false,
): { readonly key: Decoded; readonly value: Decoded } {
  const { id, rest: key } = numbered(record.key ?? new Uint8Array());
  const kind = TOPICS.get(topic)?.get(id);
  if (!kind) throw new DecodeError(text("Records of type {0} are not supported.", id), 0);
  const fields = decodeFields(kind, read(kind.key, key, { version: 0, flexible: false }));
  return {
    key: new Map<Decoded, Decoded>([["type", kind.name], ...fields]),
    value: decodeValue(kind, record.value, keepsSubscriptions),
  };
}

/** Something that was deleted has no value. */
function decodeValue(kind: RecordKind, value: Uint8Array | null, keepsSubscriptions: boolean): Decoded {
  if (value === null) return null;
  const { id: version, rest } = numbered(value);
  if (version < 0 || version > kind.highest)
    throw new DecodeError(text("Version {0} of this record is not supported.", version), 0);
  return decodeFields(
    kind,
    read(kind.value, rest, { version, flexible: version >= kind.flexible }),
    keepsSubscriptions,
  );
}

function numbered(bytes: Uint8Array): { readonly id: number; readonly rest: Uint8Array } {
  if (bytes.length < 2) throw new DecodeError(text("Unexpected end of data."), bytes.length);
  return { id: new DataView(bytes.buffer, bytes.byteOffset).getInt16(0), rest: bytes.subarray(2) };
}

const types = new Map<string, Type>();

function read(notation: string, bytes: Uint8Array, layout: Layout): Struct {
  const type = types.get(notation) ?? parseSchema(notation);
  types.set(notation, type);
  try {
    return decode(type, bytes, layout);
  } catch (error) {
    if (!(error instanceof MalformedError)) throw error;
    throw new DecodeError(text("This is not Kafka's format for this internal topic."));
  }
}

function decodeFields(
  kind: RecordKind,
  struct: Struct,
  keepsSubscriptions = false,
  protocol = struct.protocolType,
): Map<Decoded, Decoded> {
  const decodeField = (name: string, value: Value): Decoded => {
    if (value === null || typeof value === "boolean" || typeof value === "string") return value;
    if (typeof value === "number") return enumNames(kind, name)[value] ?? value;
    if (typeof value === "bigint" && /timestamp/i.test(name)) return value < 0n ? null : isoTime(value, 3);
    if (typeof value === "bigint") return exactInteger(value);
    if (value instanceof Uint8Array && keepsSubscriptions && name === "subscription" && protocol === "consumer")
      return value;
    if (value instanceof Uint8Array) return (protocol === "consumer" && memberBytes(name, value)) || value;
    if (isList(value)) return value.map((item) => decodeField(name, item));
    return isStruct(value) ? decodeFields(kind, value, keepsSubscriptions, protocol) : null;
  };
  return new Map(Object.entries(struct).map(([name, value]) => [name, decodeField(name, value)]));
}

/** The messages that the members of a group exchange. */
function memberBytes(name: string, bytes: Uint8Array): Decoded | undefined {
  if (name === "subscription") return readSubscription(bytes);
  return readAssignment(bytes)?.map(
    ({ name: topic, partitions }) =>
      new Map<Decoded, Decoded>([
        ["topic", topic],
        ["partitions", partitions],
      ]),
  );
}

type Names = Readonly<Record<number, string>>;

const MEMBER_STATES: Names = { 0: "STABLE", 1: "UNREVOKED_PARTITIONS", 2: "UNRELEASED_PARTITIONS", 127: "UNKNOWN" };
const STREAMS_STATES: Names = { 1: "STABLE", 2: "UNREVOKED_TASKS", 3: "UNRELEASED_TASKS", 127: "UNKNOWN" };
const DELIVERY_STATES: Names = { 0: "AVAILABLE", 1: "ACQUIRED", 2: "ACKNOWLEDGED", 3: "ARCHIVING", 4: "ARCHIVED" };
const TRANSACTION_STATES: Names = {
  0: "EMPTY",
  1: "ONGOING",
  2: "PREPARE_COMMIT",
  3: "PREPARE_ABORT",
  4: "COMPLETE_COMMIT",
  5: "COMPLETE_ABORT",
  6: "DEAD",
  7: "PREPARE_EPOCH_FENCE",
};

/** Kafka's own names for the numbers in a field. */
function enumNames(kind: RecordKind, field: string): Names {
  if (field === "transactionStatus") return TRANSACTION_STATES;
  if (field === "deliveryState") return DELIVERY_STATES;
  if (field !== "state") return {};
  return kind.name.startsWith("STREAMS") ? STREAMS_STATES : MEMBER_STATES;
}
