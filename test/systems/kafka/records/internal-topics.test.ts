import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Decoded } from "../../../../src/core/values/decoded";
import { DecodeError } from "../../../../src/decoders/budget";
import { parseJson } from "../../../../src/decoders/values/json";
import { recordDocument } from "../../../../src/systems/kafka/documents/records";
import { decodeInternal, isInternalTopic } from "../../../../src/systems/kafka/records/internal-topics";
import { writeJson } from "../../../../src/systems/kafka/records/json";
import { RecordDecoder } from "../../../../src/systems/kafka/records/record-decoder";
import { spoiled } from "../../../decoders/spoiled";
import { NEVER } from "../../../support/session";

interface Line {
  readonly topic: string;
  readonly type: string;
  readonly key: string;
  readonly value: string | null;
}

const json = readFileSync(join(__dirname, "internal-records.json"), "utf8");
const lines: readonly Line[] = JSON.parse(json);
/** The same lines with all digits. */
const exact = parseJson(json) as readonly ReadonlyMap<string, ReadonlyMap<string, Decoded>>[];
const bytes = (hex: string) => Buffer.from(hex, "hex");
const decoded = ({ topic, key, value }: Line) =>
  decodeInternal(topic, { key: bytes(key), value: value === null ? null : bytes(value) });

/** Compares with what Kafka's own classes say: numbers, where we write times and names, and fields that have their defaults. */
function compare(ours: Decoded | undefined, theirs: Decoded, field: string): void {
  if (ours === undefined) {
    const isDefault = theirs === null || theirs === 0 || theirs === -1 || /^A+$/.test(String(theirs));
    assert.ok(isDefault, `${field} is missing: ${theirs}`);
  } else if (theirs instanceof Map) {
    assert.ok(ours instanceof Map, field);
    for (const [name, value] of theirs) compare(ours.get(name), value, `${field}.${name}`);
  } else if (Array.isArray(theirs)) {
    assert.ok(Array.isArray(ours) && ours.length === theirs.length, field);
    for (const [index, value] of theirs.entries()) compare(ours[index], value, `${field}[${index}]`);
  } else if (/timestamp/i.test(field)) assert.equal(ours === null ? -1 : Date.parse(String(ours)), theirs, field);
  else if (/[sS]tat(e|us)$/.test(field)) assert.match(String(ours), /^[A-Z_]+$/, field);
  else if (!/\.(subscription|assignment)$/.test(field)) assert.equal(ours, theirs, field);
}

describe("the topics of Kafka's own", () => {
  for (const [index, line] of lines.entries())
    it(`say what Kafka's own classes read: ${line.type}, ${index + 1}`, () => {
      const { key, value } = decoded(line);
      assert.equal(key instanceof Map && key.get("type"), line.type);
      const means = exact[index]?.get("means");
      compare(key, means?.get("key") ?? null, "key");
      compare(value, means?.get("value") ?? null, "value");
    });

  it("say states by their names, and which partitions a member has", () => {
    const find = (type: string, field: string) =>
      lines
        .filter((line) => line.type === type)
        .map((line) => new Map(decoded(line).value as Map<string, Decoded>).get(field));
    assert.deepEqual(find("TRANSACTION_LOG", "transactionStatus"), ["ONGOING", "PREPARE_ABORT", "COMPLETE_ABORT"]);
    assert.equal(find("STREAMS_GROUP_CURRENT_MEMBER_ASSIGNMENT", "state")[0], "STABLE");
    const [member] = find("GROUP_METADATA", "members")
      .flat()
      .filter((one) => one instanceof Map);
    assert.ok(member instanceof Map);
    assert.deepEqual(member.get("subscription"), ["__consumer_offsets"]);
    assert.equal(member.get("assignment")[0].get("partitions").length, 50);
  });

  it("have documents that say so, or the bytes where a newer Kafka has written them", async () => {
    const [line] = lines.filter(({ type }) => type === "TRANSACTION_LOG");
    assert.ok(line?.value);
    const of = async (value: string) => {
      const place = { offset: 0n, timestamp: 0n, timestampType: "CreateTime", headers: [] } as const;
      const record = { ...place, key: bytes(line.key), value: bytes(value) };
      const more = { outcome: "plain", codec: "none", leaderEpoch: 0, producerId: -1n } as const;
      const document = recordDocument(
        { topic: line.topic, partition: 0 },
        { is: "record", offset: 0n, record, ...more },
        await new RecordDecoder().meanings(line.topic, record, NEVER),
      );
      return JSON.parse(writeJson(document));
    };
    const { key, value, format } = await of(line.value);
    assert.deepEqual(key, { type: "TRANSACTION_LOG", transactionalId: "tx" });
    assert.equal(value.transactionStatus, "ONGOING");
    assert.deepEqual(format, { key: "kafka", value: "kafka" });
    const newer = await of("7fff");
    assert.deepEqual(newer.value, { base64: "f/8=" });
    assert.deepEqual(newer.problems, { value: ["kafka, at byte 0: Version 32767 of this record is not supported."] });
  });

  it("are told from others", () => {
    assert.deepEqual(["__consumer_offsets", "orders", "constructor"].map(isInternalTopic), [true, false, false]);
  });

  it("say so where a kind or a version is newer, and throw nothing else", () => {
    const read = (key: string, value: string) =>
      decodeInternal("__consumer_offsets", { key: bytes(key), value: bytes(value) });
    assert.throws(() => read("7fff", "0000"), /type \{0\} are not supported/);
    assert.throws(() => read("0003000161", "7fff"), /Version \{0\} of this record is not supported/);
    for (const { topic, key, value } of lines)
      for (const spoilt of spoiled(bytes(value ?? key), lines.length))
        try {
          decodeInternal(topic, value ? { key: bytes(key), value: spoilt } : { key: spoilt, value: null });
        } catch (error) {
          if (!(error instanceof DecodeError)) throw error;
        }
  });
});
