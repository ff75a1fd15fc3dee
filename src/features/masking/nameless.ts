import { type Decoded, NAMELESS_FORMATS } from "../../core/values/decoded";

const NAMELESS = new RegExp(`(?:^|> )(?:${NAMELESS_FORMATS.join("|")})(?: |$)|\\(not fully decoded\\)`);

/**
 * Whether a format shows the content of a value without the names of its fields. A guessed number or UUID has none
 * either, but so few bytes are rarely a record.
 * @param format as documents write it: `gzip > protobuf-fields (a guess)`
 */
export const lacksNames = (format: string, value: Decoded): boolean =>
  NAMELESS.test(format) ||
  (format.includes("(a guess)") && !format.includes("uuid") && (typeof value === "string" || Array.isArray(value)));
