import assert from "node:assert/strict";
import * as fc from "fast-check";
import { PackedScan, ScanReply } from "../../../../src/systems/redis/client/scan-reply";
import { TimedScanReply } from "../../../../src/systems/redis/client/timed-scan-reply";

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
  it("is read as it was written, in whatever pieces it comes", async () => {
    const names = fc.array(fc.uint8Array({ maxLength: 40 }), { maxLength: 30 });
    await fc.assert(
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

describe("the responses to a SCAN between two TIMEs", () => {
  const TIME = Buffer.from("*2\r\n$10\r\n1767225600\r\n$3\r\n250\r\n");
  const ERROR = Buffer.from("-NOPERM für dich\r\n");
  const NAMES = ["-a", "", "b\r\n*2\r\n"];
  const SCAN = written(
    "17",
    NAMES.map((name) => Buffer.from(name)),
  );

  it("are read in whatever pieces they come, and each may be an error", () => {
    for (let errors = 0; errors < 8; errors++) {
      const isError = (at: number) => Boolean(errors & (1 << at));
      const bytes = Buffer.concat([TIME, SCAN, TIME].map((response, at) => (isError(at) ? ERROR : response)));
      const expected = [
        ["1767225600", "250"],
        ["17", ...NAMES],
        ["1767225600", "250"],
      ];
      for (let size = 1; size <= bytes.length; size++) {
        const reader = new TimedScanReply();
        const results = [];
        for (let at = 0; at < bytes.length; at += size) results.push(reader.push(bytes.subarray(at, at + size)));
        const responses = results.pop()?.map((response) => {
          if (response instanceof Error) return response.message;
          return response instanceof PackedScan ? [response.cursor, ...response.items.map(String)] : response;
        });
        assert.deepEqual(
          responses,
          expected.map((response, at) => (isError(at) ? "NOPERM für dich" : response)),
        );
        assert.ok(results.every((result) => result === undefined));
      }
    }
  });

  it("leave the bytes after them to later commands", () => {
    const reader = new TimedScanReply();
    assert.ok(reader.push(Buffer.concat([TIME, SCAN, TIME, ERROR])));
    assert.deepEqual(reader.rest, ERROR);
  });

  it("are refused if a time is something else", () => {
    assert.throws(() => new TimedScanReply().push(Buffer.alloc(5_000, "x")), { code: "protocol" });
  });
});
