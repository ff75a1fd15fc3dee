import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HoldMemories } from "../../../src/observer/monitors/hold-memories";

describe("the folder of lock holds", () => {
  const end = Date.now() + 86_400_000;
  const hold = { key: "lock:a", token: "secret-token", since: 1_000, end };
  let folder: string;
  const open = () =>
    new HoldMemories(
      { sharesLockHolds: true, environment: { CLUSTER_OBSERVER_LOCKS_FOLDER: folder } },
      assert.ifError,
    ).create();

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "holds-"));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it("loses nothing if two processes write what they have read at the same time", () => {
    const [one, other] = [open(), open()];
    const second = { ...hold, key: "lock:b", since: 2_000 };
    for (const memory of [one, other]) memory.recall(hold);
    one.remember([hold]);
    other.remember([second, { ...hold, since: 9_000 }]);
    assert.equal(readdirSync(folder).length, 2);
    assert.deepEqual([open().recall(hold), open().recall(second)], [1_000, 2_000]);
  });

  it("tells the same name and value on two servers apart by their expiry", () => {
    const elsewhere = { ...hold, since: 2_000, end: end + 60_000 };
    for (const one of [hold, elsewhere]) open().remember([one]);
    assert.deepEqual([open().recall(hold), open().recall(elsewhere)], [1_000, 2_000]);
  });

  it("does not follow a lock that is renewed in small steps", () => {
    for (const step of [0, 1_500]) open().remember([{ ...hold, end: end + step }]);
    assert.equal(open().recall({ ...hold, end: end + 3_000 }), undefined);
  });

  it("drops damaged files and expired holds, keeps other files, and stores no name or value", () => {
    for (const content of ["[[", "null", '[1,["expired",1,2]]'])
      writeFileSync(join(folder, `holds-${randomUUID()}.json`), content);
    writeFileSync(join(folder, "package.json"), "{}");
    open().remember([hold]);
    const [own = "", ...others] = readdirSync(folder).sort();
    assert.deepEqual(others, ["package.json"]);
    assert.doesNotMatch(readFileSync(join(folder, own), "utf8"), /expired|lock:|secret/);
    assert.equal(open().recall(hold), 1_000);
  });
});
