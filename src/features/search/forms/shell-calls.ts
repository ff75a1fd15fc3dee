// The calls with which MongoDB's shells write a value, such as `ObjectId("…")`, as the operands of conditions.
import { formatUuid, parseUuid } from "../../../core/binary/uuid";
import { isNumber } from "../../../core/values/compare-numbers";
import { timeOperand } from "../compare-times";

interface CallForm {
  readonly names: RegExp;
  readonly example: string;
  /** @param inner what stands between the parentheses, without the quotes of a single string */
  read(inner: string, name: string): string | false | undefined;
}

const TIMESTAMP = /^(\d+)\s*,\s*(\d+)$|^\{\s*"?t"?\s*:\s*(\d+)\s*,\s*"?i"?\s*:\s*(\d+)\s*\}$/;
/** `new Date` reads any other time in the zone of the shell, which is unknown here. */
const ABSOLUTE_TIME = /^\d{4}-\d\d-\d\d(?:[T ].*(?:Z|[+-]\d\d:?\d\d))?$/;

const FORMS: readonly CallForm[] = [
  {
    names: /^ObjectI[dD]$/,
    example: 'ObjectId("66f000000000000000abc001")',
    read: (inner) => /^[\da-f]{24}$/i.test(inner) && `ObjectId('${inner.toLowerCase()}')`,
  },
  {
    names: /^(?:ISODate|Date(?:\.now)?)$/,
    example: 'ISODate("2026-03-04T10:30:00Z")',
    read(inner, name) {
      if (/^\d{13}$/.test(inner)) return `ISODate('${new Date(Number(inner)).toISOString()}')`;
      const isExact = name === "ISODate" ? /^\d{4}-/.test(inner) : ABSOLUTE_TIME.test(inner);
      return isExact && timeOperand(inner, "UTC") && `ISODate('${inner}')`;
    },
  },
  {
    names: /^(?:CS|J|PY|N|L)?UUID$/,
    example: 'UUID("7b1f3c52-9d4e-4a61-8c2b-5e0f1a2b3c4d")',
    read(inner) {
      const bytes = parseUuid(inner);
      // The bare text equals a UUID in every byte order.
      return bytes && formatUuid(bytes);
    },
  },
  {
    names: /^(?:Long|Int32|Number(?:Long|Int))$/,
    example: 'Long("1500")',
    read: (inner, name) => /^[+-]?\d+$/.test(inner) && `${name}('${inner}')`,
  },
  {
    names: /^(?:Double|Decimal(?:128)?|NumberDecimal)$/,
    example: 'Decimal128("12.50")',
    read: (inner, name) => (isNumber(inner) || inner === "NaN") && `${name}('${inner}')`,
  },
  {
    names: /^Timestamp$/,
    example: "Timestamp({ t: 1772620200, i: 1 })",
    read(inner) {
      const [time, counter] = TIMESTAMP.exec(inner)?.slice(1).filter(Boolean) ?? [];
      return time && `Timestamp({ t: ${time}, i: ${counter} })`;
    },
  },
  {
    names: /^(?:BinData|Binary\.createFromBase64)$/,
    example: 'BinData(0, "AP8Q")',
    read(inner, name) {
      const form = name === "BinData" ? /^\d+\s*,\s*["']([\w+/]*=*)["']$/ : /^["']?([\w+/]*=*)(?:["']\s*,\s*\d+)?$/;
      const [, base64] = form.exec(inner) ?? [];
      if (base64 === undefined) return undefined;
      const bytes = Buffer.from(base64, "base64");
      const isUuid = bytes.length === 16 && /^4\s*,|,\s*4$/.test(inner);
      return isUuid ? formatUuid(bytes) : `Binary.createFromBase64('${base64}')`;
    },
  },
  {
    names: /^MD5$/,
    example: 'MD5("d41d8cd98f00b204e9800998ecf8427e")',
    read: (inner) => /^[\da-f]{32}$/i.test(inner) && `MD5('${inner}')`,
  },
];

export interface ShellCall {
  /** The value in the form that comparisons read. Absent if the call does not name exactly one value. */
  readonly operand?: string;
  /** A call of this type that works. */
  readonly example: string;
}

/** Undefined unless the text begins like a call of a known type. */
export function readShellCall(typed: string): ShellCall | undefined {
  const [, name = "", rest = ""] = /^(?:new\s+)?([\w.]+)\((.*)$/s.exec(typed) ?? [];
  const form = FORMS.find(({ names }) => names.test(name));
  if (!form) return undefined;
  const inner = rest
    .slice(0, -1)
    .trim()
    .replace(/^["'“‘]([^"']*)["'”’]$/, "$1");
  return { operand: (rest.endsWith(")") && form.read(inner, name)) || undefined, example: form.example };
}
