import assert from "node:assert/strict";
import * as fc from "fast-check";
import { FrameReader } from "../../../../src/connections/containers/relay/frames";

function formatHeader(stream: number, length: number): Buffer {
  const header = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(length, 4);
  return header;
}

/** Returns each byte that is passed on, with its stream. */
function read(bytes: Buffer, cuts: readonly number[]): readonly (readonly number[])[] {
  const taken: number[][] = [];
  const reader = new FrameReader((stream, part) => taken.push(...[...part].map((byte) => [stream, byte])));
  const ends = [...cuts.map((cut) => cut % (bytes.length + 1)).sort((one, other) => one - other), bytes.length];
  for (const [index, end] of ends.entries()) reader.push(bytes.subarray(ends[index - 1] ?? 0, end));
  return taken;
}

describe("the frames of a program's streams", () => {
  const cuts = fc.array(fc.nat(), { maxLength: 40, size: "max" });

  it("give each byte to its stream in order, wherever the chunks end", async () => {
    const payload = fc.oneof(fc.uint8Array({ maxLength: 3 }), fc.uint8Array({ minLength: 250, maxLength: 270 }));
    const frames = fc.array(fc.tuple(fc.constantFrom(1, 2), payload), { maxLength: 5 });
    const property = fc.property(frames, cuts, (sent, at) => {
      const bytes = Buffer.concat(sent.flatMap(([stream, data]) => [formatHeader(stream, data.length), data]));
      const expected = sent.flatMap(([stream, data]) => [...data].map((byte) => [stream, byte]));
      assert.deepEqual(read(bytes, at), expected);
    });
    await fc.assert(property);
  });

  it("are read alike from any bytes, whole or in chunks", async () => {
    const property = fc.property(fc.uint8Array({ max: 2, maxLength: 80, size: "max" }), cuts, (bytes, at) => {
      assert.deepEqual(read(Buffer.from(bytes), at), read(Buffer.from(bytes), []));
    });
    await fc.assert(property);
  });

  it("are passed on before they are complete, even with the greatest length", () => {
    assert.deepEqual(read(Buffer.concat([formatHeader(1, 2 ** 32 - 1), Buffer.from([7])]), []), [[1, 7]]);
  });
});
