import assert from "node:assert/strict";
import { gunzipSync } from "node:zlib";
import * as fc from "fast-check";
import type { ImportOptions } from "../../../../../src/core/contract/transfer";
import { createDecoder } from "../../../../../src/decoders/decode";
import { openImportText } from "../../../../../src/observer/edits/transfer/import-file";
import type { Topic } from "../../../../../src/systems/kafka/client/metadata";
import type { DocumentSource } from "../../../../../src/systems/kafka/edits/compose/source";
import type { RecordContent } from "../../../../../src/systems/kafka/edits/produce/usual-headers";
import { addDrafts } from "../../../../../src/systems/kafka/edits/records-file/add-drafts";
import { writeEditableDraft, writeExactDraft } from "../../../../../src/systems/kafka/edits/records-file/exact-draft";
import { createSeed } from "../../../../../src/systems/kafka/edits/records-file/placeholder-values";
import { openRecordFile } from "../../../../../src/systems/kafka/transfer/files/open-file";
import type { FileRecord } from "../../../../../src/systems/kafka/transfer/lines";
import { NEVER, say } from "../../../../support/session";

const SCHEMAS: Readonly<Record<string, unknown>> = { "optional.avsc": ["null", "string"] };
const decoder = createDecoder({ rules: {}, schemaFiles: { read: async (path) => JSON.stringify(SCHEMAS[path]) } });
const SEED = createSeed(Date.UTC(2026, 0, 31, 13, 45, 30, 999)).replace(/.{32}/, "7".repeat(32));

function toSource(name: string): DocumentSource {
  const topic = { name, partitions: [{ index: 0 }, { index: 1 }, { index: 2 }] } as unknown as Topic;
  return { topic, sample: [], decoder, registry: undefined, signal: NEVER };
}

interface ReadOptions extends ImportOptions {
  readonly name?: string;
  readonly target?: string;
  readonly seed?: string;
}

async function read(content: string, { name = "a.kafka.json", target, seed, ...options }: ReadOptions = {}) {
  const context = {
    target: target ? toSource(target) : undefined,
    seed,
    openTopic: async (topic: string) => toSource(topic),
  };
  const file = await openRecordFile(openImportText(name, content), context, options, NEVER);
  const readPass = async (isChecked: boolean) => {
    const found: FileRecord[] = [];
    for await (const page of file.read(NEVER, isChecked)) found.push(...page.filter((one) => "line" in one));
    return found;
  };
  const records = await readPass(false);
  assert.deepEqual(await readPass(true), records);
  return { records, values: records.map(({ value }) => toText(value)), notes: file.describe().map(say).join("\n") };
}

/** The first entry is in line 2. */
const toFile = (...entries: readonly (string | object)[]) =>
  `{ "topic": "t", "records": [\n${entries.map((one) => (typeof one === "string" ? one : JSON.stringify(one))).join(",\n")}\n] }`;
const toText = (bytes: Uint8Array | null | undefined, encoding: BufferEncoding = "utf8") =>
  bytes ? Buffer.from(bytes).toString(encoding) : null;
const toHex = ({ key, value, headers }: RecordContent) =>
  [key, value, ...headers.flatMap((header) => [header.key, header.value])].map((bytes) => toText(bytes, "hex"));

const joinPieces = (...pieces: string[]) =>
  fc.array(fc.constantFrom(...pieces), { maxLength: 5 }).map((all) => all.join(""));
const trickyText = joinPieces(
  "{",
  "{{",
  "}}",
  "{{$uuid}}",
  "{{$counter}}",
  "$",
  '"',
  "\\",
  "\n",
  " ",
  "茶😀",
  "\u2028",
  "\ufeff",
  "7",
  "base64",
  "__proto__",
);
const digits = fc.oneof(
  fc.constantFrom("12.50", "-0", "1E+400", "0.10"),
  fc.bigInt(-(2n ** 63n), 2n ** 64n).map(String),
);

/** JSON as text, since a JavaScript value would lose digits. */
const toJson = (strings: fc.Arbitrary<string>, names = strings) =>
  fc.letrec<{ json: string }>((tie) => ({
    json: fc.oneof(
      { maxDepth: 3 },
      fc.oneof(
        digits,
        strings.map((one) => JSON.stringify(one)),
      ),
      fc.array(tie("json"), { maxLength: 3 }).map((items) => `[${items}]`),
      fc
        .uniqueArray(fc.tuple(names, tie("json")), { maxLength: 3, selector: ([name]) => name })
        .map((fields) => `{${fields.map(([name, value]) => `${JSON.stringify(name)}:${value}`)}}`),
    ),
  })).json;

describe("the placeholders of a records file", () => {
  it("count from 1 in each entry, and are numbers where they fill a string", async () => {
    const value = { n: "{{$counter}}", id: "O-{{ $counter }}", at: ["{{$timestamp}}", "{{$isoTimestamp}}"] };
    const { values } = await read(
      toFile({ value, repeat: 2 }, { value: { "f{{$counter}}": "{{{$counter}}} {{{{x}}" } }),
      { seed: SEED },
    );
    const at = '"at":[1769867130,"2026-01-31T13:45:30.999Z"]';
    assert.deepEqual(values, [`{"n":1,"id":"O-1",${at}}`, `{"n":2,"id":"O-2",${at}}`, '{"f1":"{1} {{x}}"}']);
  });

  it("have one value in a record, and another in each record and run", async () => {
    const both = "{{$uuid}} {{$randomInt 0 1000}}";
    const file = toFile({ key: both, headers: { id: both }, value: both, repeat: 600 });
    const records = [...(await read(file)).records, ...(await read(file)).records];
    for (const { key, headers, value } of records) {
      assert.match(`${toText(key)}`, /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12} \d+$/);
      assert.deepEqual([toText(headers[0]?.value), toText(value)], [toText(key), toText(key)]);
    }
    assert.equal(new Set(records.map(({ key }) => toText(key)?.slice(0, 36))).size, 1_200);
  });

  it("have another value for each name, and give milliseconds", async () => {
    const value = [
      "{{$uuid}}",
      "{{$uuid customer}}",
      "{{$randomInt 0 999999}}",
      "{{$randomInt 0 999999 b}}",
      "{{$timestampMs}}",
    ];
    const { records, values } = await read(toFile({ key: "{{$uuid customer}}", value }), { seed: SEED });
    const written: unknown[] = JSON.parse(`${values[0]}`);
    assert.deepEqual([new Set(written).size, written[1], written[4]], [5, toText(records[0]?.key), 1_769_867_130_999]);
  });

  it("draw integers of 64 bits exactly, without the maximum", async () => {
    for (const min of [-1n, 2n ** 63n - 3n]) {
      const { values } = await read(toFile({ value: `{{$randomInt ${min} ${min + 3n}}}`, repeat: 100 }), {
        seed: SEED,
      });
      assert.deepEqual(new Set(values), new Set([min, min + 1n, min + 2n].map(String)));
    }
  });

  it("fit the format of their part", async () => {
    const formats = ["text", "int32", "optional.avsc"];
    const { records } = await read(toFile(...formats.map((value) => ({ value: "{{$counter}}", format: { value } }))));
    assert.deepEqual(
      records.map(({ value }) => toText(value, "hex")),
      ["31", "00000001", "020231"],
    );
  });

  it("give the same text whether it is joined from pieces or encoded for each record", async () => {
    const strings = joinPieces("{{$uuid}}", "{{$counter}}", "{{$randomInt -5 5}}", "{{{{", '"', "\\", "茶", "0");
    await fc.assert(
      fc.property(toJson(strings, joinPieces("a", "{{{{")), async (json) => {
        const send = (format: string) =>
          read(toFile(`{ "value": ${json}, "repeat": 2, "format": { "value": "${format}" } }`), { seed: SEED });
        const { records } = await send("gzip > json");
        assert.deepEqual(
          (await send("json")).values,
          records.map(({ value }) => `${gunzipSync(value ?? "")}`),
        );
      }),
    );
  });
});

describe("the check of a records file", () => {
  const MISTAKES: readonly (readonly [entry: string, reason: string])[] = [
    ['{ "value": "{{$guid}}" }', "Unknown placeholder {{$guid}}. Use one of $uuid"],
    ['{ "value": "{{name}}" }', "write {{{{ for two opening braces"],
    ['{ "value": "{{$uuid}" }', "Close the placeholder"],
    ['{ "value": { "n": {{$counter}} } }', "Put the placeholder in double quotes"],
    ['{ "value": "{{$randomInt 5 5}}" }', "the smaller one first"],
    ['{ "value": 1, "headers": { "a": "", "b": [[]] } }', "(at headers.b[0])"],
    ['{ "key": "k" }', "“value” is missing"],
    ['{ "value": 1, "header": {} }', "Unknown field “header”"],
    ['{ "value": 1 "key": 2 }', ", is missing"],
    ['{ "value": 1, "repeat": 0 }', "from 1 to 1,000,000"],
    ['{ "value": 1, "repeat": 1000000 }', "at most 1,000,000 records"],
    ['{ "value": 1, "partition": "{{$counter}}", "repeat": 3 }', "Repetition 3: Expected null, or a partition"],
    ['{ "value": { "2": 0, "{{$counter}}": 0 }, "repeat": 2 }', "Repetition 2: “2” occurs more than once"],
    ['{ "value": "214748364{{$counter}}", "repeat": 9, "format": { "value": "int32" } }', "Repetition 8"],
  ];
  for (const [entry, reason] of MISTAKES)
    it(`refuses ${entry} with its line`, () =>
      assert.rejects(
        read(toFile({ value: "good" }, entry)),
        ({ message }: Error) => message.startsWith("Line 3 ") && message.includes(reason),
      ));

  it("states the size of many records, and refuses too many bytes without generating them", async () => {
    const value = `${"x".repeat(100_000)}{{$uuid}}`;
    assert.match((await read(toFile({ value, repeat: 110 }))).notes, /about 10(\.5)? MB together/);
    await assert.rejects(
      read(toFile({ value, repeat: 500_000 })),
      /Line 2 .*about 4[67](\.6)? GB.* at most 4(\.0)? GB/,
    );
  });

  it("warns once for all repetitions, and still of later entries", async () => {
    const rounded = { value: "0.123456789{{$counter}}", repeat: 60, format: { value: "float" } };
    const { notes } = await read(toFile(rounded, { ...rounded, value: "0.987654321{{$counter}}" }));
    assert.match(notes, /^Line 2: .*\nLine 3: .*$/);
  });

  it("ignores the other entries if one is produced", async () => {
    assert.deepEqual((await read(toFile({ value: "{{$no}}" }, { value: "b" }, {}), { produce: { entry: 1 } })).values, [
      "b",
    ]);
  });
});

describe("a records file with a mistake in its outline", () => {
  const large = JSON.stringify({ topic: "t", records: Array(850).fill({ value: "x".repeat(10_000) }) });
  for (const [content, reason] of [
    ['{"topic":"t","record":[{"value":"a"}]}', /Unknown field “record”.*Import As/],
    ['{"topic":"t","format":{"value":"json"},"records":[{"value":"a"}]}', /Unknown field “format”/],
    ['{"Topic":"t","Records":[{"value":"a"}]}', /Unknown field “Topic”/],
    ['{"topic":"t","records":{"value":"a"}}', /Expected \[ … \]/],
    ['{"records":[{"vaule":"a"}]}', /Unknown field “vaule”/],
    ['{"topic":"t","key":"k","value":"a"}', /Unknown field “key”/],
    [large, /too large.* at most 8/],
  ] as const)
    it(`is refused, unless it is asked for as a value: ${content.slice(0, 60)}`, async () => {
      for (const target of ["t", undefined])
        await assert.rejects(read(content, { target }), target ? reason : /^(?!.*Choose the topic)/);
      assert.deepEqual((await read(content, { target: "t", as: "json" })).values, [content]);
    });

  it("is refused if it lacks its first brace", () =>
    assert.rejects(read('"topic": "t",\n"records": [{ "value": 1 }] }', { target: "t" }), /Line 1 .*Invalid JSON/));

  it("is not one that has a description and a $schema", async () => {
    const content = '{"$schema":"s.json","description":"x","records":[{"value":"a"},],"topic":"t"}';
    assert.deepEqual((await read(content)).values, ["a"]);
  });
});

describe("the import of a file that is no records file", () => {
  const WRAPPED = '{"topic":"t","records":[{"value":1}]}';
  for (const lines of [
    ['{"id":1}', '{"id":2}'],
    ['{"sensor":7,"readings":[{"value":21,"topic":"t"}]}'],
    [WRAPPED, WRAPPED],
    ["plain text"],
  ])
    it(`sends ${lines.join(" ")} as values, although it has the name`, async () => {
      const { values, notes } = await read(lines.join("\n"), { target: "t" });
      assert.deepEqual(values, lines);
      assert.match(notes, /a.kafka.json is not read as a records file/);
    });

  it("sends a file above the limit as values if it has several", async () => {
    const line = JSON.stringify({ topic: "t", text: "x".repeat(1_000_000) });
    assert.equal((await read(`${line}\n`.repeat(9), { target: "t" })).values.length, 9);
  });

  it("reads one record of kcat as such", async () => {
    assert.deepEqual((await read('{"topic":"t","partition":0,"offset":7,"payload":"a"}')).values, ["a"]);
  });

  it("follows the name, unless a format is given", async () => {
    const { values, notes } = await read(WRAPPED, { name: "a.json", target: "t" });
    assert.deepEqual(values, [WRAPPED]);
    assert.match(notes, /end its name with .kafka.json/);
    assert.deepEqual((await read(WRAPPED, { name: "a.json", as: "records" })).values, ["1"]);
    assert.deepEqual((await read(WRAPPED, { target: "t", as: "json" })).values, [WRAPPED]);
  });

  it("has a hint only for drafts", async () => {
    const draft = '{"key":"k","headers":{},"value":1}';
    const options = { name: "a.jsonl", target: "t" };
    assert.match((await read(`${draft}\n${draft}`, options)).notes, /look like drafts.*\*.kafka.json/);
    await assert.rejects(read(`// A note\n${draft}`, options), /look like drafts/);
    await assert.rejects(read(draft), /look like drafts/);
    assert.doesNotMatch((await read('{"value":21,"unit":"C"}', options)).notes, /drafts/);
  });
});

describe("saving to a records file", () => {
  const json = toJson(trickyText);

  it("gives the same bytes when the records are sent", async () => {
    const spaced = json.map((one) => `{ "a": ${one} }\n`);
    const bytes = fc.oneof(
      fc.uint8Array(),
      ...[trickyText, json, spaced].map((texts) => texts.map((one) => Buffer.from(one))),
    );
    const headers = fc.array(fc.record({ key: bytes, value: fc.option(bytes) }), { maxLength: 3 });
    const record = fc.record({
      topic: fc.constantFrom("t", "u"),
      key: fc.option(bytes),
      value: fc.option(bytes),
      headers,
    });
    await fc.assert(
      fc.property(fc.array(record, { minLength: 1, maxLength: 3 }), async (originals) => {
        let file = "";
        for (const one of originals)
          file = addDrafts(file, [await writeExactDraft(toSource(one.topic), one)], one.topic);
        const { records } = await read(file);
        assert.deepEqual(
          records.map((one) => [one.topic, toHex(one)]),
          originals.map((one) => [one.topic, toHex(one)]),
        );
      }),
      { numRuns: 300 },
    );
  });

  it("keeps the digits and the braces of a draft", () =>
    fc.assert(
      fc.property(json, async (value) => {
        assert.deepEqual(
          (await read(addDrafts("", [`// Help\n{"topic":"t","value": [${value}] // {{\n}`], "u"))).values,
          [`[${value}]`],
        );
      }),
    ));

  it("keeps the comments of the file and of the draft", () => {
    const draft = '{\n  "key": 1, // id\n  "topic": "t",\n  "value": 12.50\n}\n';
    for (const comma of ["", ","])
      assert.equal(
        addDrafts(`{\n  "topic": "t",\n  "records": [\n    { "value": 1 }${comma} // first\n  ]\n}\n`, [draft], "t"),
        '{\n  "topic": "t",\n  "records": [\n    { "value": 1 }, // first\n    {\n      "key": 1, // id\n      "value": 12.50\n    }\n  ]\n}\n',
      );
  });

  it("changes no file that has other content", () => {
    for (const content of ['{"id":1}', '{"records":['])
      assert.throws(() => addDrafts(content, ["{}"], "t"), /not a valid records file/);
  });
});

describe("a saved record whose JSON has spaces", () => {
  it("can have its value as fields, and still keeps the bytes of its key", async () => {
    const record = { key: Buffer.from('{"id": 7}'), value: Buffer.from('{"id": 7, "fare": 12.50}'), headers: [] };
    const draft = await writeEditableDraft(toSource("t"), record, await writeExactDraft(toSource("t"), record));
    assert.match(draft, /"fare": 12\.50/);
    assert.doesNotMatch(draft, /kept as it is/);
    const { records, values } = await read(addDrafts("", [draft], "t"));
    assert.deepEqual([toText(records[0]?.key ?? null), values], ['{"id": 7}', ['{"id":7,"fare":12.50}']]);
  });
});
