import { DecodeError } from "../../budget";
import type { DetectedText, Table, TextOptions } from "../../table";
import { suggestCsv } from "../../text-options";
import { isSameLine, sharesNames } from "./csv-header";

/**
 * Opens the file of a directory whose `textOptions` the other files get. If it does not prove whether there is a header,
 * the next file decides: writers repeat a header in every file, while first rows differ.
 * It also decides a decimal mark that the first file leaves open.
 * @param next called only in these cases
 */
export async function openFirstPart<Part>(
  part: Part,
  next: () => Promise<Part | undefined>,
  open: (part: Part, options?: TextOptions) => Promise<Table>,
): Promise<Table> {
  const table = await open(part);
  const openNext = async () => {
    try {
      const other = await next();
      return other === undefined ? undefined : await open(other);
    } catch (error) {
      // Damage in that file is reported when its rows are read.
      if (error instanceof DecodeError) return undefined;
      throw error;
    }
  };
  let opening: Promise<Table | undefined> | undefined;
  const openOnce = () => {
    opening ??= openNext();
    return opening;
  };
  const options = await revisedTextOptions(table, openOnce);
  const { detected, ...chosen } = options ?? table.textOptions ?? {};
  // Between commas, a decimal comma is too rare for a further request.
  const isOpen = detected?.isDecimalAssumed && detected.delimiter !== ",";
  const other = isOpen ? (await openOnce())?.textOptions?.detected : undefined;
  if (other?.isDecimalAssumed !== false) return options ? open(part, options) : table;
  return open(part, { ...chosen, detected: { ...options?.detected, decimal: other.decimal, isDecimalAssumed: false } });
}

/** Undefined if the file was read correctly. */
async function revisedTextOptions(
  { textOptions }: Table,
  openNext: () => Promise<Table | undefined>,
): Promise<TextOptions | undefined> {
  const detected = textOptions?.detected;
  const own = detected?.firstRecord;
  if (!own || textOptions?.hasHeader !== undefined || own.evidence === "certain" || own.evidence === "none")
    return undefined;
  const next = (await openNext())?.textOptions?.detected;
  const other = next?.firstRecord;
  if (!other) return undefined;
  if (isSameLine(own.cells, other.cells) && other.evidence !== "none")
    return { ...textOptions, detected: { ...detected, hasHeader: true, types: next.types } };
  // The next header may have the columns in another order, or some more.
  const isReordered = isSameLine(own.cells.toSorted(), other.cells.toSorted()) && other.evidence !== "none";
  if (!detected.hasHeader && (isReordered || (other.evidence === "certain" && sharesNames(own.cells, other.cells)))) {
    const types = own.cells.map((name) => next.types?.[other.cells.indexOf(name)] ?? "text");
    return { ...textOptions, detected: { ...detected, hasHeader: true, types } };
  }
  // A file with nothing but a header names the columns of the others.
  const isRefuted = detected.hasHeader && !next.hasHeader && !sharesNames(own.cells, other.cells);
  return isRefuted && detected.lines?.[1] ? { ...textOptions, detected: { ...detected, hasHeader: false } } : undefined;
}

/** Returns what is detected in the first file of a part file's directory, when that is read in the given format. */
export type FindSharedText = (as: readonly string[]) => Promise<DetectedText | undefined>;

/** What a part file needs from the first one: the header, or the decimal mark. Unrelated files in a folder share neither. */
export async function findMissingLayout(table: Table, findShared: FindSharedText): Promise<DetectedText | undefined> {
  const { detected: own, ...chosen } = table.textOptions ?? {};
  if (!own?.firstRecord || (own.hasHeader && !(own.isDecimalAssumed && own.delimiter !== ","))) return undefined;
  const shared = await findShared([suggestCsv(chosen, {})]);
  if (!shared?.firstRecord || shared.delimiter !== own.delimiter) return undefined;
  const [names, cells] = [shared.firstRecord.cells, own.firstRecord.cells];
  const isPart = own.hasHeader ? isSameLine(names, cells) : names.length === cells.length;
  if (!isPart) return undefined;
  const numbers = own.isDecimalAssumed && { decimal: shared.decimal, isDecimalAssumed: shared.isDecimalAssumed };
  return { ...(shared.hasHeader && shared), decimal: undefined, ...numbers };
}
