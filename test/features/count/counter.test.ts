import assert from "node:assert/strict";
import { encodeUtf8 } from "../../../src/core/bytes";
import type { SearchQuery } from "../../../src/core/contract/search";
import { Failure } from "../../../src/core/failure";
import { verbatim } from "../../../src/core/text";
import { plainValue } from "../../../src/core/values/plain-value";
import { Counter, narrowToGroup } from "../../../src/features/count/counter";
import { identifyGroup } from "../../../src/features/count/group-key";
import { compileFilter } from "../../../src/features/search/filter";
import { NEVER, say } from "../../support/session";
import { batchOf } from "../../systems/kafka/client/records/written";
import { MemoryCluster, searchOf } from "../../systems/kafka/search/memory-cluster";
import { searchAll } from "../../systems/kafka/search/search-all";

const TOPIC = ["topics", "t"];

function topicWith(values: readonly (string | Uint8Array | null)[]) {
  const records = values.map((value, at) => ({
    offset: BigInt(at),
    key: encodeUtf8(`k${at % 2}`),
    value: typeof value === "string" ? encodeUtf8(value) : value,
  }));
  const end = BigInt(values.length);
  const batches = [{ first: 0n, last: end - 1n, bytes: batchOf(records), times: [] }];
  return searchOf(new MemoryCluster({ t: [{ batches, start: 0n, end }] }));
}

const requestFor = (counter: Counter) =>
  ({ filter: counter.filter, sink: counter, order: "oldest", limit: 1 }) as const;

async function listGroups({ groups }: Counter) {
  return (await groups.list(1, 100, NEVER)).groups.map(({ values, count }) => [
    ...values.map((one) => plainValue(one)),
    count,
  ]);
}

async function count(values: Parameters<typeof topicWith>[0], by: readonly string[], conditions: SearchQuery = {}) {
  const counter = new Counter({ by }, conditions);
  const { last } = await searchAll(topicWith(values), TOPIC, requestFor(counter));
  return {
    groups: await listGroups(counter),
    why: say(last.why),
    hint: say(counter.filter.explainAbsentFields?.(false)),
  };
}

describe("a count of records", () => {
  const ORDERS = ['{"status":"paid"}', '{"status":"paid","n":2}', '{"status":null}', "{}", "text", null];

  it("has null for a missing field, and a gap for what cannot be decoded", async () => {
    const { groups, why } = await count([...ORDERS, '{"status":"paid", broken', Uint8Array.of(0xc1, 0xff)], ["status"]);
    assert.deepEqual(groups.flat(), [null, 4, "paid", 2]);
    assert.match(why, /1 record was skipped\. The value is not valid JSON.*1 record was skipped\. The value is binary/);
  });

  it("groups by several fields, and only what meets the conditions", async () => {
    const { groups } = await count(ORDERS, ["key", "value.n"], { text: "paid" });
    assert.deepEqual(groups, [
      ["k0", null, 1],
      ["k1", 2, 1],
    ]);
  });

  it("takes a list as one value, as MongoDB's $group does", async () => {
    const values = ['{"tags":["a","b"],"items":[{"sku":1}]}', '{"tags":[],"items":[{"sku":1},{"sku":2}]}'];
    assert.deepEqual((await count(values, ["tags", "items.sku", "items[0].sku"])).groups, [
      [["a", "b"], [1], 1, 1],
      [[], [1, 2], 1, 1],
    ]);
  });

  it("finds equal values whatever their layout", async () => {
    assert.deepEqual((await count(['{"a":1}', '{ "a": 1 }', "a"], ["value"])).groups.flat(), [{ a: 1 }, 2, "a", 1]);
  });

  it("names a misspelled field", async () => {
    assert.match((await count(ORDERS, ["stauts"])).hint, /Did you mean “value\.status”/);
  });

  it("counts each record once, although a step fails half way and is repeated", async () => {
    const counter = new Counter({ by: [] }, {});
    let calls = 0;
    const filter = {
      matches: async () => {
        if (++calls === 4) throw new Failure({ code: "unavailable", what: verbatim("The registry is down.") });
        return "";
      },
    };
    const { steps, last } = await searchAll(
      topicWith(ORDERS),
      TOPIC,
      { ...requestFor(counter), filter },
      { isPersistent: true },
    );
    assert.deepEqual([steps[0]?.state, last.state, await listGroups(counter)], ["paused", "complete", [[6]]]);
  });

  it("leads from a group to its records", async () => {
    const filter = narrowToGroup(compileFilter({}), ["status"], identifyGroup([null]) ?? "");
    const { hits } = await searchAll(topicWith(ORDERS), TOPIC, { filter, order: "oldest", limit: 9 });
    assert.deepEqual(hits, ["t/0/2", "t/0/3", "t/0/4", "t/0/5"]);
  });
});

describe("the time of records as a measure", () => {
  it("gives the earliest and the latest", async () => {
    const counter = new Counter({ by: [], measure: "time" }, {});
    await searchAll(topicWith(["a", "b"]), TOPIC, requestFor(counter));
    const { groups, gaps } = await counter.groups.list(1, 1, NEVER);
    assert.deepEqual([groups[0]?.sum, gaps], [undefined, []]);
    assert.match(`${groups[0]?.min} ${groups[0]?.max}`, /^\d{4}-\S+Z \d{4}-\S+Z$/);
  });
});

describe("a record without the counted field", () => {
  const countBeside = (value: string) => count(['{"level":"info"}', value], ["value.level"]);

  it("is a gap if its text seems to have it", async () => {
    for (const value of ["at=1 level=error", "<log><level>error</level></log>", 'Jan 1 app: {"level":"error"}']) {
      const { groups, why } = await countBeside(value);
      assert.deepEqual(groups, [["info", 1]]);
      assert.match(why, /seems to contain the field/);
    }
  });

  it("is no gap if it is a URL, HTML or SQL", async () => {
    for (const value of ["https://example.com/?level=1", '<div level="1">a</div>', "SELECT a FROM b WHERE level=1"])
      assert.equal((await countBeside(value)).groups.length, 2, value);
  });

  it("is explained if it is plain text, or spells the name in another way", async () => {
    assert.match((await countBeside("the sea level rises")).hint, /plain text/);
    assert.match((await countBeside('{"Level":"error"}')).hint, /but have “Level”/);
    assert.ok(!(await countBeside('{"id":1}')).hint);
  });
});
