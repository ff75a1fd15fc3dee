// What is sent to Spark Connect. A plan is data, and these types can express neither a write nor SQL text.

import type { Text } from "../text";

/** The functions that a plan may call. None of them has an effect. */
export type SparkFunction =
  | ("==" | "<=>" | "<" | "<=" | ">" | ">=" | "+" | "*" | "/" | "and" | "or" | "not" | "in" | "when" | "coalesce")
  | ("isnull" | "isnotnull" | "isnan" | "abs" | "rint" | "pmod" | "div" | "-")
  | ("contains" | "startswith" | "like" | "rlike" | "lower" | "btrim" | "length" | "concat" | "lpad" | "substring")
  | ("replace" | "translate" | "regexp_replace" | "regexp_extract" | "url_decode")
  | ("unix_micros" | "make_dt_interval" | "exists" | "get" | "size" | "map_keys" | "map_values" | "map_contains_key")
  | ("struct" | "to_json" | "try_parse_json" | "try_variant_get" | "xxhash64" | "monotonically_increasing_id")
  | ("count" | "sum" | "avg" | "min" | "max" | "first");

/** A `number` is an integer of 32 bits, and a `bigint` one of 64. */
export type SparkLiteral = null | boolean | string | number | bigint | { readonly double: number };

export type SparkExpression =
  | { readonly kind: "literal"; readonly value: SparkLiteral }
  | { readonly kind: "column"; readonly name: string }
  /** A field of a struct, or the value of a key in a map. */
  | { readonly kind: "member"; readonly of: SparkExpression; readonly name: string }
  | { readonly kind: "call"; readonly name: SparkFunction; readonly operands: readonly SparkExpression[] }
  /** `type` is a scalar type such as `decimal(38,18)`. If the cast `mayFail`, it gives null instead of an error. */
  | { readonly kind: "cast"; readonly of: SparkExpression; readonly type: string; readonly mayFail?: boolean }
  /** A function of one item of a list, and that item within its body. */
  | { readonly kind: "lambda"; readonly variable: string; readonly body: SparkExpression }
  | { readonly kind: "variable"; readonly name: string };

/** Expressions by the names of the columns that they give. */
export type SparkColumns = Readonly<Record<string, SparkExpression>>;

/** Nulls come last in both directions. */
export interface SparkOrder {
  readonly by: SparkExpression;
  readonly descending?: boolean;
}

export interface SparkRead {
  readonly kind: "read";
  readonly format: "parquet" | "orc" | "csv" | "text" | "binaryFile" | "delta" | "iceberg";
  readonly paths: readonly string[];
  readonly options: Readonly<Record<string, string>>;
  /** Without it, Spark takes the columns from the files. */
  readonly schema?: readonly SparkField[];
}

export type SparkRelation =
  | SparkRead
  | { readonly kind: "filter"; readonly input: SparkRelation; readonly condition: SparkExpression }
  | { readonly kind: "select"; readonly input: SparkRelation; readonly columns: SparkColumns }
  | {
      readonly kind: "group";
      readonly input: SparkRelation;
      readonly keys: SparkColumns;
      readonly figures: SparkColumns;
    }
  | { readonly kind: "sort"; readonly input: SparkRelation; readonly order: readonly SparkOrder[] }
  | { readonly kind: "limit" | "offset"; readonly input: SparkRelation; readonly rows: number }
  /** The rows of both. Columns are matched by name, and are null where one side lacks them. */
  | { readonly kind: "union"; readonly left: SparkRelation; readonly right: SparkRelation };

/** The scalar types that have no parameter, by their names in Spark's JSON. */
export type SparkScalar =
  | ("void" | "binary" | "boolean" | "byte" | "short" | "integer" | "long" | "float" | "double" | "string")
  | ("date" | "timestamp" | "timestamp_ntz" | "variant");

export type SparkType =
  | { readonly kind: SparkScalar | "unknown" }
  | { readonly kind: "decimal"; readonly precision: number; readonly scale: number }
  | { readonly kind: "array"; readonly item: SparkType }
  | { readonly kind: "map"; readonly key: SparkType; readonly value: SparkType }
  | { readonly kind: "struct"; readonly fields: readonly SparkField[] };

export interface SparkField {
  readonly name: string;
  readonly type: SparkType;
}

/**
 * A row of a result, by the names of its columns. A long, an unscaled decimal and a timestamp in microseconds are a
 * `bigint`. A date is in milliseconds, a struct is an object, and a map is a list of pairs.
 */
export type SparkRow = Readonly<Record<string, unknown>>;

/** The tasks of the stages that have begun. Spark adds stages while a job runs, and reports them since version 4. */
export interface SparkProgress {
  readonly done: number;
  readonly tasks: number;
}

/** Whether the connections of a system can name a Spark server. */
export const takesSpark = ({ fields }: { readonly fields: readonly { readonly name: string }[] }): boolean =>
  fields.some(({ name }) => name === "spark");

/** What Spark needs to read the files of a connection. */
export interface SparkSource {
  /** Reads the file system's own name for itself, such as `hdfs://namenode:8020`. Undefined if it is not disclosed. */
  readFileSystem(signal: AbortSignal): Promise<string | undefined>;
  /** Opens a session with these settings, which no other session sees. It starts no job, and rejects if the connection names no server. */
  open(settings: Readonly<Record<string, string>>, signal: AbortSignal): Promise<SparkSession>;
}

/** A call ends when the server stops responding, but may take any time while it does. Aborting it ends its job. */
export interface SparkSession {
  /** Such as "Spark at localhost:15002". */
  readonly name: Text;
  /** Such as `4.2.0`. */
  readonly version: string;
  /** Rejects with "notFound" if a path does not exist. */
  readSchema(relation: SparkRelation, signal: AbortSignal): Promise<readonly SparkField[]>;
  run(
    relation: SparkRelation,
    signal: AbortSignal,
    onProgress?: (progress: SparkProgress) => void,
  ): Promise<readonly SparkRow[]>;
  /** Makes the zone of the server's JVM that of the session, and returns its name. */
  useMachineZone(signal: AbortSignal): Promise<string>;
  /** Ends all jobs of the session, and releases it. It never rejects. */
  close(): Promise<void>;
}
