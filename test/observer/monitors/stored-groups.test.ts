import assert from "node:assert/strict";
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { root } from "../../../src/core/address";
import type { GroupMemory } from "../../../src/features/lag/past/memory";
import { StoredGroups } from "../../../src/observer/monitors/stored-groups";
import { ManualClock } from "../../support/manual-clock";

const [HOUR, MB] = [3_600_000, 2 ** 20];

describe("the stored history of consumer groups", () => {
  let folder: string;
  let clock: ManualClock;
  let servers: string;

  /** A new window. */
  function open(report: (error: unknown) => void = assert.ifError) {
    const store = new StoredGroups({ folder, clock, report, pool: { identifyServers: () => [servers] } });
    return { ...store.open(root("shop", "kafka")), close: () => store.dispose() };
  }
  const loadIds = async () => (await open().load()).map(({ id }) => id);
  const listFiles = () => readdirSync(folder).map((name) => join(folder, name));
  const group = (id: string, at = clock.now(), place = "9007199254740993"): GroupMemory => ({
    id,
    takenAt: at,
    waits: [{ partition: "orders/2", place, since: at - HOUR, progressAt: at - HOUR, gap: 5_000, endThen: "12" }],
    timeline: {
      points: [
        [at - HOUR, null],
        [at, 7],
      ],
      members: [[at, 2, 1]],
      incidents: [{ kind: "reset", from: at, to: at, topic: "订单", partition: 2, offset: "0", before: "9" }],
    },
  });

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "history-"));
    clock = new ManualClock();
    servers = "one";
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it("is written at first, then every 30 seconds, and at the end, to one private file", async () => {
    const window = open();
    for (const id of ["first", "skipped", "second"]) window.save(() => [group(id)]);
    assert.deepEqual(await open().load(), [group("first")]);
    await clock.pass(30_000);
    window.save(() => [group("last")]);
    assert.deepEqual(await loadIds(), ["second", "first"]);
    window.close();
    assert.deepEqual([await loadIds(), clock.pending], [["last", "second", "first"], []]);
    const modes = listFiles().map((path) => statSync(path).mode & 0o777);
    assert.deepEqual(modes, [process.platform === "win32" ? 0o666 : 0o600]);
  });

  it("belongs to the servers, also if they change while a write is waiting", async () => {
    const window = open();
    for (let saves = 0; saves < 2; saves++) window.save(() => [group(servers)]);
    servers = "other";
    window.close();
    assert.deepEqual(await window.load(), []);
    servers = "one";
    assert.deepEqual(await loadIds(), ["one"]);
  });

  it("keeps the groups of two windows, and the later measurement of each", async () => {
    open().save(() => [group("both"), group("a")]);
    open().save(() => [group("both", clock.now() - 1), group("b")]);
    assert.deepEqual(await open().load(), [group("both"), group("b"), group("a")]);
  });

  it("keeps the first groups that fit into 1 MB, without a huge one", async () => {
    open().save(function* () {
      yield group("huge", clock.now(), "x".repeat(MB));
      for (let index = 0; ; index++) yield group(`${index}`, clock.now(), "订".repeat(100_000));
    });
    assert.deepEqual(await loadIds(), ["0", "1", "2"]);
  });

  it("gives up charts before it gives up the age of a stall", async () => {
    const { timeline, waits, takenAt } = group("");
    const points = Array.from({ length: 1_000 }, (_, lag) => [takenAt - HOUR + lag, lag] as const);
    open().save(() =>
      Array.from({ length: 500 }, (_, id) => ({ ...group(`${id}`), timeline: { ...timeline, points } })),
    );
    const groups = await open().load();
    assert.deepEqual(
      [groups[0]?.timeline.points, groups[499]?.timeline.points, groups[499]?.waits],
      [points, [], waits],
    );
  });

  it("leaves out what is older than a day or lies in the future", async () => {
    const ahead = group("ahead", clock.now() + 2 * HOUR);
    open().save(() => [
      group("old", clock.now() - 25 * HOUR),
      ahead,
      { ...group("wait"), waits: ahead.waits },
      group("a"),
    ]);
    assert.deepEqual(await loadIds(), ["a"]);
  });

  it("deletes the files that are older than a day, and the oldest beyond 16 MB", () => {
    for (const [hours, bytes] of [
      [1, 9 * MB],
      [2, 9 * MB],
      [25, 1],
    ] as const) {
      const [path, time] = [join(folder, `${hours}`), new Date(Date.now() - hours * HOUR)];
      writeFileSync(path, "");
      truncateSync(path, bytes);
      utimesSync(path, time, time);
    }
    open();
    assert.deepEqual(readdirSync(folder), ["1"]);
  });

  it("replaces a damaged or huge file", async () => {
    for (const content of ["", "[[", "null", "[null,{}]", JSON.stringify([group("a")]).padEnd(MB + 1)]) {
      open().save(() => [group("a")]);
      const [path = "", ...others] = listFiles();
      writeFileSync(path, content);
      assert.deepEqual([await loadIds(), others], [[], []]);
    }
  });

  it("leaves out only the group in which any value has a wrong type", async () => {
    open().save(() => [group("a")]);
    const [path = ""] = listFiles();
    const values = [...readFileSync(path, "utf8").matchAll(/(?<=[:,[])(?:"[^"]*"|\d+|null)(?=[,\]}])/g)];
    const wrong = fc.constantFrom("true", "{}", "[]", "1e999", "-0.5");
    await fc.assert(
      fc.property(fc.constantFrom(...values), wrong, async ({ 0: old, index, input }, value) => {
        const damaged = input.slice(0, index) + value + input.slice(index + old.length, -1);
        writeFileSync(path, `${damaged},${JSON.stringify(group("b"))}]`);
        assert.deepEqual(await loadIds(), ["b"]);
      }),
    );
  });

  it("reports once that it cannot be written", async () => {
    rmSync(folder, { recursive: true });
    writeFileSync(folder, "");
    const errors: unknown[] = [];
    const window = open((error) => errors.push(error));
    window.save(() => [group("a")]);
    assert.deepEqual([await window.load(), errors.length], [[], 1]);
    assert.match(String(errors[0]), /a reload will lose it .* is writable/);
  });
});
