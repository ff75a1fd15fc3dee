import { formatUuid, reorderUuid } from "../../../core/binary/uuid";
import { type BsonValue, TYPE } from "./elements";
import { binaryValue } from "./write";

/**
 * How drivers stored a UUID as binary subtype 3, by the values of their option `uuidRepresentation`. The bytes do not
 * say which it was. `call` is the function of Robo 3T and Studio 3T, and `rule` the format in a `decode` rule.
 */
export const LEGACY_FORMS = [
  { name: "csharpLegacy", order: "csharp", call: "CSUUID", rule: "uuid-csharp" },
  { name: "javaLegacy", order: "java", call: "JUUID", rule: "uuid-java" },
  { name: "pythonLegacy", order: "standard", call: "PYUUID", rule: "uuid" },
] as const;

export type LegacyForm = (typeof LEGACY_FORMS)[number];

export const [LEGACY_UUID, STANDARD_UUID] = [3, 4];

/** The 16 stored bytes of a UUID of this subtype; undefined for any other value. */
export const uuidIn = ({ type, bytes }: BsonValue, subtype: number): Buffer | undefined =>
  type === TYPE.binary && bytes.length === 21 && bytes[4] === subtype ? bytes.subarray(5) : undefined;

/** @param uuid in the standard order */
export const legacyValue = (uuid: Uint8Array, { order }: Pick<LegacyForm, "order">): BsonValue =>
  binaryValue(reorderUuid(uuid, order), LEGACY_UUID);

/** `CSUUID("…")` of the stored bytes */
export const formatCall = (stored: Uint8Array, { call, order }: LegacyForm): string =>
  `${call}("${formatUuid(stored, order)}")`;

/** The only form in which the stored bytes are a random or time-ordered UUID (version 4 or 7), if there is one. */
export function guessForm(stored: Uint8Array): LegacyForm | undefined {
  const [form, other] = LEGACY_FORMS.filter(({ order }) => /^.{14}[47].{4}[89ab]/.test(formatUuid(stored, order)));
  return other ? undefined : form;
}
