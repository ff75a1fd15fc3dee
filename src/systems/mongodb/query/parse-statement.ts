// Reads a query as it is typed into mongosh or Compass, or copied from code or a log. Nothing in it is run.
import { Failure } from "../../../core/failure";
import { halfWidth } from "../../../core/input/punctuation";
import { type Text, text } from "../../../core/text";
import { findRefused } from "../allowed";
import { type BsonValue, documentIn, readElements, TYPE, textIn } from "../bson/elements";
import { createQueryParser, type QueryParser, SPACE } from "../bson/parse";
import { encodeDocument } from "../bson/write";
import type { CollectionName } from "../client/queries";
import { FOREIGN, MONGOOSE, PREAMBLE } from "../page/offer";
import { refuseCode, withDollars } from "../tree/filter";
import { buildStatement, checkOption, type Dialect, READS, type Statement, withOption } from "./build-statement";
import { readCommand, readLoggedCommand } from "./logged-command";
import { checkMethod, checkName, invalid, ONLY_FILTER } from "./refusals";

export type { Statement };

/** The document with which a query begins; undefined if it begins with a call or a pipeline. */
export const findLeadingDocument = (typed: string, name: CollectionName): Buffer | undefined =>
  new StatementParser(withDollars(typed), name).findLeadingDocument();

/**
 * Throws a `Failure` if the text is no query, is about another collection, writes, or runs JavaScript.
 * @param isFilter true: a leading document is a filter, even if it looks like a command
 */
export function parseStatement(typed: string, name: CollectionName, isFilter = false): Statement {
  const statement = new StatementParser(withDollars(typed), name).parse(isFilter);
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
  private readonly values: QueryParser;
  private dialect: Dialect = "shell";

  constructor(
    private readonly written: string,
    private readonly name: CollectionName,
  ) {
    this.syntax = halfWidth(written);
    this.values = createQueryParser(written);
  }

  findLeadingDocument(): Buffer | undefined {
    this.skipPreamble();
    return this.take(/(?=\{)/y) && documentIn(this.readValue());
  }

  parse(isFilter: boolean): Statement {
    this.skipPreamble();
    let statement = this.take(/(?=[{[])/y) ? this.readBare(isFilter) : this.readCall();
    for (let method = this.take(METHOD)?.[1]; method; method = this.take(METHOD)?.[1]) {
      checkOption(method);
      const [value, other] = this.readArguments();
      if (other) throw invalid(text("{0} has too many arguments.", method));
      statement = withOption(statement, method, value);
    }
    this.take(/;+/y);
    if (this.take(/$/y)) return statement;
    throw invalid(
      text("There is more text after the query: {0}", this.written.slice(this.at, this.at + 40)),
      text("Remove it, or check the brackets and commas before it. Only one query runs at a time."),
    );
  }

  private skipPreamble(): void {
    if (FOREIGN.test(this.syntax))
      throw invalid(text("This log line or printed object cannot be read exactly."), ONLY_FILTER);
    const logged = MONGOOSE.exec(this.syntax)?.[0];
    if (logged) {
      this.at = logged.length;
      this.dialect = "driver";
      if (/'BinData\(\d+, "/.test(this.written))
        throw invalid(
          text("Mongoose logs binary data as a string."),
          text("Remove the quotes around {0}.", "BinData(…)"),
        );
    }
    for (;;) {
      if (this.take(STICKY_PREAMBLE)) continue;
      const use = this.take(/use(?:\s*(?=\()|\s+([^\s;]+))/y);
      if (!use) return;
      checkName(use[1] ?? textIn(this.readArguments()[0]), this.name.db);
      this.take(/;/y);
    }
  }

  /** The arguments of a call alone: a filter with an optional projection, or a pipeline. Or else a command. */
  private readBare(isFilter: boolean): Statement {
    const first = this.readValue();
    const logged = !isFilter && first.type === TYPE.document && readLoggedCommand(first.bytes, this.name);
    if (logged) return logged;
    const values = [first];
    while (this.take(/,/y) && !this.take(/$/y)) values.push(this.readValue());
    return buildStatement(first.type === TYPE.array ? "aggregate" : "find", values);
  }

  private readCall(): Statement {
    if (this.take(/db(?=\s*[.[])/y)) {
      if (this.take(/\.\s*getSiblingDB\s*(?=\()/y)) checkName(textIn(this.readArguments()[0]), this.name.db);
      const [command] = this.take(/\.\s*runCommand\b/y) ? this.readArguments() : [];
      if (command?.type === TYPE.document) return readCommand(command.bytes, this.name);
      checkName(this.readCollection(), this.name.collection);
    } else {
      const [name] = this.take(/[\p{L}\w][\p{L}\w.-]*(?=\s*\.\s*\w+\s*\()/uy) ?? [];
      if (name) checkName(name, this.name.collection);
      if (name && this.dialect === "shell") this.dialect = "unknown";
    }
    const [, method] = this.take(/\.?\s*([a-z]\w*)\s*(?=\()/iy) ?? [];
    if (!method) throw this.refuseText();
    if (method === "ObjectId")
      throw invalid(text("This is not a MongoDB query."), text("Write {0}.", '{ _id: ObjectId("…") }'));
    checkMethod(method, [...READS, "distinct"], READS);
    return buildStatement(method, this.readArguments(), this.dialect);
  }

  private readCollection(): string {
    const [, getter] = this.take(/\.\s*(getCollection|collection)\s*(?=\()/y) ?? [];
    if (getter === "collection") this.dialect = "driver";
    if (getter) return textIn(this.readArguments()[0]);
    if (this.take(/(?=\[)/y)) return textIn(readElements(this.readValue().bytes)[0]);
    const [, name] = this.take(/\.\s*([^\s()]+)(?=\s*\.\s*\w+\s*\()/y) ?? [];
    if (!name) throw invalid(text("After db, a query names a collection and calls a method."), this.suggestFind());
    return name;
  }

  private refuseText(): Failure {
    if (this.take(/["']?[\w$.]+["']?\s*:/y)) return invalid(text("A filter needs braces around it."));
    if (this.take(/["'`]\s*(?:[{[]|db\.)/y))
      return invalid(text("The query is in quotes."), text("Remove the outer quotes."));
    return invalid(text("This is not a MongoDB query."), this.suggestFind());
  }

  private suggestFind(): Text {
    const collection = JSON.stringify(Buffer.from(this.name.collection).toString());
    return text("Example: {0}", `db.getCollection(${collection}).find({ status: "paid" })`);
  }

  private readValue(): BsonValue {
    const { value, end } = this.values.valueAt(this.at);
    this.at = end;
    return value;
  }

  private readArguments(): readonly BsonValue[] {
    if (!this.take(/(?=\()/y)) throw invalid(text("A method needs parentheses."));
    const { values, end } = this.values.argumentsAt(this.at);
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

const METHOD = /\.\s*(\w+)/y;
const STICKY_PREAMBLE = new RegExp(PREAMBLE, "y");
