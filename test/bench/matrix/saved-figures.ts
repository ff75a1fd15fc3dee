// The published figures of the matrix. Each row has its version, since a run may measure only some cells.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { version } from "../../../package.json";
import type { CellFigures } from "./race";

const FIGURES_FILE = join(__dirname, "figures.csv");

const COLUMNS = [
  "cell",
  "version",
  "cpuRatio",
  "elapsedRatio",
  "ourCpuMs",
  "ourPeakMB",
  "peer",
  "peerCpuMs",
  "peerPeakMB",
  "bareScriptCpuMs",
] as const;

type Row = Readonly<Record<(typeof COLUMNS)[number], string | number | undefined>>;

/** No field has a comma or a quotation mark. */
export function readFigures(): readonly Row[] {
  const [, ...lines] = readFileSync(FIGURES_FILE, "utf8").trimEnd().split(/\r?\n/);
  return lines.map((line) => Object.fromEntries(line.split(",").map((field, at) => [COLUMNS[at], field])));
}

/** Replaces or adds the row of one cell, so that an interrupted run keeps what it has measured. */
export function saveFigures(cell: string, { cpuRatio, peer, sides }: CellFigures): void {
  const round = (figure: number | undefined) => figure && Math.round(figure);
  const row: Row = {
    cell,
    version,
    cpuRatio: cpuRatio.toFixed(2),
    elapsedRatio: sides[peer]?.ratio?.toFixed(2),
    ourCpuMs: round(sides.ours?.cpuMs),
    ourPeakMB: round(sides.ours?.peakMB),
    peer: peer.replaceAll(", ", " + "),
    peerCpuMs: round(sides[peer]?.cpuMs),
    peerPeakMB: round(sides[peer]?.peakMB),
    bareScriptCpuMs: round(sides.floor?.cpuMs),
  };
  const rows = [...readFigures().filter((one) => one.cell !== cell), row];
  const lines = rows.map((one) => COLUMNS.map((column) => one[column]).join(",")).sort();
  writeFileSync(FIGURES_FILE, `${[COLUMNS.join(","), ...lines].join("\n")}\n`);
}
