import { clip } from "../../core/bytes";
import { type Text, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { decodedLine } from "../../core/values/decoded-json";
import type { Field, MetKinds } from "./fields";
import { readUnknownObject } from "./wrappers";

/** Max characters of the value in the hint. */
const MAX_EXAMPLE_LENGTH = 80;

/**
 * Notices that a comparison has met no value of its operand's kind. Its answer then says nothing about what the writer
 * meant: Debezium's `"BOI="` is neither above nor below 10, but it stands for 12.50.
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
    if (Array.isArray(value)) {
      this.list = value;
      // The arguments of a call are compared one by one, as 3 and 4 of `Fraction(3, 4)`.
      if (value.length > 1 && readUnknownObject(wrapped)) this.met.unknown ??= wrapped;
    } else if (isComparable) this.noteComparable();
    else if (readUnknownObject(wrapped)) this.met.unknown ??= wrapped;
    else this.met.example ??= this.list?.[0] === wrapped ? [...this.list] : wrapped;
  }

  noteComparable(): void {
    this.met.hasComparable = true;
  }

  /** Shortcuts skip values without a test, so the sentence does not claim that all values are like the example. */
  explain(): Text | undefined {
    const { field } = this;
    const example = this.met.unknown ?? (this.isWatching ? this.met.example : undefined);
    if (example === undefined) return undefined;
    return text(
      "“{0}” has values that cannot be compared with “{1}”, such as {2}.",
      field.name ?? field.part ?? "value",
      this.operand,
      clip(decodedLine(example, 4 * MAX_EXAMPLE_LENGTH), MAX_EXAMPLE_LENGTH),
    );
  }
}
