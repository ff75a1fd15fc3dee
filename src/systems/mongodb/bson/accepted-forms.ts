import { type Message, text } from "../../../core/text";

const FORMS: readonly (readonly [names: readonly string[], forms: string])[] = [
  [
    ["Date", "ISODate", "$date"],
    'ISODate("2026-03-04"), ISODate("2026-03-04T10:30:00+08:00"), new Date(1772620200000), new Date()',
  ],
  [["NumberInt", "Int32", "$numberInt"], "NumberInt(-2147483648) … NumberInt(2147483647)"],
  [["NumberLong", "Long", "$numberLong"], 'NumberLong("-9223372036854775808") … NumberLong("9223372036854775807")'],
  [["Double", "$numberDouble"], "Double(1234.5), Double(1e308), NaN, Infinity"],
  [["NumberDecimal", "Decimal128", "$numberDecimal"], 'NumberDecimal("1234.50"), NumberDecimal("1E+3")'],
  [["UUID", "$uuid"], 'UUID("7b1f3c52-9a04-4d6e-8c11-20aa5be0f9d3")'],
  [["BinData"], 'BinData(0, "Base64")'],
  [["RegExp", "BSONRegExp"], '/pattern/i, RegExp("pattern", "i")'],
  [["Timestamp", "$timestamp"], "Timestamp(1772620200, 1), Timestamp({ t: 1772620200, i: 1 })"],
];

/** @param name of a shell call or an Extended JSON wrapper */
export function wrongValue(name: string): Message {
  if (name === "$binary $legacyUuid")
    return text(
      "the bytes and the text of this UUID differ. Replace both with {0}",
      'CSUUID("…"), JUUID("…"), PYUUID("…")',
    );
  if (/^(?:ObjectI[dD]|\$oid)$/.test(name))
    return text("{0} has an invalid value: it needs 24 hexadecimal digits in quotes", name);
  const forms = FORMS.find(([names]) => names.includes(name))?.[1];
  return forms
    ? text("{0} has an invalid or ambiguous value. Accepted forms: {1}", name, forms)
    : text("{0} has an invalid value", name);
}
