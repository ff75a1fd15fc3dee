import assert from "node:assert/strict";
import * as fc from "fast-check";
import { encodeUtf8 } from "../../../src/core/bytes";
import { matcher } from "../../../src/core/names/matcher";
import { OTHER_PATTERNS, PatternTree } from "../../../src/features/usage/pattern-tree";
import { toSum } from "../../../src/features/usage/usage-sum";
import { sample } from "../../support/sample";

const UUID = "6f1c0d5e-8a52-4c0b-9d37-2b7e41a9c3f0";
const MD5 = "d41d8cd98f00b204e9800998ecf8427e";

function countPatterns(names: readonly string[], delimiter = ":"): Record<string, number> {
  const tree = new PatternTree(delimiter);
  for (const name of names.map(encodeUtf8)) tree.add(name, toSum({ name }));
  return Object.fromEntries([...tree.sums].map(([pattern, { count }]) => [pattern, count]));
}

/** Different words without digits. */
const listWords = (length: number): string[] =>
  Array.from({ length }, (_, at) => `${at}`.replace(/\d/g, (digit) => "klmnopqrst".charAt(Number(digit))));

const addUp = (counts: Record<string, number>): number => Object.values(counts).reduce((sum, one) => sum + one, 0);

describe("the patterns of keys", () => {
  it("replace identifiers, and keep the words that name a kind", () => {
    for (const [name, pattern] of Object.entries({
      "user:42:cart": "user:*:cart",
      "user:42:profile": "user:*:profile",
      "user:ada": "user:*",
      "user:ada99": "user:*",
      "42:cart": "*:cart",
      "cache:user-7": "cache:user-*",
      "api:v2:getRecentOrdersByCustomer:7": "api:v2:getRecentOrdersByCustomer:*",
      "cache:getUserByIdAndOrgIdCached:7": "cache:getUserByIdAndOrgIdCached:*",
      "login:ada@shop.test:tries": "login:*:tries",
      "bull:mail:17": "bull:mail:*",
      "bull:mail:17:lock": "bull:mail:*:lock",
      "bull:mail:wait": "bull:mail:wait",
      [`celery-task-meta-${UUID}`]: "celery-task-meta-*",
      [`celery-task-meta-abcdefab${UUID.slice(8)}`]: "celery-task-meta-*",
      "_kombu.binding.celery": "_kombu.binding.celery",
      [`rq:job:${UUID}:dependents`]: "rq:job:*:dependents",
      [`asynq:{default}:t:${UUID}`]: "asynq:{default}:t:*",
      [`dramatiq:__acks__.${UUID}.default`]: "dramatiq:__acks__.*.default",
      "stat:processed:2026-03-04": "stat:processed:*",
      "sess:Xk3_vQ9zLm-aB7tYw2RpN0cHs5JdUe1G": "sess:*",
      laravel_cache_Xk3avQ9zLmbaB7tYw2RpN0cHs5JdUe1GqW8nZr4T: "laravel_cache_*",
      [`:1:views.decorators.cache.cache_page..GET.${MD5}.${MD5}.en-us.UTC`]:
        ":*:views.decorators.cache.cache_page..GET.*.*.en-us.UTC",
    }))
      assert.deepEqual(countPatterns([name]), { [pattern]: 1 });
  });

  it("take many different words in one place for identifiers, in any order", () => {
    const names = [
      ...listWords(501).flatMap((word) => [`user:${word}:cart`, `user:${word}:profile`, word]),
      ...listWords(101).map((word) => `user:k:follows:${word}`),
      ...["user:l:follows:ada", "task-7"],
    ];
    const expected = { "user:*:cart": 501, "user:*:profile": 501, "user:*:follows:*": 102, "*": 501, "task-*": 1 };
    const orders = sample(fc.shuffledSubarray(names, { minLength: names.length }), 2);
    for (const order of [names, names.toReversed(), ...orders]) assert.deepEqual(countPatterns(order), expected);
  });

  it("keep many kinds of one program apart", () => {
    assert.equal(Object.keys(countPatterns(listWords(500).map((kind) => `app:${kind}:7`))).length, 500);
  });

  it("are limited in number, depth and length, and still count each key", () => {
    const words = listWords(150);
    const counts = countPatterns(words.flatMap((first) => words.map((second) => `${first}:${second}:7`)));
    assert.deepEqual([counts[OTHER_PATTERNS], addUp(counts)], [2_500, 22_500]);
    assert.deepEqual(countPatterns([":".repeat(1e5), `a:b:${"x".repeat(1e6)}`]), {
      [`${":".repeat(16)}*`]: 1,
      "a:b:*": 1,
    });
  });

  it("count each key once, and match it as a filter", async () => {
    const name = fc.string({ unit: fc.constantFrom(..."::ab7Z-_.*=@…{", "user", UUID, MD5), minLength: 1 });
    await fc.assert(
      fc.property(fc.array(name), fc.constantFrom(":", "::", "*", ""), (names, delimiter) => {
        const counts = countPatterns(names, delimiter);
        assert.equal(addUp(counts), names.length);
        for (const one of names)
          assert.ok(
            Object.keys(counts).some((pattern) => matcher(pattern)(one)),
            one,
          );
      }),
    );
  });
});
