import type { Address } from "../../../core/address";
import { child } from "../../../core/address";
import type { EditPlan } from "../../../core/contract/edit";
import type { SideLoss } from "../../../core/contract/side-loss";
import { knownLoss, unknownLoss } from "../../../core/edits/edit-plan";
import { joinSentences, type Text, text } from "../../../core/text";
import { quantity } from "../../../core/wording/quantity";
import { reviewList } from "../../kit/edits";
import { type CollectionName, cacheKey } from "../client/queries";
import type { MongodbEditContext } from "../edits/changes";
import { nameList } from "../edits/fields";
import { EVICTION, toExpiry } from "../edits/side-losses";
import { type Definition, nameIndex } from "./definition";
import { type Destination, type Eviction, inspectDestination } from "./destination";

export const CAPPING: Text = text("A capped collection deletes its oldest documents when it is full.");

/** The collections of one plan, each inspected once. */
export class Destinations {
  private readonly byName = new Map<string, Destination>();
  /** The definitions of the file that no destination has got yet, by their collection in the file. */
  private readonly definitions = new Map<
    string,
    { readonly source: CollectionName; readonly definition: Definition }
  >();

  /** @param indexesFilled See `Wanted`. */
  constructor(private readonly indexesFilled = false) {}

  readonly define = (source: CollectionName, definition: Definition): void =>
    void this.definitions.set(cacheKey(source.db, source.collection), { source, definition });

  /** The collections and views of the file that have a definition, but no documents. */
  listUnfilled(): readonly CollectionName[] {
    return [...this.definitions.values()].map(({ source }) => source);
  }

  /** @param source The name of the collection in the file. */
  async find(context: MongodbEditContext, name: CollectionName, source = name): Promise<Destination> {
    const [key, sourceKey] = [cacheKey(name.db, name.collection), cacheKey(source.db, source.collection)];
    const { definition } = this.definitions.get(sourceKey) ?? {};
    this.definitions.delete(sourceKey);
    const destination =
      this.byName.get(key) ??
      (await inspectDestination(context, name, definition && { definition, indexesFilled: this.indexesFilled }));
    this.byName.set(key, destination);
    return destination;
  }

  sum(...kinds: readonly (keyof Destination["counts"])[]): number {
    return this.affected.flatMap(({ counts }) => kinds.map((kind) => counts[kind])).reduce((all, one) => all + one, 0);
  }

  /** The rows to reload afterwards. */
  listAddresses({ profile, connection }: Address): readonly Address[] {
    const top = { profile, connection, path: [] };
    return this.affected.flatMap(({ name: { db, collection }, isMissing }) => [
      ...(isMissing ? [top, child(top, db)] : []),
      child(top, db, collection),
    ]);
  }

  async describe(
    context: MongodbEditContext,
  ): Promise<
    Pick<EditPlan, "destroys" | "sideLosses" | "lacksConditionalWrite" | "sideEffects" | "detail" | "review">
  > {
    const { affected } = this;
    const [added, replaced, deleted] = [this.sum("added"), this.sum("replaced"), this.sum("deleted")];
    const losses = [
      ...(replaced ? [text("Replaces {0}.", quantity(replaced, "documents"))] : []),
      ...(deleted ? [text("Deletes {0}.", quantity(deleted, "documents"))] : []),
    ];
    const evictions = await this.explainEvictions(context);
    return {
      destroys: evictions.length
        ? unknownLoss([...losses, CAPPING].reduce(joinSentences), evictions.map(({ why }) => why).reduce(joinSentences))
        : knownLoss(...losses),
      sideLosses: this.listSideLosses(evictions),
      lacksConditionalWrite: affected.some(({ hasLargeDocuments }) => hasLargeDocuments),
      sideEffects: [
        ...this.listWarnings(),
        ...affected.flatMap(({ additions }) => additions.describe()),
        ...this.describeDifferences(),
      ],
      detail: added ? [text("Adds {0}.", quantity(added, "documents"))] : [],
      review: reviewList(
        text("Documents to add (+), replace (~) and delete (-)"),
        affected.map(({ title, counts }) => `${title}  +${counts.added} ~${counts.replaced} -${counts.deleted}`),
      ),
    };
  }

  /** Why the writes may evict documents. `CAPPING` introduces these. */
  async explainEvictions(context: MongodbEditContext): Promise<readonly Eviction[]> {
    const evictions: Eviction[] = [];
    for (const destination of this.affected) {
      const eviction = await destination.explainEviction(context);
      if (eviction) evictions.push(eviction);
    }
    return evictions;
  }

  listSideLosses(evictions: readonly Eviction[]): readonly SideLoss[] {
    const overfull = evictions.some(({ isCertain }) => isCertain);
    const expiries = this.affected.flatMap((one) => one.describeExpiries());
    return [
      ...(overfull ? [EVICTION] : []),
      ...expiries.flatMap(({ what, expired }) => (expired ? toExpiry(what) : [])),
    ];
  }

  /** Says how existing collections differ from their definitions in the file, and stay so. */
  describeDifferences(among = this.all): readonly Text[] {
    return among.flatMap(({ title, difference }) => {
      const { hasOtherOptions, missing = [], others = [] } = difference ?? {};
      return [
        hasOtherOptions && text("{0} keeps its options, which differ from the saved ones.", title),
        missing.length > 0 &&
          text(
            "{0} has documents already, so it does not get these indexes: {1}",
            title,
            nameList(missing.map(nameIndex)),
          ),
        others.length > 0 && text("{0} keeps indexes that were not saved like this: {1}", title, nameList(others)),
      ].flatMap((sentence) => sentence || []);
    });
  }

  /** @param wereStored see `Destination.listWarnings` */
  listWarnings(wereStored = false): readonly Text[] {
    const created = nameList(
      this.affected.flatMap(({ title, isMissing, isRecreated }) => (isMissing && !isRecreated ? title : [])),
    );
    return [
      ...this.affected.flatMap((destination) => destination.listWarnings(wereStored)),
      ...(created
        ? [text("Creates plain collections, since the file has no indexes or options for them: {0}", created)]
        : []),
    ];
  }

  /** Those with planned changes. */
  get affected(): readonly Destination[] {
    return this.all.filter(({ counts, additions }) => additions.isPending || Object.values(counts).some(Boolean));
  }

  get all(): readonly Destination[] {
    return [...this.byName.values()];
  }
}
