import type { SearchFilter } from "../../../core/contract/search";
import { ByteList } from "../../kit/names/byte-list";
import { type CannotMatch, namesWithout, valuesWithout } from "../../kit/search/prefilter";
import type { Pass } from "../../kit/search/skipped";
import type { Rows } from "../client/frames";
import type { ResultColumns } from "../client/result-columns";
import type { Columns } from "../client/schema";
import { formatRowName } from "./items";
import { compileExclusion } from "./picked-fields";
import { readPlainRow } from "./plain-row";

/** Rules out rows by the shortcuts of a filter, before any of them gets an address. */
export function prefilterRows(
  rows: Rows["rows"],
  columns: Columns & ResultColumns,
  { literal, projection, matchesName }: SearchFilter,
  pass: Pass,
): CannotMatch {
  const listNames = () => ByteList.ofTexts(rows.map((cells) => formatRowName(columns, cells)));
  if (pass === "names") return matchesName && literal ? namesWithout(listNames(), literal) : () => !matchesName;
  if (projection) {
    const excludes = compileExclusion(columns, projection);
    return (at) => excludes(rows[at] ?? []);
  }
  if (!literal || literal.missesTypedValues) return () => false;
  const names = listNames();
  const texts = ByteList.ofTexts(rows.map((cells) => readPlainRow(columns, cells)?.text ?? ""));
  const nameLacks = namesWithout(names, literal);
  const textLacks = valuesWithout(names, texts, literal, undefined);
  return (at) => texts.size(at) > 0 && nameLacks(at) && textLacks(at);
}
