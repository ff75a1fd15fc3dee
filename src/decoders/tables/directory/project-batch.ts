import type { Decoded } from "../../../core/values/decoded";
import {
  type Batch,
  type LeafVector,
  NULL_SLOT,
  type ScanRequest,
  type SearchedVector,
  type Values,
  type Vector,
  WHOLE_CELL,
} from "../../column-scan";
import { listIndexes } from "../../sparse-rows";
import { buildAbsentLeaf } from "../../struct-paths";
import type { Row, Table } from "../../table";
import { ABSENT, type CellSource, type Convert, type LeafSource } from "./layout";
import { scanToEnd } from "./scan-file";

/** A whole row of a file, with one cell for each source. */
export function projectRow(row: Row, sources: readonly CellSource[]): Row {
  const projected: (Decoded | undefined)[] = [];
  for (const column of listIndexes(sources)) {
    const source = sources[column] ?? ABSENT;
    const cell = "value" in source ? source.value : row[source.index];
    projected[column] = cell !== undefined && "index" in source && source.convert ? source.convert(cell) : cell;
  }
  return projected;
}

/** Translates a scan of a directory's columns to the columns that one of its files stores. */
export function toStoredRequest(sources: readonly CellSource[], request: ScanRequest): ScanRequest {
  const listPaths = (column: number) => request.paths?.get(column) ?? WHOLE_CELL;
  const paths = new Map<number, readonly string[]>();
  for (const column of request.columns) {
    const source = sources[column];
    if (!source || "value" in source) continue;
    const stored = listPaths(column).map((path) => (source.convert ? (source.findLeaf?.(path)?.path ?? "") : path));
    paths.set(source.index, [...(paths.get(source.index) ?? []), ...stored]);
  }
  return { ...request, columns: [...paths.keys()], paths };
}

/**
 * Scans a file with the columns of its directory.
 * @param sources one for each column of the directory
 */
export async function* projectScan(
  file: Table,
  sources: readonly CellSource[],
  request: ScanRequest,
  signal: AbortSignal,
): AsyncGenerator<Batch> {
  const listPaths = (column: number) => request.paths?.get(column) ?? WHOLE_CELL;
  const storedRequest = toStoredRequest(sources, request);
  const indexes = storedRequest.columns;
  const projections = new Map<number, Projection>();
  const project = (column: number, count: number, stored: Vector | undefined): Vector => {
    const projection = projections.get(column) ?? compileProjection(sources[column] ?? ABSENT, listPaths(column));
    projections.set(column, projection);
    return projection(count, stored);
  };
  const present = [...listIndexes(sources)].filter((column) => sources[column] !== ABSENT);
  const projectSearched = (count: number, searched: readonly SearchedVector[]): readonly SearchedVector[] => [
    ...searched.filter(({ column }) => column === undefined),
    ...present.flatMap((column) => {
      const source = sources[column] ?? ABSENT;
      const stored = "index" in source ? searched.find((vector) => vector.column === source.index) : undefined;
      return stored || "value" in source ? [{ ...project(column, count, stored), column }] : [];
    }),
  ];
  const shared = new Map<number, Decoded>();
  for (const column of present) {
    const source = sources[column] ?? ABSENT;
    if ("value" in source && source.value !== undefined) shared.set(column, source.value);
  }
  // The name of a folder takes the place of a stored column.
  const hasAllColumns = present.length - shared.size === file.columns.length;
  for await (const batch of scanToEnd(file, storedRequest, signal)) {
    const { count, searched, gaps, isIntact } = batch;
    const vectors = request.columns.map((column) => {
      const source = sources[column];
      return project(
        column,
        count,
        source && "index" in source ? batch.vectors[indexes.indexOf(source.index)] : undefined,
      );
    });
    const row = batch.row && ((at: number) => projectRow(batch.row?.(at) ?? [], sources));
    const records = batch.records && hasAllColumns ? { ...batch.records, shared } : undefined;
    yield { count, vectors, searched: searched && projectSearched(count, searched), records, gaps, row, isIntact };
  }
}

type Projection = (count: number, stored: Vector | undefined) => Vector;

function compileProjection(source: CellSource, paths: readonly string[]): Projection {
  if ("value" in source) {
    const repeat = compileConstant(source.value);
    const absent = (source.value ?? null) === null ? paths.filter(Boolean) : [];
    if (absent.length === 0) return repeat;
    return (count) => ({ ...repeat(count), leaves: new Map(absent.map((path) => [path, buildAbsentLeaf(count)])) });
  }
  if (!source.convert) return (_, stored) => stored as Vector;
  const convert = compileConversion(source.convert);
  const found = paths.flatMap((path) => {
    const leaf = source.findLeaf?.(path);
    return leaf ? { path, storedPath: leaf.path, project: compileLeaf(leaf) } : [];
  });
  return (count, stored) => {
    const { values, slots, leaves } = stored as Vector;
    const projected = found.flatMap(({ path, storedPath, project }) => {
      const leaf = leaves?.get(storedPath);
      return leaf ? [[path, project(count, leaf)] as const] : [];
    });
    return { values: convert(values), slots, leaves: leaves && new Map(projected) };
  };
}

function compileLeaf({ convert, value }: LeafSource): (count: number, stored: LeafVector) => LeafVector {
  if (value === undefined) {
    const conversion = convert && compileConversion(convert);
    return (_, stored) => (conversion ? { ...stored, values: conversion(stored.values) } : stored);
  }
  const repeat = compileConstant(value);
  return (count, { isAbsent }) => {
    const { values, slots } = repeat(count);
    if (isAbsent && value !== null) for (let at = 0; at < count; at++) if (isAbsent(at)) slots[at] = NULL_SLOT;
    return { values, slots, isAbsent };
  };
}

function compileConstant(value: Decoded | undefined) {
  const values = { count: 1, value: () => value };
  return (count: number) => ({ values, slots: new Int32Array(count).fill(value === null ? NULL_SLOT : 0) });
}

/** Batches that share their stored values also share the converted ones. */
function compileConversion(convert: Convert): (stored: Values) => Values {
  let last: { readonly stored: Values; readonly converted: Values } | undefined;
  return (stored) => {
    if (last?.stored !== stored) last = { stored, converted: convertValues(stored, convert) };
    return last.converted;
  };
}

/** A conversion changes at most how a number or a time is written, so their doubles stay valid. */
const convertValues = (values: Values, convert: (stored: Decoded) => Decoded): Values => ({
  count: values.count,
  numbers: values.numbers?.bind(values),
  value(slot) {
    const cell = values.value(slot);
    return cell === undefined ? cell : convert(cell);
  },
});
