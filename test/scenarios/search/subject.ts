/** What one system brings to the Search scenario. */
export interface Subject {
  /** Why the system's server cannot run here, if so. */
  readonly problem?: string;
  /** Starts a server if none is shared, and writes the values. @param onEnd registers what has to be stopped or removed */
  prepare(onEnd: (end: () => unknown) => void): Promise<Place>;
}

export interface Place {
  /** the connection of a profile, without its system */
  readonly connection: Readonly<Record<string, unknown>>;
  readonly environment?: Record<string, string>;
  /** below the connection */
  readonly path: string;
  /** The name of an item, from a line of `search --jsonl`. By default, the last segment of its address. */
  readonly identify?: (hit: Hit) => string;
  readonly flags?: readonly string[];
  readonly samples: readonly Sample[];
  /** expressions, each with the names of the items that it selects, or with what the result says instead */
  readonly orders: Readonly<Record<string, readonly string[] | RegExp>>;
  /** what every result says, if the system cannot search its data */
  readonly gap?: RegExp;
}

export interface Hit {
  readonly uri: string;
  readonly key?: unknown;
  readonly row?: { readonly cells: Readonly<Record<string, unknown>> };
}

/** One value. The item `other` has none of them. */
export interface Sample {
  /** the name of the item that has it */
  readonly item: string;
  /** as the system's own shell prints it */
  readonly printed: string;
  /** the field that equals it; absent if the shell has rounded it, or prints only a part of a field */
  readonly field?: string;
  /** what the result says, if the value cannot be found in this form */
  readonly gap?: RegExp;
  /** the same for a condition on its field, if only that cannot be decided */
  readonly fieldGap?: RegExp;
}

export const DECODED = /searched as it is decoded/;

/** `{"id":1024,"name":"tea"}` in MessagePack. */
export const PACKED = Buffer.from("82a26964cd0400a46e616d65a3746561", "hex");

/** The values of the systems that store only bytes. Their shells print text as it is. */
export const TEXTS: Readonly<Record<string, string>> = {
  word: "paid in full",
  chinese: "龙井茶 Zürich",
  path: "C:\\new\\data",
  json: '{"note": "say \\"hi\\"", "city": "Z\\u00fcrich"}',
  number: "9223372036854775807",
};

/** JSON values whose order as text is not their order by value. */
export const ORDERED_JSON: Readonly<Record<string, string>> = {
  low: '{"n":9,"at":"2026-03-04T10:00:00+08:00","t":"9:30","d":"45m"}',
  high: '{"n":10,"at":"2026-03-04T05:00:00Z","t":"18:00:00.5","d":"10h"}',
  other: '{"n":null}',
};

export const JSON_ORDERS: Place["orders"] = {
  "value.n > 9": ["high"],
  'value.at < "2026-03-04T03:00:00Z"': ["low"],
  "value.t > 9:45": ["high"],
  "value.d > 2h": ["high"],
};

export const listTextSamples = (): readonly Sample[] =>
  Object.entries(TEXTS).map(([item, printed]) => ({ item, printed, field: "value" }));
