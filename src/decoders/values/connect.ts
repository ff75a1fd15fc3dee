import type { Decoded } from "../../core/values/decoded";
import { decimalOfBytes, type TimeType, timeText } from "../times";

type Fields = ReadonlyMap<Decoded, Decoded>;

/** What a value of Kafka Connect's JSON converter holds, as Debezium writes it, too. */
export interface ConnectValue {
  readonly schema: Fields;
  /** the payload by its schema: decimals and bytes are no longer base64, dates and times no longer numbers */
  readonly value: Decoded;
}

/** Takes `{ "schema": …, "payload": … }` apart; undefined where the value is something else. */
export function connectValue(value: Decoded): ConnectValue | undefined {
  if (!isFields(value) || value.size !== 2 || !value.has("payload")) return undefined;
  const schema = value.get("schema");
  if (!isFields(schema) || typeof schema.get("type") !== "string") return undefined;
  return { schema, value: applySchema(schema, value.get("payload") ?? null) };
}

/** What does not fit its schema stays as it is. */
function applySchema(schema: Decoded | undefined, value: Decoded): Decoded {
  if (!isFields(schema) || value === null) return value;
  const parameters = schema.get("parameters");
  const scale = isFields(parameters) ? parameters.get("scale") : undefined;
  return namedMeaning(schema.get("name"), typedMeaning(schema, value), scale);
}

function typedMeaning(schema: Fields, value: Decoded): Decoded {
  switch (schema.get("type")) {
    case "bytes":
      return typeof value === "string" ? new Uint8Array(Buffer.from(value, "base64")) : value;
    case "array":
      return isList(value) ? value.map((item) => applySchema(schema.get("items"), item)) : value;
    case "struct": {
      if (!isFields(value)) return value;
      const types = fieldTypes(schema);
      return new Map([...value].map(([name, item]) => [name, applySchema(types.get(name), item)]));
    }
    case "map": {
      // Keys other than texts are written as pairs.
      const entries: readonly Decoded[] = isFields(value) ? [...value] : asList(value);
      if (!(isFields(value) || isList(value)) || !entries.every(isList)) return value;
      const [keys, values] = [schema.get("keys"), schema.get("values")];
      return new Map(entries.map(([key = null, item = null]) => [applySchema(keys, key), applySchema(values, item)]));
    }
    default:
      return value;
  }
}

const known = new WeakMap<Fields, ReadonlyMap<Decoded | undefined, Decoded>>();

/** The fields of a structure by their names: found once, since a list may hold very many of it. */
function fieldTypes(schema: Fields): ReadonlyMap<Decoded | undefined, Decoded> {
  const types =
    known.get(schema) ??
    new Map(asList(schema.get("fields")).map((type) => [isFields(type) ? type.get("field") : "", type]));
  known.set(schema, types);
  return types;
}

const CONNECT = "org.apache.kafka.connect.data";
const DEBEZIUM = "io.debezium.time";

/** Debezium's have no time zone: it is not known of the column. */
export const CONNECT_TIMES: ReadonlyMap<unknown, TimeType> = new Map<unknown, TimeType>([
  [`${CONNECT}.Date`, { kind: "date" }],
  [`${CONNECT}.Time`, { kind: "time", digits: 3 }],
  [`${CONNECT}.Timestamp`, { kind: "timestamp", digits: 3 }],
  [`${DEBEZIUM}.Date`, { kind: "date" }],
  [`${DEBEZIUM}.Time`, { kind: "time", digits: 3 }],
  [`${DEBEZIUM}.MicroTime`, { kind: "time", digits: 6 }],
  [`${DEBEZIUM}.NanoTime`, { kind: "time", digits: 9 }],
  [`${DEBEZIUM}.Timestamp`, { kind: "local-timestamp", digits: 3 }],
  [`${DEBEZIUM}.MicroTimestamp`, { kind: "local-timestamp", digits: 6 }],
  [`${DEBEZIUM}.NanoTimestamp`, { kind: "local-timestamp", digits: 9 }],
]);

export const VARIABLE_DECIMAL = "io.debezium.data.VariableScaleDecimal";

/** Whether a number or a structure with this name is something else than it looks like. */
export const isMeaningful = (name: unknown): boolean => CONNECT_TIMES.has(name) || name === VARIABLE_DECIMAL;

/** What a value means by the name of its schema, which Avro carries along as `connect.name`. */
export function namedMeaning(name: unknown, value: Decoded, scale?: Decoded): Decoded {
  if (typeof value === "number" || typeof value === "bigint") {
    const time = CONNECT_TIMES.get(name);
    return time ? timeText(value, time) : value;
  }
  if (value instanceof Uint8Array) return (name === `${CONNECT}.Decimal` && decimal(value, scale)) || value;
  return (name === VARIABLE_DECIMAL && isFields(value) && decimal(value.get("value"), value.get("scale"))) || value;
}

/** Undefined where it is not told where the point stands. */
function decimal(digits: Decoded | undefined, scale: Decoded | undefined): Decoded | undefined {
  const places = typeof scale === "string" ? Number(scale) : scale;
  return digits instanceof Uint8Array && Number.isInteger(places) ? decimalOfBytes(digits, Number(places)) : undefined;
}

const isFields = (value: Decoded | undefined): value is Fields => value instanceof Map;

const isList = (value: Decoded | undefined): value is readonly Decoded[] => Array.isArray(value);

const asList = (value: Decoded | undefined): readonly Decoded[] => (isList(value) ? value : []);
