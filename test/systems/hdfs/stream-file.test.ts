// @needs nothing @gate

import assert from "node:assert/strict";
import { Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { text } from "../../../src/core/text";
import { startTransfer, withinCall } from "../../../src/systems/hdfs/client/call";
import { runMain } from "../../cli/run-main";
import { type Fake, ROOT, sendBytes, sendJson, startFake } from "./fake";

const CONTENT = Buffer.from(Uint32Array.from({ length: 2_000_000 }, (_, at) => at).buffer);

describe("read --raw of a file in HDFS", () => {
  let fake: Fake;
  let status: { length: number; fileId: number };
  /** what the server sends of the requested bytes */
  let alter: (bytes: Buffer) => Buffer;

  beforeEach(async () => {
    status = { length: CONTENT.length, fileId: 7 };
    alter = (bytes) => bytes;
    fake = await startFake({
      GETFILESTATUS: (_request, response) => sendJson(response, { FileStatus: { ...ROOT, type: "FILE", ...status } }),
      OPEN({ url }, response) {
        const query = new URLSearchParams(url);
        const offset = Number(query.get("offset"));
        sendBytes(response, alter(CONTENT.subarray(offset, offset + Number(query.get("length") ?? CONTENT.length))));
      },
    });
  });
  afterEach(() => fake.close());

  const read = (flags: readonly string[] = [], io = {}) =>
    runMain(["read", `${fake.url.replace("http", "webhdfs")}/f`, "--raw", "--timeout", "5m", ...flags], io);
  const listOffsets = () => fake.asked.flatMap((line) => /offset=(\d+)/.exec(line)?.[1] ?? []);

  it("takes one request, and waits for its reader", async () => {
    const chunks: Buffer[] = [];
    let maxWaiting = 0;
    const stdout = new Writable({
      write(chunk: Buffer, _encoding, done) {
        chunks.push(chunk);
        maxWaiting = Math.max(maxWaiting, this.writableLength);
        setTimeout(done, 1);
      },
    });
    const { code, stderr } = await read([], { stdout });
    await new Promise((resolve) => stdout.end(resolve));
    assert.deepEqual([code, stderr, listOffsets()], [0, "", ["0"]]);
    assert.ok(Buffer.concat(chunks).equals(CONTENT));
    assert.ok(maxWaiting < CONTENT.length / 4, `${maxWaiting}`);
  });

  for (const [offset, length, expected] of [
    [5, 5_000_000, 3],
    [5, CONTENT.length - 5, 0],
    [5, undefined, 0],
    [CONTENT.length + 1, undefined, 0],
  ] as const)
    it(`prints ${length ?? "all"} bytes from ${offset}`, async () => {
      const { code, bytes } = await read(["--offset", `${offset}`, ...(length ? ["--length", `${length}`] : [])]);
      assert.equal(code, expected);
      assert.ok(bytes.equals(CONTENT.subarray(offset, length && offset + length)));
    });

  it("continues a response that is cut off", async () => {
    alter = (bytes) => bytes.subarray(0, 5_000_000);
    const { code, bytes } = await read();
    assert.deepEqual([code, bytes.equals(CONTENT), listOffsets()], [0, true, ["0", "5000000"]]);
  });

  it("prints what a writer has flushed beyond the listed length", async () => {
    status.length = 0;
    const { code, bytes } = await read();
    assert.deepEqual([code, bytes.equals(CONTENT)], [0, true]);
  });

  for (const [how, change] of Object.entries<object>({ replaced: { fileId: 8 }, truncated: { length: 100 } }))
    it(`fails if the file is ${how} meanwhile`, async () => {
      alter = (bytes) => bytes.subarray(0, Object.assign(status, change).length);
      const { code, stderr } = await read();
      assert.equal(code, 1);
      assert.match(stderr, /has changed in the meantime/);
    });

  it("times out for a silent server, but not for a slow reader", async () => {
    const call = startTransfer(1, new AbortController().signal);
    let hasRead = false;
    const transfer = withinCall(text("The operation"), call, async () => {
      await call.motion.waitFor(sleep(50));
      hasRead = true;
      await new Promise(() => {});
    });
    await assert.rejects(transfer, { code: "timeout" });
    assert.ok(hasRead);
  });
});
