import { decodedJson } from "../../core/values/decoded-json";
import { WRAPPERS } from "../schemas/proto-known";
import { type Field, isMessage, type Message, type ProtoTypes } from "../schemas/proto-types";
import { BYTES_EXAMPLE, type Example, ExampleLimit } from "./example";
import { nameList } from "./input-values";
import { TIMESTAMP, VALUE } from "./protobuf-known";
import { timeExample } from "./time-input";

/** A message with all of its fields. @param now for timestamps, in milliseconds since 1970 */
export function protobufExample(types: ProtoTypes, root: Message, now: number): Example {
  const limit = new ExampleLimit();
  const shortForms = new Map([
    ["google.protobuf.Timestamp", JSON.stringify(timeExample(TIMESTAMP, now))],
    ["google.protobuf.Duration", '"PT0S"'],
    ["google.protobuf.FieldMask", "[]"],
    ["google.protobuf.Struct", "{}"],
    ["google.protobuf.ListValue", "[]"],
    ["google.protobuf.Any", `{ "@type": "", "value": ${BYTES_EXAMPLE} }`],
    ["confluent.type.Decimal", "0"],
    ...[VALUE, ...WRAPPERS].map((name) => [name, "null"] as const),
  ]);

  function messageExample(message: Message): Example | undefined {
    const value = shortForms.get(message.name);
    if (value) return { value };
    const fields = [...types.fields(message).values()];
    return limit.expand(message, fields.length, () => {
      const entries = fields.map((field): [string, Example] => {
        const isDisabled = field.oneof !== undefined && fields.find(({ oneof }) => oneof === field.oneof) !== field;
        return [field.name, { value: fieldValue(field), comment: describe(field), isDisabled }];
      });
      return { value: new Map(entries) };
    });
  }

  function fieldValue({ type, repeated, isMap, definition }: Field): Example["value"] {
    if (isMap) return definition.key === "string" ? "{}" : "[]";
    if (!type) return "null";
    if (!isMessage(type)) {
      const [symbol] = type.symbols?.values() ?? [];
      return repeated ? "[]" : decodedJson(symbol ?? type.zero);
    }
    const example = messageExample(type);
    if (!repeated) return example?.value ?? "null";
    return example && typeof example.value !== "string" ? [example] : "[]";
  }

  return messageExample(root) ?? { value: "{}" };
}

function describe({ type, typeName, oneof, definition: { key, label } }: Field): string {
  const symbols = type && !isMessage(type) && type.symbols;
  const name = symbols ? nameList(symbols.values(), " | ") : nameList([typeName.replace(/^\./, "")]);
  if (key === "string") return `map<string, ${name}>`;
  if (key !== undefined) return `[{ "key": ${nameList([key])}, "value": ${name} }]`;
  return [oneof === undefined ? label : `oneof ${nameList([oneof])}:`, name].filter(Boolean).join(" ");
}
