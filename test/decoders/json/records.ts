import * as fc from "fast-check";

const NAMES = [
  "a",
  "b",
  "c",
  "a",
  "b",
  "c",
  "a.b",
  "\\u0061",
  "0",
  "é",
  "\\u00e9",
  "",
  "value",
  "@type",
  "$reference",
  "a\\n",
  "a_name_of_more_than_16_bytes",
  "a_name_of_more_than_16_byteS",
];
export const NUMBERS = [
  "0",
  "7",
  "-7",
  "-0",
  "1.50",
  "1.5",
  "7.0",
  "1e2",
  "1E-7",
  "0.0000001",
  "0.30000000000000004",
  "0.30000000000000003",
  "9007199254740993",
  "123456789012345678901234567890123456",
];
export const STRINGS = [
  "",
  "7",
  "Oslo",
  "\\u004fslo",
  "é",
  "\\u00C9t\\u00e9",
  "\\u4e2d\\u6587",
  "中文",
  "\\u202e\\u0085",
  "\\ud83d\\ude00",
  "a\\/b, c",
  "x\\nice",
  "\\u00e9\\u001b[0m",
  "\\u0022hi\\u005c",
  '{\\"a\\":1}',
  "2026-03-03T10:30:00Z",
  "2026-03-03T11:00:00+02:00",
].map((text) => `"${text}"`);
export const ODD_VALUES = [
  '"\\ud83d"',
  '"\\ude00\\ud83d"',
  '"x\\u000aice"',
  "NaN",
  "-Infinity",
  '{"key":"b","value":1}',
];

/** The text of objects, of which a few have duplicate names or numbers that JSON lacks. */
export const { object: jsonObject } = fc.letrec<{ value: string; object: string }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    { weight: 3, arbitrary: fc.constantFrom(...NUMBERS, ...STRINGS, ...ODD_VALUES, "null", "true", "false") },
    tie("object"),
    fc.array(tie("value"), { maxLength: 3 }).map((items) => `[${items}]`),
  ),
  object: fc
    .tuple(
      fc.array(fc.tuple(fc.constantFrom(...NAMES), tie("value")), { maxLength: 3 }),
      fc.constantFrom("", " ", "\t\r"),
    )
    .map(
      ([members, space]) =>
        `{${space}${members.map(([name, value]) => ["", `"${name}"`, ":", value, ""].join(space))}}`,
    ),
}));

const damage = fc.constantFrom("", ...'"\\,:{}[]0-.eu x\t\n\0\x0b', "\\u12", "tru", "1e+2", "true", Buffer.of(0xc3));

/** Objects with one change, which most often makes them invalid. */
export const damagedObject = fc.tuple(jsonObject, fc.nat(), fc.nat(1), damage).map(([json, at, removed, inserted]) => {
  const whole = Buffer.from(json);
  const cut = at % (whole.length + 1);
  return Buffer.concat([whole.subarray(0, cut), Buffer.from(inserted), whole.subarray(cut + removed)]);
});
