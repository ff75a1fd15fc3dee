import assert from "node:assert/strict";
import { findWithoutLiveFiles } from "../../../../../src/features/changes/checks/failed-work/live-writers";
import type { FileChange } from "../../../../../src/features/changes/file-change";
import { findUnfinishedOutput } from "../../../../../src/features/changes/rules/failed-work/unfinished-output";
import { added, finish, item, times, toSentences } from "../../rules/sample-changes";

const UUID = "0b0e6f4e-5a0c-4b5e-9d55-3f1c2a7d8e90";
const NEVER_MOVES = Number.POSITIVE_INFINITY;

/** @param files for each new file, the milliseconds after which its writer renames it */
async function watch(files: Readonly<Record<string, number>>): Promise<readonly string[]> {
  let now = 0;
  const changes = Object.keys(files).map((path) => {
    const change = added(item({ path, delimiter: "/" }, { type: "file", size: 9 }));
    return { ...change, address: { ...change.address, path: path.split("/").slice(1) } };
  });
  const find = async (some: readonly FileChange[]) => finish(findUnfinishedOutput(some, [], 0));
  const findings = await findWithoutLiveFiles(changes, find, {
    hasMoved: async ({ name }) => now >= (files[name.path] ?? NEVER_MOVES),
    now: () => now,
    async sleep(ms) {
      now += ms;
    },
  });
  return toSentences(findings);
}

describe("unfinished output beside a running job", () => {
  it("is not a file that is renamed within 3 s, or a draft of Spark within 15 s", async () => {
    const files = {
      [`/clicks/commits/.4.${UUID}.tmp`]: 0,
      [`/clicks/state/0/1/.5.delta.${UUID}.TID17.tmp`]: 15_000,
      "/in/a.csv._COPYING_": 3_000,
    };
    assert.deepEqual(await watch(files), []);
  });

  it("is not a draft for each of many partitions", async () => {
    const drafts = times(200, (n) => [`/clicks/state/0/${n}/.5.delta.${UUID}.TID${n}.tmp`, 1_000] as const);
    assert.deepEqual(await watch(Object.fromEntries(drafts)), []);
  });

  it("is what a killed writer has left, also beside a live one", async () => {
    const files = {
      [`/clicks/commits/.4.${UUID}.tmp`]: NEVER_MOVES,
      "/in/a.csv._COPYING_": 0,
      "/in/b.csv._COPYING_": NEVER_MOVES,
    };
    assert.deepEqual(await watch(files), [
      `The output in /clicks/commits is unfinished: .4.${UUID}.tmp was neither renamed nor removed.`,
      "The output in /in is unfinished: b.csv._COPYING_ was neither renamed nor removed.",
    ]);
  });
});
