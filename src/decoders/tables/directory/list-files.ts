import { mergeGaps } from "../../../core/coverage";
import type { TableFiles } from "../../table";
import type { Part } from "../parts";
import type { Plan } from "./plan";

/** The files whose folders are listed together, so that each folder does not wait for the one before it. */
const FILES_AHEAD = 32;

/** Implements `Table.listFiles`. */
export async function listPlannedFiles(
  { parts, format, root = "", commit }: Plan,
  signal: AbortSignal,
  limit = Number.POSITIVE_INFINITY,
): Promise<TableFiles> {
  const all: Part[] = [];
  while (all.length < limit) {
    const part = await parts.at(all.length, signal, FILES_AHEAD);
    if (!part) break;
    all.push(part);
  }
  // The committed files of Hudi and of a streaming sink are plain files.
  const name = format?.name === "Delta Lake" || format?.name === "Iceberg" ? format.name : undefined;
  return {
    files: all.filter(({ skipped }) => !skipped),
    isSelection:
      parts.isNarrowed ||
      parts.isTransactional ||
      (!name && (commit !== undefined || all.some(({ skipped }) => skipped))),
    gaps: mergeGaps([...parts.gaps, ...all.flatMap(({ skipped }) => skipped ?? [])]),
    lake: name && { format: name, root, version: commit?.version, metadataFile: commit?.metadataFile },
  };
}
