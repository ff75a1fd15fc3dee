// @gate
import assert from "node:assert/strict";
import { child, formatAddress, parseAddress, root } from "../../../src/core/address";
import type { Connection } from "../../../src/core/contract/system";
import { adoptSearch, shareSearch } from "../../../src/vscode/favorites/share-search";
import { decodeSearch, encodeSearch } from "../../../src/vscode/links/shared-search";
import type { SearchChoices } from "../../../src/webview/panel/protocol/search";
import { EVERYTHING } from "../../../src/webview/panel/search/choices";

const connect = (profile: string, name: string, system = name): Connection => ({
  profile: { id: profile, name: profile, access: "observe" },
  name,
  system,
  values: { brokers: ["broker.internal:9092"] },
});

const MINE = [connect("mine", "eu-broker", "kafka"), connect("mine", "redis")];
const ORDERS = child(root("mine", "eu-broker"), "topics", "orders");
const share = (search: Partial<SearchChoices>, address = ORDERS) =>
  shareSearch({ address, search: { ...EVERYTHING, ...search }, timeZone: "Asia/Shanghai" }, MINE);

describe("a shared search", () => {
  it("has the place, condition, range, columns and count, and nothing of the profile", () => {
    const count = { by: ["city"], onlyDuplicates: false };
    const search = { conditions: ["total > 5"], from: { kind: "ago", ms: 600_000 }, fields: ["value.city"] } as const;
    assert.deepEqual(share({ ...search, live: true, count: { ...count, group: { id: "1", label: "Oslo" } } }), {
      place: "kafka/topics/orders",
      ...search,
      count,
    });
  });

  it("gives a date its zone, and keeps a relative time", () => {
    const { from, to } = share({
      from: { kind: "time", at: "2026-03-01 10:00" },
      to: { kind: "time", at: "yesterday 17:00" },
    });
    assert.deepEqual(from, { kind: "time", at: "2026-03-01T02:00:00.000Z" });
    assert.deepEqual(to, { kind: "time", at: "yesterday 17:00" });
  });

  it("is refused if it has a token", () => {
    assert.throws(() => share({ text: `ghp_${"aB3dE5gH7j".repeat(3)}kL9mN1` }), /not shared/);
  });

  it("runs in a teammate's connection of that system, and is never live", () => {
    const shared = decodeSearch(encodeSearch({ ...share({ text: "退款 & ?" }), live: true }));
    assert.ok(shared);
    assert.deepEqual(adoptSearch(shared, "theirs", [connect("theirs", "main", "kafka")]), [
      { address: parseAddress("cluster://theirs/main/topics/orders"), search: { ...EVERYTHING, text: "退款 & ?" } },
    ]);
    assert.deepEqual(adoptSearch(shared, "theirs", [connect("theirs", "redis")]), []);
  });

  it("moves all places of a search of a whole profile", () => {
    const places = [ORDERS, child(root("mine", "redis"), "0")].map(formatAddress);
    const shared = share({ places }, root("mine", ""));
    assert.deepEqual(shared, { place: "", places: ["kafka/topics/orders", "redis/0"] });
    const [adopted] = adoptSearch(shared, "t", [connect("t", "kafka"), connect("t", "redis")]);
    assert.deepEqual(adopted?.search, {
      ...EVERYTHING,
      places: ["cluster://t/kafka/topics/orders", "cluster://t/redis/0"],
    });
  });

  it("is not read from a link that was cut", () => {
    assert.equal(decodeSearch(encodeSearch(share({ text: "refund" })).slice(0, -4)), undefined);
  });
});
