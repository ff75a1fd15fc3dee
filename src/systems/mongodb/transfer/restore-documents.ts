import type { RestoreInput, RestoreWarning } from "../../../core/contract/restore";
import { toWarnings } from "../../../core/edits/edit-plan";
import { joinSentences, text } from "../../../core/text";
import { quantity } from "../../../core/wording/quantity";
import type { RestoreDraft } from "../../kit/edits";
import { dropSharedLines } from "../../kit/transfer/shared-lines";
import { valueAt } from "../bson/elements";
import { ADMIN } from "../client/queries";
import type { MongodbEditContext } from "../edits/changes";
import { nameList } from "../edits/fields";
import { listTtlRules } from "../edits/retention";
import { ADD, BatchWriter } from "./batch-writer";
import { bypassValidation } from "./bypass-validation";
import { type Comparison, compareExports, DELETED, readExport } from "./compare-exports";
import type { Destination, Eviction } from "./destination";
import { CAPPING, Destinations } from "./destinations";
import type { InputDocument } from "./read-documents";

/** The process of the primary, or of the router. Servers before 4.4 do not tell it. */
export async function identifyServer({ queries, signal }: MongodbEditContext): Promise<string | undefined> {
  const hello = await queries.askOptional(ADMIN, { hello: 1 }, signal);
  return valueAt(hello, "topologyVersion", "processId")?.bytes.toString("hex");
}

/** Returns documents to a checkpoint. Only those that differ are written. */
export async function draftRestore(
  context: MongodbEditContext,
  whole: RestoreInput,
): Promise<RestoreDraft<MongodbEditContext>> {
  const input = await dropSharedLines(whole, context.signal);
  const destinations = new Destinations(true);
  const comparison = await compareExports(context, input, destinations);
  await bypassValidation(context, destinations.affected);
  const evictions = await destinations.explainEvictions(context);
  return {
    differences: comparison.differences,
    warnings: listWarnings(destinations, comparison, evictions),
    sideLosses: destinations.listSideLosses(evictions),
    run(now, progress) {
      const writer = new BatchWriter(now, progress, destinations.sum("added", "replaced", "deleted"));
      const changed = input.places.slice(0, 1).flatMap((place) => destinations.listAddresses(place));
      return writer.run(changed, undefined, async () => {
        const { affected } = destinations;
        for (const destination of affected) await writer.createCollection(destination);
        // An empty collection is indexed at once, while a unique index may fit another only after its restore.
        for (const destination of affected) if (destination.isRecreated) await writer.createIndexes(destination, true);
        await writeDocuments(now, input, destinations, comparison, writer);
        for (const destination of affected) await writer.createIndexes(destination, false);
      });
    },
  };
}

/** Deleting, replacing and then adding frees the values of unique indexes before they are needed. */
async function writeDocuments(
  context: MongodbEditContext,
  { saved, current }: RestoreInput,
  destinations: Destinations,
  { decisions, partners }: Comparison,
  writer: BatchWriter,
): Promise<void> {
  const readCurrent = (isWanted: (partner: number) => boolean) =>
    readExport(context, current, destinations, (index) => isWanted(partners.get(index)));
  const writeSaved = async (isWanted: (index: number) => boolean) => {
    for await (const { destination, documents } of readExport(context, saved, destinations, isWanted))
      await writer.write(destination, documents, decisions);
  };
  const findPartner = ({ index }: InputDocument) => partners.get(index);
  const blocked = new Set<number>();
  writer.blocked = blocked;
  if (destinations.sum("deleted"))
    for await (const { destination, documents } of readCurrent((partner) => partner === DELETED))
      await writer.delete(destination, documents);
  if (destinations.sum("replaced")) await writeSaved((index) => decisions.get(index) > ADD);
  writer.blocked = undefined;
  if (blocked.size)
    for await (const { destination, documents } of readCurrent((partner) => blocked.has(partner)))
      await writer.takeOut(destination, documents, findPartner);
  if (blocked.size + destinations.sum("added"))
    await writeSaved((index) => decisions.get(index) === ADD || blocked.has(index));
  if (writer.takenOut.size)
    for await (const { destination, documents } of readCurrent((partner) => writer.takenOut.has(partner)))
      await writer.putBack(destination, documents, findPartner);
}

function listWarnings(
  destinations: Destinations,
  { unrestorable, kept, included }: Comparison,
  evictions: readonly Eviction[],
): readonly RestoreWarning[] {
  const { affected } = destinations;
  const listTitles = (has: (destination: Destination) => boolean, among = affected) =>
    nameList(among.filter(has).map(({ title }) => title));
  const validated = listTitles(
    ({ validates, bypassesValidation, counts }) =>
      validates && !bypassesValidation && counts.deleted + counts.replaced > 0,
  );
  const reordered = listTitles(({ isCapped, counts }) => isCapped && counts.added > 0);
  const views = listTitles(({ type }) => type === "view", unrestorable);
  const others = listTitles(({ type }) => type !== "view", unrestorable);
  const expiring = listTitles(
    ({ isRecreated, additions }) => !isRecreated && listTtlRules(additions.indexes, undefined).length > 0,
  );
  return [
    ...toWarnings("loss", [
      validated !== "" &&
        text(
          "An undo cannot bring back documents that the validator of {0} rejects. Your user may not bypass it.",
          validated,
        ),
      evictions.length > 0 && [CAPPING, ...evictions.map(({ why }) => why)].reduce(joinSentences),
      expiring !== "" &&
        text("A TTL index returns to {0}, and deletes the documents that have expired since.", expiring),
    ]),
    ...toWarnings("warning", [
      views !== "" &&
        text(
          "Cannot restore {0}: a view has no documents of its own. If it has replaced a collection, drop the view first.",
          views,
        ),
      reordered !== "" &&
        text(
          "The order of {0} is not restored: documents that come back are its newest, and are evicted last.",
          reordered,
        ),
      others !== "" &&
        text("Cannot restore time series, the server's own collections, or those with a repeated _id: {0}", others),
      kept > 0 && text("Keeps {0} that may be new, because the checkpoint is incomplete.", quantity(kept, "documents")),
      ...destinations.listWarnings(true),
      ...destinations.describeDifferences(included),
    ]),
    ...toWarnings("note", [affected.length > 0 && text("New collections and indexes are not dropped.")]),
  ];
}
