import type { Address } from "../../../core/address";
import { child } from "../../../core/address";
import type { EditPlan } from "../../../core/contract/edit";
import { knownLoss, unknownLoss } from "../../../core/edits/edit-plan";
import { joinSentences, type Text, text } from "../../../core/text";
import { quantity } from "../../../core/wording/quantity";
import { reviewList } from "../../kit/edits";
import { type CollectionName, cacheKey } from "../client/queries";
import type { MongodbEditContext } from "../edits/changes";
import { nameList } from "../edits/fields";
import { type Destination, inspectDestination } from "./destination";

export const CAPPING: Text = text("A capped collection deletes its oldest documents when it is full.");

/** The collections of one plan, each inspected once. */
export class Destinations {
  private readonly byName = new Map<string, Destination>();

  async find(context: MongodbEditContext, name: CollectionName): Promise<Destination> {
    const key = cacheKey(name.db, name.collection);
    const destination = this.byName.get(key) ?? (await inspectDestination(context, name));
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
  ): Promise<Pick<EditPlan, "destroys" | "sideEffects" | "detail" | "review">> {
    const { affected } = this;
    const [added, replaced, deleted] = [this.sum("added"), this.sum("replaced"), this.sum("deleted")];
    const losses = [
      ...(replaced ? [text("Replaces {0}.", quantity(replaced, "documents"))] : []),
      ...(deleted ? [text("Deletes {0}.", quantity(deleted, "documents"))] : []),
    ];
    const evictions = await this.explainEvictions(context);
    return {
      destroys: evictions.length
        ? unknownLoss([...losses, CAPPING].reduce(joinSentences), evictions.reduce(joinSentences))
        : knownLoss(...losses),
      sideEffects: this.listWarnings(),
      detail: added ? [text("Adds {0}.", quantity(added, "documents"))] : [],
      review: reviewList(
        text("Documents to add (+), replace (~) and delete (-)"),
        affected.map(({ title, counts }) => `${title}  +${counts.added} ~${counts.replaced} -${counts.deleted}`),
      ),
    };
  }

  /** Why the writes may evict documents. `CAPPING` introduces these. */
  async explainEvictions(context: MongodbEditContext): Promise<readonly Text[]> {
    const evictions: Text[] = [];
    for (const destination of this.affected) {
      const why = await destination.explainEviction(context);
      if (why) evictions.push(why);
    }
    return evictions;
  }

  /** @param wereStored see `Destination.listWarnings` */
  listWarnings(wereStored = false): readonly Text[] {
    const created = nameList(this.affected.flatMap(({ title, isMissing }) => (isMissing ? title : [])));
    return [
      ...this.affected.flatMap((destination) => destination.listWarnings(wereStored)),
      ...(created
        ? [text("Creates plain collections, without the indexes and options of their source: {0}", created)]
        : []),
    ];
  }

  /** Those with planned changes. */
  get affected(): readonly Destination[] {
    return [...this.byName.values()].filter(({ counts }) => Object.values(counts).some(Boolean));
  }
}
