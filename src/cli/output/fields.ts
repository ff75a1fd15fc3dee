import type { ApiField, ApiFields, ApiOddity } from "../../api";
import { clip, shown } from "../../core/bytes";
import { printNote } from "./messages";
import { type Column, formatLabeled, formatTable } from "./table";
import type { Terminal } from "./terminal";
import { formatAmount, formatCell, formatCount } from "./values";

type Field = ApiField<string>;

/** The values that a row names, and the characters of each. */
const MAX_NAMED = 3;
const MAX_VALUE_LENGTH = 30;
/** A field with more different values shows its range instead, unless one of them has this share. */
const MAX_CHOICES = 12;
const MIN_NAMED_SHARE = 0.2;

export function printFields(result: ApiFields<string>, terminal: Terminal): void {
  const { fields, total, oddities, complete, coverage } = result;
  const { out } = terminal;
  if (result.code !== undefined) {
    out.writeLines(
      result.code
        .trimEnd()
        .split("\n")
        .map((line) => shown(line.replaceAll("\t", "    "))),
    );
    return;
  }
  const estimated = new Set(result.estimated);
  const odd = new Set(oddities.map(({ path }) => path));
  // Separators would break the arithmetic of a script.
  const formatNumber = (value: number) => (out.isTerminal ? formatCount(value) : `${value}`);
  const markOdd = ({ path }: Field) => (odd.has(path) ? "yellow" : undefined);
  const columns: Column<Field>[] = [
    { title: "", cell: ({ path }) => (odd.has(path) ? "!" : ""), style: markOdd, isOptional: true },
    { title: "FIELD", cell: ({ path }) => path, style: markOdd },
    { title: "PRESENT", cell: ({ present }) => formatShare(present, total), kind: "number" },
    { title: "NULLS", cell: ({ nulls }) => (nulls ? formatNumber(nulls) : ""), kind: "number", isOptional: true },
    { title: "TYPE", cell: (field) => formatTypes(field, formatNumber), style: markOdd },
    {
      title: "DISTINCT",
      cell: ({ path, distinct }) =>
        distinct
          ? estimated.has(path)
            ? `~${formatNumber(Number(distinct.toPrecision(2)))}`
            : formatNumber(distinct)
          : "",
      kind: "number",
    },
    { title: "VALUES", cell: formatValues },
  ];
  out.writeLines(formatTable(columns, fields, out));
  if (oddities.length) out.writeLines(["", ...oddities.flatMap((oddity) => formatOddity(oddity, terminal))]);
  const where = complete ? "" : " in the part that was read";
  if (total > 0)
    printNote(
      `${formatAmount(fields.length, "field")} in ${complete ? "all " : ""}${formatAmount(total, "item")}.`,
      terminal,
    );
  else
    printNote(
      `There are no items${where}${coverage.read && !coverage.isNarrowed && complete ? `: none of ${formatCount(coverage.read)} matches` : ""}.`,
      terminal,
    );
}

/** Only all is 100%, and only none is 0%. */
function formatShare(part: number, whole: number): string {
  const percent = (100 * part) / whole;
  if (part < whole && percent > 99) return percent >= 99.9 ? ">99.9%" : `${percent.toFixed(1)}%`;
  return percent < 0.1 ? "<0.1%" : `${percent.toFixed(percent < 1 ? 1 : 0)}%`;
}

/** `number`, `number · 10 string`, `list of object` */
function formatTypes({ types, present, nulls }: Field, formatNumber: (value: number) => string): string {
  const [first, second] = types;
  if (!first) return "null";
  const isList = first.type === "list" && second !== undefined && first.count >= present - nulls;
  const others = types.slice(isList ? 2 : 1).map(({ type, count }) => `${formatNumber(count)} ${type}`);
  return [isList ? `list of ${second.type}` : first.type, ...others].join(" · ");
}

const formatValue = (value: unknown): string => clip(formatCell(value), MAX_VALUE_LENGTH);

function formatValues({ distinct = 0, present, min, max, top, types }: Field): string {
  const isRange = min !== undefined && (distinct > MAX_CHOICES || top.every(({ count }) => count === 1));
  const isDominated = (top[0]?.count ?? 0) >= Math.max(2, present * MIN_NAMED_SHARE) && types[0]?.type !== "number";
  // Digits in strings are ordered as text, so "99" is above "119".
  const formatBound = (bound: unknown) =>
    typeof bound === "string" && /^-?[\d.]+$/.test(bound) && types[0]?.type === "string"
      ? `"${formatValue(bound)}"`
      : formatValue(bound);
  if (isRange && !isDominated) return [...new Set([min, max].map(formatBound))].join(" – ");
  const named = top
    .slice(0, MAX_NAMED)
    .map(({ value, count }) => `${formatValue(value)} ${formatShare(count, present)}`);
  return [...named, ...(named.length && distinct > named.length ? ["…"] : [])].join(" · ");
}

/** The address of the example is in a line of its own, since it is copied. */
function formatOddity({ text, example, row }: ApiOddity<string>, { out }: Terminal): readonly string[] {
  const place = row === undefined ? example : `${example}, row ${row}`;
  return [
    ...formatLabeled("!", "yellow", text, out),
    ...(place ? [`  ${out.paint("dim", `Example: ${shown(place)}`)}`] : []),
  ];
}
