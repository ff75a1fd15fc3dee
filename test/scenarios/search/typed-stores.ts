// The systems whose values have types, which their shells print in other ways than JSON does.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { BSON, MongoClient } from "mongodb";
import { SUPERUSER } from "../../../dev/servers/hdfs-configuration";
import { cassandraProblem, withCql } from "../../../dev/servers/neighbours/cassandra";
import { mongodb, mongodbProblem } from "../../../dev/servers/neighbours/mongodb";
import { servers } from "../../../dev/servers/shared";
import { reuseServer } from "../../support/reused-servers";
import { Files } from "../../systems/hdfs/files";
import { DECODED, PACKED, type Sample, type Subject } from "./subject";

const UUID = "7b1f3c52-9d4e-4a61-8c2b-5e0f1a2b3c4d";
const OBJECT_ID = "65e5a2281c9d440000a1b2c3";
const UNKNOWN_TYPE = { fieldGap: /cannot be compared as a shell prints it/ };
const ROUNDED = { field: undefined };

/** The printed forms are those of `printable-bson` in @mongosh/shell-bson 3.2, and of Node's `inspect`. */
const BSON_VALUES: Readonly<Record<string, readonly [value: unknown, printed: string, more?: Partial<Sample>]>> = {
  string: ["paid in full", "'paid in full'"],
  escaped: [`it's "C:\\new"\n\x01`, '`it\'s "C:\\\\new"\\n\\x01`'],
  int: [new BSON.Int32(-4711), "-4711"],
  double: [new BSON.Double(1.5e21), "1.5e+21"],
  nan: [Number.NaN, "NaN"],
  long: [BSON.Long.fromString("9223372036854775807"), "Long('9223372036854775807')"],
  decimal: [new BSON.Decimal128("1234.50"), "Decimal128('1234.50')"],
  boolean: [true, "true"],
  objectId: [new BSON.ObjectId(OBJECT_ID), `ObjectId('${OBJECT_ID}')`],
  uuid: [new BSON.UUID(UUID), `UUID('${UUID}')`],
  date: [new Date("1990-08-24T10:30:00.250Z"), "ISODate('1990-08-24T10:30:00.250Z')"],
  oldDate: [new Date("1968-09-10T00:00:00Z"), "ISODate('1968-09-10T00:00:00.000Z')"],
  farDate: [new Date("+010000-01-01T00:00:00Z"), "ISODate('+010000-01-01T00:00:00.000Z')"],
  timestamp: [new BSON.Timestamp({ t: 1772620200, i: 3 }), "Timestamp({ t: 1772620200, i: 3 })"],
  binary: [Buffer.of(0, 0xff, 0x10), "Binary.createFromBase64('AP8Q', 0)"],
  textBinary: [Buffer.from("green tea"), "Binary.createFromBase64('Z3JlZW4gdGVh', 0)"],
  packed: [PACKED, `Binary.createFromBase64('${PACKED.toString("base64")}', 0)`, { gap: DECODED }],
  md5: [new BSON.Binary(Buffer.alloc(16, 0xab), 5), `MD5('${"ab".repeat(16)}')`],
  vector: [
    BSON.Binary.fromFloat32Array(Float32Array.of(1.5, -2)),
    "Binary.fromFloat32Array(new Float32Array([ 1.5, -2 ]))",
  ],
  regex: [/^a\/b/i, "/^a\\/b/i"],
  code: [new BSON.Code("f(1)"), "Code('f(1)')"],
  minKey: [new BSON.MinKey(), "MinKey()", UNKNOWN_TYPE],
  reference: [
    new BSON.DBRef("users", new BSON.ObjectId(OBJECT_ID)),
    `DBRef('users', ObjectId('${OBJECT_ID}'))`,
    UNKNOWN_TYPE,
  ],
  array: [["gift", new BSON.Double(7), null], "[ 'gift', 7, null ]"],
  document: [
    { city: "Oslo", "since when": new Date(0), n: BSON.Long.fromInt(5) },
    "{\n  city: 'Oslo',\n  'since when': ISODate('1970-01-01T00:00:00.000Z'),\n  n: Long('5')\n}",
  ],
};

export const mongodbSubject: Subject = {
  problem: mongodbProblem(),
  async prepare(onEnd) {
    const server = await reuseServer("mongodb");
    onEnd(() => server.stop());
    const connection = mongodb.connection(server.port);
    const driver = await MongoClient.connect(`${connection.url}`, { serverSelectionTimeoutMS: 600_000 });
    onEnd(() => driver.close());
    const values = Object.entries(BSON_VALUES);
    await driver
      .db("shop")
      .collection<{ _id: string; [field: string]: unknown }>("values")
      .insertMany([
        ...values.map(([name, [value]]) => ({ _id: name, [name]: value })),
        { _id: "low", n: new BSON.Decimal128("9.5"), at: new Date("1960-06-01") },
        { _id: "high", n: BSON.Long.fromInt(10), at: new Date("1985-06-01") },
        { _id: "other", oldDate: new Date("1968-09-11"), array: ["gift"], document: { city: "Oslo" } },
      ]);
    return {
      connection,
      path: "shop/values",
      samples: [
        ...values.map(([item, [, printed, more]]) => ({ item, printed, field: `value.${item}`, ...more })),
        { item: "oldDate", printed: "1968-09-10", field: "value.oldDate" },
        { item: "oldDate", printed: "1968-09-10T00:00:00.000Z", field: "value.oldDate" },
      ],
      orders: {
        "value.n > 9.75": ["high"],
        "value.at < 1969-12-31": ["low"],
        "value.at contains 1960": ["low"],
      },
    };
  },
};

/** By type: a literal, and what cqlsh 6.2 prints for it with its defaults. */
const CQL_VALUES: readonly (readonly [type: string, literal: string, printed: string, more?: Partial<Sample>])[] = [
  ["text", "'it''s C:\\new\n'", "it's C:\\\\new\\n"],
  ["bigint", "-9223372036854775808", "-9223372036854775808"],
  ["varint", "170141183460469231731687303715884105728", "170141183460469231731687303715884105728"],
  ["decimal", "-0.00000000001", "-1E-11"],
  ["float", "0.6666667", "0.666667", ROUNDED],
  ["float", "1234.5678", "1234.56775", ROUNDED],
  ["float", "123456.7", "1.2346e+05", ROUNDED],
  ["double", "0.7999999999999999", "0.8", ROUNDED],
  ["double", "2.7182851", "2.71829", ROUNDED],
  ["double", "-Infinity", "-Infinity"],
  ["boolean", "true", "True"],
  ["blob", "0x00ff10", "0x00ff10"],
  ["blob", "0x677265656e20746561", "0x677265656e20746561"],
  ["blob", "0x7b2261223a20317d", "0x7b2261223a20317d"],
  ["blob", `0x${PACKED.toString("hex")}`, `0x${PACKED.toString("hex")}`, { gap: DECODED }],
  ["uuid", UUID, UUID],
  ["inet", "'2001:db8:0:0:0:0:0:1'", "2001:db8::1"],
  ["date", "'1969-12-31'", "1969-12-31"],
  ["timestamp", "'2026-01-02T03:04:05.006Z'", "2026-01-02 03:04:05.006000+0000"],
  ["timestamp", "'1901-01-01T00:00:00Z'", "1901-01-01 00:00:00.000000+0000"],
  ["time", "'07:15:32'", "07:15:32.000000000"],
  ["time", "'23:59:59.5'", "23:59:59.500000000"],
  ["duration", "1y2mo3d4h5m6s7ms", "1y2mo3d4h5m6s7ms"],
  ["list<int>", "[3, 1, 2]", "[3, 1, 2]"],
  ["set<text>", "{'b', 'it''s'}", "{'b', 'it''s'}"],
  ["map<int, text>", "{2: 'two', 1: 'one'}", "{1: 'one', 2: 'two'}"],
  ["map<text, timestamp>", "{'paid': '2026-01-03T00:00:00Z'}", "{'paid': '2026-01-03 00:00:00.000000+0000'}"],
  ["tuple<int, text, boolean>", "(7, null, false)", "(7, None, False)"],
  ["place", "{street: 'Linden', since: '1999-12-31'}", "{street: 'Linden', since: 1999-12-31, n: null}"],
  ["vector<float, 2>", "[0.3333333, 3e9]", "[0.333333, 3e+09]", ROUNDED],
];

export const cassandraSubject: Subject = {
  problem: cassandraProblem(),
  async prepare(onEnd) {
    const server = await reuseServer("cassandra");
    onEnd(() => server.stop());
    const columns = CQL_VALUES.map(([type], at) => `c${at} ${type}`);
    const ordered = { low: "'09:30:32', 45m", mid: "'09:45:00', 1h30m", high: "'18:00:00.5', 10h", top: "null, 2d" };
    const statements = [
      "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
      "CREATE TYPE shop.place (street text, since date, n int)",
      `CREATE TABLE shop.items (id text, k int, owner text static, t time, d duration, months duration, ${columns}, PRIMARY KEY (id, k))`,
      ...CQL_VALUES.map(([, literal], at) => `INSERT INTO shop.items (id, k, c${at}) VALUES ('c${at}', 0, ${literal})`),
      ...Object.entries(ordered).map(
        ([id, cells]) => `INSERT INTO shop.items (id, k, t, d) VALUES ('${id}', 0, ${cells})`,
      ),
      "INSERT INTO shop.items (id, k, months) VALUES ('other', 0, 1mo)",
      "INSERT INTO shop.items (id, owner) VALUES ('static', 'Bodil')",
    ];
    await withCql(server.port, async (client) => {
      for (const statement of statements) await client.execute(statement);
    });
    return {
      connection: { servers: [`localhost:${server.port}`] },
      path: "shop/items",
      identify: ({ uri }) => /\/items\/([^/]+)/.exec(uri)?.[1] ?? uri,
      samples: [
        ...CQL_VALUES.map(([, , printed, more], at) => ({ item: `c${at}`, printed, field: `value.c${at}`, ...more })),
        { item: "static", printed: "Bodil", field: "value.owner" },
      ],
      orders: {
        'value.t < "9:45:00"': ["low"],
        "value.t = 09:30": ["low"],
        "value.d > 2h": ["high", "top"],
        "value.d = 90m": ["mid"],
        "value.months > 27d": ["other"],
        "value.months > 30d": /cannot be compared/,
      },
    };
  },
};

/** The cells of types.parquet, as write_types.py prints them, and then as pandas and Python do. */
const PARQUET_CELLS: readonly (readonly [item: string, column: string, printed: string])[] = [
  ["1", "t", "08:00:00"],
  ["1", "d", "00:45:00"],
  ["1", "ts", "2026-03-04 10:30:05.25"],
  ["1", "tz", "1968-09-10 01:02:03+00"],
  ["1", "day", "2026-03-04"],
  ["1", "n", "1500.0"],
  ["2", "n", "1e-07"],
  ["1", "price", "12.50"],
  ["1", "b", "\\x00\\xFFab"],
  ["1", "tags", "[gift, rush]"],
  ["1", "home", "{'city': Oslo, 'n': 7}"],
  ["1", "m", "{1=one}"],
  ["1", "u", UUID],
  ["1", "f", "0.1"],
  ["1", "paid", "true"],
  ["3", "d", "1 year 2 days 01:30:00"],
  ["3", "t", "18:00:00.500000"],
  ["2", "d", "0 days 10:00:00"],
  ["2", "tz", "2026-03-05 08:00:00+00:00"],
  ["1", "b", "b'\\x00\\xffab'"],
  ["1", "tags", "['gift', 'rush']"],
];

export const hdfsSubject: Subject = {
  async prepare(onEnd) {
    const { hdfs } = servers();
    const files = new Files(hdfs);
    const directory = `search-scenario-${Date.now()}`;
    await files.write([directory, "types.parquet"], readFileSync(join(__dirname, "types.parquet")));
    onEnd(() => files.remove(directory));
    return {
      connection: { url: hdfs.url, user: SUPERUSER },
      path: `${directory}/types.parquet`,
      flags: ["--entries"],
      identify: ({ row }) => `${row?.cells.id}`,
      samples: PARQUET_CELLS.map(([item, field, printed]) => ({ item, field, printed })),
      orders: {
        "t > 9:00": ["2", "3"],
        "t = 09:30": ["2"],
        "t > 9am": /cannot be compared/,
        "d > 2h": ["2", "3"],
        "tz < 1970-01-01": ["1"],
        "price > 4": ["1"],
      },
    };
  },
};
