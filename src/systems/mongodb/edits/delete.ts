import type { Address } from "../../../core/address";
import type { MatchTest } from "../../../core/contract/match-edits";
import { knownLoss } from "../../../core/edits/edit-plan";
import { Failure, isFailure } from "../../../core/failure";
import { count, plural, size, type Text, text } from "../../../core/text";
import { listFirstNames, MAX_NAMES } from "../../../core/wording/abbreviate-names";
import { portion } from "../../../core/wording/quantity";
import { invalid, reviewNames, Tally } from "../../kit/edits";
import { stringValue } from "../bson/write";
import { noDocument, requireId } from "../documents/documents";
import { type DocumentTarget, fullName, isDocument, parseTarget } from "../tree/target";
import {
  assertSame,
  assertStored,
  findUnique,
  type MongodbEditContext,
  type MongodbEditKind,
  shownId,
  unchanged,
} from "./changes";
import { dependentEffects } from "./conventions";
import { type ReadDocument, selectMatching } from "./recheck";
import { sendWrite } from "./send-write";

/** documents at a time: each is read first, and only deleted if it is still the same */
const MAX_DOCUMENTS = 1_000;

/**
 * Deletes the selected documents, one by one.
 * @param test The search that has listed them. A document that no longer meets it stays.
 */
export const createDeletion = (test?: MatchTest): MongodbEditKind => ({
  async form() {
    return [];
  },

  async draft(context, addresses) {
    if (addresses.length > MAX_DOCUMENTS)
      throw invalid(text("At most {0} documents can be deleted at a time.", count(MAX_DOCUMENTS)));
    const selected = await readSelected(context, addresses);
    const documents = test ? await selectMatching(context, selected, test) : selected;
    const unmatched = describeUnmatched(selected.filter((one) => !documents.includes(one)));
    if (unmatched[0] && !documents.length)
      throw new Failure({ code: "changed", what: unmatched[0], fix: text("Search again.") });
    const [first, other] = documents;
    if (!first) throw invalid(text("Choose documents only."));
    const names = documents.map(({ target }) => `${fullName(target)}  ${shownId(target)}`);
    const bytes = size(documents.reduce((sum, { document }) => sum + document.length, 0));
    return {
      question: other
        ? text("Delete {0} documents?", count(documents.length))
        : text("Delete the document {0}?", shownId(first.target)),
      destroys: knownLoss(
        other
          ? text("Deletes {0} documents ({1}).", count(documents.length), bytes)
          : text("Deletes 1 document ({0}).", bytes),
      ),
      sideEffects: dependentEffects(
        first.target,
        documents.map(({ document }) => document),
      ),
      writes: [],
      warnings: [
        ...unmatched,
        ...(other ? [] : [text("Collection: {0}.", fullName(first.target))]),
        text("This cannot be undone."),
      ],
      detail: [text("Documents that change in the meantime are not deleted.")],
      button: text("Delete"),
      review: reviewNames(text("Documents to delete"), names),
      async run(context) {
        const tally = new Tally();
        tally.warn(...unmatched);
        await tally.each(
          documents,
          context.signal,
          async ({ address, target, document }) => {
            await assertSame(context, target, document);
            const deletes = [{ ...unchanged(document), limit: 1 }];
            // Refreshes the rows after an unconfirmed deletion too.
            tally.change({ ...address, path: address.path.slice(0, -1) }, address);
            await sendWrite(context, target, { delete: stringValue(target.collection), deletes });
          },
          (error, { target }) => notDeleted(error, target),
          (rest) => text("Did not delete {0}.", portion(rest.length, documents.length, "documents")),
        );
        const done = other
          ? plural(tally.succeeded, "1 document was deleted.", "{0} documents were deleted.")
          : text("The document {0} was deleted.", shownId(first.target));
        return tally.outcome(tally.succeeded ? [done] : []);
      },
    };
  },
});

async function readSelected(
  context: MongodbEditContext,
  addresses: readonly Address[],
): Promise<readonly ReadDocument[]> {
  const documents: ReadDocument[] = [];
  for (const chosen of addresses) {
    const address = { ...chosen, part: undefined };
    const target = parseTarget(address);
    if (!isDocument(target)) throw invalid(text("Choose documents only."));
    await assertStored(context, target);
    const document = await findUnique(context, target);
    if (!document) throw noDocument(target, requireId(target));
    documents.push({ address, target, document });
  }
  return documents;
}

function describeUnmatched(documents: readonly ReadDocument[]): readonly Text[] {
  if (!documents.length) return [];
  const names = listFirstNames(
    documents.slice(0, MAX_NAMES).map(({ target }) => shownId(target)),
    documents.length,
  );
  return [
    plural(
      documents.length,
      "1 document no longer matches the search, and stays: {1}.",
      "{0} documents no longer match the search, and stay: {1}.",
      names,
    ),
  ];
}

function notDeleted(failure: unknown, target: DocumentTarget): Failure {
  if (!isFailure(failure)) throw failure;
  if (failure.unconfirmed || failure.code === "changed") return failure;
  const { code, what, why, fix } = failure;
  return new Failure({ code, what: text("Not deleted: {0}. {1}", shownId(target), what), why, fix });
}
