import assert from "node:assert/strict";
import { english } from "../../../../../src/core/text";
import { attachWaiters } from "../../../../../src/features/locks/recorded-waiters";
import { lockTable } from "../../../../../src/vscode/panels/pages/locks/lock-rows";
import { cellText } from "../../../../../src/webview/panel/lines";
import { poll, release, set } from "../../../../features/locks/recording/lines";
import { play } from "../../../../features/locks/recording/play";
import { held, snapshot } from "./snapshot";

const HOLD = `0 a ${set("$a", "lock", 60_000)}`;
const WAITS = poll(1_000, `b ${set("$b")}`, `c ${set("$c")}`);

async function readWaiters(lines: readonly string[]): Promise<string> {
  const now = snapshot(held("lock", "a", 60_000, { waiters: "unknown" }));
  attachWaiters(now, play(lines).snapshot());
  assert.equal(now.locks[0]?.waiters, "unknown", "programs get what the server tells");
  return cellText((await lockTable(now, english(), [])).rows[0]?.cells.waiters);
}

describe("the waiters in the tab Now, during a recording", () => {
  it("counts the workers that keep trying", async () => {
    assert.equal(await readWaiters([HOLD, ...WAITS]), "≥ 2");
  });

  it("counts a worker once that takes a new token for each attempt", async () => {
    assert.equal(await readWaiters([HOLD, ...poll(1_000, `b ${set("$b#")}`)]), "≥ 1");
  });

  it("leaves out a worker that has got the lock", async () => {
    assert.equal(await readWaiters([HOLD, ...WAITS, `1010 a ${release("$a")}`, `1020 b ${set("$b")}`]), "≥ 1");
  });

  it("says unknown once all have given up", async () => {
    assert.equal(await readWaiters([HOLD, ...WAITS, "9000"]), "unknown");
  });
});
