import type { Failure } from "../../core/failure";
import { halfWidth } from "../../core/input/punctuation";
import { parseTime, readTypedTime, type TimeZone } from "../../core/input/time";
import { count, type Text, text } from "../../core/text";
import { isNumber } from "./compare-numbers";
import { completeTime } from "./compare-times";
import { equalsByValue, toComparedField } from "./compared-field";
import { COMPARISONS, equals, exists, hasType } from "./comparison";
import { allOf, anyOf, type Condition, not } from "./condition";
import { type Field, parseField } from "./fields";
import { EXPECTED_OPERATOR, syntaxError, type Token, tokenize } from "./tokens";
import { VALUE_TYPES } from "./unwrap";

export const MAX_EXPRESSION_LENGTH = 10_000;
const MAX_DEPTH = 50;

/**
 * Reads `value.amount > 100 and (key = "a" or not headers.test)`: paths of fields, `=`, `!=`, `<`, `<=`, `>`, `>=`,
 * `contains`, `is`, `and`, `or`, `not` and brackets. It is interpreted, never run as a program; what it costs is bounded by its
 * length. Throws a `Failure` that names the place where it cannot be read.
 * @param resolve finds the fields of items that are not records, such as the columns of a table
 */
export function parseExpression(input: string, zone?: TimeZone, resolve = parseField): Condition {
  if (input.length > MAX_EXPRESSION_LENGTH)
    throw syntaxError(
      input,
      MAX_EXPRESSION_LENGTH,
      text("it is longer than {0} characters", count(MAX_EXPRESSION_LENGTH)),
    );
  return new Parser(tokenize(input), input, zone, resolve).whole();
}

/** Syntax of other query languages, which would silently match nothing if it were taken for a name or a text. */
const FOREIGN_FIELD = /^-.+:|.[大小等]于.|(?<!\[)\*|[+~^{}]|\.\.|[:.]$|\[(?!(?:\d*|\*)\])/;
const FOREIGN_VALUE = /^~|^(?:value|headers|\$)\.|[,;]$|^[*%].|.\*$|^\/[^/]+\/i?$/;
/** `paid,new` and `pa%` */
const LIST_OR_PREFIX = /\p{L}(?:,\p{L}|%$)/u;
const GROUPED_NUMBER = /^[+-]?\d[\d.]*(?:,[\d.]+)+$/;

class Parser {
  private next = 0;
  private depth = 0;

  constructor(
    private readonly tokens: readonly Token[],
    private readonly input: string,
    private readonly zone: TimeZone,
    private readonly resolve: typeof parseField,
  ) {}

  whole(): Condition {
    const condition = this.either();
    if (this.next < this.tokens.length) throw this.failure(EXPECTED_OPERATOR);
    return condition;
  }

  private either(): Condition {
    const conditions = [this.all()];
    while (this.takes("or")) conditions.push(this.all());
    return anyOf(conditions);
  }

  private all(): Condition {
    const conditions = [this.one()];
    while (this.takes("and")) conditions.push(this.one());
    return allOf(conditions);
  }

  private one(): Condition {
    if (++this.depth > MAX_DEPTH) throw this.failure(text("it is nested too deeply"));
    try {
      if (this.takes("not")) return not(this.one());
      if (!this.takes("(")) return this.comparison();
      const inner = this.either();
      if (!this.takes(")")) throw this.failure(text("{0} is missing", ")"));
      return inner;
    } finally {
      this.depth--;
    }
  }

  private comparison(): Condition {
    // A name with spaces or signs is quoted: "value.unit price" > 100
    const name = this.take(text("a field name is missing"));
    if (name.is === "word" && FOREIGN_FIELD.test(name.text))
      throw this.failure(text("this is not a field path. Put a name with special characters in quotes"), name);
    for (const [sign, compare] of COMPARISONS) {
      if (!this.takes(sign)) continue;
      const operand = this.take(text("a value is missing"));
      // `100 < amount` would ask for item 100 of a list.
      if (
        /[<>]/.test(sign) &&
        name.is === "word" &&
        isNumber(name.text) &&
        /^\p{L}/u.test(this.input.charAt(operand.at))
      )
        throw this.failure(text("the field must come before the value"), name);
      this.checkOperand(name.text, sign, operand);
      const resolved = this.resolve(name.text);
      if (/[<>]/.test(sign)) return compare(toComparedField(resolved, operand.text, true, true), operand, this.zone);
      const byValue = sign !== "contains" && operand.is === "word" && equalsByValue(operand.text);
      return compare(toComparedField(resolved, operand.text, byValue), operand, this.zone);
    }
    const field = toComparedField(this.resolve(name.text), "", false, true);
    if (this.takes("is")) return this.takes("not") ? not(this.typeTest(field)) : this.typeTest(field);
    const colon = name.is === "word" ? name.text.indexOf(":") : -1;
    if (colon < 1) return exists(field);
    // `status:paid` is Lucene's equality, but `dc:title` is a name.
    const path = name.text.slice(0, colon);
    const operand: Token = { is: "word", text: name.text.slice(colon + 1), at: name.at + colon + 1 };
    this.checkOperand(path, "=", operand);
    const compared = toComparedField(this.resolve(path), operand.text, equalsByValue(operand.text));
    return anyOf([
      exists({ ...field, name: undefined }),
      equals({ ...compared, alternative: field }, operand, this.zone),
    ]);
  }

  private typeTest(field: Field): Condition {
    const type = VALUE_TYPES.find((one) => this.takes(one));
    if (!type) throw this.failure(text("expected one of {0}", VALUE_TYPES.join(", ")));
    return hasType(field, type);
  }

  private checkOperand(path: string, sign: string, operand: Token): void {
    const isOrder = /[<>]/.test(sign);
    const isWord = operand.is === "word";
    if (isWord && (FOREIGN_VALUE.test(operand.text) || (sign !== "contains" && LIST_OR_PREFIX.test(operand.text))))
      throw this.failure(
        text("patterns and fields are not supported here. Use “contains”, or put the text in quotes"),
        operand,
      );
    if (sign === "contains" || operand.text.startsWith("ISODate(")) return;
    if ((isOrder || isWord) && GROUPED_NUMBER.test(halfWidth(operand.text)))
      throw this.failure(text("a comma in a number is ambiguous. Write 1000 or 1.5"), operand);
    const isRecordTime = path === "time" && this.resolve === parseField;
    const isTime = isRecordTime ? !/^null$/i.test(operand.text) : isOrder && readTypedTime(operand.text);
    const time = isTime && parseTime(isOrder ? completeTime(operand.text) : operand.text, this.zone);
    if (typeof time === "object") throw this.failure(text("“{0}” {1}", operand.text, time), operand);
  }

  private takes(word: string): boolean {
    const token = this.tokens[this.next];
    if (!token || token.is === "text" || token.text.toLowerCase() !== word) return false;
    this.next++;
    return true;
  }

  private take(missing: Text): Token {
    const token = this.tokens[this.next];
    if (!token || token.is === "sign") throw this.failure(missing);
    this.next++;
    return token;
  }

  private failure(why: Text, token = this.tokens[this.next]): Failure {
    return syntaxError(this.input, token?.at ?? this.input.length, why);
  }
}
