import assert from "node:assert/strict";
import { BSON } from "mongodb";
import { isFailure } from "../../../src/core/failure";
import { allowLooking } from "../../../src/systems/mongodb/allowed";
import { parseDocument } from "../../../src/systems/mongodb/bson/parse";
import { encodeDocument } from "../../../src/systems/mongodb/bson/write";
import { LANGUAGE } from "../../../src/systems/mongodb/page/offer";
import { parseStatement } from "../../../src/systems/mongodb/query/parse-statement";
import { guessMeaning, joinLines } from "../../../src/webview/panel/search/meaning";
import { Random } from "../../support/random";

const NAME = { db: Buffer.from("shop"), collection: Buffer.from("old.orders") };
const parse = (typed: string) => BSON.deserialize(encodeDocument({ ...parseStatement(typed, NAME) }));
const guess = (typed: string) => guessMeaning(typed, { ...LANGUAGE, start: LANGUAGE.start.source });

const FORMS: Readonly<Record<string, object>> = {
  "{ a: 1 }": { filter: { a: 1 } },
  "｛a：1｝，｛b：0｝": { filter: { a: 1 }, projection: { b: 0 } },
  "db.old.orders.find()": {},
  "db.old.orders\n  .find({ a: ')' }, {}) // all\n  .limit(5).sort({ b: -1 }).pretty();": {
    filter: { a: ")" },
    limit: 5,
    sort: { b: -1 },
  },
  "db['old.orders'].findOne({}, null, { skip: 2 })": { filter: {}, limit: 1, skip: 2 },
  "db.getSiblingDB('shop').getCollection('old.orders').find({}).limit(0)": { filter: {} },
  "db.old.orders.find({ a: 1 }).count()": { filter: { a: 1 }, isCount: true },
  "db.getCollection('old.orders').aggregate([{ $skip: 1 }], { maxTimeMS: 60000, allowDiskUse: true })": {
    pipeline: [{ $skip: 1 }],
  },
  "[{ $match: { url: 'http://a' } }, // first\n { $match: { b: /\\/\\// } }].limit(2)": {
    pipeline: [{ $match: { url: "http://a" } }, { $match: { b: /\/\// } }, { $limit: 2 }],
  },
};

const REFUSED = [
  "[{ $out: 'copy' }]",
  "[{ $facet: { a: [{ $merge: 'copy' }] } }]",
  "[{ $lookup: { pipeline: [{ $unionWith: { pipeline: [{ '\\u0024out': 'copy' }] } }] } }]",
  "[{ $changeStream: {} }]",
  "[{ $match: { $or: [{ $where: 'true' }] } }]",
  "[{ $group: { _id: 1, a: { $accumulator: {} } } }]",
  "[{ $set: { a: { $function: {} } } }]",
];

describe("a typed MongoDB query", () => {
  it("is read in the forms of mongosh and Compass, also after it is pasted into one line", () => {
    for (const [typed, expected] of Object.entries(FORMS))
      assert.deepEqual(
        [parse(typed), parse(joinLines(typed)), guess(joinLines(typed))],
        [expected, expected, "statement"],
        typed,
      );
  });

  it("is told from a text and from a condition", () => {
    assert.deepEqual(["[ERROR]", "db.example.com", "find me", "db.size > 1 and (a = 1)"].map(guess), [
      "text",
      "text",
      "text",
      "condition",
    ]);
  });

  it("is refused by the parser and at the socket if it writes or runs JavaScript, at any depth", () => {
    const toCommand = (pipeline: string) =>
      `{ aggregate: "c", pipeline: ${pipeline.slice(0, -1)}, { $limit: 1 }], cursor: { batchSize: 2 }, maxTimeMS: 1 }`;
    assert.equal(allowLooking(parseDocument(toCommand("[{ $skip: 1 }]"))), "aggregate");
    for (const pipeline of REFUSED) {
      assert.throws(() => parse(pipeline), { code: "forbidden" }, pipeline);
      for (const command of [toCommand(pipeline), `{ explain: ${toCommand(pipeline)}, verbosity: "queryPlanner" }`])
        assert.throws(() => allowLooking(parseDocument(command)), { code: "forbidden" }, command);
    }
    assert.throws(() => parse("{}, { a: { $function: {} } }"), { code: "forbidden" });
    assert.throws(() => allowLooking(parseDocument('{ explain: { find: "c" }, verbosity: "executionStats" }')), {
      code: "forbidden",
    });
  });

  it("names what is wrong with it", () => {
    for (const [typed, message] of Object.entries({
      "db.users.find()": /reads “users”, but this is “old.orders”/,
      "db.old.orders.deleteMany({})": /deleteMany cannot be used here/,
      "find().forEach(d => print(d))": /forEach cannot be used here/,
      "find(); find()": /more text after the query/,
      "{}.limit('5')": /limit needs a whole number/,
      "find({ a: paid })": /column 11: paid is not recognized/,
    }))
      assert.throws(() => parse(typed), message);
  });

  it("is either read or rejected with a failure, however it is damaged", () => {
    const random = new Random(Number(process.env.CLUSTER_OBSERVER_TEST_SEED ?? 1));
    const texts = [...Object.keys(FORMS), ...REFUSED];
    for (let round = 0; round < 2_000; round++) {
      const [one, other] = [random.pick(texts), random.pick(texts)];
      const typed = one.slice(0, random.below(one.length)) + other.slice(random.below(other.length));
      try {
        parseStatement(typed, NAME);
      } catch (error) {
        assert.ok(isFailure(error) && ["invalid", "forbidden"].includes(error.code), `${typed}: ${error}`);
      }
    }
  });
});
