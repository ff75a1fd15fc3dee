import * as fc from "fast-check";
import { BSON } from "mongodb";

const string = fc.oneof(fc.string({ unit: "binary" }), fc.string());
const name = fc.constantFrom("a", "b", "10", "2", "", "a.b", "名", 'q"\n');
const int64 = fc.oneof(fc.bigInt(-5n, 5n), fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n));
const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });

const scalar = fc.oneof(
  string,
  fc.constantFrom(null, true, false, new BSON.MinKey(), new BSON.MaxKey(), new BSON.BSONRegExp("^a/\\d", "im")),
  fc.integer().map((value) => new BSON.Int32(value)),
  fc.oneof(fc.double(), fc.integer()).map((value) => new BSON.Double(value)),
  int64.map((value) => BSON.Long.fromBigInt(value)),
  fc.tuple(int64, fc.integer({ min: -40, max: 40 })).map((parts) => new BSON.Decimal128(parts.join("E"))),
  fc.date({ noInvalidDate: true }),
  fc.integer({ min: 0, max: 4e12 }).map((time) => new Date(time)),
  bytes(12).map((id) => new BSON.ObjectId(id)),
  fc.tuple(bytes(16), fc.constantFrom(0, 2, 3, 4, 5, 128)).map((parts) => new BSON.Binary(...parts)),
  fc.nat().map((i) => new BSON.Timestamp({ t: 1, i })),
  string.chain((code) =>
    fc.constantFrom<unknown>(new BSON.BSONSymbol(code), new BSON.Code(code), new BSON.Code(code, { a: "b" })),
  ),
);

/** Documents with values of all types, as objects of the official driver. */
export const { document: anyDocument } = fc.letrec<{ value: unknown; document: BSON.Document }>((tie) => ({
  value: fc.oneof({ maxDepth: 3 }, scalar, scalar, fc.array(tie("value"), { maxLength: 3 }), tie("document")),
  document: fc.dictionary(name, tie("value"), { maxKeys: 6, noNullPrototype: true }),
}));
