import { formatUuid } from "../../../core/binary/uuid";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { BsonValue } from "../bson/elements";
import type { Replaced } from "../bson/json";
import {
  formatCall,
  guessForm,
  LEGACY_FORMS,
  LEGACY_UUID,
  type LegacyForm,
  STANDARD_UUID,
  uuidIn,
} from "../bson/uuids";
import { findBinaries } from "./binary-fields";

/**
 * Max UUIDs of one document that get their text.
 * @limit Decoded values | Legacy UUIDs of a MongoDB document | {count}
 */
const MAX_ANNOTATED = 10_000;

/** Shows binary subtype 3 as UUIDs, in the byte order that the user has chosen. */
export class LegacyUuids {
  /** @param representations the URL's and the setting's `uuidRepresentation`; the first that names a legacy form counts */
  constructor(
    private readonly representations: () => readonly (string | undefined)[],
    private readonly decoder: ValueDecoder | undefined,
  ) {}

  /**
   * Extended JSON with the text beside the bytes, by the offsets of the values. Without a chosen order, it has all three.
   * @param collection `shop.orders`
   */
  annotate(document: Buffer, collection: string): Replaced {
    const isLegacy = (subtype: number | undefined, length: number) => subtype === LEGACY_UUID && length === 16;
    return new Map(
      findBinaries(document, collection, isLegacy, MAX_ANNOTATED).map(({ name, at, bytes }) => {
        const chosen = this.chosenForm(name);
        const texts = (chosen ? [chosen] : LEGACY_FORMS).map(({ name, order }) => [name, formatUuid(bytes, order)]);
        const $binary = { base64: bytes.toString("base64"), subType: "03" };
        return [at, JSON.stringify({ $binary, $legacyUuid: Object.fromEntries(texts) })];
      }),
    );
  }

  /**
   * A UUID of either subtype for a row; undefined for any other value.
   * @param field as a rule names it: `shop.orders.customerId`
   */
  format(value: BsonValue, field: string): string | undefined {
    const standard = uuidIn(value, STANDARD_UUID);
    if (standard) return formatUuid(standard);
    const stored = uuidIn(value, LEGACY_UUID);
    if (!stored) return undefined;
    const chosen = this.chosenForm(field);
    if (chosen) return formatCall(stored, chosen);
    const guessed = guessForm(stored);
    return guessed ? `≈ ${formatCall(stored, guessed)}` : `LUUID("${formatUuid(stored)}")`;
  }

  private chosenForm(field: string): LegacyForm | undefined {
    const rule = this.decoder?.ruleFor?.({ name: field, role: "value" })?.trim();
    const named = (wanted = "") => LEGACY_FORMS.find(({ name }) => name.toLowerCase() === wanted.toLowerCase());
    return LEGACY_FORMS.find((form) => form.rule === rule) ?? this.representations().map(named).find(Boolean);
  }
}
