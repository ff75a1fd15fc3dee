// Random orders in the formats that programs store. Their few names and values let one condition meet all formats.
import { deflateSync, gzipSync } from "node:zlib";
import { BSON } from "mongodb";
import { CACHE_SAMPLES } from "../decoders/frameworks/cache-samples";
import { VECTOR_NAMES, vector } from "../decoders/frameworks/vectors";
import connect from "../decoders/vectors/connect.json";
import values from "../decoders/vectors/values.json";
import type { Random } from "../support/random";

export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };
export type Order = Readonly<Record<string, Json>>;

const CITIES = ["Oslo", "oslo", "Zürich", "北京", 'a"b', "x/y z", "line\nbreak", "del\x7f", "", "null", "true", "1500"];
/** A number that also occurs with leading zeros, which only an expression takes as equal to it. */
export const PADDED_NUMBER = 7;
const IDS = [
  PADDED_NUMBER,
  `${PADDED_NUMBER}`,
  `00${PADDED_NUMBER}`,
  "O-1042",
  "7b1f3c52-9d4e-4a61-8c2b-5e0f1a2b3c4d",
  `0x${"ab".repeat(19)}01`,
  `0x${"ab".repeat(19)}02`,
];

export function drawOrder(random: Random): Order {
  const fields: [string, Json][] = [
    ["id", random.pick(IDS)],
    ["paid", random.pick([true, true, false, null])],
    ["n", random.pick([1500, 4711, 4711, 12.5, 0, -3, 1_700_000_000_000])],
    ["city", random.pick(CITIES)],
    ["at", random.pick(["2026-03-04T10:30:00Z", "2026-03-05T08:00:00.250Z"])],
    ["took", random.pick(["45m", "1h30m", "90m", "PT5400S", "01:30:00", "9:30", "09:30:32.500"])],
    ["born", random.pick([{ $date: { $numberLong: "-41299200000" } }, { $date: "1990-08-24T00:00:00.000Z" }])],
    ["tags", random.sample(["gift", "rush", 7, true], random.below(3))],
    [
      "items",
      Array.from({ length: random.below(3) }, () => ({ sku: random.pick(["A-1", "B-22"]), n: random.below(3) })),
    ],
  ];
  // Some shortcuts look at the first name.
  const first = random.below(fields.length);
  return Object.fromEntries([...fields.slice(first), ...fields.slice(0, first)].filter(() => random.chance(0.9)));
}

const toJson = (value: Json): string => JSON.stringify(value);

/** As `json.dumps` writes it, if `n` is a float. */
export const toPythonJson = (value: Json): string =>
  JSON.stringify(value, null, 1)
    .replace(/,\n */g, ", ")
    .replace(/\n */g, "")
    .replace(/("n": -?\d+)(?=[,}])/g, "$1.0")
    .replace(/[\x7f-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);

function toPhp(value: Json): string {
  if (value === null) return "N;";
  if (typeof value === "boolean") return `b:${Number(value)};`;
  if (typeof value === "number") return `${Number.isInteger(value) ? "i" : "d"}:${value};`;
  if (typeof value === "string") return `s:${Buffer.byteLength(value)}:"${value}";`;
  const entries: [Json, Json][] = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return `a:${entries.length}:{${entries.flat().map(toPhp).join("")}}`;
}

export const toKombu = (body: Buffer, headers: object): string =>
  JSON.stringify({
    body: body.toString("base64"),
    "content-type": "application/json",
    headers,
    properties: { body_encoding: "base64" },
  });

const toConnect = (order: Order): string =>
  toJson({
    schema: {
      type: "struct",
      fields: [{ field: "at", type: "int64", name: "org.apache.kafka.connect.data.Timestamp" }],
    },
    payload: { ...order, at: Date.parse(`${order.at ?? "2026-01-01"}`) },
  });

export const AVRO_SCHEMA_ID = 7;
export const AVRO_SCHEMA = toJson({
  type: "record",
  name: "Order",
  fields: Object.entries({ paid: "boolean", n: "double", city: "string" }).map(([name, type]) => ({ name, type })),
});

/** With Confluent's header, for `AVRO_SCHEMA`. */
export function toAvro({ paid, n = 0, city = "" }: Order): Buffer {
  const [number, name] = [Buffer.alloc(8), Buffer.from(`${city}`)];
  number.writeDoubleLE(Number(n));
  return Buffer.concat([
    Buffer.of(0, 0, 0, 0, AVRO_SCHEMA_ID, Number(paid === true)),
    number,
    Buffer.of(2 * name.length),
    name,
  ]);
}

export type Format = (order: Order, random: Random) => string | Buffer;

/** Formats that no shortcut leaves to the decoder. */
export const PLAIN_FORMATS: readonly Format[] = [
  toJson,
  toPythonJson,
  (order) =>
    JSON.stringify(order, null, 2).replace(": 1500", ": 1.5e3").replace(": 4711", ": 4.711E+3").replace("x/y", "x\\/y"),
  (order) => toJson([order]),
  (order) => `${order.city}`.replace("\x7f", ""),
  (order) => toJson(order.id ?? null),
  (order) => `i:${order.n ?? 0};`,
];

/** Formats whose bytes can be readable. */
export const TEXT_FORMATS: readonly Format[] = [
  ...PLAIN_FORMATS,
  (order, random) => random.pick([" ", "\n", "\t", "\ufeff"]) + toJson(order),
  toPhp,
  (order) => toPhp(toPhp(order)),
  (order) =>
    Object.entries(order)
      .map(([name, value]) => `${name}|${toPhp(value)}`)
      .join(""),
  toConnect,
  (order) => gzipSync(toJson(order)).toString("base64"),
  (order) => toKombu(Buffer.from(toJson(order)), {}),
  (order) => toKombu(deflateSync(toPythonJson(order)), { compression: "application/x-gzip" }),
];

export const FORMATS: readonly Format[] = [
  ...TEXT_FORMATS,
  (order) => gzipSync(toJson(order)),
  (order) => deflateSync(toPhp(order)),
  (order) => Buffer.from(BSON.serialize(order)),
  (order) => Buffer.from(`\ufeff${toJson(order)}`, "utf16le"),
  (order) => Buffer.concat([Buffer.from("\0celery-compressed\0application/x-gzip\0"), deflateSync(toJson(order))]),
];

/** What real serializers and clients have written, in all other formats. */
export const SAMPLES: readonly Buffer[] = [
  ...values.map(({ hex }) => Buffer.from(hex, "hex")),
  ...connect.map(({ json }) => Buffer.from(json)),
  ...VECTOR_NAMES.map(vector),
  ...CACHE_SAMPLES.map(({ bytes }) => bytes),
].filter(({ length }) => length < 4_000);

/** Values on which a condition may be undecided. */
export const ODD_FORMATS: readonly Format[] = [
  (order, random) => toJson(order).slice(0, -1 - random.below(8)),
  (order, random) => toPhp(order).slice(0, -1 - random.below(8)),
  (order) => `level=info city=${order.city} paid=${order.paid}`,
  (order) => `{"n":1,${toJson({ ...order, n: 1500 }).slice(1)}`,
  (_, random) => random.bytes(random.below(12)),
  ...Array<Format>(5).fill((_, random) => random.pick(SAMPLES)),
];

export const drawValue = (random: Random, formats: readonly Format[]): Buffer =>
  Buffer.from(random.pick(formats)(drawOrder(random), random));
