import { clip } from "../../core/bytes";
import { type Text, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { decodedLine } from "../../core/values/decoded-json";
import type { Field, MetKinds } from "./fields";
import { readPhpList } from "./members";
import { readUnknownObject } from "./wrappers";

/** Max characters of the value in the hint. */
const MAX_EXAMPLE_LENGTH = 80;

/**
 * Keeps an example of the values that a comparison could not decide, whose number is in the result's gaps. It also notices
 * that no value was of the operand's kind: Debezium's `"BOI="` is not 12.50, but it stands for that.
 */
export class UncomparedValues {
  /** What the comparison has met. Its copies share it. */
  met: MetKinds = { hasComparable: false };
  /** The latest list, which says more as an example than one of its items. */
  private list: readonly Decoded[] | undefined;

  constructor(
    private readonly field: Field,
    private readonly operand: string,
  ) {}

  /** False once a value was of the operand's kind. Only objects need to be passed to `note` after that. */
  get isWatching(): boolean {
    return !this.met.hasComparable;
  }

  /**
   * @param wrapped The value as it is stored.
   * @param value Its content. A list is passed over, since its items follow.
   */
  note(wrapped: Decoded, value: Decoded, isComparable: boolean): void {
    const list = Array.isArray(value) ? value : readPhpList(value);
    if (list) {
      this.list = list;
      // The arguments of a call are compared one by one, as 3 and 4 of `Fraction(3, 4)`.
      if (list.length > 1 && readUnknownObject(wrapped)) this.noteSkipped(wrapped);
    } else if (isComparable) this.noteComparable();
    else if (readUnknownObject(wrapped)) this.noteSkipped(wrapped);
    else this.met.example ??= this.withList(wrapped);
  }

  /** Notes a value that may hide a match. */
  noteSkipped(wrapped: Decoded): void {
    this.met.skipped ??= this.withList(wrapped);
  }

  private withList(item: Decoded): Decoded {
    return this.list?.[0] === item ? [...this.list] : item;
  }

  noteComparable(): void {
    this.met.hasComparable = true;
  }

  /** Shortcuts skip values without a test, so the sentence does not claim that all values are like the example. */
  explain(): Text | undefined {
    const { field } = this;
    const example = this.met.skipped ?? (this.isWatching ? this.met.example : undefined);
    if (example === undefined) return undefined;
    return text(
      "“{0}” has values that cannot be compared with “{1}”, such as {2}.",
      field.name ?? field.part ?? "value",
      this.operand,
      clip(decodedLine(example, 4 * MAX_EXAMPLE_LENGTH), MAX_EXAMPLE_LENGTH),
    );
  }
}
