// Reads the documents of a count as groups, for one range of `_id` after the other. A range keeps each request within
// its deadline and the server's memory, and lets a scan take over wherever grouping fails or does not pay.
import type { FieldUse, ItemGroup } from "../../../core/contract/search";
import { hasCode } from "../../../core/failure";
import { listTopNames } from "../../kit/search/bulk-count";
import { decodeValue, pickFields } from "../bson/decoded";
import { type BsonValue, damaged, documentIn, isTrue, numberIn, TYPE, valueAt } from "../bson/elements";
import { jsonOfValue } from "../bson/json";
import { encodeDocument, type Fields, stringValue } from "../bson/write";
import { afterId, isComparable, NUMBERS } from "../listing/after-id";
import type { Batch, Entry, Position } from "../listing/batches";
import { mayBeEqual, NULL } from "../listing/keys";
import { hasIdOrder } from "../listing/layout";
import { buildGroupStages, canGroup } from "./group-stages";
import type { Collection } from "./narrow";

export interface GroupedEntry extends Entry {
  /** Set if the document stands for several. */
  readonly group?: ItemGroup;
}

/** The documents of a range. The first is small, since it only finds out whether grouping pays. */
const [FIRST_RANGE, MAX_RANGE] = [5_000, 100_000];
/** `$group` may keep a document for each group, and has 100 MB for them. */
const MAX_RANGE_BYTES = 64 * 1024 * 1024;
const MAX_GROUPS = 25_000;
/** With more groups for each document than this, a scan costs less. */
const MAX_GROUP_SHARE = 0.8;
/** The failures after which a scan may still work. An old server calls an unknown operator invalid. */
const REFUSALS = ["tooLarge", "invalid", "unsupported", "denied"] as const;

/** Undefined if the server cannot group this count. */
export function openGroupReader(
  collection: Collection,
  uses: readonly FieldUse[] | undefined,
): GroupReader | undefined {
  const { layout, queries } = collection;
  // Each further query of a view that groups would compute all of it again.
  const hasRanges = hasIdOrder(layout) || (layout.kind === "view" && !layout.isGrouped);
  return uses && canGroup(uses) && hasRanges && !queries.isFerretDb1 ? new GroupReader(collection, uses) : undefined;
}

export class GroupReader {
  private size = FIRST_RANGE;
  private hasStopped = false;

  constructor(
    private readonly collection: Collection,
    private uses: readonly FieldUse[],
  ) {}

  /**
   * The groups of the next range, in the order in which a scan would meet them. Undefined if a scan has to read on. After
   * a failed attempt the batch is empty, since the time of this call is used up.
   * @param unused the top-level fields to leave out
   */
  async read(
    position: Position,
    filter: Buffer | undefined,
    unused: readonly string[],
    signal: AbortSignal,
  ): Promise<Batch | undefined> {
    const { key, scan, hasArrays } = position;
    if (this.hasStopped || !key || scan || hasArrays || !isComparable(key, key)) return undefined;
    const batch = await this.readRange(key, filter ? [filter] : [], unused, signal).catch((error: unknown) => {
      if (!REFUSALS.some((code) => hasCode(error, code))) throw error;
      return undefined;
    });
    this.hasStopped ||= !batch;
    return batch ?? { entries: [], next: position };
  }

  private async readRange(
    key: BsonValue,
    filters: readonly Buffer[],
    unused: readonly string[],
    signal: AbortSignal,
  ): Promise<Batch | undefined> {
    const { queries, layout } = this.collection;
    const maxTimeMS = Math.ceil(queries.time() / 3);
    const size = Math.ceil(Math.min(this.size, MAX_RANGE_BYTES / layout.average));
    const end = await this.findEnd([...filters, { _id: { $gt: key } }], size, maxTimeMS, signal);
    if (end && !isComparable(key, end)) return undefined;
    const range = end ? { _id: { $gt: key, $lte: end } } : afterId(key, false);
    const began = performance.now();
    const results = await this.group({ $and: [...filters, range] }, unused, maxTimeMS, signal);
    // The next range should take a third of its time limit.
    const fitting = (size * maxTimeMS) / 3 / (performance.now() - began);
    if (!results || (layout.mayRepeat && !hasKnownOrder(results))) return undefined;
    if (mayRespellExtremes(results)) {
      this.uses = this.uses.map((use) => ({ ...use, isMeasure: false }));
      return { entries: [], next: { key } };
    }
    const entries = results.map(toEntry);
    const names = listTopNames(this.uses.map(({ path }) => path.join(".")));
    // Such a document is decoded as a whole, and may fail for a reason that the others of its group do not have.
    if (entries.some(({ document, group }) => group && !pickFields(document, names))) return undefined;
    this.size = Math.min(MAX_RANGE, Math.max(FIRST_RANGE, fitting));
    this.hasStopped = entries.length > size * MAX_GROUP_SHARE;
    return { entries, next: end && { key: end } };
  }

  /** The last `_id` of a range of this size. Undefined if fewer documents match. */
  private async findEnd($and: readonly (Buffer | Fields)[], size: number, maxTimeMS: number, signal: AbortSignal) {
    const { queries, name, layout } = this.collection;
    const query = { filter: encodeDocument({ $and }), projection: { _id: 1 }, sort: layout.sort, skip: size - 1 };
    return valueAt((await queries.find(name, { ...query, limit: 1, maxTimeMS }, signal)).documents[0], "_id");
  }

  /** Undefined if one response does not hold all groups. */
  private async group($match: Fields, unused: readonly string[], maxTimeMS: number, signal: AbortSignal) {
    const { queries, name, layout } = this.collection;
    const options = documentIn(valueAt(await queries.definition(name, signal), "options"));
    const mayHaveCollation = !options || valueAt(options, "collation") !== undefined;
    const pipeline = [
      { $match },
      ...buildGroupStages(this.uses, { mayHaveCollation, mayRepeat: layout.mayRepeat }),
      { $project: { _id: 0, ...Object.fromEntries(unused.map((field) => [`document.${field}`, 0])) } },
      { $sort: { first: 1 } },
      { $limit: MAX_GROUPS },
    ];
    const command = {
      aggregate: stringValue(name.collection),
      pipeline,
      cursor: { batchSize: MAX_GROUPS + 1 },
      maxTimeMS,
    };
    const { documents, isComplete } = await queries.first(name.db, command, signal);
    return isComplete && documents.length < MAX_GROUPS ? documents : undefined;
  }
}

/** A count lists equally large groups as it has met them. That order is unknown if an `_id` repeats or is a list. */
function hasKnownOrder(results: readonly Buffer[]): boolean {
  const ids = results.map((result) => valueAt(result, "first") ?? NULL);
  return ids.every((id, at) => id.type !== TYPE.array && !mayBeEqual(id, ids[at - 1] ?? NULL));
}

/** Of 5 and 5.0, a minimum or maximum shows the one that came first, which the figures of groups do not tell. */
function mayRespellExtremes(results: readonly Buffer[]): boolean {
  if (!results.some((result) => isTrue(valueAt(result, "scale")))) return false;
  return ["min", "max"].some((figure) => {
    const spellings = new Map<string, string>();
    return results.some((result) => {
      const value = valueAt(result, figure) ?? NULL;
      // A text or a list may hold any number.
      if (!NUMBERS.includes(value.type)) return value.type !== TYPE.null;
      const digits = jsonOfValue(value).replace(/^\{.*:"|"\}$/g, "");
      // The significant digits tell apart the numbers that round to one double.
      const number = `${Number(digits)} ${digits.replace(/e.*|\D/gi, "").replace(/^0+|0+$/g, "")}`;
      const known = spellings.get(number) ?? digits;
      spellings.set(number, digits);
      return known !== digits;
    });
  });
}

function toEntry(result: Buffer): GroupedEntry {
  const [document, items] = [documentIn(valueAt(result, "document")), numberIn(valueAt(result, "items"))];
  if (!document || !items || !Number.isSafeInteger(items)) throw damaged();
  const entry = { document, hasUniqueId: false, index: 0 };
  if (items === 1) return entry;
  if (!isTrue(valueAt(result, "scale"))) return { ...entry, group: { items } };
  const readFigure = (name: string) => {
    const { type, bytes } = valueAt(result, name) ?? NULL;
    if (!NUMBERS.includes(type)) throw damaged();
    return decodeValue(type, bytes, 0, bytes.length) ?? null;
  };
  return {
    ...entry,
    group: { items, measure: { sum: readFigure("sum"), min: readFigure("min"), max: readFigure("max") } },
  };
}
