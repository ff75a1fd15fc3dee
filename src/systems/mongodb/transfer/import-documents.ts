import { type Address, shownPath } from "../../../core/address";
import type { ImportInput, ImportOptions } from "../../../core/contract/transfer";
import { requireAccepted } from "../../../core/edits/side-losses";
import { plural, type Text, text } from "../../../core/text";
import { quantity } from "../../../core/wording/quantity";
import { type CheckedDraft, invalid } from "../../kit/edits";
import { DigestMap, digestValue } from "../../kit/transfer/digest-map";
import { badLine } from "../../kit/transfer/lines";
import { NumberList } from "../../kit/transfer/number-list";
import type { MongodbEditContext } from "../edits/changes";
import { nameList } from "../edits/fields";
import { EVICTION } from "../edits/side-losses";
import { ADD, BatchWriter, SKIP } from "./batch-writer";
import { bypassValidation } from "./bypass-validation";
import type { Destination } from "./destination";
import { Destinations } from "./destinations";
import { findStored } from "./find-stored";
import { ImportIds } from "./import-ids";
import { ImportTarget } from "./import-target";
import { isExportLine } from "./lines";
import { warnOfLookalike } from "./lookalikes";
import { type InputDocument, type ReadOptions, readDocuments } from "./read-documents";

const MAX_NAMED_TAGS = 10;

/** Checks a whole file, and decides for each document whether it is added, replaces another, or is skipped. */
export async function draftImport(
  context: MongodbEditContext,
  address: Address,
  input: ImportInput,
  { as, onFormat, replace = false, newTimestamps, resumeAt, copiedFrom, onResumable }: ImportOptions,
): Promise<CheckedDraft<MongodbEditContext>> {
  const ids = new ImportIds(input, resumeAt);
  const warnings: Text[] = newTimestamps
    ? [text("Documents have no timestamps of their own, so their times stay as they are.")]
    : [];
  if (!input.summary) onFormat?.(as ?? "documents");
  const onFirst = (item: Buffer) => {
    if (as) return;
    if (isExportLine(item)) onFormat?.("export");
    warnings.push(...warnOfLookalike(item));
  };
  const destinations = new Destinations();
  const job = {
    input,
    reading: { as, onFirst, onDefinition: destinations.define, prepare: ids.prepare },
    replace,
    ids,
    target: new ImportTarget(address, input),
    destinations,
  };
  const { target } = job;
  const { decisions, items, tags } = await checkDocuments(context, job);
  const total = destinations.sum("added", "replaced");
  const skipped = items - total;
  const { generated, prepare } = ids;
  await bypassValidation(
    context,
    destinations.affected.filter(({ isRecreated }) => isRecreated),
  );
  const effects = await destinations.describe(context);
  const advice = generated
    ? text(
        "To continue without duplicates, import the unchanged file with “--resume-at {0}” on the command line.",
        ids.position,
      )
    : text("Run it again to continue. Documents that were written are skipped.");
  const documents = quantity(total, "documents");
  const place = shownPath(address.path) || address.connection;
  const [question, addButton, replaceButton] = copiedFrom
    ? [text("Copy {0} to {1}?", documents, place), text("Copy"), text("Copy and Replace")]
    : [text("Import {0} into {1}?", documents, place), text("Import"), text("Import and Replace")];
  const draft: CheckedDraft<MongodbEditContext> = {
    ...effects,
    question,
    sideEffects: [
      ...warnings,
      ...effects.sideEffects,
      ...(generated
        ? [text("Generates an _id for {0}, which another import would add again.", quantity(generated, "documents"))]
        : []),
      ...(tags.size ? [text("Stored as plain fields, not as Extended JSON types: {0}", nameList(tags))] : []),
    ],
    writes: [],
    skipsExisting: skipped > 0 && !replace,
    warnings: skipped ? [describeSkipped(skipped, replace)] : [],
    button: destinations.sum("replaced") ? replaceButton : addButton,
    async run(now, progress, _copy, accepted) {
      // Another client may have filled a capped collection since the plan.
      if (
        !effects.sideLosses?.includes(EVICTION) &&
        (await destinations.explainEvictions(now)).some(({ isCertain }) => isCertain)
      )
        requireAccepted([EVICTION], accepted);
      if (generated && total)
        onResumable?.(text("If this import is killed, continue without duplicates with --resume-at {0}", ids.position));
      const writer = new BatchWriter(now, progress, total);
      const outcome = await writer.run(destinations.listAddresses(address), advice, async () => {
        for (const destination of destinations.affected) {
          await writer.createCollection(destination);
          await writer.createIndexes(destination, true);
        }
        if (!total) return;
        for await (const batch of readDocuments(input, now.signal, {
          as,
          prepare,
          isWanted: (index) => decisions.get(index) !== SKIP,
        }))
          await writer.write(await destinations.find(now, target.resolve(batch)), batch.documents, decisions);
      });
      const note = plural(skipped, "Skipped 1 existing document.", "Skipped {0} existing documents.");
      const rest = {
        ...draft,
        question: text("Continue the import of {0}?", input.name),
        warnings: [text("The numbers are those of the whole import. Documents that were written are skipped.")],
        detail: [],
      };
      return {
        ...outcome,
        // With `replace`, only identical documents are skipped, so nothing is missing.
        ...(skipped > 0 && (replace ? { done: [...outcome.done, note] } : { warnings: [note] })),
        rest: writer.isStopped ? rest : undefined,
      };
    },
  };
  return draft;
}

interface ImportJob {
  readonly input: ImportInput;
  readonly reading: ReadOptions;
  readonly replace: boolean;
  readonly ids: ImportIds;
  readonly target: ImportTarget;
  readonly destinations: Destinations;
}

async function checkDocuments(context: MongodbEditContext, job: ImportJob): Promise<DocumentCheck> {
  const { input, reading, replace, target, destinations } = job;
  const check = new DocumentCheck(job);
  for await (const batch of readDocuments(input, context.signal, reading)) {
    const { documents } = batch;
    const destination = await destinations.find(context, target.resolve(batch), batch.source);
    assertWritable(destination, replace);
    for (const item of documents) check.add(destination, item);
    for await (const pairs of findStored(context, destination.name, documents, destination.narrow(documents)))
      for (const [item, stored] of pairs) check.decide(destination, item, stored);
  }
  const unfilled = destinations.listUnfilled();
  // One collection cannot also take the place of the views and the empty collections of a database.
  if (target.isCollection && (check.items || unfilled.length > 1)) return check;
  for (const source of unfilled) await destinations.find(context, target.resolve({ source, documents: [] }), source);
  return check;
}

/** What the check of a file has found so far. */
class DocumentCheck {
  /** What happens to each document; see `BatchWriter.write`. */
  readonly decisions = new NumberList(Float64Array);
  items = 0;
  /** Names that look like types of Extended JSON, but are none. */
  readonly tags = new Set<string>();
  /** The line of each document, by its collection and `_id`. */
  private readonly lines = new DigestMap();

  constructor(private readonly job: ImportJob) {}

  /** Counts a document, and refuses a repeated `_id`. The document is skipped unless `decide` says otherwise. */
  add(destination: Destination, { key, line, index, unknownTag }: InputDocument): void {
    const first = this.lines.set(`${destination.title}\0${key}`, line);
    if (first) throw badLine(this.job.input, line, text("A document in line {0} has the same _id.", `${first}`));
    if (unknownTag && this.tags.size < MAX_NAMED_TAGS) this.tags.add(unknownTag);
    this.decisions.set(index, SKIP);
    this.items++;
  }

  /** @param stored The document that the server has with this `_id`, if any. */
  decide(destination: Destination, item: InputDocument, stored: Buffer | undefined): void {
    const { index, document } = item;
    if (!stored) {
      this.decisions.set(index, ADD);
      destination.noteWrite(document, "added");
      return;
    }
    if (!this.job.replace || stored.equals(document)) return;
    this.decisions.set(index, digestValue(stored));
    destination.noteWrite(document, "replaced");
    destination.noteRemoval(stored);
  }
}

function assertWritable({ title, type, isInternal, isRecreated }: Destination, replace: boolean): void {
  if (isInternal) throw invalid(text("{0} belongs to the server, so nothing is imported into it.", title));
  if (type === "view") throw invalid(text("{0} is a view, so its documents cannot be changed.", title));
  if (type === "timeseries" && replace && !isRecreated)
    throw invalid(text("{0} is a time series, whose documents cannot be replaced. Skip existing ones instead.", title));
}

const describeSkipped = (skipped: number, replace: boolean): Text =>
  replace
    ? plural(skipped, "Skips 1 identical document.", "Skips {0} identical documents.")
    : plural(skipped, "Skips 1 existing document.", "Skips {0} existing documents.");
