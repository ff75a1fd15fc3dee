import { encodeUtf8 } from "../../core/bytes";
import { getOrCreate } from "../../core/collections/group-by";
import type { RegisteredSchema } from "../../core/contract/decoding";
import { Budget } from "../budget";
import { readProto } from "../schemas/proto-descriptor";
import type { ProtoMessage } from "../schemas/proto-text";
import { type MessageSelector, ProtoTypes } from "../schemas/proto-types";
import { collectReferences } from "../schemas/registered";
import { encodeAvro } from "./avro-encoder";
import { avroExample } from "./avro-example";
import { AvroTypes } from "./avro-types";
import type { Example } from "./example";
import { compactJson, type Input } from "./json-input";
import { validateJson } from "./json-schema";
import { jsonSchemaExample } from "./json-schema-example";
import type { Problems } from "./problems";
import { encodeProtobuf } from "./protobuf-encoder";
import { protobufExample } from "./protobuf-example";

/** Writes values of one schema. Its methods throw a `DecodeError` if the schema is invalid or a limit is reached. */
export interface SchemaEncoder {
  /** The full name of a Protobuf message, and its position in the file. An imported message has no path. */
  readonly message?: { readonly name: string; readonly path?: readonly number[] };
  /** Encodes a value without a frame. The bytes are valid only if no error was added to `problems`. */
  encode(input: Input, problems: Problems, signal: AbortSignal): Promise<Uint8Array>;
  /**
   * Builds an example of a value.
   * @param now The time for its dates and times, in milliseconds since 1970.
   */
  example(now: number): Example;
}

/** The budget is small, because encoding runs after each change of a document, on the thread that all extensions share. */
const newBudget = (): Budget => new Budget({ time: 2_000, unpacked: 16 * 1024 * 1024 });

const avroTypes = new WeakMap<RegisteredSchema, AvroTypes>();
const protoFiles = new WeakMap<RegisteredSchema, ReturnType<typeof readProtoFiles>>();

/**
 * Creates the encoder of a schema.
 * @param which The message of a Protobuf schema, by default the first one.
 */
export function schemaEncoder(schema: RegisteredSchema, which: MessageSelector = [0]): SchemaEncoder {
  switch (schema.type) {
    case "AVRO": {
      const types = getOrCreate(avroTypes, schema, () => new AvroTypes(schema));
      return {
        encode: async (input, problems) => encodeAvro(types, input, problems, newBudget()),
        example: (now) => avroExample(types, now),
      };
    }
    case "PROTOBUF": {
      const { main, types } = getOrCreate(protoFiles, schema, () => readProtoFiles(schema));
      const message = types.message(which);
      return {
        message: { name: message.name, path: pathTo(message.definition, main.messages) },
        encode: async (input, problems) => encodeProtobuf(types, message, input, problems, newBudget()),
        example: (now) => protobufExample(types, message, now),
      };
    }
    case "JSON":
      return {
        async encode(input, problems, signal) {
          await validateJson(schema, input, problems, signal);
          return encodeUtf8(compactJson(input));
        },
        example: (now) => jsonSchemaExample(schema, now),
      };
  }
}

function readProtoFiles(schema: RegisteredSchema) {
  const main = readProto(schema.text);
  const imported = collectReferences(schema).map(({ text }) => readProto(text));
  return { main, types: new ProtoTypes(main, imported) };
}

function pathTo(wanted: ProtoMessage, messages: readonly ProtoMessage[]): readonly number[] | undefined {
  for (const [index, message] of messages.entries()) {
    const rest = message === wanted ? [] : pathTo(wanted, message.messages);
    if (rest) return [index, ...rest];
  }
  return undefined;
}
