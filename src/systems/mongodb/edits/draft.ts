// The drafts of “New Document…” and “Clone Document…”.
import { isFailure, nothingAt } from "../../../core/failure";
import { text } from "../../../core/text";
import { InputError } from "../../../decoders/encode/problems";
import { type EditorSupport, invalid } from "../../kit/edits";
import { readElements, TYPE } from "../bson/elements";
import { parseDocument, parseValue } from "../bson/parse";
import { joinElements } from "../bson/write";
import { isExact, laidOut } from "../documents/documents";
import { assertStored, findUnique, type MongodbEditContext } from "./changes";
import { readNeighbors } from "./conventions";
import { requireCollection } from "./insert";

const NOTES = [
  text("Extended JSON or mongosh syntax: {0}", '{ status: "paid", at: ISODate("2026-01-02") }'),
  text("Without an _id, it gets a new ObjectId each time that it is inserted."),
];

export const documentEditor: EditorSupport<MongodbEditContext> = {
  async template(context, address) {
    const { target, original } = requireCollection([address]);
    if (!original) {
      const [newest] = (await readNeighbors(context, target)).documents;
      return {
        notes: NOTES,
        content: newest ? laidOut(blankFields(withoutId(newest))).toString() : "{\n  \n}\n",
        isCopy: false,
      };
    }
    await assertStored(context, original);
    const stored = await findUnique(context, original);
    if (!stored) throw nothingAt(address);
    const copy = withoutId(stored);
    const content = laidOut(copy);
    if (!isExact(copy, content))
      throw invalid(text("This document cannot be cloned, because Extended JSON cannot express it exactly."));
    return { notes: NOTES, content: content.toString(), isCopy: true };
  },

  /** Checks only the syntax, so that typing sends no request. The plan compares it with the collection. */
  async validate(_context, _address, document) {
    try {
      parseDocument(document);
      return [];
    } catch (error) {
      if (!isFailure(error)) throw error;
      const { cause, what } = error;
      return [
        cause instanceof InputError ? { ...cause.span, message: cause.why } : { offset: 0, length: 1, message: what },
      ];
    }
  },
};

const withoutId = (document: Buffer): Buffer =>
  joinElements(readElements(document).filter(({ name }) => `${name}` !== "_id"));

/** An empty value of each type. Other types, such as references, become null. */
const BLANKS: Readonly<Record<number, string>> = {
  [TYPE.string]: '""',
  [TYPE.int32]: "0",
  [TYPE.int64]: "NumberLong(0)",
  [TYPE.double]: "0.0",
  [TYPE.decimal]: 'NumberDecimal("0")',
  [TYPE.boolean]: "false",
  [TYPE.date]: "new Date()",
  [TYPE.array]: "[]",
};

/** The fields of a document with their types, but without its data. */
const blankFields = (document: Buffer): Buffer =>
  joinElements(
    readElements(document).map(({ name, type, bytes }) => ({
      name,
      ...(type === TYPE.document ? { type, bytes: blankFields(bytes) } : parseValue(BLANKS[type] ?? "null")),
    })),
  );
