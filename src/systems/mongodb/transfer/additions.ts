// What an import or a restore creates besides documents. It never drops or alters a collection or an index.
import { Failure, formatReason, isFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { endsAll, type Tally } from "../../kit/edits";
import { COLLECTION_OPTIONS } from "../allowed";
import { readElements } from "../bson/elements";
import { encodeDocument, type Fields, stringValue } from "../bson/write";
import { ServerFailure } from "../client/failures";
import type { CollectionName } from "../client/queries";
import type { MongodbEditContext } from "../edits/changes";
import { nameList } from "../edits/fields";
import { findConcernFailure, writeFailure } from "../edits/send-write";
import { fullName } from "../tree/target";
import { type Definition, isView, nameIndex } from "./definition";
import type { ReadContext } from "./find-stored";

const NAMESPACE_EXISTS = 48;

export async function isEmpty({ queries, signal }: ReadContext, name: CollectionName): Promise<boolean> {
  const query = { filter: encodeDocument({}), projection: { _id: 1 }, limit: 1 };
  return !(await queries.find(name, query, signal)).documents.length;
}

/** The parts of a definition that one collection lacks. Those that have been created are forgotten, so nothing is repeated. */
export class Additions {
  private readonly title: string;

  /** @param missing The whole definition, if the collection itself is to be created. */
  constructor(
    private readonly name: CollectionName,
    public missing: Definition | undefined,
    public indexes: readonly Buffer[],
  ) {
    this.title = fullName(name);
  }

  get isPending(): boolean {
    return this.missing !== undefined || this.indexes.length > 0;
  }

  cancel(): void {
    this.missing = undefined;
    this.indexes = [];
  }

  /** The sentences of a plan. */
  describe(): readonly Text[] {
    const { title, missing, indexes } = this;
    const { true: known = [], false: unknown = [] } = Object.groupBy(
      this.listOptions(),
      ([name]) => `${COLLECTION_OPTIONS.includes(name)}`,
    );
    const listNames = (options: typeof known) => nameList(options.map(([name]) => name));
    return [
      missing && isView(missing) && text("Creates the view {0}.", title),
      missing &&
        !isView(missing) &&
        (known.length
          ? text("Creates {0} with these options: {1}", title, listNames(known))
          : text("Creates the collection {0}.", title)),
      unknown.length > 0 && text("Leaves out options of {0} that it cannot set: {1}", title, listNames(unknown)),
      indexes.length > 0 && text("Creates these indexes in {0}: {1}", title, nameList(indexes.map(nameIndex))),
    ].flatMap((sentence) => sentence || []);
  }

  /** Rejects if the collection cannot have its options, since a first insert would create it without them. */
  async createCollection(context: MongodbEditContext, tally: Tally): Promise<readonly Text[]> {
    const { missing, title } = this;
    if (!missing) return [];
    const options = this.listOptions().filter(([name]) => COLLECTION_OPTIONS.includes(name));
    const failure = await this.send(context, {
      create: stringValue(this.name.collection),
      ...Object.fromEntries(options),
    });
    if (failure && !isView(missing)) throw explain(text("Could not create {0}.", title), failure);
    if (failure) tally.fail(explain(text("Could not create {0}.", title), failure));
    this.missing = undefined;
    return failure ? [] : [text("Created {0}.", title)];
  }

  /** Creates each index on its own, so that one which the server refuses does not cost the others. */
  async createIndexes(context: MongodbEditContext, tally: Tally): Promise<readonly Text[]> {
    const created: string[] = [];
    for (const index of this.indexes) {
      const failure = await this.send(context, { createIndexes: stringValue(this.name.collection), indexes: [index] });
      if (failure)
        tally.fail(explain(text("Could not create the index {0} in {1}.", nameIndex(index), this.title), failure));
      else created.push(nameIndex(index));
    }
    this.indexes = [];
    return created.length ? [text("Created these indexes in {0}: {1}", this.title, nameList(created))] : [];
  }

  /** An index would constrain the documents of another client, and a TTL would delete them. */
  async keepIndexesOutIfFilled(context: MongodbEditContext, tally: Tally): Promise<void> {
    if (!this.indexes.length || (await isEmpty(context, this.name))) return;
    const names = nameList(this.indexes.map(nameIndex));
    tally.warn(
      text("Another client has written to {0} since the plan, so it did not get these indexes: {1}", this.title, names),
    );
    this.indexes = [];
  }

  private listOptions() {
    return (this.missing ? readElements(this.missing.options) : []).map(
      (option) => [`${option.name}`, option] as const,
    );
  }

  /** Returns the server's refusal. Rejects if further commands would fail too. */
  private async send(
    { queries, signal, writeConcern }: MongodbEditContext,
    command: Fields,
  ): Promise<Failure | undefined> {
    try {
      const response = await queries.ask(this.name.db, { ...command, writeConcern, maxTimeMS: queries.time() }, signal);
      return findConcernFailure(response, this.title);
    } catch (error) {
      if (!isFailure(error)) throw error;
      if (error instanceof ServerFailure && error.serverCode === NAMESPACE_EXISTS)
        return new Failure({ code: "changed", what: text("Another client has created it since the plan.") });
      const failure = writeFailure(error, this.title);
      if (endsAll(failure)) throw failure;
      return failure;
    }
  }
}

const explain = (what: Text, cause: Failure): Failure => new Failure({ ...cause, what, why: formatReason(cause) });
