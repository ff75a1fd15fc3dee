import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import type { Change } from "../../../../src/features/changes/change";
import { toPattern } from "../../../../src/features/changes/names";
import { findMissingExpiry } from "../../../../src/features/changes/rules/no-expiry";
import { added, changed, finish, type Item, key, times, toSentences } from "./sample-changes";

const expiring = (path: string, type = "string") => key(path, { type, expiresAt: 1 });
const sessions = (length: number) => times(length, (at) => expiring(`session:${at}`));
const judge = (changes: readonly Change[], marked: readonly Item[] = []) =>
  toSentences(finish(findMissingExpiry(changes, marked)));

describe("name patterns", () => {
  it("replace identifiers and keep words", () => {
    const patterns = {
      "user:7:cart": "user:*:cart",
      "user:u7": "user:u*",
      "order:O-1042": "order:O-*",
      "api:v2:orderItems": "api:v2:orderItems",
      "celery-task-meta-6f1c0c1e-52d4-4f0b-9d0e-3a7b1c2d4e5f": "celery-task-meta-*",
      "sess:V1StGXR8_Z5jdHi6B-myT": "sess:*",
      "sess:kXqPzR_aBvYtLmWc": "sess:*",
      "rate:10.0.0.7:2026-12-26": "rate:*:*",
      "login:ann@example.com": "login:*",
      "blob:deadbeef": "blob:*",
      "cache:findCustomerById:customer_notification_preferences":
        "cache:findCustomerById:customer_notification_preferences",
    };
    const found = Object.keys(patterns).map((path) => [path, toPattern({ path, delimiter: ":" })]);
    assert.deepEqual(Object.fromEntries(found), patterns);
  });
});

describe("the rule no-expiry", () => {
  it("finds one key among a few siblings, at the mark or new", () => {
    const expected = ["No time to live is set on session:9, although 3 others that match session:* have one."];
    assert.deepEqual(judge([added(key("session:9"))], sessions(3)), expected);
    assert.deepEqual(judge([...sessions(3), key("session:9")].map(added)), expected);
  });

  it("gives one finding for any number of keys, with its rows and search text", () => {
    const changes = times(300, () => added(key(`session:${randomUUID()}`)));
    const [finding, ...others] = finish(findMissingExpiry(changes, sessions(5)));
    assert.deepEqual([finding?.items.length, finding?.searchText, others], [300, "session:", []]);
  });

  it("finds keys that lost their time to live, also without siblings", () => {
    const lose = (one: Item) => changed(one, { expiresAt: null });
    assert.deepEqual(judge([lose(expiring("token"))], [expiring("token")]), [
      "The time to live was removed from token.",
    ]);
    assert.deepEqual(judge(sessions(2).map(lose), sessions(9)), [
      "The time to live was removed from 2 keys such as session:0.",
    ]);
  });

  it("takes words for identifiers if enough siblings agree", () => {
    const marked = ["ann", "bob", "eve", "joe", "kim"].map((name) => expiring(`cart:${name}`));
    assert.equal(judge([added(key("cart:tom"))], marked).length, 1);
    assert.deepEqual(judge([added(key("cart:tom"))], marked.slice(1)), []);
    assert.deepEqual(judge([added(key("cart:count")), added(key("cart:owners", { type: "set" }))], marked), []);
  });

  it("takes a word before the last level for an owner, reports a key once, and searches for the fixed part", () => {
    const words = ["ann", "bob", "eve", "joe", "kim"];
    const carts = words.map((word) => expiring(`user:${word}:cart`));
    const find = (path: string, marked: readonly Item[]) =>
      finish(findMissingExpiry([added(key(path))], marked)).map(({ searchText }) => searchText);
    assert.deepEqual(find("user:tom:cart", carts), ["user:"]);
    assert.deepEqual(find("user:tom:cart", [...carts, ...words.map((word) => expiring(`user:tom:${word}`))]), [
      "user:tom:",
    ]);
    for (const path of ["user:tom:name", "user:default:cart", "user:global:cart"])
      assert.deepEqual(find(path, carts), [], path);
  });

  it("takes a word beside identifiers for one, if its value is like theirs", () => {
    const value = (json: string) => ({ value: Buffer.from(json) });
    const marked = times(5, (at) => key(`cart:${at}`, { expiresAt: 1, ...value('{"items":[]}') }));
    assert.deepEqual(judge([added(key("cart:guest", value('{"items":[7]}')))], marked), [
      "No time to live is set on cart:guest, although 5 others that match cart:* have one.",
    ]);
    assert.deepEqual(judge([added(key("cart:rules", value('{"max":9}')))], marked), []);
  });

  const ordinary: Record<string, readonly Item[]> = {
    "a counter and an index": [...sessions(20), key("session:count"), key("session:active"), key("session:7:log")],
    "another database": [...sessions(20), key("session:77", {}, "db1")],
    "two siblings": [...sessions(2), key("session:9")],
    "a mix": [...sessions(10), ...times(5, (at) => key(`session:${at + 10}`))],
    BullMQ: [
      ...times(9, (at) => expiring(`bull:mail:${at}:lock`)),
      key("bull:mail:9", { type: "hash" }),
      key("bull:mail:id"),
    ],
    Sidekiq: [...times(9, (at) => expiring(`stat:processed:2026-12-1${at}`)), key("stat:processed")],
    Celery: [
      ...times(9, () => expiring(`celery-task-meta-${randomUUID()}`)),
      key(`_kombu.binding.${randomUUID()}`),
      key("celery"),
    ],
    "Spring Session": [
      ...times(9, () => expiring(`spring:session:sessions:${randomUUID()}`, "hash")),
      key("spring:session:index:PRINCIPAL_NAME_INDEX_NAME:ann", { type: "set" }),
    ],
    "versioned names": [...times(9, (at) => expiring(`v1:user:${at}`)), key("v2:user:1")],
  };
  for (const [title, items] of Object.entries(ordinary))
    it(`accepts ${title}`, () => assert.deepEqual(judge(items.map(added)), []));
});
