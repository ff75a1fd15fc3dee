import assert from "node:assert/strict";
import { inEnglish } from "../../../../src/core/text";
import type { Struct } from "../../../../src/systems/kafka/client/protocol/schema";
import { NEVER } from "../../../support/session";
import { type FakeBroker, fakeBroker, metadataOf } from "../fake-broker";
import { at, withSession } from "../opened";

const SECONDS = 96;
const SCOPE = { from: Date.UTC(2026, 0), to: Date.UTC(2026, 0) + SECONDS * 1_000 };
/** What a broker responds if tiered storage takes too long. */
const REQUEST_TIMED_OUT = 7;

/** Reads twice from a broker whose partitions each have a record a second, and which sends none of them. */
async function readTwice(length: number, fails: (partition: number, second: number) => boolean = () => false) {
  let lookups = 0;
  const listOffsets = (_: number, request: Buffer): Struct => {
    const partitions: Struct[] = [];
    // In version 1, the topic's name is followed by a count, and by each partition's number and time.
    for (let position = request.indexOf("orders") + 10; position < request.length; position += 12) {
      const [partitionIndex, time] = [request.readInt32BE(position), Number(request.readBigInt64BE(position + 4))];
      const second = time === -1 ? SECONDS : Math.max(0, Math.ceil((time - SCOPE.from) / 1_000));
      if (time >= 0) lookups++;
      const errorCode = time >= 0 && fails(partitionIndex, second) ? REQUEST_TIMED_OUT : 0;
      partitions.push({
        partitionIndex,
        errorCode,
        offset: BigInt(second),
        timestamp: BigInt(SCOPE.from + second * 1_000),
      });
    }
    return { topics: [{ name: "orders", partitions }] };
  };
  const metadata = (): Struct => {
    const base = metadataOf({ host: "127.0.0.1", port: broker.port }, "orders");
    const [topic] = base.topics as [Struct & { partitions: Struct[] }];
    const partitions = Array.from({ length }, (_, partitionIndex) => ({ ...topic.partitions[0], partitionIndex }));
    return { ...base, topics: [{ ...topic, partitions }] };
  };
  const broker: FakeBroker = await fakeBroker({
    versions: { ListOffsets: 1, Fetch: -1 },
    answers: { Metadata: metadata, ListOffsets: listOffsets },
  });
  return withSession({ brokers: [`127.0.0.1:${broker.port}`] }, { timeout: 600_000 }, async ({ pages }) => {
    const read = async () => {
      lookups = 0;
      const { bars, notes = [] } = (await pages?.readHistogram?.(at("topics", "orders"), SCOPE, NEVER)) ?? {};
      return { ...(bars ?? assert.fail()), note: notes.map(inEnglish).join(" "), lookups };
    };
    return [await read(), await read()] as const;
  }).finally(() => broker.close());
}

describe("the budget of a topic's histogram", () => {
  it("limits the lookups of many partitions, and repeats none", async () => {
    const [first, second] = await readTwice(1_200);
    assert.ok(first.lookups <= 13_000, `${first.lookups}`);
    assert.match(first.note, /^Partitions not counted: 200 of 1,200\./);
    assert.deepEqual(second, { ...first, lookups: 0 });
  });

  it("shows wider bars if the narrow ones time out", async () => {
    const [{ counts, partial, note }] = await readTwice(2, (_, second) => second % 8 !== 0);
    assert.deepEqual([counts, partial], [new Array(12).fill(16), []]);
    assert.equal(note, "The order of the timestamps could not be checked.");
  });

  it("calls every bar unknown if a partition fails", async () => {
    const [{ counts, partial, note }] = await readTwice(3, (partition) => partition === 1);
    assert.deepEqual([counts, partial.length], [new Array(SECONDS).fill(2), SECONDS]);
    assert.match(note, /^Partitions not counted: 1 of 3\. .*Partition 1/);
  });
});
