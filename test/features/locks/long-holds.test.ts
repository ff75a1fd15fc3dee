import assert from "node:assert/strict";
import { children, said, string } from "./entries";
import { A, B, CLIENT, lk, START, Story } from "./story";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const shedlock = (since: number) => `ADDED:${new Date(since).toISOString()}@worker-1`;

describe("how long a lock has been held", () => {
  it("counts from its first sample, and begins anew with the next holder", async () => {
    const story = new Story();
    assert.equal((await story.step(0, lk(A, HOUR))).heldForMs, 0);
    assert.equal((await story.step(MINUTE, lk(A, 59 * MINUTE))).heldForMs, MINUTE);
    assert.equal((await story.step(MINUTE, lk(B, HOUR))).heldForMs, 0);
    assert.equal((await story.step(MINUTE, {})).heldForMs, undefined);
  });

  for (const [title, value, held] of [
    ["ShedLock's time", shedlock(START - 7 * MINUTE), 7 * MINUTE],
    ["milliseconds", `${START - 90_500}`, 90_500],
    ["seconds with a fraction", `${(START - 90_500) / 1_000}`, 90_500],
    ["an ISO time", `"${new Date(START - 90_500).toISOString()}"`, 90_500],
    ["a field of JSON", JSON.stringify({ pid: 7, acquired_at: START - 2 * MINUTE }), 2 * MINUTE],
    ["no expiry in the future", `${START + 90_500}`, 0],
    ["no start of a period", new Date(START - HOUR).toISOString(), 0],
    ["no ID of ten digits", "1234567890", 0],
    ["no time without a zone", new Date(START - 90_500).toISOString().slice(0, -1), 0],
  ] as const) {
    it(`takes ${title} from the value`, async () => {
      const { heldForMs = Number.NaN } = await new Story().step(0, lk(value, HOUR));
      // The sample of a story takes two milliseconds.
      assert.equal(heldForMs, held && held + 1);
    });
  }

  it("begins anew when a value that every holder writes gets a new expiry", async () => {
    const story = new Story();
    for (let minute = 0; minute < 12; minute++) {
      const { state, heldForMs } = await story.step(MINUTE, lk("1", 2 * MINUTE));
      assert.deepEqual([state, heldForMs], [minute ? "renewing" : "held", 0]);
    }
  });

  it("is that of the oldest reader, not of a lock that always has one", async () => {
    const story = new Story("/doc");
    const readers = (...numbers: number[]) => ({
      "/doc": children(numbers.map((number) => [`${A}__rlock__000000000${number}`, "", "0x1"])),
    });
    await story.step(0, readers(1, 2));
    assert.equal((await story.step(4 * MINUTE, readers(2, 3))).heldForMs, 4 * MINUTE);
    const later = await story.step(4 * MINUTE, readers(3, 4));
    assert.deepEqual([later.heldForMs, later.warning], [4 * MINUTE, undefined]);
  });
});

describe("the warning for a long hold", () => {
  it("comes after five minutes without a renewal, and leaves the state as it is", async () => {
    const story = new Story();
    await story.step(0, lk(A, HOUR));
    assert.equal((await story.step(5 * MINUTE - 1, lk(A, 55 * MINUTE + 1))).warning, undefined);
    const { state, warning } = await story.step(1, lk(A, 55 * MINUTE));
    assert.equal(state, "held");
    assert.match(said(warning ?? assert.fail()), /^Held for at least 5 min with no renewal seen; .* 55 min /);
  });

  it("ends with a renewal by the holder, but not with an extension by the user", async () => {
    const story = new Story();
    await story.step(0, lk(A, HOUR));
    story.extend("lk");
    const extended = await story.step(6 * MINUTE, lk(A, 2 * HOUR));
    assert.deepEqual([extended.state, extended.warning !== undefined], ["held", true]);
    assert.equal((await story.step(MINUTE, lk(A, 2 * HOUR))).warning, undefined);
  });

  it("waits if an old lock has a time to live so short that it is probably being renewed", async () => {
    const old = shedlock(START - 20 * MINUTE);
    assert.equal((await new Story().step(0, lk(old, 30_000))).warning, undefined);
    assert.ok((await new Story().step(0, lk(old, 40 * MINUTE))).warning);
  });

  for (const name of ["app:leader", "jobs/election", "schedulerLeader", "cron:master:lock", "redbeat::lock"]) {
    it(`is not given for the election ${name}, which is never stuck either`, async () => {
      const story = new Story(name);
      await story.step(0, { [name]: string(A, HOUR) });
      assert.equal((await story.step(20 * MINUTE, { [name]: string(A, 40 * MINUTE) })).warning, undefined);
      assert.equal((await story.step(MINUTE, { [name]: string(A, HOUR) })).state, "renewing");
    });
  }

  for (const [name, value, ttl] of [
    ["rq:scheduler-lock:invoices", A, 61_000],
    ["shop:scheduler-lock:invoices", A, 61_000],
    ["rq:clean_registries:locks", "1", 899_000],
    ["shop_unacked_mutex", A, 5 * MINUTE],
    ["shop::lock", A, 25 * MINUTE],
    ["shop:mail:7:lock", CLIENT, 30_000],
    [`asynq:{default}:unique:card:lock:${B}`, A, HOUR],
    ["arq:in-progress:lock-7", "1", HOUR],
  ] as const)
    it(`is not given for a library's own ${name}, which is never stuck either`, async () => {
      const story = new Story(name);
      assert.ok((await story.step(0, { [name]: string(value, ttl) })).mayBeHeldLong);
      for (let step = 0; step < 40; step++) {
        const { state, warning } = await story.step(20_000, { [name]: string(value, ttl) });
        assert.deepEqual([state, warning], ["renewing", undefined]);
      }
    });

  for (const name of [
    "app:scheduler-lock:daily",
    "stock::lock",
    "lock:leaderboard",
    "lock:selection",
    "lock:primary-address:5",
  ]) {
    it(`is given for ${name}`, async () => {
      const story = new Story(name);
      await story.step(0, { [name]: string(A, HOUR) });
      assert.ok((await story.step(20 * MINUTE, { [name]: string(A, 40 * MINUTE) })).warning);
    });
  }
});
