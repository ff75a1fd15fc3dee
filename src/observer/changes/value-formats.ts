import type { Decoding } from "../../core/contract/decoding";
import { type Text, text, verbatim } from "../../core/text";
import { classifyValue as classifyBytes } from "../../decoders/classify";
import { problemText } from "../../decoders/decoding-text";
import { isCompression } from "../../decoders/format-names";
import { isStrictStoredJson } from "../../decoders/json/stored-json";
import { namedSchema } from "../../decoders/schemas/wire-format";
import { parseJson } from "../../decoders/values/json";
import { JSON_FORMAT, type ValueFormat, type ValueFormats } from "../../features/changes/formats";
import { findDecodedJsonError, isObstacle } from "../../systems/kit/decoded-value";
import { classifyValue, MAX_NEIGHBORS, nameFormat } from "../../systems/kit/usual-format";

const SCALAR: ValueFormat = { kind: "scalar", id: "scalar", title: text("a simple value") };
const QUOTED_JSON: ValueFormat = { kind: "text", id: "quoted", title: text("JSON inside a JSON string") };

/** What programs print for a value that is missing or was not serialized. */
const JUNK = /^(?:undefined|NaN|None|Array|<nil>)$/;
const UNSERIALIZED = /^\[object \w+\](?:,\[object \w+\])*$/;
/** What idempotency keys and caches hold until there is a result, or instead of one. */
const PLACEHOLDER =
  /^[\W_]*(?:pending|processing|running|started|in.?(?:progress|flight)|locked|loading|done|ok|nil|null|empty|miss(?:ing)?|not.?found|deleted|tombstone)?[\W_]*$/i;
/** Formats with a signature that every value has. */
const SIGNED: ReadonlySet<string> = new Set(["avro", "protobuf", "json-schema", "java", "pickle"]);
/** A Java Long begins like a schema ID, and then fails to decode. */
const LONG_BYTES = 8;

export const VALUE_FORMATS: ValueFormats = {
  maxNeighbors: MAX_NEIGHBORS,
  classify: classifyBytes,
  namesSchema: (bytes, source) => namedSchema(bytes, source) !== undefined,
  parseJson,
  recognizeQuickly,
  toValueFormat,
};

function recognizeQuickly(bytes: Uint8Array): ValueFormat | undefined {
  const first = bytes[0] ?? 0;
  const isStructure = first === 0x7b || first === 0x5b;
  if (!isStructure && (first < 0x30 || first > 0x39)) return undefined;
  if (isStrictStoredJson(bytes)) return JSON_FORMAT;
  const content = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  if (!isStructure) return /^\d+$/.test(content) ? SCALAR : undefined;
  try {
    JSON.parse(content);
    return JSON_FORMAT;
  } catch {
    return undefined;
  }
}

function toValueFormat(bytes: Uint8Array, decoding: Decoding): ValueFormat | undefined {
  const { problems = [], value } = decoding;
  const fault = problems.find((problem) => !isObstacle(problem));
  if (fault && (bytes.length !== LONG_BYTES || decoding.chosen === "rule"))
    return malformed(fault.format, problemText(fault));
  const jsonError = findDecodedJsonError(decoding);
  if (jsonError) return malformed("json", jsonError);
  // Clients compress only large values.
  const chain = decoding.format.filter((name) => !isCompression(name));
  if (chain[0] === "json" && decoding.chosen !== "guess") return JSON_FORMAT;
  const isText = chain.join() === "text" && typeof value === "string";
  const format = classifyValue(isText ? Buffer.from(value) : bytes, { ...decoding, format: chain });
  const title = nameFormat(format);
  const { kind, head = "" } = format;
  if (kind === "encoded")
    return { kind: "serialized", id: chain.join(), title, isAlwaysRecognized: SIGNED.has(chain.at(-1) ?? "") };
  if (kind === "binary") {
    const mayBeJson = problems.some(({ format: name }) => name === "json" || isCompression(name));
    return { kind, id: kind, title, isUncertain: problems.length > 0, mayBeJson };
  }
  if (problems.length && decoding.format.length > chain.length) return undefined;
  if (kind === "json")
    return /^"(?:\{\\"|\[\{\\")/.test(head) ? QUOTED_JSON : /^\s*"/.test(head) ? SCALAR : JSON_FORMAT;
  if (kind !== "text") return SCALAR;
  const content = isText ? value : head;
  if (UNSERIALIZED.test(content)) return malformed("object", verbatim(content.slice(0, content.indexOf("]") + 1)));
  if (JUNK.test(content)) return { kind: "junk", id: content, title: verbatim(content) };
  return content.length <= 32 && PLACEHOLDER.test(content) ? SCALAR : { kind, id: kind, title };
}

const malformed = (id: string, title: Text): ValueFormat => ({ kind: "malformed", id, title });
