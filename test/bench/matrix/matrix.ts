import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { median } from "../figures";
import type { BenchOptions } from "../options";
import { buildObserver } from "../processes";
import { listCassandraCells } from "./cassandra/cells";
import type { Family, MatrixContext } from "./cell";
import { listChangeCells } from "./changes/cells";
import { listFileCells } from "./files/cells";
import { listHdfsCells } from "./hdfs/cells";
import { kafkaCells } from "./kafka/cells";
import { listMongodbCells } from "./mongodb/cells";
import { type CellFigures, race } from "./race";
import { redisCells } from "./redis/cells";
import { saveFigures } from "./saved-figures";

const FAMILIES: readonly Family[] = [
  redisCells,
  kafkaCells,
  listFileCells,
  listHdfsCells,
  listMongodbCells,
  listCassandraCells,
  listChangeCells,
];

const SMOKE_SCALE = 0.002;
const ROUNDS = 3;
const OPTIONS = {
  scale: { type: "string" },
  rounds: { type: "string" },
  save: { type: "boolean" },
  against: { type: "string" },
} as const;

/** `hash.count` selects every cell whose name has both words. */
export const selects = (selector: string, name: string): boolean =>
  selector.split(".").every((word) => name.split(".").includes(word));

function describeCell(name: string, { cpuRatio, sides }: CellFigures): string {
  const figures = Object.entries(sides).map(([side, { cpuMs, peakMB }]) => `${side} ${cpuMs} ms, ${peakMB} MB`);
  return `${name}: ${cpuRatio} (${figures.join("; ")})`;
}

/**
 * Crosses the operations with the kinds of data, each against a peer with the same result.
 * `--scale=0.1` changes the number of items, and `--rounds=1` that of rounds. `--save` updates figures.csv.
 * `--against=FOLDER` also runs the command line of another checkout.
 */
export async function run(
  { smoke, parts }: BenchOptions,
  defaultScale = smoke ? SMOKE_SCALE : 1,
  all = FAMILIES,
): Promise<object> {
  const { values } = parseArgs({ options: OPTIONS, strict: false });
  const scale = Number(values.scale ?? defaultScale);
  const rounds = Number(values.rounds ?? (smoke ? 1 : ROUNDS));
  if (values.save && (all !== FAMILIES || scale !== 1 || rounds < ROUNDS))
    throw new Error(`--save needs cells of the matrix, at their full size and in at least ${ROUNDS} rounds.`);
  const folder = await mkdtemp(join(tmpdir(), "matrix-"));
  const closers: (() => Promise<unknown>)[] = [];
  const context: MatrixContext = {
    smoke,
    folder,
    scale: (items) => Math.ceil(items * scale),
    onClose: (close) => closers.push(close),
  };
  const closeAll = async () => {
    for (const close of closers.splice(0).reverse()) await close();
  };
  const cells: Record<string, CellFigures> = {};
  const failed: string[] = [];
  try {
    const families = all.map((listCells) => listCells(context));
    const names = families.flatMap((family) => Object.keys(family));
    const unknown = parts?.find((part) => !names.some((name) => selects(part, name)));
    if (unknown !== undefined) throw new Error(`There is no cell "${unknown}". Choose from: ${names.join(", ")}`);
    await buildObserver(smoke);
    for (const family of families) {
      for (const [name, provide] of Object.entries(family)) {
        if (parts && !parts.some((part) => selects(part, name))) continue;
        try {
          cells[name] = await race(await provide(), rounds, values.against?.toString());
          console.error(describeCell(name, cells[name]));
          if (values.save) saveFigures(name, cells[name]);
        } catch (error) {
          console.error(name, error);
          failed.push(name);
        }
      }
      await closeAll();
    }
  } finally {
    await closeAll();
    await rm(folder, { recursive: true });
  }
  if (failed.length) throw new Error(`These cells failed: ${failed.join(", ")}`);
  const ratios = Object.values(cells).map(({ cpuRatio }) => cpuRatio);
  return { scale, rounds, medianRatio: median(ratios), worstRatio: Math.max(...ratios), cells };
}
