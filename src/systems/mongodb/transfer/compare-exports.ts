import { child } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { RestoreInput } from "../../../core/contract/restore";
import type { ImportInput } from "../../../core/contract/transfer";
import { Differences, type RestoreAction } from "../../../core/edits/restore-groups";
import { text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import { DigestMap, digestValue } from "../../kit/transfer/digest-map";
import { NumberList } from "../../kit/transfer/number-list";
import type { MongodbEditContext } from "../edits/changes";
import { ADD, SKIP } from "./batch-writer";
import { nameIndex } from "./definition";
import type { Destination } from "./destination";
import type { Destinations } from "./destinations";
import { type InputDocument, type ReadOptions, readDocuments, showKey } from "./read-documents";

/** In place of a partner: the current document is to be deleted. */
export const DELETED = -1;
/** In place of a partner: the current document stays as it is. */
export const UNCHANGED = -2;

/** Small batches die young, which keeps the heap small. */
const BATCH_SIZE = 200;

export interface Comparison {
  readonly differences: Differences;
  /** For each saved document; see `BatchWriter.write`. */
  readonly decisions: NumberList;
  /** For each current document, the index of the saved one that replaces it. */
  readonly partners: NumberList;
  /** The collections and views that differ, but cannot be restored. */
  readonly unrestorable: readonly Destination[];
  /** The number of documents that would be deleted if the checkpoint were complete. */
  readonly kept: number;
  /** The collections that are not left out, among those whose options or indexes differ. */
  readonly included: readonly Destination[];
}

/** Decides on each document, and notes the planned changes in `destinations`. */
export async function compareExports(
  context: MongodbEditContext,
  input: RestoreInput,
  destinations: Destinations,
): Promise<Comparison> {
  const pairing = await pairDocuments(context, input, destinations);
  const { decisions, partners } = pairing;
  const planner = new RestorePlanner(input, pairing);
  const included = destinations.all.filter((destination) => planner.planAdditions(destination));
  const isChanged = (index: number) => partners.get(index) !== UNCHANGED;
  for await (const { destination, documents } of readExport(context, input.current, destinations, isChanged))
    for (const item of documents) planner.planRemoval(destination, item);
  const isWritten = (index: number) => decisions.get(index) !== SKIP;
  for await (const { destination, documents } of readExport(context, input.saved, destinations, isWritten))
    for (const item of documents) planner.planWrite(destination, item);
  const unrestorable = planner.noteUnrestorable();
  return { differences: planner.differences, decisions, partners, unrestorable, kept: planner.kept, included };
}

interface Pairing extends Pick<Comparison, "decisions" | "partners"> {
  /** For each collection, 0 if it is the same in both exports. */
  readonly balances: ReadonlyMap<Destination, number>;
  /** The collections with a repeated `_id`. */
  readonly ambiguous: ReadonlySet<Destination>;
}

/** Notes the differences that the restore includes, and takes the others out of the pairing. */
class RestorePlanner {
  readonly differences = new Differences();
  /** See `Comparison.kept`. */
  kept = 0;

  constructor(
    private readonly input: RestoreInput,
    private readonly pairing: Pairing,
  ) {}

  /** Notes the collection or the indexes that are missing. Returns false if there is nothing to do or to say about them. */
  planAdditions(destination: Destination): boolean {
    const { additions, difference, title } = destination;
    const { hasOtherOptions, others = [] } = difference ?? {};
    if (!additions.isPending && !hasOtherOptions && !others.length) return false;
    const group = this.findGroup(destination);
    if (additions.missing) this.differences.add(group, "add", "collections", () => ({ name: title }));
    for (const index of additions.indexes)
      this.differences.add(group, "add", "indexes", () => ({ name: nameIndex(index) }));
    if (group.isLeftOut) additions.cancel();
    return !group.isLeftOut;
  }

  /** Decides on a current document that the checkpoint lacks, or has in another state. */
  planRemoval(destination: Destination, item: InputDocument): void {
    const { decisions, partners } = this.pairing;
    const partner = partners.get(item.index);
    const action = this.chooseAction(partner);
    const isIncluded = this.addDifference(destination, action, item);
    if (isIncluded && action !== "keep") {
      destination.noteRemoval(item.document);
      if (action === "delete") destination.counts.deleted++;
      return;
    }
    if (isIncluded) this.kept++;
    if (action === "replace") decisions.set(partner, SKIP);
    partners.set(item.index, UNCHANGED);
  }

  /** Decides on a saved document that is missing, or replaces a current one. */
  planWrite(destination: Destination, item: InputDocument): void {
    const { decisions } = this.pairing;
    if (decisions.get(item.index) !== ADD) destination.noteWrite(item.document, "replaced");
    else if (this.addDifference(destination, "add", item)) destination.noteWrite(item.document, "added");
    else decisions.set(item.index, SKIP);
  }

  /** Notes the collections and views that differ but cannot be restored, and returns them. */
  noteUnrestorable(): readonly Destination[] {
    const unrestorable: Destination[] = [];
    for (const [one, balance] of this.pairing.balances) {
      if (!balance || this.isRestorable(one)) continue;
      const isIncluded = this.differences.add(this.findGroup(one), "keep", "collections", () => ({ name: one.title }));
      if (isIncluded) unrestorable.push(one);
    }
    return unrestorable;
  }

  private chooseAction(partner: number): RestoreAction {
    if (partner !== DELETED) return "replace";
    // An incomplete checkpoint may have missed the document.
    return this.input.saved.summary?.complete ? "delete" : "keep";
  }

  /** Returns whether the restore includes the document. */
  private addDifference(destination: Destination, action: RestoreAction, { key, document }: InputDocument): boolean {
    if (!this.isRestorable(destination)) return false;
    const id = Buffer.from(key, "latin1");
    const describe = () => ({ name: showKey(key), version: digestValue(document) });
    return this.differences.add(this.findGroup(destination, id), action, "documents", describe);
  }

  private isRestorable(destination: Destination): boolean {
    const { type, isRecreated, isInternal } = destination;
    return (type === "collection" || isRecreated) && !isInternal && !this.pairing.ambiguous.has(destination);
  }

  private findGroup({ name: { db, collection } }: Destination, ...id: readonly Buffer[]) {
    const { groups, places } = this.input;
    return groups.find(shown(db), shown(collection), () =>
      places.slice(0, 1).map((place) => child({ ...place, path: [] }, db, collection, ...id)),
    );
  }
}

/** Pairs the documents of both exports by their collection and `_id`. */
async function pairDocuments(
  context: MongodbEditContext,
  { saved, current }: RestoreInput,
  destinations: Destinations,
): Promise<Pairing> {
  /** The index in `saved`, or -1 once the document was seen in `current`. */
  const indexes = new DigestMap();
  /** Until a saved document has found its partner, this has its negated digest. */
  const decisions = new NumberList(Float64Array);
  let count = 0;
  const partners = new NumberList(Int32Array);
  const ambiguous = new Set<Destination>();
  /** Each digest is added for `saved` and subtracted for `current`, which leaves 0 for an unchanged collection. */
  const balances = new Map<Destination, number>();
  const weigh = (destination: Destination, digest: number) =>
    balances.set(destination, ((balances.get(destination) ?? 0) + digest) % 2 ** 50);
  for await (const { destination, documents } of readExport(
    context,
    saved,
    destinations,
    undefined,
    destinations.define,
  ))
    for (const { key, index, document } of documents) {
      if (indexes.set(`${destination.title}\0${key}`, index) !== undefined) ambiguous.add(destination);
      const digest = digestValue(document);
      decisions.set(index, -digest);
      weigh(destination, digest);
      count = Math.max(count, index + 1);
    }
  for (const name of destinations.listUnfilled()) await destinations.find(context, name);
  for await (const { destination, documents } of readExport(context, current, destinations))
    for (const { key, index, document } of documents) {
      const [old, digest] = [indexes.set(`${destination.title}\0${key}`, -1), digestValue(document)];
      weigh(destination, -digest);
      const differs = old !== undefined && old >= 0 && decisions.get(old) !== -digest;
      partners.set(index, old === undefined ? DELETED : differs ? old : UNCHANGED);
      if (old === -1) ambiguous.add(destination);
      else if (old !== undefined) decisions.set(old, differs ? digest : SKIP);
    }
  indexes.release();
  for (let index = 0; index < count; index++) if (decisions.get(index) < SKIP) decisions.set(index, ADD);
  return { decisions, partners, balances, ambiguous };
}

export async function* readExport(
  context: MongodbEditContext,
  input: ImportInput,
  destinations: Destinations,
  isWanted?: ReadOptions["isWanted"],
  onDefinition?: ReadOptions["onDefinition"],
): AsyncGenerator<{ readonly destination: Destination; readonly documents: readonly InputDocument[] }> {
  for await (const { source, documents } of readDocuments(input, context.signal, {
    isWanted,
    onDefinition,
    batchSize: BATCH_SIZE,
  })) {
    if (!source) throw invalid(text("{0} does not name the collection of its documents.", input.name));
    yield { destination: await destinations.find(context, source), documents };
  }
}
