import assert from "node:assert/strict";
import { root } from "../../../../src/core/address";
import { inEnglish } from "../../../../src/core/text";
import { noCheckpoints } from "../../../../src/observer/edits/checkpoints/checkpoint";
import { createPlainObserver } from "../../../../src/observer/plain-host";
import { systems } from "../../../../src/systems/index";
import { canSaveCheckpoint, promiseCheckpoint } from "../../../../src/vscode/panels/pages/changes/checkpoint-offers";

const RESTORABLE = ["redis", "kafka", "mongodb", "hdfs"];

function readPromise(...ids: readonly string[]): string | undefined {
  const promise = promiseCheckpoint(ids.map((system) => ({ system })));
  return promise && inEnglish(promise);
}

// test/safety/suites/offers.ts compares what the systems declare with their sessions.
describe("the offer of a checkpoint", () => {
  const connections = systems.map(({ id, localhost }) => ({ system: id, ...localhost.values }));
  const profiles = [
    { name: "dev", connections },
    { name: "live", production: true, connections },
  ];
  const observer = createPlainObserver({ profiles });
  const canSave = (profile: string, ...ids: readonly string[]) =>
    canSaveCheckpoint(
      observer,
      ids.map((id) => root(profile, id)),
    );

  after(() => observer.dispose());

  for (const { id, title } of systems) {
    const isRestorable = RESTORABLE.includes(id);

    it(`is ${isRestorable ? "made" : "not made"} for ${title} alone, and never in production`, () => {
      assert.ok(observer.connection(root("dev", id)));
      assert.deepEqual(
        [canSave("dev", id), readPromise(id) !== undefined, noCheckpoints().message.includes(title)],
        [isRestorable, isRestorable, isRestorable],
      );
      assert.equal(canSave("live", id), false);
    });

    it(`${isRestorable ? "has no exception" : "names the exception"} for ${title} beside Redis`, () => {
      assert.ok(canSave("dev", id, "redis"));
      const exception = /saves a checkpoint.*?(?:cannot restore (.*))?\.$/.exec(readPromise(id, "redis", id) ?? "");
      assert.equal((exception ?? assert.fail())[1], isRestorable ? undefined : title);
    });
  }
});
