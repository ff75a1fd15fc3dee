// Checks for the fields of a line. They run twice for each of a million keys, which rules out a schema library.
import { isRecord } from "../../../core/collections/is-record";
import { type Text, text } from "../../../core/text";
import { parseBytes, showName } from "../values/byte-text";

/** Why a line is invalid. Its reader adds the file and the number. */
export class LineError extends Error {
  constructor(readonly why: Text) {
    super("invalid line");
  }
}

export function refuseField(name: string, example: string): never {
  throw new LineError(text("“{0}” is missing or invalid. Example: {1}", name, example));
}

export function requireFields(
  value: unknown,
  name: string,
  known: readonly string[],
): Readonly<Record<string, unknown>> {
  if (!isRecord(value)) return refuseField(name, `{"${known[0]}":…}`);
  for (const field in value)
    if (!known.includes(field))
      throw new LineError(
        text("The field “{0}” is unknown here. Known fields: {1}.", showName(field), known.join(", ")),
      );
  return value;
}

export const requireBytes = (value: unknown, name: string, example = '"text" | {"base64":"/w=="}'): string =>
  parseBytes(value) ?? refuseField(name, example);

export const requireList = (
  value: unknown,
  name: string,
  example: string,
  min = 0,
  max = 2 ** 32,
): readonly unknown[] =>
  Array.isArray(value) && value.length >= min && value.length <= max ? value : refuseField(name, example);

export const requireInteger = (value: unknown, name: string, min: number, example: string): number =>
  typeof value === "number" && Number.isSafeInteger(value) && value >= min ? value : refuseField(name, example);

export const requireFlag = (value: unknown, name: string): boolean =>
  value === undefined || typeof value === "boolean" ? value === true : refuseField(name, "true");
