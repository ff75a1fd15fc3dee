import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { Entry } from "../../../src/core/contract/locks";
import { binary } from "../../../src/features/locks/convention";
import { CONVENTIONS, entriesFor, identifyLock } from "../../../src/features/locks/conventions";
import { ownConvention } from "../../../src/features/locks/conventions/own";
import { timeOfUuid1 } from "../../../src/features/locks/conventions/string-locks";
import { bytes, children, hash, inBinary, list, look, said, string } from "./entries";
import { EXAMPLES } from "./examples";
import { CLIENT, OTHER } from "./queue-examples";

describe("the conventions", () => {
  for (const example of EXAMPLES) {
    it(`recognise ${example.title}`, () => {
      const seen = look(example.name, example.kept, example.subscribers);
      assert.ok(seen);
      assert.equal(seen.by.id, example.id);
      assert.equal(seen.recognised.confidence, example.sure);
      assert.ok(seen.how.endsWith("."));
      assert.equal(seen.lock, inBinary(example.lock ?? example.name));
      assert.ok(seen.reading.state === "held");
      assert.deepEqual(
        seen.reading.holders.map(({ id }) => id),
        example.holders,
      );
      example.check?.(seen.reading);
    });
  }

  it("are each held up to an example here", () => {
    const shown = new Set(EXAMPLES.map(({ id }) => id));
    assert.deepEqual(
      CONVENTIONS.map(({ id }) => id).filter((id) => !shown.has(id)),
      [],
    );
  });

  for (const [title, name, entry] of [
    ["a counter", "visits", string("41", null)],
    ["a cached page", "page:1", string("<html></html>")],
    ["a session of 32 digits in capitals", "s:1", string("A6BC18C6A3C62CA8DD9AE91C1C74E3B5")],
    ["a hash of a user", "user:1", hash({ name: "Ada", age: "36" })],
    ["a hash with two Redisson-like fields but no mode", "x", hash({ [`${CLIENT}:1`]: "1", [`${OTHER}:1`]: "1" })],
    ["a hash with a count that is no number", "x", hash({ [`${CLIENT}:1`]: "many" })],
    ["the flag of a locked account", "user:7:locked", string("1", null)],
    ["a lock that is switched off", "door:lock", string("false", null)],
    ["why an account is locked", "account:3:lock_reason", string("fraud", null)],
    ["a counter of locks", "stats:lock:acquired", string("41", null)],
    ["a word that contains lock", "block:7", string("1")],
    ["a word that ends in lock", "db:deadlock", string("1")],
    ["a board of scores", "leaderboard", string("Ada", null)],
    ["a list", "lock:x", list("1")],
    ["members of a cluster", "/members", children([["m_0000000001", "10.0.0.5:80", "0x1a"]])],
    ["numbered files", "/locks", children([["log-0000000001", ""]])],
    ["the queue of kazoo's semaphore", "/p-__lock__", children([[`${"a".repeat(32)}__lock__0000000001`, "", "0x1a"]])],
    ["a lock's name with a whole document", "lock:x", string("{".repeat(500))],
  ] as const) {
    it(`leave ${title} alone`, () => assert.equal(look(name, { [name]: entry }), undefined));
  }

  it("read nothing as free, and another type as no lock", () => {
    for (const by of CONVENTIONS) {
      const name = "x{y}z";
      const free = by.read(
        name,
        by.reads(name).entries.map((): Entry => ({ type: "none" })),
        { subscribers: [], now: 0 },
      );
      assert.equal(free.state, "free", by.id);
      const other: Entry = { type: "other", is: "stream", ttl: null };
      const taken = by.read(
        name,
        by.reads(name).entries.map(() => other),
        { subscribers: [], now: 0 },
      );
      assert.equal(taken.state, "notLockShaped", by.id);
    }
  });

  it("never say that nobody waits", () => {
    for (const example of EXAMPLES) {
      const waiters = look(example.name, example.kept, [0])?.reading;
      if (waiters?.state === "held" && waiters.waiters !== "unknown")
        assert.ok(waiters.waiters.count > 0, example.title);
    }
  });

  it("compare what was read whole, or offer nothing", () => {
    const part: Entry = { type: "string", value: bytes("a6bc18c6a3c62ca8"), length: 32, ttl: 1000 };
    for (const by of CONVENTIONS) {
      const reading = by.read("k", [part], { subscribers: [], now: 0 });
      if (reading.state === "held") assert.equal(reading.act, undefined, by.id);
    }
  });
});

describe("a convention of the user's own", () => {
  const read = (own: Parameters<typeof ownConvention>[0], entry: Entry, beside?: Entry) => {
    const by = ownConvention(own);
    const entries = new Map([["job:1", entry], ...(beside ? ([["token:job:1", beside]] as const) : [])]);
    const reading = by.read("job:1", entriesFor(by, "job:1", entries), { subscribers: [], now: 0 });
    return reading.state === "held"
      ? { holder: reading.holders[0]?.id, fencing: reading.fencing, ttl: reading.ttl }
      : reading.state;
  };
  const own = { pattern: "job:*" };

  for (const [title, convention, entry, expected] of [
    ["a string as a whole", { type: "string" }, string("me"), { holder: "me", fencing: undefined, ttl: 30_000 }],
    [
      "a template",
      { type: "string", holder: "v1/{holder}:{fencing}" },
      string("v1/host-1:42"),
      { holder: "host-1", fencing: "42", ttl: 30_000 },
    ],
    ["a template that does not fit", { type: "string", holder: "{holder}:{fencing}" }, string("host"), "notLockShaped"],
    [
      "JSON with a path",
      { type: "json", holder: "owner.id", fencing: "token" },
      string('{"owner":{"id":"me"},"token":9007199254740993}'),
      { holder: "me", fencing: "9007199254740993", ttl: 30_000 },
    ],
    ["JSON that is none", { type: "json", holder: "owner" }, string("{"), "notLockShaped"],
    [
      "a hash",
      { type: "hash", holder: "owner", fencing: "epoch" },
      hash({ owner: "Zoë", epoch: "7" }),
      { holder: "Zoë", fencing: "7", ttl: 30_000 },
    ],
    ["a hash without the field", { type: "hash", holder: "owner" }, hash({ who: "me" }), "notLockShaped"],
    ["another type", { type: "hash", holder: "owner" }, string("me"), "notLockShaped"],
  ] as const) {
    it(`reads ${title}`, () => assert.deepEqual(read({ ...own, ...convention }, entry), expected));
  }

  it("reads a fencing token from an entry of its own", () => {
    const convention = { ...own, type: "string", fencing: "key:token:{name}" } as const;
    assert.deepEqual(read(convention, string("me"), string("12", null)), { holder: "me", fencing: "12", ttl: 30_000 });
  });
});

describe("whatever the bytes", () => {
  const anyBytes = fc.uint8Array({ maxLength: 60 });
  const ttl = fc.option(fc.integer({ min: 0, max: 1e9 }));
  const entry: fc.Arbitrary<Entry> = fc.oneof(
    fc.constant<Entry>({ type: "none" }),
    fc.record({ type: fc.constant("string" as const), value: anyBytes, length: fc.nat(100), ttl }),
    fc.record({
      type: fc.constant("hash" as const),
      fields: fc.array(fc.tuple(anyBytes, anyBytes), { maxLength: 4 }),
      length: fc.nat(5),
      ttl,
    }),
    fc.record({
      type: fc.constant("list" as const),
      items: fc.array(anyBytes, { maxLength: 4 }),
      length: fc.nat(5),
      ttl,
    }),
    fc.record({
      type: fc.constant("set" as const),
      members: fc.array(anyBytes, { maxLength: 4 }),
      length: fc.nat(5),
      ttl,
    }),
    fc.record({
      type: fc.constant("sortedSet" as const),
      members: fc.array(fc.tuple(anyBytes, fc.double()), { maxLength: 4 }),
      length: fc.nat(5),
      ttl,
    }),
    fc.record({ type: fc.constant("other" as const), is: fc.string(), ttl }),
  );
  const own = fc.record({
    pattern: fc.string(),
    type: fc.constantFrom("string" as const, "json" as const, "hash" as const),
    holder: fc.option(fc.constantFrom("{holder}:{fencing}", "a.b", "owner", "{*}x{holder}"), { nil: undefined }),
    fencing: fc.option(fc.constantFrom("key:t:{name}", "token"), { nil: undefined }),
  });

  it("nothing throws, and a holder is one line that is safe to show", async () => {
    await fc.assert(
      fc.property(anyBytes, fc.array(entry, { maxLength: 4 }), fc.option(own), (name, entries, mine) => {
        const text = binary(name);
        identifyLock(text);
        for (const by of mine ? [ownConvention(mine)] : CONVENTIONS) {
          by.reads(text);
          const recognised = by.recognise(text, entries);
          if (recognised) said(recognised.how);
          const reading = by.read(text, entries, { subscribers: [null], now: 0 });
          if (reading.state !== "held") continue;
          reading.facts.map(said);
          for (const { id } of reading.holders) assert.doesNotMatch(id, /[\p{Cc}\u202e]/u);
        }
      }),
    );
  });
});

describe("a UUID of version 1", () => {
  it("tells when it was made", () => {
    assert.equal(timeOfUuid1("c232ab00941411ecb3c89f6bdeced846"), Date.parse("2022-02-22T19:22:22Z"));
    assert.equal(timeOfUuid1("a6bc18c6a3c62ca8dd9ae91c1c74e3b5"), undefined);
    // Random digits may have the shape, but not the time.
    const random = "1383fe6a8d361b89ba5d0f5f1e2d3c4b";
    assert.equal(look("lk", { lk: string(random) })?.by.id, "node-redlock");
    assert.equal(look("lk", { lk: string("c232ab00941411ecb3c89f6bdeced846") })?.by.id, "redis-py");
  });
});
