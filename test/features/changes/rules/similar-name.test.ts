import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { findSimilarNames } from "../../../../src/features/changes/rules/similar-name";
import { added, finish, type Item, item, key, times, toSentences } from "./sample-changes";

const keys = (prefix: string, length = 5) => times(length, (at) => key(`${prefix}:${at}`));
const topic = (path: string) => item({ path }, { type: "topic" });
const record = (path: string) => item({ path, member: "0@0" }, { type: "record" });
const directory = (path: string) => item({ path, delimiter: "/" }, { type: "directory" });
const find = (marked: readonly Item[], fresh: readonly Item[]) => finish(findSimilarNames(fresh.map(added), marked));
const toPairs = (list: string) => list.split(/\s+/).map((pair) => pair.split("|") as [string, string]);

describe("the rule similar-name", () => {
  it("names the prefix, its rows and the text to search for", () => {
    const findings = find(keys("shop:checkout:order"), [...keys("shop:chekout:order", 2), key("shop:chekout:stats")]);
    assert.deepEqual(toSentences(findings), [
      "The new name shop:chekout: may be a misspelling of shop:checkout: (3 new items).",
    ]);
    assert.deepEqual([findings[0]?.items.length, findings[0]?.searchText], [3, "chekout:"]);
  });

  it("finds typos in prefixes, topics and directories", () => {
    const typos = toPairs(`chekout|checkout chkout|checkout checkuot|checkout Checkout|checkout sesion|session
      usre|user usr|user cach|cache ordres|orders ordes|orders orderss|orders oders|orders order|orders ordera|orders
      order_events|order-events shop.paymnets|shop.payments ordres-v2|orders-v1 recipts|receipts invocies|invoices
      custmer|customer prodcut|product reslts|results inventroy|inventory sessoin|session carts|cart crat|cart
      chackaut|checkout paymnt|payments`);
    const missed = typos.filter(
      ([typo, meant]) =>
        find(keys(meant), keys(typo, 1)).length !== 1 ||
        find([topic(meant)], [record(typo)]).length !== 1 ||
        find([directory(`/data/${meant}`)], [directory(`/data/${typo}`)]).length !== 1,
    );
    assert.deepEqual(missed, []);
  });

  it("accepts names that differ on purpose", () => {
    const pairs = toPairs(`orders-v2|orders orders-v2|orders-v1 orders2|orders shard2|shard1 dt=2026-12-26|dt=2026-12-25
      country=DK|country=DE city=Merlin|city=Berlin role|user card|cart out|in us|eu orders-us|orders-eu orders-eu|orders
      orders.dlt|orders.dlq orders-retry-1|orders-retry-0 orders-retry|orders block|lock stats|state contracts|contacts
      order.created|order.create consumed|consumer inactive|active exports|imports unsubscribed|subscribed _orders|orders
      {orders}|orders followees|followers commands|comments decrypted|encrypted conf|config shipping|shopping anne|anna
      app-KSTREAM-JOINOTHER-0000000005-store-changelog|app-KSTREAM-JOINTHIS-0000000004-store-changelog
      service-b|service-a processed|processor external|internal reserved|received prod|prot
      expanded|extended proxies|profiles`);
    const alarms = pairs.filter(
      ([name, other]) => find(keys(other), keys(name)).length || find([topic(other)], [record(name)]).length,
    );
    assert.deepEqual(alarms, []);
  });

  it("tells a plural from a typo by what is below it", () => {
    assert.deepEqual(find(keys("user"), [key("users:index", { type: "set" }), key("users")]), []);
    assert.deepEqual(find(keys("order"), [key("orders:7", { type: "list" })]), []);
  });

  it("looks below identifiers, and into names without levels", () => {
    assert.equal(find([key("user:1:profile")], [key("user:2:profle")]).length, 1);
    assert.equal(find([key("session_1")], [key("sesion_2")])[0]?.searchText, "sesion_");
  });

  it("takes a new name for established if it has many more items", () => {
    assert.equal(find([], [...keys("chekout", 1), ...keys("checkout", 4)])[0]?.searchText, "chekout:");
    assert.deepEqual(find([], [...keys("chekout", 4), ...keys("checkout", 5)]), []);
  });

  it("does not blame the corrected name, other databases, or files", () => {
    assert.deepEqual(find(keys("chekout"), keys("checkout")), []);
    assert.deepEqual(find(keys("checkout"), [key("chekout:1", {}, "db1")]), []);
    const file = (path: string) => item({ path, delimiter: "/" }, { type: "file" });
    assert.deepEqual(find([file("/out/report.csv")], [file("/out/report.tsv"), directory("/out/_temporary")]), []);
  });

  it("takes a linear number of steps for thousands of prefixes", () => {
    const toWord = (at: number) =>
      String.fromCharCode(
        ...createHash("md5")
          .update(`${at}`)
          .digest()
          .subarray(0, 9)
          .map((byte) => 103 + (byte % 20)),
      );
    const prefixes = times(4_000, (at) => key(`${toWord(at)}:1`));
    const work = findSimilarNames([...prefixes.slice(2_000), key("chekout:1")].map(added), [
      ...prefixes.slice(0, 2_000),
      key("checkout:1"),
    ]);
    let [steps, step] = [0, work.next()];
    for (; !step.done; steps++) step = work.next();
    assert.deepEqual(
      step.value.map(({ searchText }) => searchText),
      ["chekout:"],
    );
    assert.ok(steps < 2 * prefixes.length, `${steps}`);
  });
});
