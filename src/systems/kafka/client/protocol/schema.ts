import { getOrCreate } from "../../../../core/collections/group-by";
import schemas from "./schemas.json";

/**
 * The type of a field. Strings, bytes and arrays are encoded differently in "flexible" versions, which the type does
 * not show.
 */
export type Type =
  | { readonly is: Primitive; readonly nullable: boolean }
  | { readonly is: "array"; readonly of: Type; readonly nullable: boolean }
  | { readonly is: "struct"; readonly fields: readonly FieldType[]; readonly nullable: boolean };

const PRIMITIVES = [
  "boolean",
  "int8",
  "int16",
  "uint16",
  "int32",
  "int64",
  "uuid",
  "string",
  "bytes",
  "records",
] as const;
export type Primitive = (typeof PRIMITIVES)[number];
/** The types of fixed length. */
export type Plain = Exclude<Primitive, "string" | "bytes" | "records">;

export interface FieldType {
  readonly name: string;
  readonly type: Type;
  /** The number of a tagged field. Such fields are optional, and follow all others. */
  readonly tag?: number;
  /** The first version that has this field. `to` is the last. */
  readonly from: number;
  readonly to: number;
}

/** The version of a message, which decides its fields and their encoding. */
export interface Layout {
  readonly version: number;
  /** Whether lengths are compact, and tagged fields follow every structure (KIP-482). */
  readonly flexible: boolean;
}

export const inVersion = ({ from, to }: FieldType, version: number): boolean => version >= from && version <= to;

/**
 * Reads the notation of schemas.json: `{errorCode:int16,groups:[{id:string?}]@1-,epoch:int64#1@3-7}`. `?` means
 * nullable, `#` the tag, and `@` the versions.
 */
export function parseSchema(notation: string): Type {
  const parser = new Parser(notation);
  const type = parser.type();
  parser.end();
  return type;
}

class Parser {
  private at = 0;

  constructor(private readonly notation: string) {}

  type(): Type {
    if (this.skip("{")) {
      const fields: FieldType[] = [];
      while (!this.skip("}")) {
        fields.push(this.field());
        this.skip(",");
      }
      return { is: "struct", fields, nullable: this.skip("?") };
    }
    if (this.skip("[")) {
      const of = this.type();
      if (!this.skip("]")) throw this.error("]");
      return { is: "array", of, nullable: this.skip("?") };
    }
    const word = this.match(/[a-z0-9]+/y);
    const is = PRIMITIVES.find((primitive) => primitive === word);
    if (!is) throw this.error("a type");
    return { is, nullable: this.skip("?") };
  }

  private field(): FieldType {
    const name = this.match(/[A-Za-z]+/y);
    if (!name || !this.skip(":")) throw this.error("a field");
    const type = this.type();
    const tag = this.skip("#") ? { tag: Number(this.match(/\d+/y)) } : {};
    if (!this.skip("@")) return { name, type, ...tag, from: 0, to: Number.POSITIVE_INFINITY };
    const from = Number(this.match(/\d+/y));
    this.skip("-");
    const to = this.match(/\d+/y);
    return { name, type, ...tag, from, to: to === "" ? Number.POSITIVE_INFINITY : Number(to) };
  }

  end(): void {
    if (this.at < this.notation.length) throw this.error("the end");
  }

  private skip(character: string): boolean {
    if (this.notation[this.at] !== character) return false;
    this.at++;
    return true;
  }

  private match(pattern: RegExp): string {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.notation)?.[0] ?? "";
    this.at += found.length;
    return found;
  }

  private error(wanted: string): Error {
    return new Error(`${wanted} expected at ${this.at} of ${this.notation}`);
  }
}

/** A kind of request with its response, and the supported versions. */
export interface Api {
  readonly name: ApiName;
  readonly key: number;
  readonly lowest: number;
  readonly highest: number;
  /** The first version with a flexible layout. */
  readonly flexible: number;
  readonly request: Type;
  readonly response: Type;
}

export type ApiName = keyof typeof schemas;

const known = new Map<ApiName, Api>();

/** The layouts of an API, which are cached. */
export function api(name: ApiName): Api {
  return getOrCreate(known, name, () => {
    const { request, response, ...rest } = schemas[name];
    return { name, ...rest, request: parseSchema(request), response: parseSchema(response) };
  });
}

export interface VersionRange {
  readonly minVersion: number;
  readonly maxVersion: number;
}

/**
 * Returns the highest version that both sides support, or undefined if there is none.
 * @param minVersion The lowest version that the caller can use. `maxVersion` is the highest.
 */
export function commonVersion(
  { lowest, highest }: Api,
  server: VersionRange | undefined,
  minVersion = lowest,
  maxVersion = highest,
): number | undefined {
  if (!server) return undefined;
  const version = Math.min(highest, server.maxVersion, maxVersion);
  return version >= Math.max(lowest, server.minVersion, minVersion) ? version : undefined;
}

/** A value in a message. An int64 is a bigint, a UUID is base64url text, and records are bytes. */
export type Value = boolean | number | bigint | string | Uint8Array | null | readonly Value[] | Struct | Columns;

export interface Struct {
  readonly [field: string]: Value;
}

/** The bytes or values of a message do not match its layout. */
export class MalformedError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "MalformedError";
  }
}

/** A list of structures, stored field by field. For 100,000 items, this needs a fraction of the time and memory. */
export class Columns {
  /** @param columns The values of all items in order, by the name of their field. */
  constructor(
    readonly length: number,
    private readonly columns: ReadonlyMap<string, readonly Value[]>,
  ) {}

  /** @param fallback The value of each item if this version of the message does not have the field. */
  numbers(name: string, fallback?: number): readonly number[] {
    if (fallback !== undefined && !this.columns.has(name)) return new Array<number>(this.length).fill(fallback);
    return this.of(name, (value) => typeof value === "number");
  }

  nullableStrings(name: string): readonly (string | null)[] {
    return this.of(name, (value) => value === null || typeof value === "string");
  }

  /** @param fallback The value of each item if this version of the message does not have the field. */
  bigints(name: string, fallback?: bigint): readonly bigint[] {
    if (fallback !== undefined && !this.columns.has(name)) return new Array<bigint>(this.length).fill(fallback);
    return this.of(name, (value) => typeof value === "bigint");
  }

  private of<T extends Value>(name: string, is: (value: Value) => value is T): readonly T[] {
    const values = this.columns.get(name) ?? [];
    if (values.length === this.length && values.every(is)) return values;
    throw missing(name);
  }
}

/** Reads the fields of a decoded message. A missing or wrong value throws a `MalformedError`. */
export class Fields {
  constructor(private readonly struct: Struct) {}

  has(name: string): boolean {
    return this.struct[name] !== undefined && this.struct[name] !== null;
  }

  number(name: string, fallback?: number): number {
    const value = this.struct[name] ?? fallback;
    return typeof value === "number" ? value : this.missing(name);
  }

  bigint(name: string, fallback?: bigint): bigint {
    const value = this.struct[name] ?? fallback;
    return typeof value === "bigint" ? value : this.missing(name);
  }

  boolean(name: string, fallback?: boolean): boolean {
    const value = this.struct[name] ?? fallback;
    return typeof value === "boolean" ? value : this.missing(name);
  }

  string(name: string): string {
    return this.optionalString(name) ?? this.missing(name);
  }

  /** Returns undefined if the value is null, or if this version does not have the field. */
  optionalString(name: string): string | undefined {
    const value = this.struct[name] ?? undefined;
    return value === undefined || typeof value === "string" ? value : this.missing(name);
  }

  bytes(name: string): Uint8Array {
    const value = this.struct[name] ?? new Uint8Array();
    return value instanceof Uint8Array ? value : this.missing(name);
  }

  /** Returns an empty list if the value is null, or if this version does not have the field. */
  list(name: string): readonly Fields[] {
    return this.values(name).map((value) => (isStruct(value) ? new Fields(value) : this.missing(name)));
  }

  numbers(name: string): readonly number[] {
    return this.values(name).map((value) => (typeof value === "number" ? value : this.missing(name)));
  }

  strings(name: string): readonly string[] {
    return this.values(name).map((value) => (typeof value === "string" ? value : this.missing(name)));
  }

  inner(name: string): Fields | undefined {
    const value = this.struct[name] ?? undefined;
    if (value === undefined) return undefined;
    return isStruct(value) ? new Fields(value) : this.missing(name);
  }

  /** Returns the list that `Pieces.columns` has named. */
  columns(name: string): Columns {
    const value = this.struct[name];
    return value instanceof Columns ? value : this.missing(name);
  }

  private values(name: string): readonly Value[] {
    const value = this.struct[name] ?? [];
    return isList(value) ? value : this.missing(name);
  }

  private missing(name: string): never {
    throw missing(name);
  }
}

export const missing = (name: string): MalformedError =>
  new MalformedError(`the field ${name} is missing or of another kind`);

export const isList = (value: Value): value is readonly Value[] => Array.isArray(value);

export function isStruct(value: Value): value is Struct {
  if (typeof value !== "object" || value === null || isList(value)) return false;
  return !(value instanceof Uint8Array || value instanceof Columns);
}
