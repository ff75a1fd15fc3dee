import { useMemo, useRef, useState } from "preact/hooks";
import { columnStarts, columnWidth, type Measure } from "./layout";
import type { DataModel } from "./model";
import { COLUMNS_AT_ONCE, type DataColumn } from "./protocol";

/** largest width in pixels of a column that was fitted to its values */
const CONTENT_WIDEST = 1_200;

/** pixels of the arrow in the header of the sorted column */
const ARROW = 18;
/** pixels that the menu button adds to a header */
const MENU = 16;

/** The widths of the columns: set by the user, or fitted to the values seen so far. */
export function useColumns(model: DataModel, columns: readonly DataColumn[], sorted: number | undefined) {
  const fitted = useRef(new Map<number, { readonly longest: string | undefined; readonly width: number }>());
  const [sizes, setSizes] = useState<ReadonlyMap<number, number>>(new Map());
  const measure = useMemo(textMeasure, []);
  const measureColumn = (column: DataColumn, index: number, widest?: number): number => {
    const from = index - (index % COLUMNS_AT_ONCE);
    const cells = model.samples.get(from)?.map((row) => row[index - from]);
    return columnWidth(column, cells && [model.longest.get(index), ...cells], measure, widest);
  };
  const { seen } = model;
  const starts = useMemo(() => {
    const width = (column: DataColumn, index: number): number => {
      const size = sizes.get(index);
      const known = fitted.current.get(index);
      const longest = model.longest.get(index);
      if (size !== undefined) return size;
      if (known && known.longest === longest) return known.width;
      // Columns never become narrower by themselves, which would disturb the reader.
      const fit = { longest, width: Math.max(measureColumn(column, index), known?.longest ? known.width : 0) };
      fitted.current.set(index, fit);
      return fit.width;
    };
    const minWidth = (column: DataColumn, index: number): number =>
      index === sorted && !sizes.has(index) ? columnWidth(column, [], measure) + MENU + ARROW : 0;
    return columnStarts(columns.map((column, index) => Math.max(width(column, index), minWidth(column, index))));
  }, [columns, seen, sizes, measure, sorted]);
  const resize = (index: number, width: number) => setSizes(new Map(sizes).set(index, Math.max(24, width)));
  const fitContent = (index: number) => {
    const column = columns[index];
    if (column) resize(index, measureColumn(column, index, CONTENT_WIDEST));
  };
  return { starts, resize, fitContent };
}

function textMeasure(): Measure {
  const context = document.createElement("canvas").getContext("2d");
  if (!context) return (text) => text.length * 8;
  const { fontWeight, fontSize, fontFamily } = getComputedStyle(document.body);
  context.font = `${fontWeight} ${fontSize} ${fontFamily}`;
  // Cells have tabular digits, which a canvas cannot draw. In many fonts they and their punctuation are wider.
  const extras = new Map(
    [..."0123456789+-:.,"].map((glyph) => [glyph, measureOnPage(glyph) - context.measureText(glyph).width]),
  );
  context.fontKerning = "none";
  return (text) => {
    let { width } = context.measureText(text);
    for (const glyph of text) width += Math.max(0, extras.get(glyph) ?? 0);
    return width;
  };
}

function measureOnPage(text: string): number {
  const span = document.body.appendChild(document.createElement("span"));
  span.style.position = "absolute";
  span.textContent = text;
  const { width } = span.getBoundingClientRect();
  span.remove();
  return width;
}
