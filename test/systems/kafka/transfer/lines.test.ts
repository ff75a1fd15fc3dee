// @needs nothing @gate

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { isFailure } from "../../../../src/core/failure";
import { JsonWriter } from "../../../../src/core/json/json-writer";
import { parseKcatLine } from "../../../../src/systems/kafka/transfer/files/kcat-file";
import {
  type FileRecord,
  type Note,
  parseExportLine,
  toLineStart,
  writeRecordLine,
} from "../../../../src/systems/kafka/transfer/lines";

const INPUT = { name: "file" };
const bytes = fc
  .oneof(fc.uint8Array(), fc.string({ unit: "binary" }), fc.string({ unit: "binary-ascii" }))
  .map((data) => Buffer.from(data));
const records = fc.record({
  topic: fc.constantFrom("a", "a.b"),
  partition: fc.nat(200),
  offset: fc.nat(),
  timestamp: fc.integer({ min: 0, max: 2 ** 42 }),
  key: fc.option(bytes),
  value: fc.option(bytes),
  headers: fc.array(fc.record({ key: bytes, value: fc.option(bytes) }), { maxLength: 2 }),
});
type Sample = typeof records extends fc.Arbitrary<infer T> ? T : never;

const toText = (part: Uint8Array | null) => part && Buffer.from(part).toString("latin1");
const toPlain = (record: FileRecord | Note | undefined) =>
  record && "line" in record
    ? {
        ...record,
        key: toText(record.key),
        value: toText(record.value),
        headers: record.headers.flatMap(({ key, value }) => [key, value].map(toText)),
      }
    : undefined;

function writeExported(record: Sample): Buffer {
  const writer = new JsonWriter();
  const [offset, timestamp] = [BigInt(record.offset), BigInt(record.timestamp)];
  writeRecordLine(writer, toLineStart(record), { ...record, offset, timestamp, timestampType: "CreateTime" });
  return writer.take().subarray(0, -1);
}

function writeKcat(record: Sample): Buffer {
  const {
    topic,
    partition,
    offset,
    timestamp: ts,
    key,
    value: payload,
    headers,
  } = toPlain({ ...record, line: 1 }) ?? {};
  const fields = {
    topic,
    partition,
    offset,
    tstype: "create",
    ts,
    broker: 1,
    ...(headers?.length && { headers }),
    key,
    payload,
  };
  return Buffer.from(JSON.stringify(fields), "latin1");
}

for (const [name, write, parse] of [
  ["an export", writeExported, parseExportLine],
  ["kcat", writeKcat, parseKcatLine],
] as const)
  describe(`a record line of ${name}`, () => {
    it("gives its record", async () => {
      await fc.assert(
        fc.property(records, (record) => {
          const line = { number: 1, bytes: write(record) };
          const expected = toPlain({ ...record, line: 1 });
          assert.deepEqual(toPlain(parse(INPUT, line)), expected);
        }),
        { numRuns: 500 },
      );
    });

    it("is read, or refused with a failure, after an edit", async () => {
      const insertions = fc.constantFrom("", "\\u00e9", ...'"\\,[]{}0-.e \t\xff');
      await fc.assert(
        fc.property(
          records,
          fc.noBias(fc.nat()),
          fc.constantFrom(0, 1, 999),
          insertions,
          (record, position, removed, inserted) => {
            const whole = write(record).toString("latin1");
            const at = position % (whole.length + 1);
            const line = {
              number: 1,
              bytes: Buffer.from(whole.slice(0, at) + inserted + whole.slice(at + removed), "latin1"),
            };
            try {
              parse(INPUT, line);
            } catch (error) {
              if (!isFailure(error)) throw error;
            }
          },
        ),
        { numRuns: 3_000 },
      );
    });
  });
