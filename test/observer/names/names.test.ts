import assert from "node:assert/strict";
import { type Address, child, formatAddress, root } from "../../../src/core/address";
import type { Node, Session, System } from "../../../src/core/contract/system";
import { coverageOf } from "../../../src/core/coverage";
import { Failure } from "../../../src/core/failure";
import { text } from "../../../src/core/text";
import type { Change, ChangeKind } from "../../../src/features/changes/change";
import { findStablePart } from "../../../src/features/changes/names";
import { MAX_KNOWN_NAMES } from "../../../src/observer/known-names";
import { parseWrittenName } from "../../../src/observer/names/literal";
import { lookUpName } from "../../../src/observer/names/look-up-name";
import { matchKnownNames } from "../../../src/observer/names/match-names";
import { recallNames } from "../../../src/observer/names/recall-names";
import { createObserver } from "../../../src/observer/observer";
import { systems } from "../../../src/systems/index";
import { NEVER } from "../../support/session";
import { testHost } from "../test-host";

const at = (system: string, ...path: string[]): Address => child(root("shop", system), ...path);
const row = (kind: string, address: Address): Node => ({
  address,
  kind,
  label: "",
  icon: "",
  expandable: false,
  readable: true,
});
const topic = (name: string): Node => row("kafka.topic", at("kafka", "topics", name));
const change = (kind: ChangeKind, key: string, expiresAt?: number): Change => ({
  address: at("redis", "2", key),
  name: { path: key },
  kind,
  after: kind === "deleted" ? undefined : { type: "string", expiresAt },
});

/** An observer whose Kafka lists `rows`, and whose other servers are down. */
function observe(fields: object = {}) {
  const state = { rows: [topic("dev.orders"), topic("payments")], calls: 0, brokers: ["localhost:1"] };
  const session: Partial<Session> = {
    children: async () => ({ nodes: state.rows, coverage: coverageOf(state.rows.length) }),
    async find(address) {
      state.calls++;
      return state.rows.find((one) => formatAddress(one.address) === formatAddress(address));
    },
    close: async () => {},
  };
  const open: System["open"] = async ({ system }) => {
    state.calls++;
    if (system !== "kafka") throw new Failure({ code: "timeout", what: text("It has not responded yet.") });
    return session as Session;
  };
  const connections = () => [
    { system: "kafka", brokers: state.brokers },
    { system: "redis", url: "redis://localhost:1" },
    { system: "hdfs", url: "http://localhost:1" },
    { system: "mongodb", url: "mongodb://localhost:1" },
  ];
  const profiles = () => [
    { origin: "user" as const, value: [{ name: "shop", ...fields, connections: connections() }] },
  ];
  const observer = createObserver(
    testHost({ sources: (setting) => (setting === "profiles" ? profiles() : []) }),
    systems.map((system) => ({ ...system, open })),
  );
  observer.knownNames.isEnabled = true;
  return {
    observer,
    state,
    list: () => observer.children(at("kafka", "topics"), { limit: 500 }, NEVER),
    see: (address: Address) => observer.knownNames.at(address)?.addAddresses([{ address }]),
    compare: (...changes: Change[]) => observer.knownNames.at(at("redis"))?.addChanges(changes, Date.now()),
    match: (written: string) =>
      observer
        .connections()
        .flatMap((connection) => matchKnownNames(observer, connection, parseWrittenName(written)))
        .map(({ address }) => address.path.join("/")),
    recall: async (written: string) =>
      (await recallNames(observer, parseWrittenName(written), new Promise(() => {}), NEVER)).names.map(
        ({ isCurrent }) => isCurrent,
      ),
  };
}

describe("known names", () => {
  it("match names, prefixes and templates, and no ordinary strings", async () => {
    const { list, see, match } = observe();
    await list();
    see(at("redis", "2", "lock:customer:7"));
    see({ ...at("redis"), path: ["0", "cart:", ""] });
    see(at("hdfs", "data", "orders", "part-0"));
    see(at("mongodb", "shop", "users", "42"));
    for (const [written, expected] of Object.entries({
      payments: "topics/payments",
      "{env}.orders": "topics/dev.orders",
      "lock:customer:7": "2/lock:customer:7",
      "lock:customer:{id}": "2/lock:customer:/",
      "lock:customer": "2/lock:customer:/",
      "cart:eu:%d": "0/cart:/",
      "hdfs://nn:8020/data/orders": "data/orders",
      "/data/orders/part-%05d": "data/orders",
      users: "shop/users",
      "shop.users": "shop/users",
    }))
      assert.deepEqual(match(written), [expected], written);
    for (const written of ["lock", "pay", "data", "/", "/%s", "{a}:{b}", "{n}s", "cart: %d items", "lock:order:%d"])
      assert.deepEqual(match(written), [], written);
  });

  it("lose what a later list lacks, and everything of a changed connection", async () => {
    const { observer, state, list, match } = observe();
    await list();
    state.rows.pop();
    await list();
    assert.deepEqual(match("payments"), []);
    observer.profiles.reload();
    assert.deepEqual(match("dev.orders"), ["topics/dev.orders"]);
    state.brokers = ["localhost:2"];
    observer.profiles.reload();
    assert.deepEqual(match("dev.orders"), []);
  });

  it("follow comparisons: keys that were deleted, have expired, or came and went", () => {
    const { see, compare, match } = observe();
    see(at("redis", "2", "old:1"));
    compare(change("added", "lock:1"), change("added", "short:1", 1), change("deleted", "old:1"));
    assert.deepEqual(["lock:1", "short:1", "old:1", "old:"].flatMap(match), ["2/lock:1"]);
    compare();
    assert.deepEqual(match("lock:1"), []);
  });

  it("are bounded", async () => {
    const { state, list, match } = observe();
    state.rows = Array.from({ length: MAX_KNOWN_NAMES + 1 }, (_, index) => topic(`t${index}`));
    await list();
    assert.deepEqual(["t0", "t1"].flatMap(match), ["topics/t1"]);
  });

  it("are confirmed by an open session, and never by a closed one", async () => {
    const { observer, state, list, recall } = observe();
    await list();
    assert.deepEqual(await recall("payments"), [true]);
    state.rows.pop();
    assert.deepEqual(await recall("payments"), []);
    await Promise.all(observer.connections().map((connection) => observer.disconnect(connection)));
    state.calls = 0;
    assert.deepEqual(await recall("dev.orders"), [false]);
    assert.equal(state.calls, 0);
  });

  it("are not confirmed in production", async () => {
    const { state, list, recall } = observe({ production: true });
    await list();
    state.calls = 0;
    assert.deepEqual(await recall("payments"), [false]);
    assert.equal(state.calls, 0);
  });
});

describe("looking up a name", () => {
  it("reports the servers that failed, and offers the nearest name", async () => {
    const { observer } = observe();
    const lookUp = (name: string) => lookUpName(observer, observer.connections(), parseWrittenName(name), NEVER);
    const { found, nearest, unchecked } = await lookUp("paymnets");
    assert.deepEqual([found, nearest?.text], [[], "payments"]);
    assert.deepEqual(unchecked.map(({ connection }) => connection.name).sort(), ["mongodb", "redis"]);
    assert.deepEqual((await lookUp("payments")).found[0]?.address.path, ["topics", "payments"]);
  });
});

describe("the stable part of a name", () => {
  it("ends before its first identifier", () => {
    for (const [path, delimiter, expected] of [
      ["lock:customer:7", ":", "lock:customer:"],
      ["user:42:cart", ":", "user:"],
      ["bike:B-114:lock", ":", "bike:"],
      ["ORDER_17", ":", "ORDER_"],
      ["session_81f3a9", ":", "session_"],
      ["4711:cart", ":", ":cart"],
      ["config:flags", ":", "config:flags"],
      ["/data/orders/dt=2024-01-02/part-0", "/", "/data/orders/dt="],
      ["orders-2024", undefined, "orders-2024"],
      ["4711", ":", "4711"],
    ] as const)
      assert.equal(findStablePart({ path, delimiter }), expected);
  });
});
