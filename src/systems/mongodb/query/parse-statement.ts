// Reads a query as it is typed into mongosh or Compass. Nothing in it is run.
import { shown } from "../../../core/bytes";
import { Failure } from "../../../core/failure";
import { halfWidth } from "../../../core/input/punctuation";
import { type Text, text } from "../../../core/text";
import { findRefused } from "../allowed";
import { type BsonValue, numberIn, readElements, TYPE, textIn } from "../bson/elements";
import { parseArgumentsAt, parseValueAt, SPACE } from "../bson/parse";
import { encodeDocument, type Fields } from "../bson/write";
import type { CollectionName } from "../client/queries";
import { LANGUAGE } from "../page/offer";
import { refuseCode, withDollars } from "../tree/filter";

/** A `find`, or with `pipeline` an `aggregate`. */
export interface Statement {
  readonly filter?: Buffer;
  readonly projection?: Buffer;
  readonly sort?: Buffer | Fields;
  readonly skip?: number;
  readonly limit?: number;
  readonly pipeline?: readonly Buffer[];
  readonly collation?: Buffer;
  readonly hint?: BsonValue;
  readonly let?: Buffer;
  /** True: the result is the number of matches. */
  readonly isCount?: boolean;
}

const READS = ["find", "findOne", "aggregate", "countDocuments", "count", "estimatedDocumentCount"];
const OPTIONS = ["sort", "project", "projection", "skip", "limit", "hint", "collation", "count", "let"];
/** These change how a shell fetches or prints the results, and not the results. */
const IGNORED = ["pretty", "toArray", "batchSize", "maxTimeMS", "allowDiskUse", "comment"];

/** Throws a `Failure` if the text is no query, is about another collection, writes, or runs JavaScript. */
export function parseStatement(typed: string, name: CollectionName): Statement {
  const statement = new StatementParser(withDollars(typed), name).parse();
  const refused = findRefused(encodeDocument({ ...statement }));
  if (refused === "code") throw refuseCode();
  if (refused)
    throw new Failure({
      code: "forbidden",
      what: text("{0} is not sent, because a query here only reads stored documents.", refused),
      fix: text("Remove this stage, or run the pipeline in mongosh."),
    });
  return statement;
}

class StatementParser {
  private at = 0;
  private readonly syntax: string;

  constructor(
    private readonly written: string,
    private readonly name: CollectionName,
  ) {
    this.syntax = halfWidth(written);
  }

  parse(): Statement {
    let statement = this.take(/(?=[{[])/y) ? this.readBare() : this.readCall();
    for (let method = this.take(METHOD); method; method = this.take(METHOD)) {
      checkMethod(method[1] ?? "", [...OPTIONS, ...IGNORED]);
      const [value, other] = this.readArguments();
      if (other) throw invalid(text("{0} has too many arguments.", method[1] ?? ""));
      statement = withOption(statement, method[1] ?? "", value);
    }
    this.take(/;/y);
    if (!this.take(/$/y))
      throw invalid(text("There is more text after the query: {0}", this.written.slice(this.at, this.at + 40)));
    return statement;
  }

  /** The arguments of a call alone: a filter with an optional projection, or a pipeline. */
  private readBare(): Statement {
    const values = [this.readValue()];
    while (this.take(/,/y)) values.push(this.readValue());
    return begin(values[0]?.type === TYPE.array ? "aggregate" : "find", values);
  }

  private readCall(): Statement {
    if (this.take(/db\b/y)) {
      if (this.take(/\.\s*getSiblingDB\s*(?=\()/y)) checkName(textIn(this.readArguments()[0]), this.name.db);
      checkName(this.readCollection(), this.name.collection);
    }
    const [, method] = this.take(/\.?\s*(\w+)\s*(?=\()/y) ?? [];
    if (!method) throw invalid(text("This is not a MongoDB query."));
    checkMethod(method, READS);
    return begin(method, this.readArguments());
  }

  private readCollection(): string {
    if (this.take(/\.\s*(?:getCollection|collection)\s*(?=\()/y)) return textIn(this.readArguments()[0]);
    if (this.take(/(?=\[)/y)) return textIn(readElements(this.readValue().bytes)[0]);
    const [, name] = this.take(/\.([^\s()]+)(?=\s*\.\s*\w+\s*\()/y) ?? [];
    if (!name) throw invalid(text("This is not a MongoDB query."));
    return name;
  }

  private readValue(): BsonValue {
    const { value, end } = parseValueAt(this.written, this.at);
    this.at = end;
    return value;
  }

  private readArguments(): readonly BsonValue[] {
    const { values, end } = parseArgumentsAt(this.written, this.at);
    this.at = end;
    return values;
  }

  private take(pattern: RegExp): RegExpExecArray | undefined {
    SPACE.lastIndex = this.at;
    this.at += SPACE.exec(this.syntax)?.[0].length ?? 0;
    pattern.lastIndex = this.at;
    const match = pattern.exec(this.syntax) ?? undefined;
    this.at += match?.[0].length ?? 0;
    return match;
  }
}

const METHOD = /\.\s*(\w+)\s*(?=\()/y;

function checkName(named: string, own: Uint8Array): void {
  if (Buffer.from(named).equals(own)) return;
  throw new Failure({
    code: "invalid",
    what: text("The query reads “{0}”, but this is “{1}”.", shown(named), shown(own)),
    fix: text("Correct the name, or open the other collection."),
  });
}

function begin(method: string, values: readonly BsonValue[]): Statement {
  const [first, ...rest] = values;
  if (method === "aggregate") {
    // The shell also takes the stages as separate arguments.
    const isList = first?.type === TYPE.array;
    const pipeline = (isList ? readElements(first.bytes) : values).map((stage) => toDocument(stage, method));
    return withOptions({ pipeline }, method, isList ? rest : []);
  }
  const isCount = !method.startsWith("find");
  const filter = first && toDocument(first, method);
  if (isCount) return withOptions({ filter, isCount }, method, rest);
  const [projection, ...options] = rest;
  const found = { filter, limit: method === "findOne" ? 1 : undefined };
  return withOptions(
    projection && projection.type !== TYPE.null ? withOption(found, "projection", projection) : found,
    method,
    options,
  );
}

function withOptions(statement: Statement, method: string, [options, other]: readonly BsonValue[]): Statement {
  if (other) throw invalid(text("{0} has too many arguments.", method));
  const elements = options ? readElements(toDocument(options, method)) : [];
  return elements.reduce((before, element) => withOption(before, element.name.toString(), element), statement);
}

function withOption(statement: Statement, option: string, value: BsonValue | undefined): Statement {
  if (IGNORED.includes(option)) return statement;
  checkMethod(option, OPTIONS);
  if (option === "hint") return { ...statement, hint: value };
  if (option === "collation" || option === "let") return { ...statement, [option]: toDocument(value, option) };
  if (option === "count") return { ...statement, isCount: true };
  const name = option === "project" ? "projection" : option;
  const isNumber = name === "skip" || name === "limit";
  const given = isNumber ? toCount(value, option) : toDocument(value, option);
  const { pipeline } = statement;
  if (pipeline)
    return {
      ...statement,
      pipeline: [...pipeline, encodeDocument({ [name === "projection" ? "$project" : `$${name}`]: given })],
    };
  // A limit of 0 and an empty projection mean none.
  return { ...statement, [name]: (typeof given === "number" ? given : readElements(given).length) ? given : undefined };
}

function toDocument(value: BsonValue | undefined, method: string): Buffer {
  if (value?.type === TYPE.document) return value.bytes;
  throw invalid(text("{0} needs a document in braces.", method));
}

function toCount(value: BsonValue | undefined, method: string): number {
  const number = numberIn(value) ?? -1;
  if (Number.isSafeInteger(number) && number >= 0) return number;
  throw invalid(text("{0} needs a whole number that is not negative.", method));
}

const invalid = (what: Text): Failure =>
  new Failure({ code: "invalid", what, fix: text("Example: {0}", `${LANGUAGE.example}.sort({ total: -1 })`) });

function checkMethod(method: string, known: readonly string[]): void {
  if (known.includes(method)) return;
  throw new Failure({
    code: "invalid",
    what: text("{0} cannot be used here.", method),
    fix: text(
      "Use these methods: {0}.",
      "find, findOne, aggregate, countDocuments; sort, project, skip, limit, hint, collation",
    ),
  });
}
