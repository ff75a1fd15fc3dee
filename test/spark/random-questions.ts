// Questions about the tables of write_tables.py. Their operands are the edge cases of each column, as users type them.

import type { SearchQuery } from "../../src/core/contract/search";
import type { SparkFilter, SparkQuestion } from "../../src/tables/spark/question";
import type { Random } from "../support/random";

const WORDS = [
  "Oslo",
  "oslo",
  '"Köln"',
  "北京",
  '""',
  "null",
  '"null"',
  '" Oslo"',
  '"😀"',
  '"100%"',
  "M",
  `"O'Hara \\"x\\""`,
];
const CODES = ["7", '"7"', "007", "10", "0", "7.5", "seven", "true", "9007199254740993", "null"];
const TIMES = [
  ...[
    "2026-03-29",
    "2026-03-08",
    "2026-10-25",
    "2026-06-02",
    '"2026-03-29 02:30"',
    '"2026-10-25 02:30"',
    '"2026-11-01 01:30"',
  ],
  ...[
    "2026-03-28T12:00:00Z",
    "2026-10-24T10:00:00+02:00",
    "2026-03-07T03:00:00.12",
    "2026-10-31T01:00:00.000000001Z",
    "null",
  ],
];
const NUMBERS = ["0", "3", "7.5", "-1", "300", "0.1", "0.5", "1e2", "null", '"3"'];

const OPERANDS: Readonly<Record<string, readonly string[]>> = {
  city: WORDS,
  code: CODES,
  note: ["refund", '"wants a refund"', "123e4567-e89b-12d3-a456-426614174000", "paid", "null"],
  qty: [...NUMBERS, "Oslo"],
  big: ["9007199254740992", "9007199254740993", "9223372036854775807", "500000", "1e30"],
  epoch: [...TIMES, "1774742400000"],
  price: [...NUMBERS, "0.10", "299.995"],
  score: [...NUMBERS, "0.3333333333333333", "NaN", "Infinity", "12345678.5"],
  ratio: NUMBERS,
  paid: ["true", "false", "TRUE", "null"],
  day: TIMES,
  at: TIMES,
  local: TIMES,
  nanos: TIMES,
  tags: WORDS,
  "tags[0]": WORDS,
  "customer.name": WORDS,
  "customer.age": ["17", "18", "null"],
  "items.sku": CODES,
  "items.n": NUMBERS,
  "attrs.color": WORDS,
  month: ["9", "09", '"09"', "10"],
  region: ['"Köln"', '"a b"', "a", '"x/y"', "null"],
  shard: ["1", "2"],
  part: ["0", "1"],
  '"a.b `c`"': ["1", "null"],
};
const OPERATORS = ["=", "=", "=", "!=", "<", "<=", ">", ">=", "contains"];
const SEARCHED = [
  "refund",
  "wants a refund",
  "OSLO",
  "köln",
  "100%",
  "a_b",
  "123",
  "345678",
  "03-29",
  "t02:30",
  "true",
  "age",
  "ull",
];
const PATTERNS = [...SEARCHED, "o*o", "?yon", "2026-03-2*", "*.5", "30?"];
const MEASURES = ["qty", "big", "price", "score", "ratio", "at", "day", "customer.age", "month"];
const GROUPED = [
  "city",
  "code",
  "qty",
  "big",
  "price",
  "score",
  "ratio",
  "paid",
  "day",
  "at",
  "local",
  "nanos",
  "customer.name",
  "attrs.color",
  "month",
  "region",
  "a.b `c`",
];
const ZONES = ["UTC", "Europe/Berlin", "America/New_York", "Asia/Kolkata"];

export function createQuestion(random: Random, columns: readonly string[]): SparkQuestion {
  const known = (fields: readonly string[]) =>
    fields.filter(
      (field) => columns.includes(field.replaceAll('"', "")) || columns.includes(field.replace(/[.[].*/, "")),
    );
  const comparison = (): string => {
    const field = random.pick(known(Object.keys(OPERANDS)));
    if (random.below(8) === 0) return `${field}${random.pick(["", " is null", " is number", " is text"])}`;
    const operand = random.pick(OPERANDS[field] ?? []);
    // A time that a clock change skips or repeats has no order.
    return `${field} ${random.pick(/ 0\d:30/.test(operand) ? ["=", "!="] : OPERATORS)} ${operand}`;
  };
  const expression = (depth: number): string => {
    const shape = depth === 0 ? 9 : random.below(7);
    if (shape === 0) return `not (${expression(depth - 1)})`;
    return shape < 3
      ? `(${expression(depth - 1)}) ${shape === 1 ? "and" : "or"} (${expression(depth - 1)})`
      : comparison();
  };
  const query = (): SearchQuery => {
    const shape = random.below(10);
    if (shape === 0) return { text: random.pick(SEARCHED), matchCase: random.below(4) === 0 };
    if (shape === 1)
      return {
        where: [
          random.pick([
            { field: "code", equals: 7 },
            { field: "code", equals: "7" },
            { field: "city", contains: "slo" },
          ]),
        ],
      };
    return shape === 2 ? {} : { expression: expression(2), timeZone: random.pick(ZONES) };
  };
  const filter: SparkFilter =
    random.below(10) === 0 ? { conditions: [], cellPattern: random.pick(PATTERNS) } : { conditions: [query()] };
  const shape = random.below(5);
  if (shape < 2) {
    const by = Array.from({ length: random.pick([0, 1, 1, 1, 2]) }, () => random.pick(known(GROUPED)));
    const measure = random.below(3) > 0 ? random.pick(known(MEASURES)) : undefined;
    return { filter, by, measure, minCount: random.pick([0, 0, 2]), limit: 1_000 };
  }
  const sortable = known(GROUPED).filter((field) => columns.includes(field));
  const sort = shape === 2 ? { column: random.pick(sortable), descending: random.below(2) === 0 } : undefined;
  return { filter, sort, offset: 0, limit: random.pick([7, 1_000, 1_000]) };
}
