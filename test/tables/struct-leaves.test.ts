// @needs nothing

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import { parquetMetadata } from "hyparquet";
import { formatValue } from "../../src/core/values/format-value";
import { openTable } from "../../src/decoders/open-table";
import { bytesSource, type Table } from "../../src/decoders/table";
import { openDirectory } from "../../src/decoders/tables/directory";
import { DeletedRows } from "../../src/decoders/tables/lake/deleted-rows";
import { omitDeletedRows } from "../../src/decoders/tables/lake/live-rows";
import { Counter, type CountQuery } from "../../src/features/count/counter";
import { identifyGroup } from "../../src/features/count/group-key";
import { listColumnNames, locateCounted } from "../../src/tables/column-names";
import { countRows } from "../../src/tables/count/count-rows";
import { findRows } from "../../src/tables/find-rows";
import { narrowToRowGroup } from "../../src/tables/group-filter";
import { flattenBatch, readBatches, requestPaths } from "../../src/tables/read-batches";
import { type RowFilter, textFilter } from "../../src/tables/row-filter";
import { compileRowQuery } from "../../src/tables/row-query";
import { loadBatchFile } from "../decoders/tables/batch-files";
import { filesOf } from "../decoders/tables/memory-files";
import { NEVER, say } from "../support/session";
import { choose, createRandom } from "./random-parquet";

const ROUNDS = 15 * Number(process.env.CLUSTER_OBSERVER_SEEDS ?? 1);
const FILES: Record<string, string> = JSON.parse(
  `${brotliDecompressSync(readFileSync(join(__dirname, "../decoders/vectors/structs.json.br")))}`,
);
const load = (name: string) => Buffer.from(FILES[name] ?? "", "base64");
const open = (bytes: Buffer) => openTable(bytesSource(bytes), "a.parquet", NEVER);

const LEAVES = [
  ...["home.city", "value.home.rent", "home.geo.lat", "home.geo.zone", "home.geo.deep.at", "home.geo.deep.ok"],
  ...["home.zip.code", "home.never.city", "home.citty", "fixed.n", "fixed.note", "fixed.in.n", "tier"],
];
const OTHERS = ["home", "home.geo", "home.tags", "home.city.city", "home[].city", "odd.a.b", "odd.any.n"];
const MAP_LEAVES = ["attrs.city", "attrs.http.status", "attrs.citty", "sizes.n"];
const MAP_PATHS = [...MAP_LEAVES, ...MAP_LEAVES, "attrs.city.city", "twice.n", "twice.key", "codes.7", "tags[0]"];
const openMaps = (name: string) => openTable(bytesSource(load(name)), name, NEVER);
const LAKE_LEAVES = ["place.town", "place.added", "place.spot.zone", "place.spot.deep.at", "fixed.n", "late.n"];

/** A Delta table that has renamed, dropped and added members since its files were written. */
function openLake(): Promise<Table> {
  const struct = (...fields: unknown[]) => ({ type: "struct", fields });
  const field = (name: string, type: unknown, stored = name) => ({
    name,
    type,
    metadata: { "delta.columnMapping.physicalName": stored },
  });
  const spot = struct(field("zone", "long"), field("deep", struct(field("at", "timestamp_ntz"))));
  const schema = struct(
    field("place", struct(field("spot", spot, "geo"), field("town", "string", "city"), field("added", "long")), "home"),
    field("fixed", struct(field("n", "long"), field("note", "string"))),
    field("late", struct(field("n", "long"))),
  );
  const configuration = { "delta.columnMapping.mode": "name" };
  const data = { "a.parquet": load("plain"), "b.parquet": load("dictionary") };
  const log = [
    { protocol: { minReaderVersion: 2, minWriterVersion: 5 } },
    {
      metaData: {
        format: { provider: "parquet" },
        schemaString: JSON.stringify(schema),
        partitionColumns: [],
        configuration,
      },
    },
    ...Object.entries(data).map(([path, { length }]) => ({ add: { path, size: length, partitionValues: {} } })),
  ].map((action) => `${JSON.stringify(action)}\n`);
  return openDirectory(filesOf({ ...data, [`_delta_log/${"0".repeat(20)}.json`]: log.join("") }), "/data", NEVER);
}

const openMixed = () =>
  openDirectory(
    filesOf({
      "a.parquet": load("plain"),
      "b.parquet": load("older"),

      "c.parquet": load("dictionary"),
    }),
    "/data",
    NEVER,
  );

const openTwice = (name: string) => {
  const { bytes } = loadBatchFile(name);
  return openDirectory(filesOf({ [`a-${name}`]: bytes, [`b-${name}`]: bytes }), "/data", NEVER);
};

const withoutScan = (table: Table): Table => Object.assign(table, { scan: undefined, pick: undefined });

/** Which value a hint shows depends on the order in which rows are tested. */
const withoutExamples = (hint: string): string => hint.replace(/, such as .*?\.(?= [“A-Z]|$)/g, ".");

async function count(table: Table, query: CountQuery, expression = "", text = "") {
  const counter = new Counter(query, { expression });
  const hints: string[] = [];
  const { read, gaps } = await countRows(table, counter, NEVER, {
    filter: textFilter(text),
    onHint: (hint) => hints.push(withoutExamples(say(hint))),
  });
  const reasons = gaps.map(({ why, amount }) => `${say(why)} ${amount?.count}`).sort();
  return { ...(await counter.groups.list(1, 999, NEVER)), read, reasons, hints };
}

async function find(table: Table, filter: RowFilter, limit = 999) {
  const found = { rows: [] as unknown[], undecided: 0 };
  for await (const step of findRows(table, { filter, limit, formatCell: (cell) => formatValue(cell) }, NEVER)) {
    found.rows.push(...step.rows.map(({ index, cells }) => [index, ...cells]));
    found.undecided += step.undecided?.rows ?? 0;
  }
  return found;
}

describe("the leaves of structs and maps", () => {
  for (const [name, openAgain, paths] of [
    ["a file", () => open(load("dictionary")), [...LEAVES, ...LEAVES, ...OTHERS]],
    [
      "a file with deleted rows",
      async () => omitDeletedRows(await open(load("plain")), new DeletedRows(Uint8Array.of(5, 255, 0, 66))),
      LEAVES,
    ],
    ["a directory with other schemas", openMixed, [...LEAVES, ...LEAVES, ...OTHERS]],
    ["ORC files", () => openTwice("mixed.orc"), [...LEAVES, ...OTHERS]],
    ["Avro files", () => openTwice("mixed.avro"), [...LEAVES, ...OTHERS]],
    ["Parquet with maps", () => openMaps("maps.parquet"), MAP_PATHS],
    ["ORC with maps", () => openMaps("maps.orc"), MAP_PATHS],
    ["a lake table", openLake, [...LAKE_LEAVES, ...LAKE_LEAVES, "place.city", "place.spot"]],
  ] as const)
    it(`give the results of the rows in ${name}`, async () => {
      const random = createRandom(1);
      const { rows } = await (await openAgain()).rows(0, 50, NEVER);
      const path = () => choose(random, paths);
      const compare = () =>
        `${path()} ${choose(random, ["=", "!=", "<", ">=", "contains"])} ${choose(random, ["7", "Oslo", "2026-03-03", "true"])}`;
      for (let round = 0; round < ROUNDS; round++) {
        const query = { by: Array.from({ length: random(3) }, path), measure: random(2) ? path() : undefined };
        const expression = choose(random, [
          "",
          compare(),
          `${path()} = null`,
          `${path()} != null`,
          `not ${path()}`,
          `${compare()} or not ${compare()}`,
        ]);
        const json = formatValue(choose(random, choose(random, rows)));
        const text = random(2) ? "" : json.slice(random(json.length + 1)).slice(0, 2 + random(12));
        const limit = choose(random, [1, 40]);
        const run = async (table: Table) => {
          const counted = await count(table, query, expression, text);
          const id = identifyGroup(counted.groups[0]?.values ?? []) ?? "";
          const group = await find(table, narrowToRowGroup(textFilter(text), table, query.by, id), 40);
          const { filter, explainAbsentFields } = compileRowQuery(table, { expression });
          const found = await find(table, filter, limit);
          const hint = explainAbsentFields?.(false);
          // A batch is tested beyond the limit, so only there can a condition meet a value that has a hint of its own.
          const ofFields = withoutExamples(say(hint)).replace(
            / ?(?:In an expression, null .*? one\.|The condition takes .*? is text”\.)/g,
            "",
          );
          const ofKinds = / ?“[^”]*” has values that cannot be compared with “[^”]*”\./g;
          return { counted, group, found, hint: found.rows.length < limit ? ofFields : ofFields.replace(ofKinds, "") };
        };
        const title = JSON.stringify({ query, expression, text, limit });
        assert.deepEqual(await run(await openAgain()), await run(withoutScan(await openAgain())), title);
      }
    });

  it("are vectors in every batch", async () => {
    for (const [table, names] of [
      [await open(load("plain")), LEAVES],
      [await openTwice("mixed.orc"), LEAVES],
      [await openTwice("mixed.avro"), LEAVES],
      [await openMaps("maps.parquet"), MAP_LEAVES],
      [await openMaps("maps.orc"), MAP_LEAVES],
      [await openLake(), LAKE_LEAVES],
    ] as const) {
      const paths = names.flatMap((name) => locateCounted(name, listColumnNames(table)) ?? []);
      let rows = 0;
      for await (const batch of readBatches(table, { first: 0, ...requestPaths(paths), text: "oslo" }, NEVER))
        if (batch.searched) rows += flattenBatch(batch, paths)?.count ?? 0;
      assert.deepEqual([rows, paths.length], [table.total, names.length]);
    }
  });

  it("are searched as their struct is shown, with its names and escapes", async () => {
    for (const text of ["nice", "1fyz", 'y":"osl', '\\"hi', "οδος", "4711", "null", "zip.c", "*lima*true*"]) {
      const expected = await count(withoutScan(await open(load("plain"))), { by: [] }, "", text);
      assert.ok(expected.total > 0, text);
      assert.deepEqual(await count(await open(load("plain")), { by: [] }, "", text), expected, text);
    }
  });

  it("report their own damage, and are counted despite that of a sibling", async () => {
    const file = load("dictionary");
    const city = parquetMetadata(new Uint8Array(file).buffer).row_groups[1]?.columns[1]?.meta_data;
    const page = Number(city?.data_page_offset);
    file.fill(0xff, page, page + 8);
    const damaged = await count(await open(file), { by: ["home.city"] });
    assert.deepEqual([damaged.total, damaged.read], [150, 260]);
    assert.deepEqual(damaged.groups, (await count(withoutScan(await open(file)), { by: ["home.city"] })).groups);
    assert.match(damaged.reasons.join(), /^A cell could not be read\. 110,home: .* 110$/);
    const query = { by: ["home.rent"] };
    assert.deepEqual(await count(await open(file), query), await count(await open(load("dictionary")), query));
  });
});
