// NumPy's scalars, which every sum or mean of pandas returns. They are pickled as a dtype and the bytes of the value.
import { toDataView } from "../../core/bytes";
import { type Decoded, exactInteger, Tagged } from "../../core/values/decoded";
import { shortFloat } from "../short-float";
import { floating } from "./plain";

type ReadScalar = (view: DataView, isLittle: boolean) => Decoded;

/** By the dtype's code, whose digit is the size in bytes. */
const READERS = new Map<string, ReadScalar>([
  ["b1", (view) => view.getUint8(0) !== 0],
  ["i1", (view) => view.getInt8(0)],
  ["u1", (view) => view.getUint8(0)],
  ["i2", (view, isLittle) => view.getInt16(0, isLittle)],
  ["u2", (view, isLittle) => view.getUint16(0, isLittle)],
  ["i4", (view, isLittle) => view.getInt32(0, isLittle)],
  ["u4", (view, isLittle) => view.getUint32(0, isLittle)],
  ["i8", (view, isLittle) => exactInteger(view.getBigInt64(0, isLittle))],
  ["u8", (view, isLittle) => exactInteger(view.getBigUint64(0, isLittle))],
  ["f4", (view, isLittle) => floating(shortFloat(view.getFloat32(0, isLittle)))],
  ["f8", (view, isLittle) => floating(view.getFloat64(0, isLittle))],
]);

const CODE_POINT_BYTES = 4;
const MAX_CODE_POINT = 0x10ffff;

/** The number, Boolean or text that a scalar holds. Undefined for other dtypes. */
export function readNumpyScalar(dtype: Decoded | undefined, bytes: Uint8Array | undefined): Decoded | undefined {
  if (!bytes || !(dtype instanceof Tagged) || !(dtype.value instanceof Map)) return undefined;
  const [given, state] = [dtype.value.get("arguments"), dtype.value.get("state")];
  if (!Array.isArray(given) || !Array.isArray(state)) return undefined;
  const [code] = given;
  const isLittle = state[1] !== ">";
  if (code === `U${bytes.length / CODE_POINT_BYTES}`) return readText(toDataView(bytes), isLittle);
  const fits = typeof code === "string" && code.slice(1) === `${bytes.length}`;
  return fits ? READERS.get(code)?.(toDataView(bytes), isLittle) : undefined;
}

function readText(view: DataView, isLittle: boolean): string | undefined {
  let text = "";
  for (let at = 0; at + CODE_POINT_BYTES <= view.byteLength; at += CODE_POINT_BYTES) {
    const codePoint = view.getUint32(at, isLittle);
    if (codePoint > MAX_CODE_POINT) return undefined;
    text += String.fromCodePoint(codePoint);
  }
  return text;
}
