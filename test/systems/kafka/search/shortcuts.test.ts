// @needs nothing

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { escapeJson } from "../../../../src/cli/output/messages";
import { type Address, formatAddress } from "../../../../src/core/address";
import { shown } from "../../../../src/core/bytes";
import type { RegisteredSchema, SchemaRegistry } from "../../../../src/core/contract/decoding";
import type { SearchFilter, SearchHit, SearchQuery, SearchSink } from "../../../../src/core/contract/search";
import { JsonWriter } from "../../../../src/core/json/json-writer";
import { Counter } from "../../../../src/features/count/counter";
import { compileFilter } from "../../../../src/features/search/filter";
import { excerpt } from "../../../../src/features/search/words";
import { exportHit, readHitContent } from "../../../../src/observer/operations/export-hit";
import { RecordLines } from "../../../../src/observer/operations/record-lines";
import { damagedObject, jsonObject } from "../../../decoders/json/records";
import { NEVER } from "../../../support/session";
import { at } from "../opened";
import { writeLog } from "./logs";
import { MemoryCluster, searchOf } from "./memory-cluster";
import { searchAll } from "./search-all";

const TOPIC = ["topics", "t"];
const readVectors = (name: string) => readFileSync(join(__dirname, "../../../decoders/vectors", name), "utf8");

/** Values of one schema, with the texts and paths that occur in them. */
interface Sample {
  readonly schema: Pick<RegisteredSchema, "type" | "text">;
  readonly value: fc.Arbitrary<Uint8Array>;
  readonly means: string;
  readonly paths: readonly string[];
}

const frame = (body: Uint8Array) => Buffer.concat([Uint8Array.of(0, 0, 0, 0, 7), body]);

/** Mostly the value itself; otherwise with a changed byte, cut, or followed by a part of itself. */
function vary(hex: string): fc.Arbitrary<Uint8Array> {
  const body = Uint8Array.from(Buffer.from(hex, "hex"));
  const position = fc.nat(body.length - 1);
  return fc
    .oneof(
      { weight: 3, arbitrary: fc.constant(body) },
      { weight: 2, arbitrary: fc.tuple(position, fc.nat(255)).map(([index, byte]) => body.with(index, byte)) },
      position.map((end) => body.subarray(0, end)),
      position.map((start) => Buffer.concat([body, body.subarray(start)])),
    )
    .map(frame);
}

const avroSamples = JSON.parse(readVectors("avro.json")).map(
  ({ schema, hex, means }: { schema: unknown; hex: string; means: string }): Sample => {
    const fields = [
      { name: "a", type: schema },
      { name: "b", type: ["null", "string"] },
    ];
    const text = JSON.stringify({ type: "record", name: "Outer", fields });
    return { schema: { type: "AVRO", text }, value: vary(`${hex}02084f736c6f`), means, paths: ["a", "b", "a.0"] };
  },
);

const MESSAGE_PATHS: Readonly<Record<string, string>> = {
  "shop.v1.Numbers": "00",
  "shop.v1.Order": "0202",
  "shop.v1.Known": "0204",
};
const protoSamples = JSON.parse(readVectors("protobuf.json")).messages.flatMap(
  ({ type, hex, means }: { type: string; hex: string; means: string }): Sample[] => {
    const schema = { type: "PROTOBUF", text: readVectors("shop.proto") } as const;
    const path = MESSAGE_PATHS[type];
    return path ? [{ schema, value: vary(path + hex), means, paths: means.match(/\w+(?=":)/g) ?? [] }] : [];
  },
);

const json = fc.oneof({ weight: 4, arbitrary: jsonObject.map((text) => Buffer.from(text)) }, damagedObject);
const plainJson: Sample = {
  schema: { type: "JSON", text: "{}" },
  value: json,
  means: "1.5 100 été 中文",
  paths: ["a", "b", "a.b", "a.0"],
};

const SAMPLES: Readonly<Record<string, readonly Sample[]>> = {
  Avro: avroSamples,
  Protobuf: protoSamples,
  JSON: [plainJson],
  "JSON Schema": [{ ...plainJson, value: json.map(frame) }],
};

function drawCase({ schema, value, means, paths }: Sample) {
  const path = fc.constantFrom(...paths, "absent").map((name) => `value.${name}`);
  const shownWord = fc.constantFrom(...(means.match(/[\p{L}\d.+-]{1,30}/gu) ?? []), "null");
  const word = fc.oneof(
    shownWord,
    fc.constantFrom("oslo", "needle", "4711", "false", "base64", "0xffffffff", '"b": "Os'),
  );
  const test = fc.constantFrom("", " = 7", " > 1", " != Oslo", " contains 0");
  const query: fc.Arbitrary<SearchQuery> = fc.oneof(
    { weight: 2, arbitrary: fc.record({ text: word }) },
    fc.tuple(fc.constantFrom("", "not "), path, test).map((parts) => ({ expression: parts.join("") })),
    fc
      .oneof(fc.record({ field: path, equals: word }), fc.record({ field: path, contains: word }))
      .map((one) => ({ where: [one] })),
    fc.constant({}),
  );
  return fc.record({
    schema: fc.constant(schema),
    values: fc.array(value, { minLength: 8, maxLength: 12 }),
    query,
    path,
  });
}

describe("the shortcuts of a Kafka search", () => {
  for (const [format, samples] of Object.entries(SAMPLES))
    it(`give the hits, groups and gaps of decoding each record in ${format}`, async () => {
      /** the records that the filter was spared */
      const spared = { text: 0, expression: 0, where: 0, count: 0 };
      const property = fc.property(fc.oneof(...samples.map(drawCase)), async ({ schema, values, query, path }) => {
        const registered = { ...schema, id: 7, subjects: [{ subject: "t-value", version: 1 }], references: new Map() };
        const registry: SchemaRegistry = { schema: async () => registered };
        const cluster = new MemoryCluster({
          t: [
            writeLog(
              values.map((value) => ({ value })),
              2,
            ),
          ],
        });
        const kind = query.text ? "text" : query.expression ? "expression" : query.where ? "where" : "count";
        const run = async (isFast: boolean, counter?: Counter) => {
          const compiled = counter?.filter ?? compileFilter(query);
          const filter: SearchFilter = {
            ...(isFast && compiled),
            matches(item) {
              spared[kind] += isFast ? -1 : 1;
              return compiled.matches(item);
            },
          };
          const sink: SearchSink | undefined =
            isFast || !counter ? counter : { readsContents: true, prepare: (item) => counter.prepare(item) };
          const { hits, last } = await searchAll(searchOf(cluster, registry), TOPIC, {
            filter,
            sink,
            order: "oldest",
            limit: 99,
          });
          // The literal of a condition also rules out invalid JSON, which decoding leaves undecided.
          const gaps = format === "JSON" && !query.text && compiled.literal ? [] : last.coverage.gaps;
          return [hits, gaps, compiled.explainAbsentFields?.(false), await counter?.groups.list(1, 99, NEVER)];
        };
        const count = (isFast: boolean) => run(isFast, new Counter({ by: [path] }, query));
        assert.deepEqual(await run(true), await run(false));
        assert.deepEqual(await count(true), await count(false));
      });
      await fc.assert(property, { numRuns: 150 });
      assert.ok(
        Object.values(spared).every((records) => records > 0),
        JSON.stringify(spared),
      );
    });

  it("print the lines of the decoded hits", async () => {
    const word = fc.constantFrom(
      "order-7",
      "7",
      "",
      "true",
      'a"\\',
      "é",
      "i:5;",
      "[1]",
      "__proto__",
      "__value_schema_id",
      "x".repeat(40),
      "x".repeat(41),
      `${"x".repeat(39)}😀`,
    );
    const text = word.map((one) => Buffer.from(one));
    const connect = Buffer.from('{"schema":{"type":"int64"},"payload":7}');
    const part = fc.oneof(
      { weight: 6, arbitrary: text },
      fc.uint8Array({ maxLength: 60, size: "max" }),
      fc.constantFrom(null, connect),
    );
    const record = fc.record({
      timestamp: fc.constantFrom(-1n, 0n, 1_780_000_000_007n, 1_780_000_000_008n, 2n ** 60n),
      key: part,
      value: fc.oneof(json, json, part),
      headers: fc.oneof(fc.constant([]), fc.array(fc.record({ key: text, value: part }), { maxLength: 2 })),
    });
    const toLink = (address: Address) => `${formatAddress(address)}?tls=1`;
    const frontEnd = { toLink, toParts: () => undefined, writesJson: true };
    const writer = new JsonWriter((one) => escapeJson(JSON.stringify(one)));
    let direct = 0;
    const logs = fc.array(fc.array(record, { minLength: 1 }), { minLength: 1, maxLength: 3 });
    const property = fc.property(
      logs,
      fc.constantFrom("newest", "oldest"),
      fc.boolean(),
      async (lists, order, hasValues) => {
        const search = searchOf(new MemoryCluster({ t: lists.map((list) => writeLog(list, 4)) }));
        const request = { filter: compileFilter({}), order, limit: 7 };
        const toRow = async (hit: SearchHit) =>
          exportHit(hit, hasValues ? (await readHitContent(hit, undefined, frontEnd)).content : undefined, frontEnd);
        for (const hit of (await searchAll(search, TOPIC, request)).steps.flatMap(({ hits }) => hits)) {
          const item = Object.assign(hit.item, { readStoredJson: undefined });
          writer.writeLine(await toRow({ ...hit, item, found: excerpt(shown(item.value ?? item.key ?? "")) }));
          direct++;
        }
        const expected = writer.take().toString();
        const printed: Uint8Array[] = [];
        const printer = new RecordLines(
          { writer, print: async (lines) => void printed.push(lines) },
          toLink,
          hasValues,
        );
        let cursor: string | undefined;
        do {
          const step = await search.search(at(...TOPIC), { ...request, printer, cursor }, NEVER);
          await printer.flush(await Promise.all(step.hits.map(toRow)));
          direct -= step.hits.length;
          cursor = step.cursor;
        } while (cursor);
        assert.deepEqual(Buffer.concat(printed).toString().split("\n"), expected.split("\n"));
      },
    );
    await fc.assert(property, { numRuns: 200 });
    assert.ok(direct > 300, `${direct}`);
  });
});
