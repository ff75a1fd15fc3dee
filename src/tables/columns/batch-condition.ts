import { type Decoded, Tagged } from "../../core/values/decoded";
import type { DecimalMark } from "../../core/values/number-format";
import type { TextRanges, Values } from "../../decoders/column-scan";
import { findBytes, listFoldedFinders } from "../../features/search/cell-text";
import { toComparedCell } from "../../features/search/compared-field";
import type { Condition, Outline, Span, Truth, ValueTest } from "../../features/search/condition";
import type { Field } from "../../features/search/fields";
import type { ColumnPath } from "../column-names";
import { findVector } from "../read-batches";
import {
  ASK,
  type BatchFilter,
  CellFilter,
  combineBatchFilters,
  NO,
  negateBatchFilter,
  OPEN,
  replaceOpen,
  YES,
} from "./batch-filter";
import { estimateValues, findMargin } from "./estimates";
import { compareBytes, markSlots, mayBePadded } from "./text-bytes";

/**
 * Compiles a condition to a filter of batches.
 * @param decimal set for delimited text, where spaces around a cell may be only layout
 */
export function compileBatchCondition(
  { form }: Condition,
  findPath: (field: Field) => ColumnPath | undefined,
  decimal: DecimalMark | undefined,
): BatchFilter {
  const compile = (inner: Condition) => compileBatchCondition(inner, findPath, decimal);
  if ("not" in form) return negateBatchFilter(compile(form.not));
  if ("operands" in form) return combineBatchFilters(form.operands.map(compile), form.deciding ? YES : NO);
  const path = findPath(form.field);
  if (!path) return (_, verdicts) => replaceOpen(verdicts, ASK);
  const trims = decimal !== undefined && form.field.isTrimmed === true;
  const test = (cell: Decoded | undefined): number => {
    // A missing cell may be a gap, and a list stands for its items.
    if (cell === undefined || Array.isArray(cell instanceof Tagged ? cell.value : cell)) return ASK;
    return toVerdict(form.test(decimal ? toComparedCell(cell, form.field, decimal) : cell));
  };
  const { passesNull, passesList } = form.outline ?? {};
  const onNull = passesNull === undefined ? test(null) : passesNull ? YES : NO;
  const cells = new CellFilter(
    test,
    compilePrefilter(form, trims, form.field.asNumber === undefined ? undefined : decimal),
  );
  // For the rows that no item has decided.
  const lists = new CellFilter(
    () => onNull,
    (_, known) => known.fill(passesList === undefined ? ASK : toVerdict(passesList)),
  );
  return (batch, verdicts) => {
    const vector = findVector(batch, path);
    if (!vector) return replaceOpen(verdicts, ASK);
    const { isAbsent } = vector;
    // An absent leaf has no value that could pass.
    const onAbsent = batch.gaps.length > 0 || batch.isIntact ? ASK : NO;
    const items = onAbsent === NO ? vector.items : undefined;
    if (items && !(items.endsAtList && passesList)) cells.filterItems(items, verdicts);
    if (items && !items.endsAtList) return replaceOpen(verdicts, NO);
    if (isAbsent && (path.rest === "" || onAbsent !== onNull))
      for (let at = 0; at < verdicts.length; at++) if (isAbsent(at)) verdicts[at] ||= onAbsent;
    (items ? lists : cells).filterBatch(vector, verdicts);
  };
}

const toVerdict = (truth: Truth): number => (truth === true ? YES : truth === false ? NO : ASK);

function compilePrefilter(
  { outline = {}, next, field }: ValueTest,
  trims: boolean,
  decimal: DecimalMark | undefined,
): (values: Values, known: Uint8Array) => void {
  const equal = outline.text === undefined ? undefined : Buffer.from(outline.text);
  // Escapes and case can hide the literal, and so can a file's format of numbers.
  const finders = !outline.number && next && [next, findBytes("\\"), findBytes("%"), ...listFoldedFinders("ki")];
  return (values, known) => {
    if (prefilterSpan(values, outline, known, decimal, field)) return;
    const { text } = values;
    // Any text can equal a word.
    if (text && equal) field.uncompared?.noteComparable();
    if (text && equal) prefilterEqual(text, equal, trims, known);
    else if (text && finders) markSlots(text, finders, known.fill(NO), OPEN);
  };
}

function prefilterSpan(
  values: Values,
  outline: Outline,
  known: Uint8Array,
  decimal: DecimalMark | undefined,
  { zoneGuess, uncompared }: Field,
): boolean {
  for (const kind of ["number", "time"] as const) {
    const span = outline[kind];
    const estimates = span && estimateValues(values, kind, true, decimal);
    if (!estimates) continue;
    const first = estimates.doubles.findIndex(Number.isFinite);
    if (first >= 0) uncompared?.noteComparable();
    if (first >= 0 && kind === "time") zoneGuess?.note(values.value(first));
    const from = span.from - findMargin(kind, estimates.error, span.from);
    const to = span.to + findMargin(kind, estimates.error, span.to);
    markOutside(estimates.doubles, { ...span, from, to }, known);
    return true;
  }
  return false;
}

function markOutside(doubles: Float64Array, { from, to, below, above }: Span, known: Uint8Array): void {
  const [ifBelow, ifAbove] = [below ? YES : NO, above ? YES : NO];
  // Without branches, which the processor could not predict.
  for (let slot = 0; slot < known.length; slot++) {
    const double = doubles[slot] as number;
    known[slot] = +(double < from) * ifBelow + +(double > to) * ifAbove;
  }
}

function prefilterEqual(text: TextRanges, wanted: Uint8Array, trims: boolean, known: Uint8Array): void {
  const { bytes, starts, ends, irregular } = text;
  for (let slot = 0; slot < known.length; slot++) {
    const start = starts[slot] as number;
    const end = ends[slot] as number;
    if (irregular?.[slot] || (trims && mayBePadded(bytes, start, end))) continue;
    known[slot] = end - start === wanted.length && compareBytes(bytes, start, end, wanted) === 0 ? YES : NO;
  }
}
