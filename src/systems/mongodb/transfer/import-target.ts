import type { Address } from "../../../core/address";
import type { ImportInput } from "../../../core/contract/transfer";
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { badLine } from "../../kit/transfer/lines";
import { type CollectionName, cacheKey } from "../client/queries";
import { fullName, requireTarget, type Target } from "../tree/target";
import type { DocumentBatch } from "./read-documents";

/** A database and a collection, as `cacheKey` joins them. */
const VALID_NAME = /^[^/\\. "$\0]{1,63}\0[^.$\0][^$\0]*$/;
const MAX_NAME_BYTES = 255;

/** Decides where documents go. The names in the target's address take the place of those in the file. */
export class ImportTarget {
  private readonly target: Target;
  private replacedNames: string | undefined;

  constructor(
    address: Address,
    private readonly input: ImportInput,
  ) {
    this.target = requireTarget(address);
    if (this.target.id)
      throw refuse(text("Documents cannot be imported into a document."), text("Choose one collection."));
  }

  get isCollection(): boolean {
    return this.target.collection !== undefined;
  }

  resolve({ source, documents }: DocumentBatch): CollectionName {
    const { target, input } = this;
    const { db = source?.db, collection = source?.collection } = target;
    if (!db || !collection)
      throw refuse(
        text("{0} does not name the collection of its documents.", input.name),
        text("Choose one collection."),
      );
    const replaced = cacheKey(target.db && source?.db, target.collection && source?.collection);
    this.replacedNames ??= replaced;
    if (replaced !== this.replacedNames)
      throw target.collection
        ? refuse(
            text("{0} has documents of several collections.", input.name),
            text("Choose a database as the target."),
          )
        : refuse(
            text("{0} has documents of several databases.", input.name),
            text("Choose the connection as the target."),
          );
    const key = cacheKey(db, collection);
    if (VALID_NAME.test(key) && key.length <= MAX_NAME_BYTES) return { db, collection };
    const why = text("MongoDB does not allow the name {0}.", fullName({ db, collection }));
    throw target.collection ? refuse(why, text("Choose another name.")) : badLine(input, documents[0]?.line ?? 0, why);
  }
}

const refuse = (what: Text, fix: Text): Failure => new Failure({ code: "invalid", what, fix });
