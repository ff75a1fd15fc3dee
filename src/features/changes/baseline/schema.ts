// The JSON Schema of a baseline's file. `npm run manifest` writes it to media/, and the editor completes from it.
import { type RenderText, type Text, text } from "../../../core/text";
import { SYNTAX } from "./notation";
import { type FILE_KEYS, type SHAPE_KEYS, VERSION } from "./plain";
import { VALUE_TYPES } from "./shape";

export const BASELINE_FILES = ["*.baseline.yaml", "*.baseline.yml"] as const;

export interface Schema {
  readonly description?: string;
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | false;
  readonly propertyNames?: Schema;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly pattern?: string;
  readonly minimum?: number;
  readonly enum?: readonly (number | boolean)[];
  /** The values that an editor offers as completions. */
  readonly examples?: readonly string[];
}

/** The JSON types of a mapping. A name with nothing after it is null in YAML, and counts as an empty mapping. */
const MAPPING = ["object", "null"];

export function buildSchema(render: RenderText): Schema {
  const describe = (description: Text, schema: Schema): Schema => ({ description: render(description), ...schema });
  const count: Schema = {
    type: ["integer", "string"],
    minimum: 0,
    pattern: SYNTAX.count.source,
    examples: ["1..10", "1..", "any"],
  };
  const shape: Record<(typeof SHAPE_KEYS)[number], Schema> = {
    optional: describe(text("Whether a run may also leave this pattern alone."), { enum: [true, false] }),
    type: describe(text("The types that the items may have. Without this line, any."), {
      type: "string",
      pattern: SYNTAX.type.source,
      examples: ["string", "hash", "list", "set", "zset", "stream", "record", "file", "document"],
    }),
    written: describe(text("How many items are added or changed. Without this line, none."), count),
    deleted: describe(text("How many items are deleted. Without this line, none."), count),
    tombstones: describe(text("How many records are tombstones. Without this line, none."), count),
    membersWritten: describe(
      text("How many members of collections are added or changed. Without this line, none."),
      count,
    ),
    membersRemoved: describe(text("How many members are removed from collections. Without this line, none."), count),
    messages: describe(
      text("How many messages a queue receives, or a virtual host cannot route. Without this line, any."),
      count,
    ),
    ttl: describe(
      text("The times to live that written items may have, within a factor of 1.5. Without this line, any."),
      {
        type: "string",
        pattern: SYNTAX.ttl.source,
        examples: ["none", "1h", "10m..2h", "1h | kept", "1h | none"],
      },
    ),
    consumed: describe(text("How much each group consumes."), { type: MAPPING, additionalProperties: count }),
    fields: describe(text("The fields of written values, with their types. Without this line, any."), {
      type: MAPPING,
      additionalProperties: {
        type: ["string", "null"],
        pattern: SYNTAX.field.source,
        examples: [...VALUE_TYPES, "text (optional)", "text (in some)", "number | null"],
      },
    }),
  };
  const file: Record<(typeof FILE_KEYS)[number], Schema> = {
    version: describe(text("The version of this format."), { enum: [VERSION] }),
    ignore: describe(text("Patterns that are not compared, such as redis/2/session:*"), {
      type: ["array", "null"],
      items: { type: "string" },
    }),
    changes: describe(text("What a run does to the items of each pattern, such as redis/2/cart:*"), {
      type: MAPPING,
      propertyNames: { pattern: "/" },
      additionalProperties: { type: MAPPING, properties: shape, additionalProperties: false },
    }),
  };
  return { type: "object", properties: file, required: ["version"], additionalProperties: false };
}
