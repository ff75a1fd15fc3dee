import type { Address } from "../../../core/address";
import type { EditOutcome, EditStep } from "../../../core/contract/edit";
import { throwIfAborted } from "../../../core/deadline";
import { Failure, isFailure } from "../../../core/failure";
import { portion, quantity } from "../../../core/quantity";
import { type Text, text } from "../../../core/text";
import { endsAll, Meter, Tally } from "../../kit/edits";
import { serverWords } from "../../kit/network-failure";
import { digestValue } from "../../kit/transfer/digest-map";
import { documentIn, documentsIn, isTrue, numberIn, textIn, valueAt } from "../bson/elements";
import { encodeDocument, stringValue } from "../bson/write";
import { toFailure } from "../client/failures";
import { equalsDocument, type MongodbEditContext } from "../edits/changes";
import { collectionInfo } from "../edits/retention";
import { writeFailure } from "../edits/send-write";
import { MAX_DOCUMENT_BYTES } from "../edits/typed-document";
import type { Destination } from "./destination";
import { findStored } from "./find-stored";
import type { InputDocument } from "./read-documents";
import { Rejections } from "./rejections";

/** What a plan does with a document, unless it has the positive `digestValue` of the stored one that may be replaced. */
export const [SKIP, ADD] = [-1, 0];

const STATEMENTS = { insert: "documents", update: "updates", delete: "deletes" } as const;
const MAX_COMMAND_BYTES = 4 * 1024 * 1024;

type Command = keyof typeof STATEMENTS;

interface Statement {
  readonly line: number;
  readonly bytes: Buffer;
}

/** Applies a plan in batches. It replaces or deletes only the version of a document that the plan saw, in one step. */
export class BatchWriter {
  /** true if a failure or the user has ended it early */
  isStopped = false;
  private readonly counts = { insert: 0, update: 0, delete: 0, same: 0, changed: 0, rejected: 0, unconfirmed: 0 };
  private readonly rejections = new Rejections();
  private readonly checked = new Set<Destination>();
  private readonly meter: Meter;

  constructor(
    private readonly context: MongodbEditContext,
    progress: (step: EditStep) => void,
    private readonly total: number,
  ) {
    this.meter = new Meter(progress, total);
  }

  /** Runs `work`, which calls `write` and `delete`, and reports. @param advice how to continue after a stop */
  async run(changed: readonly Address[], advice: Text, work: () => Promise<void>): Promise<EditOutcome> {
    const tally = new Tally();
    const { counts, total } = this;
    try {
      if (total) await work();
    } catch (error) {
      if (!isFailure(error)) throw error;
      this.isStopped = true;
      if (error.code !== "cancelled" || error.unconfirmed) tally.fail(error);
    }
    for (const failure of this.rejections.list()) tally.fail(failure);
    const say = (amount: number, sentence: (documents: Text) => Text) =>
      amount ? [sentence(quantity(amount, "documents"))] : [];
    tally.change(...changed);
    tally.leave(
      ...say(counts.changed, (documents) =>
        text("Kept {0} that another client changed after the plan was made.", documents),
      ),
      ...say(counts.unconfirmed, (documents) => text("The outcome is unknown for {0}.", documents)),
      ...say(total - this.handled, (documents) => text("Did not send {0}.", documents)),
      ...(this.isStopped ? [advice] : []),
    );
    return tally.outcome([
      ...say(counts.insert, (documents) => text("Added {0}.", documents)),
      ...say(counts.update, (documents) => text("Replaced {0}.", documents)),
      ...say(counts.delete, (documents) => text("Deleted {0}.", documents)),
      ...say(counts.same, (documents) => text("No change was needed any more for {0}.", documents)),
    ]);
  }

  /** @param decisions of the plan, by the index of a document */
  async write(
    destination: Destination,
    documents: readonly InputDocument[],
    decisions: readonly number[],
  ): Promise<void> {
    await this.assertNotNewlyCapped(destination);
    // Also for new documents: another shard, or a time series, would accept the same _id again.
    for await (const pairs of findStored(this.context, destination.name, documents, destination.narrow(documents))) {
      const [inserts, updates]: [Statement[], Statement[]] = [[], []];
      for (const [item, stored] of pairs) {
        const { line, document, index } = item;
        if (!stored) inserts.push({ line, bytes: document });
        else if (stored.equals(document)) this.counts.same++;
        else if (digestValue(stored) !== decisions[index]) this.counts.changed++;
        else updates.push({ line, bytes: encodeDocument({ q: matchVersion(item, stored), u: document }) });
      }
      await this.sendAll(destination, "update", updates);
      await this.sendAll(destination, "insert", inserts);
    }
    this.showProgress(documents.length);
  }

  async delete(destination: Destination, documents: readonly InputDocument[]): Promise<void> {
    for await (const pairs of findStored(this.context, destination.name, documents)) {
      const deletes: Statement[] = [];
      for (const [item, stored] of pairs)
        if (!stored) this.counts.same++;
        else if (!stored.equals(item.document)) this.counts.changed++;
        else deletes.push({ line: item.line, bytes: encodeDocument({ q: matchVersion(item, stored), limit: 1 }) });
      await this.sendAll(destination, "delete", deletes);
    }
    this.showProgress(documents.length);
  }

  private get handled(): number {
    return Object.values(this.counts).reduce((all, one) => all + one);
  }

  private showProgress(documents: number): void {
    this.meter.add(documents, () => text("Processed {0}", portion(this.handled, this.total, "documents")));
  }

  private async assertNotNewlyCapped(destination: Destination): Promise<void> {
    if (destination.isCapped || this.checked.has(destination)) return;
    this.checked.add(destination);
    const info = await collectionInfo(this.context, destination.name);
    if (info !== "denied" && isTrue(valueAt(info, "options", "capped")))
      throw new Failure({
        code: "changed",
        what: text("{0} may be capped now, so nothing was inserted.", destination.title),
      });
  }

  private async sendAll(destination: Destination, command: Command, statements: readonly Statement[]): Promise<void> {
    let [from, size] = [0, 0];
    for (const [index, { bytes }] of statements.entries()) {
      size += bytes.length;
      const next = statements[index + 1];
      if (next && size + next.bytes.length <= MAX_COMMAND_BYTES) continue;
      await this.send(destination, command, statements.slice(from, index + 1));
      [from, size] = [index + 1, 0];
    }
  }

  private async send({ name, title }: Destination, command: Command, statements: readonly Statement[]): Promise<void> {
    const { counts } = this;
    const { queries, signal, writeConcern } = this.context;
    throwIfAborted(signal);
    const fail = (failure: Failure): never => {
      if (!failure.unconfirmed) throw failure;
      counts.unconfirmed += statements.length;
      // The report says how to continue, which needs no check by hand.
      throw new Failure({ ...failure, fix: undefined });
    };
    const fields = {
      [command]: stringValue(name.collection),
      [STATEMENTS[command]]: statements.map(({ bytes }) => bytes),
    };
    // A stop waits for this response, so that the report is exact.
    const response = await queries
      .ask(
        name.db,
        { ...fields, ordered: false, writeConcern, maxTimeMS: queries.time() },
        new AbortController().signal,
      )
      .catch((error: unknown) => fail(writeFailure(error, title)));
    const errors = documentsIn(valueAt(response, "writeErrors")).map((error) => ({
      error,
      failure: writeFailure(toFailure(error, true), title),
    }));
    const fatal =
      errors.find(({ failure }) => failure.unconfirmed || endsAll(failure))?.failure ??
      findConcernFailure(response, title);
    // Other statements of the batch may have been applied.
    if (fatal) fail(new Failure({ ...fatal, unconfirmed: true }));
    for (const { error, failure } of errors)
      this.rejections.add(title, statements[numberIn(valueAt(error, "index")) ?? 0]?.line ?? 0, error, failure);
    const applied = numberIn(valueAt(response, "n")) ?? 0;
    counts[command] += applied;
    counts.rejected += errors.length;
    counts.changed += Math.max(0, statements.length - applied - errors.length);
  }
}

/** If both versions do not fit into one command, only the comparison just before protects the stored one. */
const matchVersion = ({ id, document }: InputDocument, stored: Buffer) => ({
  _id: { $eq: id },
  $expr: stored.length + document.length < MAX_DOCUMENT_BYTES ? equalsDocument(stored) : undefined,
});

function findConcernFailure(response: Buffer, collection: string): Failure | undefined {
  const error = documentIn(valueAt(response, "writeConcernError"));
  const what = text("Changes to {0} were written, but not confirmed by the replica set.", collection);
  return error && new Failure({ code: "unavailable", what, why: serverWords(textIn(valueAt(error, "errmsg"))) });
}
