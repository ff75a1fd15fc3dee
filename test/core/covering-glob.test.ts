import assert from "node:assert/strict";
import * as fc from "fast-check";
import { LIKELY_CLUES } from "../../src/core/frameworks/job-queues/libraries";
import { LIKELY_LOCKS } from "../../src/core/frameworks/lock-names";
import { mergeGlobs } from "../../src/core/names/covering-glob";
import { globber } from "../../src/core/names/matcher";

const matches = (glob: string, name: string) => globber(Buffer.from(glob))(Buffer.from(name));

describe("a covering glob", () => {
  it("matches every name that one of its globs matches", async () => {
    const word = fc.string({ unit: fc.constantFrom(..."aab:é**?[]^-\\"), maxLength: 4 });
    await fc.assert(
      fc.property(fc.array(word, { minLength: 1, maxLength: 3 }), fc.array(word), (globs, names) => {
        for (const name of [...globs, ...names])
          if (globs.some((glob) => matches(glob, name))) assert.ok(matches(mergeGlobs(globs), name));
      }),
      { numRuns: 2_000 },
    );
    assert.equal(matches(mergeGlobs(["lock:*", "job:*"]), "user:1"), false);
  });

  it("selects the usual names of locks and job queues, and no plain ones", () => {
    for (const name of ["lock:1", "orderLock", "uniquejobs:1:LOCKED", "my-mutex", "Lease/7", "app:leader"])
      assert.ok(matches(LIKELY_LOCKS, name), name);
    for (const name of ["bull:a:meta", "bull:a:stalled-check", "queues", "_kombu.binding.celery", "dramatiq:a.msgs"])
      assert.ok(matches(LIKELY_CLUES, name), name);
    for (const name of ["user:1", "session:0a1b", "cache:page:7", "order:9"])
      assert.ok(!matches(LIKELY_LOCKS, name) && !matches(LIKELY_CLUES, name), name);
  });
});
