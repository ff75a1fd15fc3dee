import { isFailure, orNothing } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import { quantity } from "../../../core/wording/quantity";
import { documentIn, eachOffset, isTrue, numberIn, TYPE, textIn, valueAt } from "../bson/elements";
import type { Fields } from "../bson/write";
import { type CollectionName, cacheKey } from "../client/queries";
import type { MongodbEditContext } from "../edits/changes";
import { nameList } from "../edits/fields";
import {
  type CollectionInfo,
  collectionInfo,
  earliestDates,
  listTtlRules,
  orDenied,
  type TtlRule,
} from "../edits/retention";
import { isOwnDatabase } from "../tree/collections";
import { fullName } from "../tree/target";
import type { InputDocument } from "./read-documents";

/** A collection that an import or a restore writes to, and what the server will do with the documents. */
export class Destination {
  /** "collection", "view" or "timeseries" */
  readonly type: string;
  readonly isMissing: boolean;
  readonly isCapped: boolean;
  /** true for the server's own collections, such as that of its users */
  readonly isInternal: boolean;
  /** true if a validator can reject documents */
  readonly validates: boolean;
  /** Set by a restore whose user may write documents that the validator rejects. */
  bypassesValidation = false;
  readonly title: string;
  /** the planned changes */
  readonly counts = { added: 0, replaced: 0, deleted: 0 };
  private readonly options: Buffer | undefined;
  private readonly isHidden: boolean;
  private readonly uniqueIndexes: readonly string[];
  private readonly expiries: readonly { readonly rule: TtlRule; dated: number; expired: number }[];
  private growth = 0;
  private stamped = 0;

  constructor(
    readonly name: CollectionName,
    info: CollectionInfo,
    listed: readonly Buffer[] | "denied",
  ) {
    const definition = info === "denied" ? undefined : info;
    const indexes = listed === "denied" ? [] : listed;
    this.title = fullName(name);
    this.type = textIn(valueAt(definition, "type")) || "collection";
    this.options = documentIn(valueAt(definition, "options"));
    this.isMissing = info === undefined;
    this.isCapped = isTrue(valueAt(this.options, "capped"));
    this.isInternal = isOwnDatabase(name.db) || cacheKey(name.collection).startsWith("system.");
    this.validates =
      valueAt(this.options, "validator") !== undefined &&
      textIn(valueAt(this.options, "validationLevel")) !== "off" &&
      textIn(valueAt(this.options, "validationAction")) !== "warn";
    this.isHidden = info === "denied" || listed === "denied";
    this.uniqueIndexes = indexes
      .filter((index) => isTrue(valueAt(index, "unique")) && !valueAt(index, "clustered"))
      .map((index) => textIn(valueAt(index, "name")));
    this.expiries = listTtlRules(indexes, info).map((rule) => ({ rule, dated: 0, expired: 0 }));
  }

  /** Conditions that spare a time series a scan for each `_id`. */
  narrow(documents: readonly InputDocument[]): Fields | undefined {
    const field = textIn(valueAt(this.options, "timeseries", "timeField"));
    return field
      ? { [field]: { $in: documents.flatMap(({ document }) => valueAt(document, field) ?? []) } }
      : undefined;
  }

  /** Notes a document that will be written. */
  noteWrite(document: Buffer, kind: "added" | "replaced"): void {
    this.counts[kind]++;
    this.growth += document.length;
    if (hasEmptyTimestamp(document)) this.stamped++;
    const dates = this.expiries.length ? earliestDates(document) : undefined;
    for (const expiry of this.expiries) {
      const date = dates?.get(expiry.rule.path);
      if (date === undefined) continue;
      expiry.dated++;
      if (date + expiry.rule.seconds * 1_000 <= Date.now()) expiry.expired++;
    }
  }

  /** Notes a stored document that will be replaced or deleted. */
  noteRemoval(stored: Buffer): void {
    this.growth -= stored.length;
  }

  /** Why the writes may evict documents; undefined if they cannot. */
  async explainEviction({ queries, signal }: MongodbEditContext): Promise<Text | undefined> {
    const { name, title, counts } = this;
    if (!counts.added) return undefined;
    if (this.isHidden && !this.options) return text("Your user may not check whether {0} is capped.", title);
    if (!this.isCapped) return undefined;
    const [stats] = await queries.statistics(name.db, [name.collection], signal);
    if (!stats || isFailure(stats)) return text("{0} is capped, and its size could not be read.", title);
    const limit = (option: string) => numberIn(valueAt(this.options, option)) || Number.POSITIVE_INFINITY;
    return (stats.count ?? 0) + counts.added - counts.deleted > limit("max") || stats.size + this.growth > limit("size")
      ? text("{0} is capped, and the documents do not all fit.", title)
      : text("{0} is capped. It has room now, but other clients can fill it.", title);
  }

  /** @param wereStored true: the documents have been in this collection together, so its unique indexes accept them */
  listWarnings(wereStored = false): readonly Text[] {
    const { title, counts, validates, bypassesValidation, uniqueIndexes, stamped } = this;
    if (!counts.added && !counts.replaced) return [];
    return [
      ...this.expiries.map(({ rule, dated, expired }) => {
        const args = [rule.path, title, quantity(dated, "documents"), count(expired)];
        if (!dated) return undefined;
        return rule.isPartial
          ? text("The TTL on {0} in {1} deletes up to {2}, if they match its filter. Already expired: {3}.", ...args)
          : text("The TTL on {0} in {1} deletes {2}. Already expired: {3}.", ...args);
      }),
      this.isHidden && text("Your user may not check whether a TTL deletes documents in {0}.", title),
      uniqueIndexes.length > 0 &&
        !wereStored &&
        text("The unique indexes of {0} may reject documents: {1}", title, nameList(uniqueIndexes)),
      validates && !bypassesValidation && text("The validator of {0} may reject documents.", title),
      stamped > 0 &&
        text(
          "MongoDB replaces Timestamp(0, 0) with the current time in {0} of {1}.",
          quantity(stamped, "documents"),
          title,
        ),
    ].flatMap((warning) => warning || []);
  }
}

function hasEmptyTimestamp(document: Buffer): boolean {
  let found = false;
  eachOffset(document, 0, document.length, (type, name, begin) => {
    found ||=
      type === TYPE.timestamp &&
      document.readBigInt64LE(begin) === 0n &&
      document.toString("latin1", name, begin - 1) !== "_id";
  });
  return found;
}

export async function inspectDestination(context: MongodbEditContext, name: CollectionName): Promise<Destination> {
  const info = await collectionInfo(context, name);
  const hasIndexes = info === "denied" || (info && textIn(valueAt(info, "type")) !== "view");
  const indexes = hasIndexes
    ? await context.queries.indexes(name, context.signal).catch(orNothing).catch(orDenied)
    : [];
  return new Destination(name, info, indexes ?? []);
}
