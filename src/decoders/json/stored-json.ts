import { isUtf8 } from "node:buffer";
import { StoredJson } from "../../core/json/json-writer";
import { jsonValue } from "../../core/values/plain-value";
import { classifyText, IN_CACHE } from "../classify";
import { decodeJson } from "../values/json";
import { LOOSE } from "./layout";
import { compilePlan, JsonMember } from "./plan";
import { getJsonScanner } from "./scanner";

const NO_MEMBERS = compilePlan(new JsonMember(), 1);

const parse = (bytes: Uint8Array): unknown => jsonValue(decodeJson(bytes));

/** Checks a value without parsing it. Undefined unless it is a JSON object to which decoding adds nothing. */
export function toStoredJson(bytes: Uint8Array): StoredJson | undefined {
  if (bytes[0] !== 0x7b || classifyText(bytes, 0, bytes.length, IN_CACHE) !== "json") return undefined;
  const scanner = getJsonScanner();
  if (!NO_MEMBERS || !scanner?.scanValue(NO_MEMBERS, bytes) || !isUtf8(bytes)) return undefined;
  return new StoredJson(scanner.isRewritten ? Buffer.from(scanner.bytes.subarray(0, bytes.length)) : bytes, parse);
}

/** Whether `toStoredJson` accepts a value, and it has neither `NaN` nor `Infinity`, which standard JSON forbids. */
export const isStrictStoredJson = (bytes: Uint8Array): boolean =>
  toStoredJson(bytes) !== undefined && getJsonScanner()?.states[0] !== LOOSE;

/** Whether the scanner accepts the bytes as a JSON object. If it does not, only a parser can tell whether they are JSON. */
export const isUsualJsonObject = (bytes: Uint8Array): boolean =>
  NO_MEMBERS !== undefined && getJsonScanner()?.scanValue(NO_MEMBERS, bytes) === true;
