import { getOrCreate } from "../../../core/collections/group-by";
import { Failure, formatReason } from "../../../core/failure";
import { plural, text } from "../../../core/text";
import { quantity } from "../../../core/wording/quantity";
import { documentIn, numberIn, readElements, TYPE, textIn, valueAt } from "../bson/elements";
import { nameList, visitValues } from "../edits/fields";

const [VALIDATION_FAILED, DUPLICATE_KEY] = [121, 11000];
const DOLLAR_PREFIXED_FIELD = 52;
const MAX_NAMED_LINES = 10;

/**
 * Whether the server may insert what it refuses as a replacement. Documents can block each other's unique values, and only
 * an insert takes a field whose name begins with `$`.
 */
export const mayBeInserted = (error: Buffer): boolean =>
  [DUPLICATE_KEY, DOLLAR_PREFIXED_FIELD].includes(numberIn(valueAt(error, "code")) ?? 0);

interface Rejection {
  readonly collection: string;
  readonly failure: Failure;
  readonly lines: number[];
  count: number;
}

/** The documents that the server refused, by collection and reason. It names lines and fields, but no values. */
export class Rejections {
  private readonly byReason = new Map<string, Rejection>();

  /** @param error one of `writeErrors`, which `failure` explains in general */
  add(collection: string, line: number, error: Buffer, failure: Failure): void {
    const code = numberIn(valueAt(error, "code"));
    const pattern = code === DUPLICATE_KEY ? documentIn(valueAt(error, "keyPattern")) : undefined;
    const fields = pattern && nameList(readElements(pattern).map(({ name }) => `${name}`));
    const rejection = getOrCreate(this.byReason, `${collection}\0${code}\0${fields}`, () => ({
      collection,
      failure: fields
        ? explainDuplicate(fields)
        : code === VALIDATION_FAILED
          ? explainValidation(error, failure)
          : failure,
      lines: [],
      count: 0,
    }));
    if (rejection.count++ < MAX_NAMED_LINES) rejection.lines.push(line);
  }

  /** @param namesLines false: the user has never seen the file */
  list(namesLines: boolean): readonly Failure[] {
    return [...this.byReason.values()].map(({ collection, failure, lines, count }) => {
      const named = lines.toSorted((one, other) => one - other).join(", ") + (count > lines.length ? ", …" : "");
      const what = plural(
        count,
        "{1} rejected 1 document, in line {2}.",
        "{1} rejected {0} documents, in lines {2}.",
        collection,
        named,
      );
      const unnamed = text("{0} rejected {1}.", collection, quantity(count, "documents"));
      return new Failure({
        code: failure.code,
        what: namesLines ? what : unnamed,
        why: formatReason(failure),
        fix: failure.fix,
      });
    });
  }
}

const explainDuplicate = (fields: string): Failure =>
  new Failure({
    code: "invalid",
    what: text("Another document has the same value in the unique index on {0}.", fields),
    fix: text("Change or delete one of the two, and try again."),
  });

/** Servers from 5.0 on say which properties of a JSON Schema are violated. */
function explainValidation(error: Buffer, { fix }: Failure): Failure {
  const fields: string[] = [];
  visitValues(error, (value, path) => {
    if (
      value.type === TYPE.string &&
      /(?:Satisfied|details)\.(?:propertyName|missingProperties|additionalProperties)$/.test(path) &&
      !path.includes("consideredValue")
    )
      fields.push(textIn(value));
  });
  const why = fields.length ? text("Invalid or missing fields of the first: {0}.", nameList(fields)) : undefined;
  return new Failure({ code: "invalid", what: text("The collection's validator is not satisfied."), why, fix });
}
