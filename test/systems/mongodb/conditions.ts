import assert from "node:assert/strict";
import { BSON, type Db } from "mongodb";
import { runMain } from "../../cli/run-main";
import { withCount } from "../../support/count";

type Written = readonly [operand: string, value: unknown];

const write = (name: string, create: (text: string) => unknown, ...texts: readonly string[]): readonly Written[] =>
  texts.map((text) => [`${name}("${text}")`, create(text)]);

/** Values of each ordered type, as mongosh takes them. */
const TYPES: Readonly<Record<string, readonly Written[]>> = {
  objectId: write(
    "ObjectId",
    (text) => new BSON.ObjectId(text),
    ...["66f000000000000000abc001", "66F000000000000000ABC002", "65e000000000000000000001", "650000000000000000000002"],
  ),
  uuid: write(
    "UUID",
    (text) => new BSON.UUID(text),
    ...[
      "f0554d6e-29bb-11e5-b345-feff819cdc9f",
      "10554d6e-29bb-11e9-b345-feff819cdc9f",
      "B2C3609282A13A0093D146196EE77204",
    ],
  ),
  date: [
    ...write("ISODate", (text) => new Date(text), "2026-03-04", "2026-03-03T23:30:00Z", "1960-06-01T00:00:00.001Z"),
    ...write("new Date", (text) => new Date(text), "2026-03-05T10:00:00+08:00"),
    ["new Date(1800000000000)", new Date(1_800_000_000_000)],
  ],
  number: [
    ...write("NumberLong", BigInt, "9007199254740992", "9007199254740993", "-5"),
    ...write("Decimal128", (text) => new BSON.Decimal128(text), "12.50", "1E+400", "-Infinity"),
    ["NumberInt(1)", 1],
    ["Double(9.5)", 9.5],
  ],
  timestamp: [
    ["Timestamp(9, 10)", new BSON.Timestamp({ t: 9, i: 10 })],
    ["Timestamp({ t: 9, i: 2 })", new BSON.Timestamp({ t: 9, i: 2 })],
    ["Timestamp({t:4000000000,i:0})", new BSON.Timestamp({ t: 4e9, i: 0 })],
  ],
  string: ["", "Z", "a", "é", "茶", "\uffe5", "😀", "😁", "𠮷"].map((text) => [`"${text}"`, text]),
  boolean: [true, false].map((value) => [`${value}`, value]),
};
const SIGNS = { "=": "$eq", "<": "$lt", ">=": "$gte" };

/** Conditions, judged by the server's own operators. */
export function describeConditions(getDb: () => Db, getUrl: () => string): void {
  describe("conditions", () => {
    const inMongodb = (use: Parameters<typeof withCount>[1]) => withCount([{ system: "mongodb", url: getUrl() }], use);

    for (const [type, written] of Object.entries(TYPES))
      it(`compare each ${type} as the server does`, async () => {
        const collection = getDb().collection(type);
        const others = [null, new BSON.MinKey(), new BSON.MaxKey(), ...(type === "number" ? [Number.NaN] : [])];
        await collection.insertMany([...written.map(([, v]) => v), ...others].map((v, n) => ({ n, v })));
        await inMongodb(async (count) => {
          for (const [operand, value] of written)
            for (const [sign, operator] of Object.entries(SIGNS)) {
              const expression = `v ${sign} ${operand}`;
              const { groups, complete } = await count(`mongodb/conditions/${type}`, { by: ["n"], expression });
              const expected = await collection.distinct("n", { v: { [operator]: value } });
              const found = groups.flatMap(({ values }) => values).sort();
              assert.deepEqual({ expression, found, complete }, { expression, found: expected.sort(), complete: true });
            }
        });
      });

    it("find a document by the call that names its `_id`", async () => {
      const { insertedId } = await getDb().collection("named").insertOne({});
      for (const field of ["_id", "key"]) {
        const flags = ["--expression", `${field} = ObjectId("${insertedId}")`, "--timeout", "5m"];
        const { stdout } = await runMain(["search", `${getUrl()}/conditions/named`, ...flags]);
        assert.match(stdout, new RegExp(`${insertedId}`), field);
      }
    });

    it("report the values that they cannot order", async () => {
      const legacy = new BSON.Binary(Buffer.alloc(16, 0xf1), 3);
      await getDb()
        .collection("unordered")
        .insertOne({ raw: Buffer.of(0, 255, 16), text: Buffer.from("tea"), legacy, list: ["b"], object: { a: 2 } });
      await inMongodb(async (count) => {
        const run = (expression: string) => count("mongodb/conditions/unordered", { expression });
        for (const expression of [
          'raw > BinData(0, "AA==")',
          "text > 0x00",
          `legacy > UUID("${"a".repeat(32)}")`,
          `list > "['c']"`,
          'object > "{ a: 1 }"',
        ])
          assert.match((await run(expression)).why ?? "", /cannot be compared/, expression);
        assert.equal((await run(`raw = BinData(0, "AP8Q") and legacy = JUUID("${"f1".repeat(16)}")`)).total, 1);
      });
    });

    it("say in a count how to name a field called `key` or `value`", async () => {
      await getDb().collection("settings").insertOne({ key: "a", value: 40 });
      const run = (...flags: string[]) =>
        runMain(["count", `${getUrl()}/conditions/settings`, ...flags, "--timeout", "5m"]);
      for (const [flag, input] of Object.entries({
        "--expression": "value > 39",
        "--where": "key=a",
        "--by": "key",
        "--measure": "value",
      }))
        assert.match((await run(flag, input)).stderr, /For the field named “(key|value)”, write “value\.\1”/, input);
      assert.match((await run("--expression", "value.value > 39")).stdout, /\b1\b/);
    });
  });
}
