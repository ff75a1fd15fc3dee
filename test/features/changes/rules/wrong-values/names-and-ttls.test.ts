import assert from "node:assert/strict";
import { findMissingNames } from "../../../../../src/features/changes/rules/wrong-values/missing-name";
import { findWrongTtls } from "../../../../../src/features/changes/rules/wrong-values/wrong-ttl";
import { loadKeys } from "../../../../core/frameworks/recording/recorded";
import { added, finish, item, key, times, toSentences } from "../sample-changes";
import { NOW, RUN, report } from "./sample-values";

describe("the rule missing-value, in names", () => {
  const find = (names: readonly string[], older: readonly string[] = []) =>
    finish(
      findMissingNames(
        names.map((name) => added(key(name))),
        older.map((name) => key(name)),
      ),
    ).map(({ subject }) => subject);
  const CARTS = times(3, (n) => `cart:C-${n}`);

  it("finds what each language prints", () => {
    for (const token of [
      "undefined",
      "NaN",
      "None",
      "null",
      "<nil>",
      "[object Promise]",
      "[object Object]",
      "${id}",
      "#{id}",
      "{user_id}",
      "%s",
    ])
      assert.deepEqual(find([`cart:${token}`, `cart:${token}:items`]), [`cart:${token}`]);
    assert.deepEqual(find(["cart:b'1'", "cart:b'2'", "cart_undefined_items"]), ["cart:b'*'", "cart_undefined"]);
  });

  it("needs siblings for an empty level, and for what may be a hash tag", () => {
    assert.deepEqual(find(["cart:", "cart:{user}"], CARTS), ["cart:", "cart:{user}"]);
    assert.deepEqual(find(["cart:", "cart:{user}"]), []);
  });

  it("has one finding for a directory and its files", () => {
    const files = ["/out/dt=None", "/out/dt=None/part-0"].map((path) =>
      added(item({ path, delimiter: "/" }, { type: "file" })),
    );
    assert.equal(finish(findMissingNames(files, [])).length, 1);
  });

  it("accepts ordinary names, and those of libraries", () => {
    const libraries = ["rq_finish", "saq_finish", "flask_limiter", "rest_framework"].flatMap((program) =>
      loadKeys(program).map(([name]) => name),
    );
    const names = [
      "cart:{7}",
      "cart::7",
      ":1:page",
      "post:null-safety",
      "post:undefined-behavior",
      "list:tag=None",
      "hits:/users/{id}",
      "user:Ann@decade.example",
      "token:x7NaN4k",
      "search:shoes:None:2",
    ];
    assert.deepEqual(find([...libraries, ...names], CARTS), []);
    assert.deepEqual(find(["tag:None:2"], ["tag:None:1"]), []);
  });
});

describe("the rule wrong-unit, for times to live", () => {
  const DAY = 86_400;
  const toKeys = (seconds: readonly number[]) =>
    seconds.flatMap((one) => times(3, (n) => key(`page:${n}`, { expiresAt: NOW + one * 1_000 })));
  const find = (written: readonly number[], older: readonly number[] = [], run = RUN) =>
    toSentences(
      report(
        findWrongTtls(
          toKeys(written).map(added),
          toKeys(older).map(({ state }) => state),
          run,
        ),
      ),
    ).join();

  it("finds both directions among siblings", () => {
    assert.match(
      find([300_000, 300]),
      /^The time to live of 3 keys .* 3 d 11 h, but at most 5 min .*milliseconds were taken for seconds/,
    );
    assert.match(find([317_000], [280]), /milliseconds were taken for seconds/);
    assert.match(find([86.4], [DAY - 900]), /seconds were taken for milliseconds/);
    assert.match(find([86.4], [DAY], { ...RUN, from: NOW - 8_000 }), /seconds were taken for milliseconds/);
    assert.match(find([3.6, 3_600]), /seconds were taken for milliseconds/);
  });

  it("finds what is implausible by itself", () => {
    assert.match(find([3_600_000]), /1,000 times 1 h/);
    assert.match(find([NOW / 1_000 + 600]), /56 years, as if a point in time/);
    assert.match(find([NOW]), /milliseconds were taken for seconds/);
    assert.match(find([604.8]), /a thousandth of 7 d/);
  });

  it("accepts any two lifetimes that people choose, also if the older one has nearly ended", () => {
    const chosen = [
      5,
      10,
      30,
      60,
      90,
      300,
      600,
      900,
      1_800,
      3_600,
      7_200,
      ...[0.5, 1, 7, 14, 30, 90, 365, 3_650, 36_500].map((days) => days * DAY),
    ];
    for (const one of chosen)
      for (const other of chosen)
        assert.equal(find([one, other]) + find([one], [other]) + find([one], [one / 1_000]), "", `${one} ${other}`);
  });
});
