import { getOrCreate } from "../../core/collections/group-by";
import { isRecord } from "../../core/collections/is-record";
import type { RegisteredSchema } from "../../core/contract/decoding";
import { parseSchemaJson } from "../schemas/schema-json";
import { type Example, ExampleLimit, UUID_EXAMPLE } from "./example";
import { nameList } from "./input-values";
import { timeExample } from "./time-input";

const NULL: Example = { value: "null" };
const MAX_VALUE_LENGTH = 1_000;

const asList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/** A value with every property of the schema. It may still violate a pattern or a limit, which validation then shows. */
export function jsonSchemaExample(root: RegisteredSchema, now: number): Example {
  const limit = new ExampleLimit();
  const parsed = new Map<RegisteredSchema, unknown>();
  const parse = (file: RegisteredSchema) => getOrCreate(parsed, file, () => parseSchemaJson(file.text));
  const strings = new Map<unknown, string>([
    ["date-time", JSON.stringify(timeExample({ kind: "timestamp", digits: 3 }, now))],
    ["date", JSON.stringify(timeExample({ kind: "date" }, now))],
    ["uuid", UUID_EXAMPLE],
  ]);

  function example(schema: unknown, file: RegisteredSchema): Example | undefined {
    if (!isRecord(schema)) return undefined;
    const size = Object.keys(isRecord(schema.properties) ? schema.properties : {}).length + asList(schema.allOf).length;
    return limit.expand(schema, size, () => expand(schema, file));
  }

  function expand(schema: Readonly<Record<string, unknown>>, file: RegisteredSchema): Example {
    const { $ref, properties, items, minimum } = schema;
    if (typeof $ref === "string") return follow($ref, file) ?? NULL;
    const types = [schema.type ?? []].flat().filter((type) => typeof type === "string");
    const choices = asList(schema.enum).slice(0, 50);
    const comment = nameList(choices.length ? choices.map((choice) => JSON.stringify(choice)) : types, " | ");
    const given = [schema.const, schema.default, ...asList(schema.examples).slice(0, 1), choices[0]];
    const json = JSON.stringify(given.find((value) => value !== undefined));
    if (json && json.length < MAX_VALUE_LENGTH) return { value: json, comment };
    const type = types.find((name) => name !== "null");
    if (type === "string") return { value: strings.get(schema.format) ?? '""', comment };
    if (type === "boolean") return { value: "false", comment };
    if (type === "integer" || type === "number")
      return { value: String(typeof minimum === "number" ? Math.max(0, minimum) : 0), comment };
    if (type === "array") {
      const item = example(items, file);
      return item?.value instanceof Map ? { value: [item] } : { value: "[]", comment };
    }
    const branch = asList(schema.oneOf ?? schema.anyOf).find((one) => isRecord(one) && one.type !== "null");
    const parts = [...asList(schema.allOf), branch].flatMap((part) => example(part, file) ?? []);
    const fields = new Map<string, Example>(parts.flatMap(({ value }) => (value instanceof Map ? [...value] : [])));
    for (const [name, property] of Object.entries(isRecord(properties) ? properties : {})) {
      const field = example(property, file);
      fields.set(name, field ?? { ...NULL, isDisabled: !asList(schema.required).includes(name) });
    }
    if (fields.size || type === "object") return { value: fields };
    return parts[0] ?? { value: types.length ? "null" : "{}", comment };
  }

  function follow(reference: string, from: RegisteredSchema): Example | undefined {
    const [name = "", pointer = ""] = reference.split("#");
    const file = name ? from.references.get(name) : from;
    if (!file) return undefined;
    const step = (part: unknown, segment: string) => (isRecord(part) ? part[segment] : undefined);
    return example(pointer.split("/").slice(1).reduce(step, parse(file)), file);
  }

  return example(parse(root), root) ?? { value: "{}" };
}
