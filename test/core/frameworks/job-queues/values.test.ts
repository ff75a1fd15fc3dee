import assert from "node:assert/strict";
import * as fc from "fast-check";
import { JOB_LIBRARIES } from "../../../../src/core/frameworks/job-queues/libraries";
import { splitProtobuf } from "../../../../src/core/frameworks/job-queues/protobuf";
import { parseQueueId, toJobQueue } from "../../../../src/core/frameworks/job-queues/queue-ids";
import { findLastException, parseTime } from "../../../../src/core/frameworks/job-queues/values";

describe("the values of job libraries", () => {
  it("keep any prefix and name in a queue's ID", async () => {
    const text = fc.string({ unit: "grapheme-ascii" });
    await fc.assert(
      fc.property(fc.constantFrom(...JOB_LIBRARIES), text, text, (library, prefix, name) => {
        const queue = toJobQueue(2, library, { prefix, name });
        assert.deepEqual(parseQueueId(queue.id), queue);
      }),
    );
    assert.equal(parseQueueId("0/celery/group"), undefined);
  });

  it("have times in UTC unless they say otherwise", () => {
    for (const time of ["2026-01-02T03:04:05.000000", "2026-01-02T03:04:05Z", "2026-01-02T11:04:05+08:00"])
      assert.equal(parseTime(time), Date.UTC(2026, 0, 2, 3, 4, 5));
    assert.equal(parseTime("soon"), undefined);
  });

  it("name the exception that ended a job, not one that it handled", () => {
    const frames = 'Traceback (most recent call last):\n  File "a.py", line 1, in f\n    g()\n';
    assert.equal(findLastException(`${frames}KeyError: 1\n\n${frames}ValueError: no\nmore\n`), "ValueError: no");
    assert.equal(findLastException("Work-horse terminated unexpectedly"), "Work-horse terminated unexpectedly");
  });

  it("yield the whole fields of a truncated or random Protobuf message", async () => {
    const fields = splitProtobuf(Buffer.from("089601120268691a0568", "hex"));
    assert.deepEqual(Object.fromEntries(fields), { 1: [150], 2: [Buffer.from("hi")] });
    await fc.assert(
      fc.property(fc.uint8Array(), (bytes) => splitProtobuf(Buffer.from(bytes)).size <= bytes.length / 2),
    );
  });
});
