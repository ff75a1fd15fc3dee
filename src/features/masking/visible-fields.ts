// Tells from a few stored fields that masking would not change them, so that the rest of their item need not be masked.
import { Decimal, type Decoded } from "../../core/values/decoded";
import type { Field, FieldValues } from "../search/fields";
import { MIN_REPEATED_DIGITS, MIN_REPEATED_LENGTH, withoutPseudonyms } from "./hidden-values";
import { MASKED, WITHHELD } from "./mask";
import { isMaskedByNeighbors } from "./mask-constraint";

/** Max values of one field that are remembered, and their max length. */
const MAX_SEEN = 10_000;
const MAX_SEEN_LENGTH = 200;

/** Too short for a secret's form, and for the repetition of a hidden value. */
const SHORT_TEXT = new RegExp(`^[\\w .]{0,${MIN_REPEATED_LENGTH - 1}}$`);

const isHarmless = (value: Decoded): boolean =>
  typeof value === "string"
    ? SHORT_TEXT.test(value)
    : typeof value === "number"
      ? Math.abs(value) < 10 ** (MIN_REPEATED_DIGITS - 2) || !Number.isInteger(value)
      : value === null || typeof value === "boolean" || value instanceof Decimal;

/** The values of one field of a query that are known to be visible. */
export class VisibleField {
  /** An agent can read these in some item, so it learns nothing from meeting them in another. */
  private readonly seen = new Set<Decoded>();
  /** true: only its own name decides whether the field is masked */
  readonly standsAlone: boolean;

  constructor(readonly field: Field) {
    this.standsAlone = field.inValue?.path.every((name) => !isMaskedByNeighbors(name) && !/^[$\d]/.test(name)) ?? false;
  }

  /** Notes the field's values in a masked item. */
  note({ values: [value = null] }: FieldValues): void {
    if (this.seen.size >= MAX_SEEN || typeof value === "object") return;
    const isText = typeof value === "string";
    if (isText && (value.length > MAX_SEEN_LENGTH || value.includes(WITHHELD))) return;
    if (!isText || !withoutPseudonyms(value).includes(MASKED)) this.seen.add(value);
  }

  /** Whether these stored values are also those of the masked item. */
  accepts({ values, unread, isRepeated }: FieldValues): boolean {
    if (unread || isRepeated || values.length > 1) return false;
    const [value = null] = values;
    return this.seen.has(value) || (this.standsAlone && isHarmless(value));
  }

  acceptsIn(value: Decoded): boolean {
    const found = this.field.inValue?.read(value);
    return found !== undefined && this.accepts(found);
  }
}
