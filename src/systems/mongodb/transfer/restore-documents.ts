import type { ImportInput, RestoreInput } from "../../../core/contract/transfer";
import { quantity } from "../../../core/quantity";
import { text } from "../../../core/text";
import { type EditDraft, invalid } from "../../kit/edits";
import { DigestMap, digestValue } from "../../kit/transfer/digest-map";
import type { MongodbEditContext } from "../edits/changes";
import { nameList } from "../edits/fields";
import { ADD, BatchWriter, SKIP } from "./batch-writer";
import type { Destination } from "./destination";
import { Destinations } from "./destinations";
import { type ReadOptions, readDocuments } from "./read-documents";

/** Returns documents to a checkpoint. Only those that differ are written. */
export async function draftRestore(
  context: MongodbEditContext,
  input: RestoreInput,
): Promise<EditDraft<MongodbEditContext>> {
  const { places, saved, current } = input;
  const destinations = new Destinations();
  const { decisions, isDeleted, excluded, lasting, kept } = await compareExports(context, input, destinations);
  const total = destinations.sum("added", "replaced", "deleted");
  const effects = await destinations.describe(context);
  return {
    ...effects,
    question: text("Restore the MongoDB documents?"),
    sideEffects: [
      ...(lasting.length
        ? [
            text(
              "Cannot restore views, time series, the server's own collections, or those with a repeated _id: {0}",
              nameList(lasting),
            ),
          ]
        : []),
      ...(kept
        ? [text("Keeps {0} that may be new, because the checkpoint is incomplete.", quantity(kept, "documents"))]
        : []),
      ...effects.sideEffects,
    ],
    writes: [],
    detail: total
      ? [...effects.detail, text("Indexes and options are not restored, and new collections are not dropped.")]
      : [],
    button: text("Restore"),
    run(now, progress) {
      const writer = new BatchWriter(now, progress, total);
      const changed = places.slice(0, 1).flatMap((place) => destinations.listAddresses(place));
      return writer.run(changed, text("Restore again to continue."), async () => {
        // Deleting, replacing and then adding frees the values of unique indexes before they are needed.
        for await (const { destination, documents } of readExport(
          now,
          current,
          destinations,
          (index) => isDeleted[index] === true,
        ))
          if (!excluded.has(destination)) await writer.delete(destination, documents);
        for (const isWanted of [
          (index: number) => (decisions[index] ?? SKIP) > ADD,
          (index: number) => decisions[index] === ADD,
        ])
          for await (const { destination, documents } of readExport(now, saved, destinations, isWanted))
            if (!excluded.has(destination)) await writer.write(destination, documents, decisions);
      });
    },
  };
}

async function compareExports(
  context: MongodbEditContext,
  { saved, current }: RestoreInput,
  destinations: Destinations,
) {
  /** The index in `saved`, or -1 once the document was seen in `current`. */
  const indexes = new DigestMap();
  const [digests, decisions, isDeleted]: [number[], number[], boolean[]] = [[], [], []];
  const excluded = new Set<Destination>();
  /** Each digest is added for `saved` and subtracted for `current`, which leaves 0 for an unchanged collection. */
  const balances = new Map<Destination, number>();
  const weigh = (destination: Destination, digest: number) =>
    balances.set(destination, ((balances.get(destination) ?? 0) + digest) % 2 ** 50);
  let kept = 0;
  for await (const { destination, documents } of readExport(context, saved, destinations))
    for (const { key, index, document } of documents) {
      if (indexes.set(`${destination.title}\0${key}`, index) !== undefined) excluded.add(destination);
      digests[index] = digestValue(document);
      decisions[index] = ADD;
      weigh(destination, digests[index]);
    }
  for await (const { destination, documents } of readExport(context, current, destinations))
    for (const { key, index, document } of documents) {
      const [old, digest] = [indexes.set(`${destination.title}\0${key}`, -1), digestValue(document)];
      weigh(destination, -digest);
      isDeleted[index] = old === undefined && saved.summary?.complete === true;
      if (old === -1) excluded.add(destination);
      else if (old !== undefined) decisions[old] = digests[old] === digest ? SKIP : digest;
      else if (isDeleted[index]) destination.counts.deleted++;
      else kept++;
      if (old === undefined ? isDeleted[index] : decisions[old] !== SKIP) destination.noteRemoval(document);
    }
  for (const destination of balances.keys())
    if (destination.type !== "collection" || destination.isInternal) excluded.add(destination);
  for (const { counts } of excluded) counts.deleted = 0;
  for await (const { destination, documents } of readExport(
    context,
    saved,
    destinations,
    (index) => decisions[index] !== SKIP,
  ))
    if (!excluded.has(destination))
      for (const { index, document } of documents)
        destination.noteWrite(document, decisions[index] === ADD ? "added" : "replaced");
  const lasting = [...excluded].flatMap((destination) => (balances.get(destination) ? destination.title : []));
  return { decisions, isDeleted, excluded, lasting, kept };
}

async function* readExport(
  context: MongodbEditContext,
  input: ImportInput,
  destinations: Destinations,
  isWanted?: ReadOptions["isWanted"],
) {
  for await (const { source, documents } of readDocuments(input, context.signal, { isWanted })) {
    if (!source) throw invalid(text("{0} does not name the collection of its documents.", input.name));
    yield { destination: await destinations.find(context, source), documents };
  }
}
