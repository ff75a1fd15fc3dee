import assert from "node:assert/strict";
import { verbatim } from "../../../../../src/core/text";
import type { LockStatus } from "../../../../../src/features/locks/snapshot";
import type { Seen } from "../../../../../src/vscode/panels/pages/locks/lock-notices";
import { buildLockNotice } from "../../../../../src/vscode/panels/pages/locks/lock-notices";
import { held, lock, split } from "./snapshot";

/** What is told while a watched lock goes through these. */
function told(...statuses: readonly LockStatus[]): string[] {
  let seen: Seen | undefined;
  return statuses.map((status) => {
    const noticed = buildLockNotice(seen, status);
    seen = noticed?.told ?? seen;
    return noticed?.notice?.kind ?? "";
  });
}

describe("a watched lock", () => {
  it("is told of when it is released, and not when it is acquired or renewed", () => {
    const by = (id: string) => held("a", id, 5_000);
    assert.deepEqual(told(by("x"), by("x"), lock("a", "free"), lock("a", "free"), by("y")), [
      "",
      "",
      "released",
      "",
      "",
    ]);
  });

  it("is told of when it is taken for the first time, where nobody had it when the watch began", () => {
    const by = (id: string) => held("a", id, 5_000);
    const free = lock("a", "free");
    assert.deepEqual(told(free, free, by("x"), free, by("y")), ["", "", "acquired", "released", ""]);
  });

  it("is told of when somebody else took it between two looks", () => {
    assert.deepEqual(told(held("a", "x", 1), held("a", "y", 1), held("a", "y", 1)), ["", "handedOver", ""]);
  });

  it("is told of when it leaks, once, also where it did so from the start", () => {
    assert.deepEqual(told(held("a", "x", 1), held("a", "x", null), held("a", "x", null)), ["", "leaked", ""]);
    assert.deepEqual(told(held("a", "x", null), lock("a", "free")), ["leaked", "released"]);
  });

  it("is reported once when it is held long, also from the start", () => {
    const by = (id: string) => held("a", id, 5_000);
    const long = held("a", "x", 5_000, { warning: verbatim("Held long.") });
    assert.deepEqual(told(by("x"), long, long, by("x"), long, by("y")), ["", "warned", "", "", "warned", "handedOver"]);
    assert.deepEqual(told(long, lock("a", "free")), ["warned", "released"]);
  });

  it("says nothing of what is not known", () => {
    assert.deepEqual(told(held("a", "x", 1), lock("a", "unknown"), split("a"), held("a", "x", 1)), ["", "", "", ""]);
    assert.deepEqual(told(lock("a", "free")), [""]);
  });
});
