import { child } from "../../../core/address";
import { showBeginning, shown } from "../../../core/bytes";
import type { RestoreInput } from "../../../core/contract/restore";
import type { ImportInput } from "../../../core/contract/transfer";
import { Differences, type RestoreAction } from "../../../core/edits/restore-groups";
import { text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import { DigestMap, digestValue } from "../../kit/transfer/digest-map";
import { NumberList } from "../../kit/transfer/number-list";
import type { MongodbEditContext } from "../edits/changes";
import { ADD, SKIP } from "./batch-writer";
import type { Destination } from "./destination";
import type { Destinations } from "./destinations";
import { type InputDocument, type ReadOptions, readDocuments } from "./read-documents";

/** In place of a partner: the current document is to be deleted, or else it stays as it is. */
export const [DELETED, UNCHANGED] = [-1, -2];

const MAX_NAME_BYTES = 200;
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
}

/** Decides on each document, and notes the planned changes in `destinations`. */
export async function compareExports(
  context: MongodbEditContext,
  input: RestoreInput,
  destinations: Destinations,
): Promise<Comparison> {
  const { saved, current, groups, places } = input;
  const { decisions, partners, balances, ambiguous } = await pairDocuments(context, input, destinations);
  const isRestorable = (one: Destination) => one.type === "collection" && !one.isInternal && !ambiguous.has(one);
  const differences = new Differences();
  const findGroup = ({ name: { db, collection } }: Destination, ...id: readonly Buffer[]) =>
    groups.find(shown(db), shown(collection), () =>
      places.slice(0, 1).map((place) => child({ ...place, path: [] }, db, collection, ...id)),
    );
  const add = (destination: Destination, action: RestoreAction, { key }: InputDocument) => {
    const id = Buffer.from(key, "latin1");
    const describe = () => ({ name: showBeginning(id, MAX_NAME_BYTES) });
    return isRestorable(destination) && differences.add(findGroup(destination, id), action, "documents", describe);
  };
  let kept = 0;
  const isChanged = (index: number) => partners.get(index) !== UNCHANGED;
  for await (const { destination, documents } of readExport(context, current, destinations, isChanged))
    for (const item of documents) {
      const partner = partners.get(item.index);
      const action = partner !== DELETED ? "replace" : saved.summary?.complete ? "delete" : "keep";
      const isIncluded = add(destination, action, item);
      if (isIncluded && action !== "keep") {
        destination.noteRemoval(item.document);
        if (action === "delete") destination.counts.deleted++;
        continue;
      }
      if (isIncluded) kept++;
      if (action === "replace") decisions.set(partner, SKIP);
      partners.set(item.index, UNCHANGED);
    }
  const isWritten = (index: number) => decisions.get(index) !== SKIP;
  for await (const { destination, documents } of readExport(context, saved, destinations, isWritten))
    for (const item of documents)
      if (decisions.get(item.index) !== ADD) destination.noteWrite(item.document, "replaced");
      else if (add(destination, "add", item)) destination.noteWrite(item.document, "added");
      else decisions.set(item.index, SKIP);
  const unrestorable: Destination[] = [];
  for (const [one, balance] of balances)
    if (balance && !isRestorable(one))
      if (differences.add(findGroup(one), "keep", "collections", () => ({ name: one.title }))) unrestorable.push(one);
  return { differences, decisions, partners, unrestorable, kept };
}

/** Pairs the documents of both exports by their collection and `_id`. */
async function pairDocuments(
  context: MongodbEditContext,
  { saved, current }: RestoreInput,
  destinations: Destinations,
) {
  /** The index in `saved`, or -1 once the document was seen in `current`. */
  const indexes = new DigestMap();
  /** Until a saved document has found its partner, this has its negated digest. */
  const decisions = new NumberList(Float64Array);
  let count = 0;
  const partners = new NumberList(Int32Array);
  /** Collections with a repeated `_id`. */
  const ambiguous = new Set<Destination>();
  /** Each digest is added for `saved` and subtracted for `current`, which leaves 0 for an unchanged collection. */
  const balances = new Map<Destination, number>();
  const weigh = (destination: Destination, digest: number) =>
    balances.set(destination, ((balances.get(destination) ?? 0) + digest) % 2 ** 50);
  for await (const { destination, documents } of readExport(context, saved, destinations))
    for (const { key, index, document } of documents) {
      if (indexes.set(`${destination.title}\0${key}`, index) !== undefined) ambiguous.add(destination);
      const digest = digestValue(document);
      decisions.set(index, -digest);
      weigh(destination, digest);
      count = Math.max(count, index + 1);
    }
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
): AsyncGenerator<{ readonly destination: Destination; readonly documents: readonly InputDocument[] }> {
  for await (const { source, documents } of readDocuments(input, context.signal, { isWanted, batchSize: BATCH_SIZE })) {
    if (!source) throw invalid(text("{0} does not name the collection of its documents.", input.name));
    yield { destination: await destinations.find(context, source), documents };
  }
}
