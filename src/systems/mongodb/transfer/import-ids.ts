import { text } from "../../../core/text";
import { invalid, unusable } from "../../kit/edits";
import { type BsonValue, readElements, TYPE } from "../bson/elements";
import { newObjectId } from "../bson/types";
import { joinElements } from "../bson/write";

const ID = Buffer.from("_id");
const NAME_AND_END = Buffer.from("_id\0").readInt32LE();
const FORBIDDEN_TYPES: readonly unknown[] = [TYPE.array, TYPE.regex, TYPE.undefined];

/** Gives ObjectIds to documents without an `_id`. The same prefix gives the same ones, so a second try adds none twice. */
export class ImportIds {
  /** number of ObjectIds made so far */
  generated = 0;

  /** @param prefix the time and four random bytes, in hex */
  constructor(readonly prefix = newObjectId().bytes.toString("hex", 0, 8)) {
    if (!/^[\da-f]{16}$/.test(prefix))
      throw unusable(prefix, text("Use the value from the report of the stopped import."));
  }

  /** The document as the server would store it: with its `_id` first. */
  readonly prepare = (written: Buffer, index: number): Buffer => {
    const document =
      written.length > 9 && written.readInt32LE(5) === NAME_AND_END ? written : this.moveIdFirst(written, index);
    if (FORBIDDEN_TYPES.includes(document[4]))
      throw invalid(text("An _id cannot be an array, a regular expression or undefined."));
    return document;
  };

  private moveIdFirst(document: Buffer, index: number): Buffer {
    const fields = readElements(document);
    const id = fields.find(({ name }) => name.equals(ID)) ?? { name: ID, ...this.generate(index) };
    return joinElements([id, ...fields.filter((field) => field !== id)]);
  }

  private generate(index: number): BsonValue {
    this.generated++;
    return { type: TYPE.objectId, bytes: Buffer.from(this.prefix + index.toString(16).padStart(8, "0"), "hex") };
  }
}
