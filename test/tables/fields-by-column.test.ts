// @needs nothing

import assert from "node:assert/strict";
import { withoutShortcuts } from "../../src/core/shortcuts";
import { openTable } from "../../src/decoders/open-table";
import { bytesSource, type Table } from "../../src/decoders/table";
import { openDirectory } from "../../src/decoders/tables/directory";
import { FieldCollector } from "../../src/features/fields/collector";
import type { FieldsSummary } from "../../src/features/fields/summary";
import { collectRows } from "../../src/tables/fields/collect-rows";
import { filesOf } from "../decoders/tables/memory-files";
import { NEVER } from "../support/session";
import { choose, createRandom, drawDouble, type Random, TEXTS, writeRandomParquet } from "./random-parquet";

/** `CLUSTER_OBSERVER_SEEDS=300` tries more tables. */
const SEEDS = Number(process.env.CLUSTER_OBSERVER_SEEDS ?? 3);

const open = (bytes: Uint8Array | string, name: string) => openTable(bytesSource(Buffer.from(bytes)), name, NEVER);

/** A sum depends on the order of its terms in the last digits. */
const round = ({ fields, ...rest }: FieldsSummary) => ({
  ...rest,
  fields: fields.map(({ mean, ...field }) => ({ ...field, mean: mean?.toPrecision(9) })),
});

/** @param pauses true: it pauses after each batch */
async function collect(table: Table, expression?: string, pauses = false) {
  const collector = new FieldCollector({ expression });
  let result = await collectRows(table, collector, NEVER, { endsAt: pauses ? 0 : undefined });
  let steps = 1;
  for (; result.resume; steps++) result = await result.resume(0, NEVER);
  return { summary: round(collector.summarize(30)), read: result.coverage.read, steps, collector };
}

async function compare(openAgain: () => Promise<Table>, expression?: string) {
  const plain = await withoutShortcuts(async () => collect(await openAgain(), expression));
  const fast = await collect(await openAgain(), expression);
  const paused = await collect(await openAgain(), expression, true);
  for (const { summary, read } of [fast, paused]) {
    for (const [at, field] of plain.summary.fields.entries()) assert.deepEqual(summary.fields[at], field);
    assert.deepEqual([summary, read], [plain.summary, plain.read]);
  }
  return paused;
}

const NUMERALS = [
  "0",
  "-0",
  "7",
  "-12.50",
  "0.1",
  "1e3",
  "1E-2",
  "9007199254740993",
  "9007199254740992",
  "-9223372036854775807",
  "-9223372036854775808",
  "1000000000000001",
  "0.12345678901234567891",
  "1e400",
];
const TIMES = ["2026-03-04", "2024-02-29", "2026-13-01", "2026-03-05T10:30:00+08:00", "2026-03-06 10:30:00.123456789"];

function drawJson(random: Random, depth: number): string {
  const list = (write: (at: number) => string) => Array.from({ length: random(4) }, (_, at) => write(at));
  switch (random(depth > 1 ? 5 : 9)) {
    case 0:
      return random(2) ? choose(random, NUMERALS) : `${drawDouble(random)}`;
    case 1:
      return JSON.stringify(choose(random, TEXTS));
    case 2:
      return JSON.stringify(choose(random, TIMES));
    case 3:
      return choose(random, ["true", "false", "null", '"\\u00e9\\/"']);
    case 4:
      return random(50)
        ? "5"
        : choose(random, ['{"$oid":"1"}', '["java.lang.Long", 5]', '{"V":1,"Valid":true}', "NaN"]);
    case 5:
      return `[ ${list(() => drawJson(random, depth + 1)).join(" ,")} ]`;
    default:
      return `{${list((at) => `"${"aéc"[at]}" : ${drawJson(random, depth + 1)}`).join(", ")}}`;
  }
}

function writeLines(random: Random, rows: number): string {
  const writeLine = (id: number) =>
    `{"id":${id},"x":${drawJson(random, 0)},"stock":{"k${100 + random(500)}":${random(9)}}${id > rows - 9 ? ',"late":1' : ""}}`;
  return Array.from({ length: rows }, (_, id) => writeLine(id)).join("\n");
}

describe("the fields of a table, with and without shortcuts and pauses", () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    it(`are the same for Parquet, seed ${seed}`, async () => {
      const bytes = writeRandomParquet(createRandom(seed));
      await compare(() => open(bytes, "a.parquet"));
    });

    it(`are the same for CSV, seed ${seed}`, async () => {
      const random = createRandom(seed);
      const cells = [
        ...NUMERALS,
        ...TIMES,
        "",
        " 5",
        "007",
        "1.200",
        "1,5",
        "1-2",
        "-",
        "TRUE",
        "null",
        "NULL",
        "e",
        ".5",
      ];
      const draw = () => (random(4) ? choose(random, cells) : `"${choose(random, TEXTS).replaceAll('"', '""')}"`);
      const rows = Array.from({ length: 3_000 }, (_, id) =>
        [id, `${id}${seed % 2 ? "." : ","}25`, draw(), draw()].join(";"),
      );
      await compare(() => open(["id;price;a;b", ...rows].join("\n"), "a.csv"), seed % 3 ? undefined : "id > 100");
    });

    it(`are the same for JSON lines in partitions, seed ${seed}`, async () => {
      const random = createRandom(seed);
      const files = { "day=1/a.jsonl": writeLines(random, 3_000), "day=2/a.jsonl": writeLines(random, 900) };
      const { steps, collector } = await compare(
        () => openDirectory(filesOf(files), "/data", NEVER),
        seed % 2 ? undefined : "id > 100",
      );
      assert.ok(steps > 1);
      assert.ok(collector.tree.root.members.get("stock")?.others);
    });
  }
});
