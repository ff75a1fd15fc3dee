import { crc32 } from "node:zlib";
import type { ImportInput } from "../../../core/contract/transfer";
import { text } from "../../../core/text";
import { invalid, unusable } from "../../kit/edits";
import { foreignResumePoint } from "../../kit/transfer/resume";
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
  /** The position to resume at: the prefix, and a checksum of it and the file. */
  readonly position: string;
  /** the time and four random bytes, in hex */
  private readonly prefix: string;

  constructor({ checksum }: Pick<ImportInput, "checksum">, resumeAt: string | undefined) {
    if (resumeAt !== undefined && !/^[\da-f]{16}(?:_[\da-z]+)?$/.test(resumeAt))
      throw unusable(resumeAt, text("Use the value from the report of the stopped import."));
    this.prefix = resumeAt?.slice(0, 16) ?? newObjectId().bytes.toString("hex", 0, 8);
    this.position = `${this.prefix}_${crc32(this.prefix, checksum).toString(36)}`;
    if (resumeAt !== undefined && resumeAt !== this.position) throw foreignResumePoint();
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
