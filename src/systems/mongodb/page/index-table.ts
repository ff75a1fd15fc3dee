import type { Address } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { TabRow, TabTable } from "../../../core/contract/place-page";
import { size, text, verbatim } from "../../../core/text";
import {
  type BsonElement,
  documentIn,
  documentsIn,
  isTrue,
  numberIn,
  readElements,
  TYPE,
  textIn,
  valueAt,
} from "../bson/elements";
import { jsonOfValue } from "../bson/json";
import type { CollectionName, Queries } from "../client/queries";

/** The members of an index that have a column of their own, or say nothing about its use. */
const NO_OPTION = /^(?:name|key|v|ns|background|\w+IndexVersion)$/;

export async function readIndexTable(
  queries: Queries,
  address: Address,
  name: CollectionName,
  signal: AbortSignal,
): Promise<TabTable> {
  const indexes = await queries.indexes(name, signal);
  const response = queries.isDenied(name)
    ? undefined
    : await queries.askOptional(name.db, queries.buildStatistics(name.collection), signal);
  const shards = documentsIn(valueAt(response, "cursor", "firstBatch"));
  const rows = indexes.map((index): TabRow => {
    const id = textIn(valueAt(index, "name"));
    const sizes = shards.flatMap((shard) => numberIn(valueAt(shard, "storageStats", "indexSizes", id)) ?? []);
    const bytes = Math.round(sizes.reduce((sum, one) => sum + one, 0));
    const key = documentIn(valueAt(index, "key"));
    const title = verbatim(shown(id));
    const options = readElements(index).filter((member) => !NO_OPTION.test(member.name.toString()));
    return {
      id,
      title,
      address,
      cells: {
        name: { text: title },
        fields: { text: verbatim(formatMembers(key ? readElements(key) : [])) },
        size: sizes.length ? { text: size(bytes), value: BigInt(bytes) } : { text: text("unknown") },
        options: { text: verbatim(formatMembers(options)) },
      },
    };
  });
  return {
    columns: [
      { id: "name", label: text("Name"), content: "text", minWidth: 160 },
      { id: "fields", label: text("Fields"), content: "text", minWidth: 240 },
      { id: "size", label: text("Size") },
      { id: "options", label: text("Options"), content: "prose" },
    ],
    rows,
    empty: text("There are no indexes."),
    missing: [],
  };
}

/** `status: 1, at: -1`, or `unique, expireAfterSeconds: 60` */
const formatMembers = (members: readonly BsonElement[]): string =>
  members
    .map(({ name, ...value }) =>
      value.type === TYPE.boolean && isTrue(value)
        ? shown(name)
        : shown(`${name}: ${numberIn(value) ?? jsonOfValue(value)}`),
    )
    .join(", ");
