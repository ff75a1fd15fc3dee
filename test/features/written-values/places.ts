// Stores a series in each kind of place that its writer uses, and counts it there as the product does.
import { getOrCreate } from "../../../src/core/collections/group-by";
import type { Decoding, ValueSource } from "../../../src/core/contract/decoding";
import type { SearchedItem } from "../../../src/core/contract/search";
import { warningLines } from "../../../src/core/coverage";
import { createDecoder } from "../../../src/decoders/decode";
import { openDirectory } from "../../../src/decoders/tables/directory";
import type { Counter } from "../../../src/features/count/counter";
import { namedItem } from "../../../src/systems/kit/search/items";
import { decodeDocument, rawContent } from "../../../src/systems/kit/search/read-value";
import { MemberWriter } from "../../../src/systems/redis/values/member-writer";
import { countRows } from "../../../src/tables/count/count-rows";
import { filesOf } from "../../decoders/tables/memory-files";
import { NEVER, say } from "../../support/session";
import { batchOf, type Written } from "../../systems/kafka/client/records/written";
import { MemoryCluster, searchOf } from "../../systems/kafka/search/memory-cluster";
import { searchAll } from "../../systems/kafka/search/search-all";
import type { Series } from "./fixtures";

type Stored = readonly { readonly bytes: Buffer; readonly flags?: number }[];

export interface Place {
  readonly name: string;
  /** The path of what is stored. */
  readonly root: string;
  /** Passes the values to the counter, and returns the warnings. */
  count(stored: Stored, counter: Counter): Promise<string>;
}

const KEY = Buffer.from("k");
const CACHED: ValueSource = { name: "k", role: "value", isCached: true };

/** Decodes each value once, since all questions of a series read the same ones. */
const decoder = createDecoder({});
const decodeAnew = decoder.decode.bind(decoder);
const decodings = new Map<string, Promise<Decoding>>();
decoder.decode = (bytes, source, signal) => {
  const id = [source.role, source.isCached, source.flags, Buffer.from(bytes).toString("latin1")].join();
  return getOrCreate(decodings, id, () => decodeAnew(bytes, source, signal));
};

async function countItems(items: readonly SearchedItem[], counter: Counter): Promise<string> {
  let warning = "";
  for (const item of items) {
    const found = await counter.filter.matches(item);
    const add = typeof found === "string" ? await counter.prepare(item) : found;
    if (typeof add === "function") add();
    else if (add) warning = say(add.why);
  }
  return warning;
}

const STRING: Place = {
  name: "a string",
  root: "value",
  count: (stored, counter) =>
    countItems(
      stored.map(({ bytes, flags }) => namedItem(KEY, rawContent(bytes, { ...CACHED, flags }, decoder), NEVER)),
      counter,
    ),
};

const collection = (name: string, root: string, enclose: (member: string) => string): Place => ({
  name,
  root,
  async count(stored, counter) {
    const toItem = async ({ bytes }: Stored[number]) => {
      const text = enclose(await new MemberWriter(KEY, NEVER, decoder).member(bytes));
      const decode = () => decodeDocument(text, [], NEVER);
      return namedItem(KEY, { bytes: Buffer.from(text), text, shape: "collection", decode }, NEVER);
    };
    return countItems(await Promise.all(stored.map(toItem)), counter);
  },
});

const topic = (name: string, root: string, toRecord: (bytes: Buffer) => Partial<Written>): Place => ({
  name,
  root,
  async count(stored, counter) {
    const records = stored.map(({ bytes }, at) => ({ offset: BigInt(at), key: KEY, value: KEY, ...toRecord(bytes) }));
    const end = BigInt(records.length);
    const batches = [{ first: 0n, last: end - 1n, bytes: batchOf(records), times: [] }];
    const search = searchOf(new MemoryCluster({ t: [{ batches, start: 0n, end }] }), undefined, decoder);
    const request = { filter: counter.filter, sink: counter, order: "oldest", limit: 1 } as const;
    return say((await searchAll(search, ["topics", "t"], request)).last.why);
  },
});

const directory = (name: string, extension: string): Place => ({
  name,
  root: "value",
  async count(stored, counter) {
    const files = filesOf(Object.fromEntries(stored.map(({ bytes }, at) => [`part-${at}.${extension}`, bytes])));
    const hints: string[] = [];
    const onHint = (hint: Parameters<typeof say>[0]) => void hints.push(say(hint));
    const coverage = await countRows(await openDirectory(files, "/data", NEVER), counter, NEVER, { onHint });
    return [...warningLines(coverage).map(say), ...hints].join(" ");
  },
});

const DIRECTORY = directory("a directory", "parquet");
const JSON_LINES = directory("a file", "jsonl");

const RECORD = topic("a record", "value", (value) => ({ value }));
const HEADER = topic("a header", "headers.h", (value) => ({ headers: [{ key: Buffer.from("h"), value }] }));
const IN_CACHE = [
  STRING,
  collection("a hash", "value.cart", (member) => `{"cart": ${member}}`),
  collection("a list", "value", (member) => `[${member}]`),
];
const OF_OBJECTS = [...IN_CACHE, RECORD];

export const PLACES: Readonly<Record<Series["writer"], readonly Place[]>> = {
  jdk: OF_OBJECTS,
  jackson: [...OF_OBJECTS, JSON_LINES],
  django: OF_OBJECTS,
  kafka: [RECORD, HEADER],
  spymemcached: [STRING],
  xmemcached: [STRING],
  pandas: [DIRECTORY],
  php: OF_OBJECTS,
  symfony: IN_CACHE,
  "go-redis": IN_CACHE,
};
