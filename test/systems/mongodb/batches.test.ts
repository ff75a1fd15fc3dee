import assert from "node:assert/strict";
import { BSON } from "mongodb";
import { Queries } from "../../../src/systems/mongodb/client/queries";
import { BatchReader } from "../../../src/systems/mongodb/listing/batches";
import type { Layout } from "../../../src/systems/mongodb/listing/layout";
import { formatCursor, parseCursor } from "../../../src/systems/mongodb/listing/listings";
import { NEVER, say } from "../../support/session";

const NAME = { db: Buffer.from("shop"), collection: Buffer.from("readings") };
const TIMED: Layout = { kind: "timed", key: "at", sort: { at: -1 }, mayRepeat: true, average: 100 };
/** What a time series is taken for if the server does not tell its type in time. */
const GUESSED: Layout = { kind: "view", key: "_id", sort: { _id: 1 }, mayRepeat: true, average: 100 };

function openReader(layout: Layout, firstBatch: readonly object[]): BatchReader {
  const ask = async () => Buffer.from(BSON.serialize({ ok: 1, cursor: { id: 0, firstBatch } }));
  return new BatchReader(new Queries({ ask, askAll: async () => [] }, () => 1_000), NAME, layout, undefined, NEVER);
}

describe("batches of a collection whose layout changes between them", () => {
  const documents = [1, 2, 3].map((_id) => ({ _id, at: new Date(10 - _id) }));

  for (const [before, after] of [
    [TIMED, GUESSED],
    [GUESSED, TIMED],
  ] as const)
    it(`end with a gap if it changes from ${before.kind} to ${after.kind}`, async () => {
      const { next } = await openReader(before, documents).read({}, 2);
      const position = parseCursor(formatCursor(next ?? assert.fail()));
      assert.match(say((await openReader(after, []).read(position, 2)).gap?.why), /some may be missing/);
      assert.equal((await openReader(before, []).read(position, 2)).gap, undefined);
    });
});
