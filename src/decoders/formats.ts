import type { DecodingProblem } from "../core/contract/decoding";
import type { Decoded } from "../core/values/decoded";
import type { Budget } from "./budget";

/**
 * Reads a whole value; throws a `DecodeError` where the bytes are no such value.
 * @param problems gets the reason if a part of the value stays bytes
 */
export type DecodeValue = (bytes: Uint8Array, budget: Budget, problems?: DecodingProblem[]) => Decoded;

/** A format of single values, as rules name it; `formatTitle` has the words for people. */
export interface ValueFormat {
  readonly id: string;
  /** loaded when it is first needed */
  readonly load: () => Promise<DecodeValue>;
}

/** The decoder is kept, because a search asks for it with each value, and even a repeated `import` takes time. */
function format(id: string, load: () => Promise<DecodeValue>): ValueFormat {
  let decode: DecodeValue | undefined;
  return { id, load: async () => (decode ??= await load()) };
}

const plain = () => import("./values/plain");
const encoded = (name: string) => async (): Promise<DecodeValue> => {
  const { decodeText } = await import("./values/text");
  return (bytes) => decodeText(bytes, name);
};

/** Every format that needs no schema. Those with one (`avro`, `protobuf`, `json-schema`) are in `schemas/`. */
export const VALUE_FORMATS: readonly ValueFormat[] = [
  format("json", async () => (await import("./values/json")).decodeJson),
  format("text", encoded("utf-8")),
  format("msgpack", async () => (await import("./values/message-pack")).decodeMessagePack),
  format("cbor", async () => (await import("./values/cbor")).decodeCbor),
  format("bson", async () => (await import("./values/bson")).decodeBson),
  format("pickle", async () => (await import("./values/pickle")).decodePickle),
  format("java", async () => (await import("./values/java")).decodeJava),
  format("kryo", async () => (await import("./values/kryo/kryo")).decodeKryo),
  format("php", async () => (await import("./values/php")).decodePhp),
  format("igbinary", async () => (await import("./values/igbinary")).decodeIgbinary),
  format("marshal", async () => (await import("./values/marshal")).decodeMarshal),
  format("protobuf-fields", async () => {
    const { decodeProtobuf } = await import("./schemas/protobuf-fields");
    return decodeProtobuf;
  }),
  format("hyperloglog", async () => (await import("./values/hyperloglog")).decodeHyperLogLog),
  format("bits", async () => (await import("./values/bits")).decodeBits),
  format("hex", async () => (await plain()).decodeHex),
  format("uuid", async () => (await plain()).decodeUuid("standard")),
  format("uuid-csharp", async () => (await plain()).decodeUuid("csharp")),
  format("uuid-java", async () => (await plain()).decodeUuid("java")),
  ...(["int16", "int32", "int64", "uint32", "uint64", "float", "double"] as const).flatMap((id) => [
    format(id, async () => (await plain()).NUMBERS[id].big),
    format(`${id}-le`, async () => (await plain()).NUMBERS[id].little),
  ]),
  // Apart from UTF-16, encodings are offered and never guessed: most bytes are valid in several.
  ...["gb18030", "big5", "shift_jis", "euc-jp", "euc-kr", "utf-16le", "utf-16be", "utf-32le", "utf-32be"].map((id) =>
    format(id, encoded(id)),
  ),
  ...["windows-1252", "windows-1251", "iso-8859-2"].map((id) => format(id, encoded(id))),
];

export const valueFormat = (id: string): ValueFormat | undefined => VALUE_FORMATS.find((known) => known.id === id);
