import { readTime } from "../../core/input/time";
import { text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { namesInstant } from "./compare-times";
import type { Field, FieldValues } from "./fields";

/** The field, which now notices times without a zone if the operand is an instant. A result then depends on where it is asked for. */
export function watchZones(field: Field, operand: string): Field {
  if (!namesInstant(operand)) return field;
  const { inValue, name, part } = field;
  let isGuessed = false;
  const note = (value: Decoded | undefined): void => {
    if (isGuessed || typeof value !== "string" || value.endsWith("Z")) return;
    const time = readTime(value.trim());
    isGuessed = typeof time === "object" && time.offset === undefined;
  };
  const noteAll = (found: FieldValues): FieldValues => {
    for (const value of found.values) note(value);
    return found;
  };
  const sentence = text(
    "The times in “{0}” have no zone, so the query uses its own as a guess. To compare them as they are written, type the time without an offset.",
    name ?? part ?? "value",
  );
  return {
    ...field,
    zoneGuess: { note, explain: () => (isGuessed ? sentence : undefined) },
    read: async (item) => noteAll(await field.read(item)),
    inValue: inValue && { ...inValue, read: (value) => noteAll(inValue.read(value)) },
  };
}
