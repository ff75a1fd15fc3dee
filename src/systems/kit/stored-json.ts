import { isUtf8 } from "node:buffer";
import { StoredJson } from "../../core/json/json-writer";
import { jsonValue } from "../../core/values/plain-value";
import { classifyText, IN_CACHE } from "../../decoders/classify";
import { compilePlan, JsonMember } from "../../decoders/json/plan";
import { getJsonScanner } from "../../decoders/json/scanner";
import { decodeJson } from "../../decoders/values/json";

const NO_MEMBERS = compilePlan(new JsonMember(), 1);

const parse = (bytes: Uint8Array): unknown => jsonValue(decodeJson(bytes));

/** Checks a value without parsing it. Undefined unless it is a JSON object to which decoding adds nothing. */
export function toStoredJson(bytes: Uint8Array): StoredJson | undefined {
  if (bytes[0] !== 0x7b || classifyText(bytes, 0, bytes.length, IN_CACHE) !== "json") return undefined;
  const scanner = getJsonScanner();
  if (!NO_MEMBERS || !scanner?.scanValue(NO_MEMBERS, bytes) || !isUtf8(bytes)) return undefined;
  return new StoredJson(scanner.isRewritten ? Buffer.from(scanner.bytes.subarray(0, bytes.length)) : bytes, parse);
}
