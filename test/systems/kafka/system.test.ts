import assert from "node:assert/strict";
import * as fc from "fast-check";
import { child, formatAddress, parseAddress, root } from "../../../src/core/address";
import type { Values } from "../../../src/core/contract/system";
import { assertAllowed } from "../../../src/systems/kafka/allowed";
import type { ApiName } from "../../../src/systems/kafka/client/protocol/schema";
import { kafka } from "../../../src/systems/kafka/system";
import { parseTarget } from "../../../src/systems/kafka/target";
import { slicePage } from "../../../src/systems/kit/paging";
import { say } from "../../support/session";
import { at } from "./opened";

describe("a search in Kafka", () => {
  it("begins at the offsets of a group by its ID, also if the address escapes that", () => {
    const places = [child(at("groups"), "shop/billing~1"), at("groups"), at("topics", "groups")];
    assert.deepEqual(
      places.map((place) => kafka.offers?.search?.groupAt?.(place)),
      ["shop/billing~1", undefined, undefined],
    );
  });
});

describe("a Kafka connection of a profile", () => {
  const brokers = ["localhost:9092"];
  const problem = (values: Values) => kafka.check?.(values);

  it("belongs to its brokers, in whichever order they are named", () => {
    assert.equal(kafka.endpoint({ brokers: ["b:2", "A:1", "a:1"] }), "a:1,b:2");
  });

  it("is checked field by field", () => {
    const good: Values[] = [
      { brokers },
      { brokers: ["[::1]:9092"], ssl: true, ca: "ca.pem" },
      { brokers, sasl: "plain", user: "u", hostMap: { "kafka:9092": "localhost:19092" } },
      { brokers, sasl: "oauthbearer" },
      { brokers, "registry.url": "https://registry/apis/ccompat/v6", "registry.user": "u", ca: "ca.pem" },
    ];
    for (const values of good) assert.equal(problem(values), undefined);
    const bad: readonly (readonly [string, Values])[] = [
      ["brokers", { brokers: [] }],
      ["brokers[1]", { brokers: ["a:1", "b"] }],
      ["hostMap", { brokers, hostMap: { kafka: "localhost:1" } }],
      ["ca", { brokers, ca: "ca.pem" }],
      ["key", { brokers, ssl: true, cert: "c.pem" }],
      ["cert", { brokers, ssl: true, key: "k.pem" }],
      ["sasl", { brokers, user: "u" }],
      ["user", { brokers, sasl: "plain" }],
      ["registry.url", { brokers, "registry.url": "registry" }],
      ["registry.url", { brokers, "registry.url": "http://u:p@registry" }],
      ["registry.url", { brokers, "registry.user": "u" }],
    ];
    for (const [field, values] of bad) {
      const found = problem(values);
      assert.equal(found?.field, field);
      assert.ok(say(found?.why).length > 5);
    }
  });
});

describe("“Go to…” in Kafka", () => {
  const [topic, offset, group] = kafka.goTo;
  const top = root("p", "kafka");

  it("takes topics, partitions and offsets", () => {
    const go = (typed: string) => {
      const found = offset?.parse(typed, top);
      return found && "path" in found ? found.path.join("/") : undefined;
    };
    assert.equal(go("orders"), "topics/orders");
    assert.equal(go("orders/2"), "topics/orders/2");
    assert.equal(go(" orders/2@1042 "), "topics/orders/2/1042");
    assert.equal(go("my-orders-2@007"), "topics/my-orders/2/7");
    assert.equal(go("my-orders-2"), "topics/my-orders-2");
    for (const typed of ["", "a b", "orders@1", "orders/x", "名"]) assert.equal(go(typed), undefined, typed);
    assert.equal(topic?.id, "goToTopic");
  });

  it("takes any id of a group", () => {
    const found = group?.parse("a/b ~ 名", top);
    assert.ok(found && "path" in found);
    assert.deepEqual(parseTarget(found), { is: "group", group: "a/b ~ 名" });
  });
});

describe("addresses in Kafka", () => {
  it("are read from addresses, whatever a group is called", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "binary" }), fc.string({ unit: "grapheme" }), (group, member) => {
        const address = parseAddress(formatAddress(child(root("p", "kafka"), "groups", group, member)));
        assert.deepEqual(address && parseTarget(address), { is: "member", group, member });
      }),
    );
    assert.deepEqual(parseTarget(at()), { is: "root" });
    assert.deepEqual(parseTarget(at("topics", "t", "0", "42")), {
      is: "record",
      topic: "t",
      partition: 0,
      offset: 42n,
    });
    assert.deepEqual(parseTarget(at("brokers", "1")), { is: "broker", id: 1 });
  });

  it("have one address each, and nothing else is one", () => {
    const paths = [
      ["x"],
      ["topics", "a b"],
      ["topics", "t", "00"],
      ["topics", "t", "-1"],
      ["topics", "t", "4294967296"],
    ];
    const more = [
      ["topics", "t", "0", "9223372036854775808"],
      ["brokers", "1", "2"],
      ["groups", "g", "m", "x"],
      ["topics", ""],
    ];
    for (const path of [...paths, ...more]) assert.equal(parseTarget({ ...at(), path }), undefined, path.join("/"));
  });
});

describe("requests to a broker", () => {
  it("only read, and never create a topic", () => {
    assertAllowed("Metadata", { allowAutoTopicCreation: false });
    assertAllowed("Fetch", {});
    assert.throws(() => assertAllowed("Metadata", { allowAutoTopicCreation: true }), { code: "forbidden" });
    for (const name of ["FindCoordinator", "CreateTopics", "OffsetCommit", "JoinGroup", "Produce"]) {
      assert.throws(() => assertAllowed(name as ApiName, {}), { code: "forbidden" }, name);
    }
  });
});

describe("pages of a list", () => {
  const compare = (one: string, other: string) => (one < other ? -1 : one > other ? 1 : 0);
  const names = fc.uniqueArray(fc.string({ maxLength: 4 }), { maxLength: 40 }).map((list) => list.sort(compare));

  it("hold every row once, whatever comes and goes between them", async () => {
    await fc.assert(
      fc.property(names, fc.integer({ min: 1, max: 10 }), fc.nat(50), (list, limit, gone) => {
        const seen: string[] = [];
        let rest: readonly string[] = list;
        for (let cursor: string | undefined, more = true; more;) {
          const piece = slicePage(rest, { cursor, limit }, (name) => name, compare);
          seen.push(...piece.items);
          if (piece.next !== undefined)
            assert.equal(piece.left, rest.filter((name) => name > (piece.next ?? "")).length);
          cursor = piece.next;
          more = cursor !== undefined;
          // A row that was shown already goes away.
          rest = rest.filter((name) => name !== seen[gone % Math.max(1, seen.length)]);
        }
        assert.deepEqual(seen, list);
      }),
    );
  });
});
