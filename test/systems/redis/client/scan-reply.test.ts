import assert from "node:assert/strict";
import fc from "fast-check";
import { ScanReply } from "../../../../src/systems/redis/client/scan-reply";

const written = (cursor: string, names: readonly Uint8Array[]): Buffer =>
  Buffer.concat([
    Buffer.from(`*2\r\n$${cursor.length}\r\n${cursor}\r\n*${names.length}\r\n`),
    ...names.flatMap((name) => [Buffer.from(`$${name.length}\r\n`), name, Buffer.from("\r\n")]),
  ]);

/** Reads an answer that comes in pieces of this size. */
function read(answer: Buffer, size: number) {
  const reader = new ScanReply();
  for (let at = 0; at < answer.length; at += size) {
    const scanned = reader.push(answer.subarray(at, at + size));
    if (scanned) {
      assert.ok(at + size >= answer.length, "it is complete at its end only");
      return scanned;
    }
  }
  return undefined;
}

describe("an answer of SCAN", () => {
  it("is read as it was written, in whatever pieces it comes", () => {
    const names = fc.array(fc.uint8Array({ maxLength: 40 }), { maxLength: 30 });
    fc.assert(
      fc.property(
        fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
        names,
        fc.integer({ min: 1, max: 300 }),
        (cursor, all, size) => {
          const scanned = read(written(`${cursor}`, all), size);
          assert.equal(scanned?.cursor, `${cursor}`);
          assert.deepEqual(
            scanned?.items.map((name) => Buffer.from(name).toString("hex")),
            all.map((name) => Buffer.from(name).toString("hex")),
          );
        },
      ),
    );
  });

  it("is an error of the server, in its words", () => {
    const refused = Buffer.from("-NOPERM this user has no permissions to run the 'scan' command\r\n");
    for (const size of [3, 1_000])
      assert.throws(() => read(refused, size), { name: "ReplyError", message: /^NOPERM this user .* command$/ });
  });

  it("is nothing else", () => {
    for (const odd of [
      "+OK\r\n",
      "*3\r\n",
      "*2\r\n$1\r\nx\r\n*0\r\n",
      "*2\r\n$1\r\n0\r\n*1\r\n:5\r\n",
      "*2\r\n$-1\r\n",
      "*2\r\n$1\r\n0\r\n*0\r\nmore",
      "*99999999999999\r\n",
    ])
      assert.throws(() => new ScanReply().push(Buffer.from(odd)), { code: "protocol" }, odd);
    assert.equal(new ScanReply().push(Buffer.from("*2\r\n$1\r\n0\r\n*1000000\r\n")), undefined);
    assert.throws(() => new ScanReply().push(Buffer.from("*2\r\n$1\r\n0\r\n*2000000000\r\n")), { code: "tooLarge" });
  });
});
