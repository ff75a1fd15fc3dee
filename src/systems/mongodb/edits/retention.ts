import type { Loss } from "../../../core/contract/edit";
import type { SideLoss } from "../../../core/contract/side-loss";
import { knownLoss, ONLY_ADDS, unknownLoss } from "../../../core/edits/edit-plan";
import { hasCode, isFailure, orNothing } from "../../../core/failure";
import { plural, size, type Text, text, zonedTime } from "../../../core/text";
import { documentIn, isTrue, numberIn, readElements, TYPE, textIn, valueAt } from "../bson/elements";
import type { CollectionTarget } from "../tree/target";
import type { MongodbEditContext } from "./changes";
import { childPath, visitValues } from "./fields";
import { toExpiry } from "./side-losses";

/** For `catch`: a user may be allowed to write to a collection, but not to inspect it. */
export function orDenied(error: unknown): "denied" {
  if (hasCode(error, "denied")) return "denied";
  throw error;
}

/** The entry of `listCollections`; undefined if the collection does not exist. */
export type CollectionInfo = Buffer | "denied" | undefined;

export const collectionInfo = (
  { queries, signal }: MongodbEditContext,
  target: CollectionTarget,
): Promise<CollectionInfo> => queries.collection(target, signal).catch(orDenied);

/** What an insert evicts from a capped collection. */
export async function evictionLoss(
  { queries, signal }: MongodbEditContext,
  target: CollectionTarget,
  info: CollectionInfo,
  document: Buffer,
): Promise<Loss> {
  const rule = text("A capped collection deletes its oldest documents when it is full.");
  if (info === "denied")
    return unknownLoss(rule, text("Your user is not authorized to check whether this collection is capped."));
  if (!isTrue(valueAt(info, "options", "capped"))) return ONLY_ADDS;
  const [stats] = await queries.statistics(target.db, [target.collection], signal);
  if (!stats || isFailure(stats)) return unknownLoss(rule, text("The size of this collection could not be read."));
  const limit = (name: string) => numberIn(valueAt(info, "options", name)) || Number.POSITIVE_INFINITY;
  const documents = stats.count ?? 0;
  return documents > 0 && (documents >= limit("max") || stats.size + document.length > limit("size"))
    ? knownLoss(
        plural(
          documents,
          "Deletes the only document: this capped collection is full.",
          "Deletes at least the oldest of {0} documents: this capped collection is full.",
        ),
      )
    : unknownLoss(
        rule,
        text(
          "This one has room now ({0} of {1}), but other clients can fill it.",
          size(stats.size),
          size(limit("size")),
        ),
      );
}

export interface Expiry {
  readonly sideEffects: readonly Text[];
  /** Set if the document is deleted at once. */
  readonly sideLosses: readonly SideLoss[];
}

/**
 * When TTL indexes, or the TTL of a time series or clustered collection, delete the document.
 * @param before the stored document: an expiry that stays the same is not reported
 */
export async function predictExpiry(
  context: MongodbEditContext,
  target: CollectionTarget,
  document: Buffer,
  before?: Buffer,
): Promise<Expiry> {
  const [dates, oldDates] = [earliestDates(document), before && earliestDates(before)];
  const [sideEffects, sideLosses]: [Text[], SideLoss[]] = [[], []];
  if (!dates.size) return { sideEffects, sideLosses };
  const indexes = await context.queries.indexes(target, context.signal).catch(orNothing).catch(orDenied);
  if (indexes === "denied")
    return {
      sideEffects: [text("Your user is not authorized to check whether a TTL index deletes this document.")],
      sideLosses,
    };
  for (const { path, seconds, isPartial } of listTtlRules(indexes ?? [], await collectionInfo(context, target))) {
    const date = dates.get(path);
    // A change of any field can make a document match a partial index.
    if (date === undefined || (!isPartial && date === oldDates?.get(path))) continue;
    const expiresAt = date + seconds * 1_000;
    const hasExpired = expiresAt <= Date.now();
    const when = hasExpired ? text("it has already expired") : text("it expires at {0}", zonedTime(expiresAt));
    const sentence = isPartial
      ? text("The TTL on {0} deletes this document if it matches the index's filter: {1}.", path, when)
      : text("The TTL on {0} deletes this document: {1}.", path, when);
    if (hasExpired) sideLosses.push(toExpiry(sentence));
    else sideEffects.push(sentence);
  }
  return { sideEffects, sideLosses };
}

/** The server deletes a document this many seconds after the date at a path. */
export interface TtlRule {
  readonly path: string;
  readonly seconds: number;
  /** true: only if the document matches the filter of the index */
  readonly isPartial: boolean;
}

export function listTtlRules(indexes: readonly Buffer[], info: CollectionInfo): readonly TtlRule[] {
  const rules = indexes.flatMap((options) => {
    const key = documentIn(valueAt(options, "key"));
    const [field] = key ? readElements(key) : [];
    return field && !valueAt(options, "clustered") ? [{ options, path: childPath("", field.name) }] : [];
  });
  const options = info === "denied" ? undefined : documentIn(valueAt(info, "options"));
  if (options) rules.push({ options, path: textIn(valueAt(options, "timeseries", "timeField")) || "_id" });
  return rules.flatMap(({ options, path }) => {
    const seconds = numberIn(valueAt(options, "expireAfterSeconds"));
    return seconds === undefined
      ? []
      : { path, seconds, isPartial: valueAt(options, "partialFilterExpression") !== undefined };
  });
}

/** By path. Of the dates in an array, a TTL index uses the earliest. */
export function earliestDates(document: Buffer): ReadonlyMap<string, number> {
  const dates = new Map<string, number>();
  visitValues(document, ({ type, bytes }, path) => {
    if (type === TYPE.date)
      dates.set(path, Math.min(Number(bytes.readBigInt64LE()), dates.get(path) ?? Number.POSITIVE_INFINITY));
  });
  return dates;
}
