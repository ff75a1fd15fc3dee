import type { SearchedItem, SearchFilter } from "../../core/contract/search";
import { type Text, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { type Field, isWholeKey } from "./fields";
import { type BinaryNumber, listBinaryNumbers } from "./forms/binary-numbers";
import { compileEqualForms } from "./forms/equal-forms";
import { joinHints } from "./remarks";
import { typeOf } from "./unwrap";
import { writtenValue } from "./words";

/** The sizes of the numbers that Kafka's serializers write. */
const NUMBER_SIZES: readonly number[] = [2, 4, 8];

/**
 * Wraps a filter so that it notices records with binary numbers and with texts of the same size. A number outside the
 * range that is guessed stays text if its bytes are printable: the Integer 825373492 is `1234`.
 */
export function trackMixedNumbers(filter: SearchFilter, fields: readonly Field[]): SearchFilter {
  const watched = fields
    .filter(({ asNumber, isWhole, part, name }) => asNumber !== undefined && (isWhole || (part === "headers" && name)))
    .map((field) => new MixedNumbers(field));
  if (!watched.length) return filter;
  return {
    ...filter,
    matches(item) {
      const notes = watched.flatMap((one) => one.note(item) ?? []);
      return notes.length ? Promise.all(notes).then(() => filter.matches(item)) : filter.matches(item);
    },
    explainAbsentFields: (hasHits) =>
      joinHints([filter.explainAbsentFields?.(hasHits), ...watched.map((one) => one.explain())]),
  };
}

class MixedNumbers {
  private readonly numberSizes = new Set<number>();
  /** The first text of each size. */
  private readonly texts = new Map<number, string>();
  private readonly header: Buffer | undefined;
  private hasRecords: boolean | undefined;
  /** The operand in the binary formats that no record has had yet. */
  private unmet: readonly BinaryNumber[];
  /** The formats in which a record has the operand's bytes, but is read as something else. */
  private readonly misread: BinaryNumber[] = [];

  constructor(private readonly field: Field) {
    this.unmet = listBinaryNumbers(field.asNumber ?? "");
    this.header = field.isWhole ? undefined : Buffer.from(field.name?.slice("headers.".length) ?? "");
  }

  /** Returns a promise only if the item has to be decoded. */
  note(item: SearchedItem): Promise<void> | undefined {
    this.hasRecords ??= item.facts.has("offset");
    if (!this.hasRecords) return undefined;
    const { header, field } = this;
    const at = header ? item.headers.findIndex(({ key }) => header.equals(key)) : -1;
    const role = field.part === "key" ? "key" : "value";
    const bytes = header ? item.headers[at]?.value : item[role];
    if (!bytes || !NUMBER_SIZES.includes(bytes.length)) return undefined;
    const size = bytes.length;
    const operand = this.unmet.find((one) => one.bytes.length === size && one.bytes.equals(bytes));
    if (operand) this.unmet = this.unmet.filter((one) => one !== operand);
    else if (!header && (item.classify?.(role) === "text" ? this.texts : this.numberSizes).has(size)) return undefined;
    return (header ? item.decodedHeader(at) : item.decoded(role)).then((value) => {
      if (operand && !this.isRecognized(value, operand)) this.misread.push(operand);
      if (typeOf(value) === "number") this.numberSizes.add(size);
      else if (typeof value === "string" && !this.texts.has(size)) this.texts.set(size, value);
    });
  }

  /** Whether `=` takes a value with the operand's bytes for the operand: as a number, or in a stored form of an ID. */
  private isRecognized(value: Decoded, { bytes }: BinaryNumber): boolean {
    const forms = compileEqualForms(this.field.asNumber ?? "");
    if (isWholeKey(this.field) ? forms.ofName(bytes) : forms.ofValue(value)) return true;
    return typeOf(value) === "number" && listBinaryNumbers(writtenValue(value)).some((one) => one.bytes.equals(bytes));
  }

  explain(): Text | undefined {
    const name = this.field.name ?? this.field.part ?? "value";
    // Two bytes are too often a word by chance, such as `OK` for 20299.
    const misread = this.misread.find(({ bytes: { length } }) => length > 2 || this.numberSizes.has(length));
    if (misread)
      return text(
        "“{0}” has the bytes of {1} as {2}, but they are read as something else. A rule can name that format.",
        name,
        this.field.asNumber ?? "",
        misread.format,
      );
    const [, example] = [...this.texts].find(([size]) => this.numberSizes.has(size)) ?? [];
    if (example === undefined) return undefined;
    return text(
      "“{0}” has binary numbers, so the text {1} may be one, too. A rule can name their format.",
      name,
      JSON.stringify(example),
    );
  }
}
