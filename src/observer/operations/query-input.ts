import * as v from "valibot";
import type { SearchPosition } from "../../core/contract/search";
import { TYPE_LANGUAGE_IDS } from "../../features/fields/types/languages";
import { flag, string, wholeNumber } from "./input";
import { WAIT } from "./wait";

const POSITION = 'a time such as "10m", a whole number of milliseconds, { offset } with a whole number, or { group }';
const integer = v.pipe(v.number(), v.safeInteger(POSITION));

/** The schema of `from` and `to`. An offset may be given as digits, since JSON numbers lose those beyond 2^53. */
const position: v.GenericSchema<unknown, SearchPosition> = v.union(
  [
    v.pipe(
      integer,
      v.transform((time) => ({ time })),
    ),
    v.object({ group: v.string() }),
    v.object({
      offset: v.pipe(
        v.union([integer, v.bigint(), v.pipe(v.string(), v.digits(POSITION))]),
        v.transform((offset) => BigInt(offset)),
      ),
    }),
  ],
  POSITION,
);

const FIELD_PATH = "a field path, such as value.status";
const fieldPath = v.pipe(v.string(FIELD_PATH), v.trim(), v.nonEmpty(FIELD_PATH));

const condition = v.union(
  [
    v.object({ field: v.string(), equals: v.union([v.string(), v.number(), v.bigint(), v.boolean(), v.null()]) }),
    v.object({ field: v.string(), contains: v.string() }),
  ],
  "{ field, equals } or { field, contains }",
);

/** The conditions and the range, which `search` and `count` share. */
const QUERY_INPUT = {
  text: v.optional(string),
  matchCase: v.optional(flag),
  where: v.optional(v.array(condition, "a list of conditions")),
  key: v.optional(v.union([v.string(), v.instance(Uint8Array)], "a string or bytes")),
  expression: v.optional(string),
  timeZone: v.optional(string),
  from: v.optional(position),
  to: v.optional(position),
  allowTrace: v.optional(flag),
  entries: v.optional(flag),
  as: v.optional(string),
  engine: v.optional(v.picklist(["spark"], '"spark"')),
};

export const COUNT_INPUT = {
  ...QUERY_INPUT,
  by: v.optional(v.array(fieldPath, "a list of field paths"), []),
  measure: v.optional(fieldPath),
  minCount: v.optional(wholeNumber(0), 0),
  limit: v.optional(wholeNumber(0), 1_000),
};

const { engine: _engine, ...LOCAL_QUERY_INPUT } = QUERY_INPUT;

export const FIELDS_INPUT = {
  ...LOCAL_QUERY_INPUT,
  types: v.optional(v.picklist(TYPE_LANGUAGE_IDS, `one of ${TYPE_LANGUAGE_IDS.join(", ")}`)),
};

export const SEARCH_INPUT = {
  ...QUERY_INPUT,
  query: v.optional(string),
  order: v.optional(v.picklist(["newest", "oldest"], '"newest" or "oldest"')),
  values: v.optional(flag),
  wait: WAIT,
  limit: v.optional(wholeNumber(1), 100),
  cursor: v.optional(string),
};

export type QueryInput = v.InferOutput<v.ObjectSchema<typeof QUERY_INPUT, undefined>>;
export type CountInput = v.InferOutput<v.ObjectSchema<typeof COUNT_INPUT, undefined>>;
export type FieldsInput = v.InferOutput<v.ObjectSchema<typeof FIELDS_INPUT, undefined>>;
export type SearchInput = v.InferOutput<v.ObjectSchema<typeof SEARCH_INPUT, undefined>>;
