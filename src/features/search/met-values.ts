import type { ValueType } from "../../core/expression/grammar";
import { type Text, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { decodedLine } from "../../core/values/decoded-json";
import { typeOf } from "./unwrap";

/** Max characters of a value in a hint. */
const MAX_EXAMPLE_LENGTH = 80;

/** Notices where equality and a count disagree: 7 and "7" are equal here, but two groups there. */
export class MetValues {
  private first: Decoded | undefined;
  private other: Decoded | undefined;
  /** the first two different texts */
  private readonly texts = new Set<string>();
  private hasOtherNull = false;

  constructor(private readonly fieldName: string) {}

  /** Notes an equal value. */
  note(value: Decoded): void {
    const { first } = this;
    if (typeof value === "string" && this.texts.size < 2) this.texts.add(value);
    if (first === undefined) this.first = value;
    else if (value !== first && (typeof value === "string" || typeOf(value) !== typeOf(first))) this.other ??= value;
  }

  /** Notes a null where the text "null" is wanted, or the reverse. */
  noteOtherNull(): void {
    this.hasOtherNull = true;
  }

  /** @param testedType set if the query tells types apart itself. Only texts can then still differ. */
  explain(testedType: ValueType | undefined): Text | undefined {
    const { fieldName } = this;
    const [first, other] = !testedType ? [this.first, this.other] : testedType === "text" ? this.texts : [];
    if (this.hasOtherNull)
      return text(
        'In an expression, null and "null" are different values, and “{0}” also has the other one.',
        fieldName,
      );
    if (first === undefined || other === undefined) return undefined;
    const [one = "", two = ""] = [first, other].map((value) => decodedLine(value, MAX_EXAMPLE_LENGTH)).sort();
    return text(
      "The condition takes {0} and {1} as equal. To tell them apart, use an expression with quotes, or with “{2} is text”.",
      one,
      two,
      fieldName,
    );
  }
}
