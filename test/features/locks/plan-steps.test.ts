import assert from "node:assert/strict";
import { encodeUtf8 } from "../../../src/core/bytes";
import { english, render } from "../../../src/core/text";
import {
  describeExtensionEffects,
  describeRemoved,
  extendSteps,
  releaseSteps,
} from "../../../src/features/locks/plan-steps";

const key = encodeUtf8("lk");
const said = (sentences: ReturnType<typeof releaseSteps>) => sentences.map((sentence) => render(sentence, english()));

describe("what a release will do", () => {
  it("is said for each master, with what is compared there", () => {
    const at = ["m1", "m2"].map((master) => ({
      master,
      guard: { as: "string", key, value: encodeUtf8(`of ${master}`) } as const,
    }));
    assert.deepEqual(said(releaseSteps({ name: key, at, remove: [], wake: [] })), [
      "m1: deletes lk if it still holds exactly of m1.",
      "m2: deletes lk if it still holds exactly of m2.",
    ]);
  });

  it("names what goes with the lock, and how those who wait are told", () => {
    const guard = { as: "hash", key, fields: [[encodeUtf8("uuid:1"), encodeUtf8("2")]] } as const;
    const wake = [
      { how: "publish", channel: encodeUtf8("redisson_lock__channel:{lk}"), message: encodeUtf8("0") },
      { how: "push", key: encodeUtf8("lock-signal:lk"), item: encodeUtf8("1"), ttl: 1_000 },
    ] as const;
    const plan = { name: key, at: [{ master: "m1", guard }], remove: [encodeUtf8("side")], wake };
    assert.deepEqual(said(describeRemoved(plan)), ["If the lock is deleted, these are deleted as well: side."]);
    assert.deepEqual(said(releaseSteps(plan)), [
      "m1: deletes lk if it still holds exactly uuid:1 = 2.",
      "Waiters are notified: 0 is published on redisson_lock__channel:{lk}.",
      "Waiters are notified: one item is pushed to lock-signal:lk.",
    ]);
  });

  it("does not let a value disguise itself or fill the dialog", () => {
    const guard = { as: "string", key, value: encodeUtf8(`\n\u202e${"x".repeat(500)}`) } as const;
    const [line = ""] = said(releaseSteps({ name: key, at: [{ master: "m1", guard }], remove: [], wake: [] }));
    assert.match(line, /exactly \\n\\u\{202e\}x+…\.$/);
    assert.ok(line.length < 150);
  });
});

describe("what an extension will do", () => {
  it("says for how long, and what stays as it is", () => {
    const guard = { as: "string", key, value: encodeUtf8("id") } as const;
    const at = ["m1", "m2"].map((master) => ({ master, guard }));
    const plan = { name: key, at, also: [], ttl: 1 };
    const words = said(extendSteps(plan, 30_000));
    assert.equal(words[0], "m1: sets the time to live of lk to 30 s if it still holds exactly id.");
    assert.match(said(describeExtensionEffects(plan)).join(), /are unchanged/);
  });
});
