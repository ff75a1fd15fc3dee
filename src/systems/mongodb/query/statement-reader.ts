// Reads the results of a typed query, or of a sort that a page has asked for.
//
// No cursor stays open, so a later request runs the query again and skips what was read. The server may order equal
// documents differently each time. Such a query therefore reads far ahead, and any shift becomes a gap.
import { orUnknown } from "../../../core/failure";
import { count, plural, type Text, text } from "../../../core/text";
import { BULK_PAGE } from "../../kit/search/bulk-count";
import { DigestMap } from "../../kit/transfer/digest-map";
import { type BsonValue, numberIn, readElements, TYPE, valueAt } from "../bson/elements";
import { encodeDocument, type Fields, stringValue } from "../bson/write";
import { identifyKey } from "../documents/id";
import { digest } from "../documents/locator";
import { REORDERED, takeOverlap } from "../listing/batches";
import { explainEmpty } from "../listing/other-forms";
import type { Collection } from "./narrow";
import type { Statement } from "./parse-statement";
import { describePlan } from "./plans";
import type { Found } from "./scan";

/** The documents of the first request, by whether their order is stable. A panel keeps no more than the second number. */
const FIRST_SIZES = { stable: 400, unstable: 10_000 };
const GROWTH = 10;
/** A response also ends at 16 MB. */
const MAX_SIZE = 500_000;
/** The rows wait for their count, so it gets only this share of the time limit. */
const COUNT_SHARE = 0.5;
/** The stages that pass on stored documents unchanged. */
const SELECTING_STAGES = ["$match", "$sort", "$skip", "$limit"];

export interface StatementOptions {
  /** True: documents that nobody changes have the same order in each run. */
  readonly isStable: boolean;
  /** True: the result says how many documents match, and whether an index was used. */
  readonly isDescribed?: boolean;
}

const isFlag = (value: BsonValue): boolean => value.type === TYPE.boolean || numberIn(value) !== undefined;

/** Whether the fields of the results have their stored values. */
export const keepsValues = ({ projection, pipeline = [], isCount }: Statement): boolean =>
  !isCount &&
  (!projection || readElements(projection).every((field) => isFlag(field) && !field.name.includes("_id."))) &&
  pipeline.every((stage) => SELECTING_STAGES.some((name) => valueAt(stage, name)));

export class StatementReader {
  /** The number of results before the next new one, and how many of them the next request reads again. */
  private position = 0;
  private overlap: readonly string[] = [];
  private returned = 0;
  private size: number | undefined;
  private readonly seenIds = new DigestMap();
  private readonly hasStoredIds: boolean;
  /** Known after the first request. */
  facts: readonly Text[] = [];

  constructor(
    private readonly collection: Collection,
    private readonly statement: Statement,
    private readonly options: StatementOptions,
  ) {
    this.hasStoredIds = keepsValues(statement) && collection.layout.key === "_id";
  }

  /** It can be called again after a rejection. @param wanted the number of hits that the caller is waiting for */
  async read(wanted: number, signal: AbortSignal): Promise<Found> {
    const { collection, statement, overlap } = this;
    const { queries, name } = collection;
    const { isStable, isDescribed } = this.options;
    const deadline = performance.now() + queries.time();
    const size = this.size ?? this.chooseFirstSize(wanted);
    const skip = this.position - overlap.length;
    const left = (statement.limit ?? Number.POSITIVE_INFINITY) - skip;
    const limit = Math.min(overlap.length + size, left);
    const command = statement.isCount ? this.buildCount() : this.buildCommand(skip, limit);
    const [response, plan] = await Promise.all([
      queries.first(name.db, { ...command, maxTimeMS: queries.time() }, signal),
      isDescribed && !this.size ? describePlan(queries, name.db, command, signal) : undefined,
    ]);
    const all = statement.isCount ? [response.documents[0] ?? encodeDocument({ count: 0 })] : response.documents;
    const isLast = statement.isCount || (response.isComplete && (all.length < limit || limit === left));
    if (plan) this.facts = await this.describe(all, isLast, plan, deadline, signal);

    const start = this.findStart(all);
    const following = all.slice(start ?? overlap.length);
    const documents = following.filter((document) => !this.isRepeated(document));
    const hasMoved = start === undefined || (!isStable && documents.length < following.length);
    const entries = documents.map((document, at) => ({
      document,
      index: this.returned + at,
      hasUniqueId: this.hasStoredIds && valueAt(document, "_id") !== undefined,
    }));
    this.returned += entries.length;
    this.position = skip + all.length;
    // Without new documents, the overlap has filled the response, and the next one does without it.
    this.overlap = all.length > overlap.length ? takeOverlap(all).map((document) => this.identify(document)) : [];
    this.size = Math.min(size * GROWTH, MAX_SIZE);
    return {
      entries,
      isLast,
      gap: hasMoved ? REORDERED : undefined,
      isNarrowed: Boolean(statement.filter ?? statement.pipeline),
    };
  }

  private chooseFirstSize(wanted: number): number {
    if (wanted > FIRST_SIZES.stable) return this.options.isStable ? Math.min(wanted + 1, MAX_SIZE) : MAX_SIZE;
    const fitting = keepsValues(this.statement)
      ? Math.ceil(BULK_PAGE.bytes / this.collection.layout.average)
      : MAX_SIZE;
    return Math.min(FIRST_SIZES[this.options.isStable ? "stable" : "unstable"], Math.max(fitting, wanted + 1));
  }

  /** Where the new documents of a response begin; undefined if that is unknown. */
  private findStart(documents: readonly Buffer[]): number | undefined {
    const { overlap } = this;
    if (overlap.every((known, at) => documents[at] && this.identify(documents[at]) === known)) return overlap.length;
    if (!this.options.isStable) return undefined;
    // Others have added or deleted documents before these. Two of them in a row show how far the rest has shifted.
    const [before, last] = overlap.slice(-2);
    const at = documents.findIndex((document) => this.findId(document) === last);
    const previous = documents[at - 1];
    return previous && this.findId(previous) === before ? at + 1 : undefined;
  }

  /** Undefined unless its `_id` tells a result from all others. */
  private findId(document: Buffer): string | undefined {
    const id = this.hasStoredIds && !this.collection.layout.mayRepeat ? valueAt(document, "_id") : undefined;
    return id && identifyKey(id);
  }

  private identify(document: Buffer): string {
    return this.findId(document) ?? digest(document);
  }

  private isRepeated(document: Buffer): boolean {
    const id = this.findId(document);
    return id !== undefined && Boolean(this.seenIds.set(id, 1));
  }

  private buildCommand(skip: number, limit: number): Fields {
    const { pipeline, isCount: _, ...find } = this.statement;
    if (pipeline) return this.buildAggregate([...pipeline, ...(skip ? [{ $skip: skip }] : [])], limit);
    const collection = stringValue(this.collection.name.collection);
    return { find: collection, ...find, skip: (find.skip ?? 0) + skip || undefined, limit, batchSize: limit + 1 };
  }

  private buildCount(): Fields {
    const { pipeline, filter = {}, skip, limit } = this.statement;
    const stages = pipeline ?? [
      { $match: filter },
      ...(skip ? [{ $skip: skip }] : []),
      ...(limit ? [{ $limit: limit }] : []),
    ];
    return this.buildAggregate([...stages, { $count: "count" }], 1);
  }

  private buildAggregate(stages: readonly (Buffer | Fields)[], limit: number): Fields {
    const { collation, hint, let: variables } = this.statement;
    const aggregate = stringValue(this.collection.name.collection);
    return {
      aggregate,
      pipeline: [...stages, { $limit: limit }],
      cursor: { batchSize: limit + 1 },
      collation,
      hint,
      let: variables,
    };
  }

  private async describe(
    first: readonly Buffer[],
    isLast: boolean,
    plan: Text,
    deadline: number,
    signal: AbortSignal,
  ): Promise<readonly Text[]> {
    const { queries, name } = this.collection;
    const { filter, pipeline, isCount, skip, limit } = this.statement;
    const readCount = ([document]: readonly Buffer[]) => numberIn(valueAt(document, "count")) ?? 0;
    let total = isCount ? readCount(first) : isLast && !skip && first.length !== limit ? first.length : undefined;
    const maxTimeMS = Math.floor(Math.min(deadline - performance.now(), COUNT_SHARE * queries.time()));
    if (total === undefined && maxTimeMS > 0) {
      const command = this.buildAggregate([...(pipeline ?? [{ $match: filter ?? {} }]), { $count: "count" }], 1);
      const response = await queries.first(name.db, { ...command, maxTimeMS }, signal).catch(orUnknown);
      total = response && readCount(response.documents);
    }
    if (total === undefined)
      return [text("At least {0} match. The server could not count them all", count(first.length)), plan];
    if (pipeline) return [plural(total, "1 result", "{0} results"), plan];
    const otherForm = total === 0 && filter ? await explainEmpty(queries, name, filter, deadline, signal) : undefined;
    return [plural(total, "1 document matches", "{0} documents match"), plan, ...(otherForm ? [otherForm.why] : [])];
  }
}
