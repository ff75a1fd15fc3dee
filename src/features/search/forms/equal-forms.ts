import { utf8 } from "../../../core/bytes";
import type { SearchLiteral } from "../../../core/contract/search";
import {
  decodeName,
  decodePercent,
  type Form,
  listIdEncodings,
  listUuidSpellings,
  listWholeEncodings,
  splitAtUuid,
} from "../../../core/names/stored-forms";
import type { Decoded } from "../../../core/values/decoded";
import { choosePiece, compilePatterns, listCases, takeSample, toPattern } from "../literal";
import { unescaped } from "../words";
import { listEscapedPatterns, listReadablePatterns } from "./text-forms";

/** Tells in which other form a whole field or name stands for a text; undefined if it does not. */
export interface EqualForms {
  ofValue(value: Decoded): Form | undefined;
  /** A name may also be escaped or serialized. In a field, that would be another value. */
  ofName(name: Uint8Array): Form | undefined;
  /**
   * Finds bytes that occur in every plain text with an equal field, which may be JSON in any layout.
   * @param spellings further texts that stand for it, in any case
   */
  compileLiteral(isName?: boolean, spellings?: readonly string[]): SearchLiteral["next"] | undefined;
  /** Finds a whole name in any of its forms. */
  compileNameLiteral(): SearchLiteral["next"] | undefined;
}

/** A name in MongoDB's Extended JSON: `{"$uuid":"…"}`, `{"$binary":{"base64":"…","subType":"03"}}`. */
const EXTENDED_JSON = /^\{"\$(?:\w+":"([^"\\]*)"|binary":\{"base64":"([\w+/]{22}==)","subType":"0[03]"\})\}$/;

/** A text with its UUID in one notation; undefined if it has none. */
function normalizeUuid(text: string): string | undefined {
  const [before, digits, after] = splitAtUuid(text) ?? [];
  return digits && `${before}${digits.toLowerCase()}${after}`;
}

export function compileEqualForms(wanted: string): EqualForms {
  const uuid = normalizeUuid(wanted);
  const wholes = listWholeEncodings(wanted);
  const inBase64 = new Map<string, Form>();
  for (const { form, bytes } of uuid ? listIdEncodings(wanted) : [])
    for (const alphabet of ["base64", "base64url"] as const)
      inBase64.set(bytes.toString(alphabet).replace(/=+$/, ""), form);

  const ofBytes = (stored: Uint8Array) =>
    wholes.find(({ bytes }) => bytes.length === stored.length && bytes.equals(stored))?.form;
  const ofText = (text: string): Form | undefined => {
    // Other notations are about as long, and long texts are not worth a scan.
    if (!uuid || text.length > wanted.length * 2) return undefined;
    return normalizeUuid(text) === uuid ? "uuid-text" : inBase64.get(text.replace(/==?$/, ""));
  };
  const isWanted = (text: string) => text === wanted || ofText(text) !== undefined;

  const listPatterns = (choose: (text: string) => string, isName: boolean) => [
    ...[wanted, ...listUuidSpellings(wanted)].flatMap((text) => {
      const cases = listCases(choose(text), !uuid);
      const slashed = cases.map((one) => one.replaceAll("/", "\\/"));
      return [toPattern(cases), ...(isName ? [toPattern(slashed), ...listEscapedPatterns(cases)] : [])];
    }),
    ...[...inBase64.keys()].map((text) => toPattern([choosePiece(text, true)])),
    ...(isName ? listReadablePatterns(wholes) : []),
  ];

  return {
    ofValue(value) {
      if (typeof value === "string") return ofText(value);
      if (value instanceof Uint8Array) return ofBytes(value);
      // Documents write bytes as `{ "base64": … }`.
      const base64 = value instanceof Map && value.size <= 2 ? value.get("base64") : undefined;
      return typeof base64 === "string" ? ofBytes(Buffer.from(base64, "base64")) : undefined;
    },
    ofName(name) {
      const decoded = decodeName(name);
      const form = decoded && isWanted(decoded.text) ? decoded.form : ofBytes(name);
      const text = form ? undefined : utf8(name);
      if (text === undefined) return form;
      if (decoded && decodePercent(text.replaceAll("+", " ")) === wanted) return "percent-encoded";
      const [, scalar, base64] = EXTENDED_JSON.exec(text) ?? [];
      if (base64 !== undefined) return ofBytes(Buffer.from(base64, "base64"));
      if (scalar !== undefined && isWanted(scalar)) return "json";
      return /^".*"$/s.test(text) && isWanted(unescaped(text.slice(1, -1))) ? "json" : ofText(text);
    },
    compileLiteral: (isName = false, spellings = []) =>
      compilePatterns([
        ...listPatterns((text) => choosePiece(text, !uuid), isName),
        ...spellings.map((spelling) => toPattern(listCases(spelling, false))),
      ]),
    compileNameLiteral: () => compilePatterns(listPatterns(takeSample, true)),
  };
}
