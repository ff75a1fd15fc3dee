import assert from "node:assert/strict";
import * as fc from "fast-check";
import { child, root } from "../../../../src/core/address";
import { chunks } from "../../../../src/core/collections/chunks";
import {
  derivePattern,
  joinPattern,
  matchesPattern,
  overlapsPlace,
} from "../../../../src/features/changes/baseline/patterns";
import type { ShapeGap } from "../../../../src/features/changes/baseline/shape";
import { toBaseline } from "../../../../src/features/changes/baseline/update";
import type { Change } from "../../../../src/features/changes/change";
import { sample } from "../../../support/sample";
import { times } from "../rules/sample-changes";
import { buildRun, listDifferences, type Write } from "./sample-runs";

const compare = (earlier: readonly Write[], later: readonly Write[]) =>
  listDifferences(toBaseline(buildRun(earlier)), buildRun(later));

const carts = (length: number, more: Partial<Write> = {}) =>
  times(length, (at) => ({ key: `cart:${at}`, value: 1, ...more }));

describe("the comparison of two runs", () => {
  it("says what was written and deleted, and which fields differ", () => {
    const cache = times(3, (at) => ({ key: `cache:${at}` }));
    assert.deepEqual(
      compare(
        [...cache, ...carts(30, { value: { total: 5, tax: 1, city: "Oslo", items: [1] } })],
        carts(24, { value: { total: "5", town: "Oslo", items: [] } }),
      ),
      [
        "cache:* 3 deleted before, none now",
        "cart:* 30 written before, 24 now · total is now text instead of a positive number · city, items[], tax are missing · items, town are new",
      ],
    );
  });

  it("counts the values that have a field, unless their total differs", () => {
    const users = (length: number, coupons: number) =>
      times(length, (at) => ({ key: `user:${at}`, value: { id: 1, coupon: at < coupons ? "x" : undefined } }));
    assert.deepEqual(compare(users(4, 1), users(4, 3)), ["user:* coupon is now in 3 of them instead of 1"]);
    assert.deepEqual(compare(users(4, 1), users(8, 2)), ["user:* 4 written before, 8 now"]);
  });

  it("takes a zero among other numbers for chance, but not only zeros", () => {
    const counters = (...values: number[]) => values.map((value, at) => ({ key: `n:${at}`, value }));
    assert.deepEqual(compare(counters(1, 2), counters(0, 2)), []);
    assert.deepEqual(compare(counters(0, 2), counters(0, 0)), ["n:* (value) is now zero instead of a positive number"]);
  });

  it("allows jitter and the countdown of a kept time to live, but not another unit or a lost renewal", () => {
    const differs = (one: Partial<Write>, other: Partial<Write>) => compare(carts(1, one), carts(1, other)).length > 0;
    const [hour, kept] = [{ ttl: 3_599 }, (ttl: number) => ({ ttl, keepsTtl: true })];
    assert.deepEqual(
      [differs(hour, { ttl: 4_300 }), differs(kept(50), kept(2)), differs(kept(3_598), hour)],
      [false, false, false],
    );
    assert.deepEqual(
      [
        differs(hour, { ttl: 3 }),
        differs(hour, {}),
        differs({}, hour),
        differs(hour, kept(90)),
        differs(kept(3_598), { ttl: 59 }),
      ],
      [true, true, true, true, true],
    );
  });

  it("finds the IDs that look like words", () => {
    const named = (...names: string[]) => names.map((name) => ({ key: `user:${name}`, value: 1 }));
    assert.deepEqual(compare(named("ann", "bob", "cy", "dee", "eve"), named("fay", "gus", "hal", "ida", "jo")), []);
    assert.deepEqual(compare(named("8f3a9c2d", "x7k2p"), named("qwerty", "Zk-a9")), []);
    assert.deepEqual(compare(named("Zk-a9", "8f3a9c2d"), named("x7k2p", "77")), []);
  });

  it("finds the short tokens that follow a prefix without a delimiter", () => {
    const bytes = fc.uint8Array({ minLength: 8, maxLength: 8 });
    const tokens = sample(fc.noBias(bytes), 120).map((one) => Buffer.from(one).toString("base64url"));
    const runs = chunks(tokens, 20).map((some) => some.map((token) => ({ key: `app_filter_cache${token}`, value: 1 })));
    // A few tokens begin like one more word.
    for (const run of runs)
      assert.ok((toBaseline(buildRun(run)).shapes.get("redis/0/app_filter_*")?.counts.get("written")?.min ?? 0) >= 17);
    for (const run of runs)
      assert.deepEqual(
        compare(
          run.map(({ value }, at) => ({ key: `app_filter_${at}`, value })),
          run,
        ),
        [],
      );
  });

  it("does not take a placeholder, another type or another level for an ID", () => {
    for (const odd of [{ key: "cart:None" }, { key: "cart:all", type: "set" }, { key: "cart:cart:7" }])
      assert.equal(compare(carts(1), carts(1, odd))[0], "cart:* 1 written before, none now");
  });

  describe("with a gap", () => {
    const gap = (affects: ShapeGap["affects"], place = "redis/0/"): ShapeGap[] => [{ place, affects }];
    const three = toBaseline(buildRun([...carts(3), { key: "lock" }]));
    const PARTLY = "This run is only partly known in redis/0.";

    it("has only the differences that are certain, and is never a match", () => {
      assert.deepEqual(listDifferences(three, buildRun(carts(2), gap("all"))), [PARTLY]);
      assert.deepEqual(listDifferences(three, buildRun(carts(4), gap("all"))), [
        "cart:* 3 written before, 4 or more now",
        PARTLY,
      ]);
      assert.deepEqual(listDifferences(three, buildRun([], gap("written"))), [
        "lock 1 deleted before, none now",
        PARTLY,
      ]);
    });

    it("is certain of other places, and needs nothing of an ignored one", () => {
      const run = buildRun([], gap("all", "redis/0/cart:"));
      assert.equal(listDifferences(three, run)[0], "lock 1 deleted before, none now");
      assert.deepEqual(listDifferences({ ...three, ignore: ["*/cart:*", "*lock"] }, run), []);
    });

    it("in the values of both runs is no match", () => {
      const run = buildRun(carts(1));
      const shapes = new Map([...run.shapes].map(([name, shape]) => [name, { ...shape, hasUnreadValues: true }]));
      assert.deepEqual(listDifferences(toBaseline({ ...run, shapes }), { ...run, shapes }), [
        "Not all values or counts of redis/0/cart:* could be read.",
      ]);
    });

    it("in the earlier run takes nothing for new", () => {
      const earlier = toBaseline(buildRun(carts(2), gap("all")));
      const unknown = "The previous run is only partly known in redis/0.";
      assert.deepEqual(listDifferences(earlier, buildRun([...carts(3, { value: "x" }), { key: "lock" }])), [unknown]);
      assert.deepEqual(listDifferences(earlier, buildRun(carts(1))), [
        "cart:* 2 or more written before, 1 now",
        unknown,
      ]);
    });
  });
});

describe("fields of a baseline", () => {
  const order = (value: unknown): Write[] => [{ key: "order:1", value }];

  it("have no e-mail address or password, so another one is no difference", () => {
    const team = (member: string) =>
      order({
        name: "x",
        size: 1,
        [`to:${member}`]: "x",
        roles: { a: 1, b: 1, [member]: { since: 1 } },
        "pwd:horse": 1,
      });
    const fields = buildRun(team("erin.ray@example.com")).shapes.get("redis/0/order:*")?.fields;
    assert.deepEqual(
      [...(fields?.keys() ?? [])],
      ["name", "size", "to:*", "roles.a", "roles.b", "roles.*.since", "pwd:*"],
    );
    assert.deepEqual(compare(team("erin.ray@example.com"), team("bob88@163.com")), []);
  });

  it("show a decimal that became a double, but allow a decimal for any number", () => {
    const [decimal, double] = [order({ fee: { $numberDecimal: "49.90" } }), order({ fee: 49.9 })];
    assert.deepEqual(compare(decimal, double), ["order:* fee is now a positive number instead of a positive decimal"]);
    assert.deepEqual([compare(decimal, decimal), compare(double, decimal)], [[], []]);
  });
});

describe("patterns of a baseline", () => {
  it("keep databases and words, and drop IDs", () => {
    const derive = (name: Change["name"], ...path: (string | Uint8Array)[]) =>
      Object.values(derivePattern({ label: "x" }, { address: child(root("p", "c"), ...path), name })).join(" ");
    const key = { path: "", delimiter: ":", scope: "db2" };
    assert.deepEqual(
      [
        derive(key, "2", "page:/users/17:ann@example.com"),
        derive(key, "2", "apikey:sk_live_abcdefghijklmnop"),
        derive(key, "2", Buffer.from("\xac\xed\0\x05t\0\x08user:123", "latin1")),
        derive({ path: "", delimiter: "/" }, "out", "dt=2026-03-04", "part-00003.csv"),
        derive({ path: "", member: "1@5" }, "topics", "orders.v2", "1", "5"),
      ],
      ["x/2/ page:/users/*:*", "x/2/ apikey:*", "x/2/ *user:*", "x/ out/dt=*/part-*.csv", "x/topics/ orders.v2"],
    );
  });

  it("have no e-mail address or password, in whichever part of a name it stands", () => {
    const derive = (name: Change["name"], ...path: string[]) =>
      joinPattern(derivePattern({ label: "x" }, { address: child(root("p", "c"), ...path), name }));
    const [key, file, queue] = [
      { path: "", delimiter: ":", scope: "" },
      { path: "", delimiter: "/" },
      { path: "", scope: "" },
    ];
    assert.deepEqual(
      [
        derive(key, "0", "cache:postgres://app:correcthorse@dbhost/shop"),
        derive(key, "0", "cache:redis://:correct:horse@db.internal:used"),
        derive(key, "0", "app:correcthorse@tcp(dbhost)"),
        derive(key, "0", "login:erin.ray%40example.com"),
        derive({ ...key, delimiter: "." }, "0", "login:erin.ray@example.com"),
        derive(file, "passwords", "correcthorse", "owner"),
        derive(queue, "erin@example.com", "queues", "password:correcthorse"),
        derive(key, "0", "worker:celery@laptop"),
      ],
      [
        "x/0/cache:postgres://app:*",
        "x/0/cache:redis://:*:used",
        "x/0/app:*",
        "x/0/login:*",
        "x/0/*",
        "x/passwords/*/owner",
        "x/*/queues/password:*",
        "x/0/worker:celery@laptop",
      ],
    );
  });

  it("match as the same regular expression does", async () => {
    const words = (...parts: string[]) =>
      fc.array(fc.constantFrom(...parts), { maxLength: 7 }).map((all) => all.join(""));
    await fc.assert(
      fc.property(words("a", "b", ":", "/", "*"), words("a", "b", ":", "/"), (pattern, name) => {
        const source = pattern.replace(/\*+/g, ({ length }) => (length > 1 ? ".*" : "[^:/]*"));
        const matches = new RegExp(`^${source}$`).test(name);
        assert.equal(matchesPattern(pattern, name), matches);
        if (matches) assert.ok(overlapsPlace(pattern, name.slice(0, 3)) && overlapsPlace(pattern, `${name}/`));
      }),
      { numRuns: 2_000 },
    );
    assert.equal(overlapsPlace("kafka/topics/orders2", "kafka/topics/orders/"), false);
  });
});
