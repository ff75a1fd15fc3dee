import { printParseErrorCode, visit } from "jsonc-parser";
import { type Text, text } from "../../core/text";
import { InputError, type Span } from "./problems";

/** JSON as the user typed it: each value knows its position, and numbers keep their digits. */
export type Input = Span &
  (
    | { readonly type: "null" }
    | { readonly type: "boolean"; readonly value: boolean }
    | {
        readonly type: "number";
        readonly digits: string;
        /** True for the value of a placeholder. It was typed as a string, so it also fits where only a string does. */
        readonly isQuoted?: boolean;
      }
    | { readonly type: "string"; readonly value: string }
    | { readonly type: "array"; readonly items: readonly Input[] }
    | { readonly type: "object"; readonly fields: InputFields }
  );

export type InputFields = ReadonlyMap<string, InputField>;

export interface InputField {
  /** The position of the name. */
  readonly name: Span;
  readonly value: Input;
}

const MAX_DEPTH = 200;

/**
 * Parses JSON with comments and trailing commas. The position of an array or object is its opening bracket, so that a
 * problem does not underline all of its content. Throws an `InputError` for the first syntax error.
 */
export function parseInput(source: string): Input {
  const top: Input[] = [];
  const open: (Input[] | Map<string, InputField>)[] = [top];
  let name = { value: "", offset: 0, length: 0 };
  const add = (value: Input): void => {
    const parent = open.at(-1);
    if (parent instanceof Map) parent.set(name.value, { name, value });
    else parent?.push(value);
  };
  const begin = (value: Input, content: (typeof open)[number]): void => {
    if (open.length > MAX_DEPTH)
      throw new InputError(value, text("Its values are nested too deeply: the limit is {0} levels.", MAX_DEPTH));
    add(value);
    open.push(content);
  };
  visit(
    source,
    {
      onObjectBegin(offset, length) {
        const fields = new Map<string, InputField>();
        begin({ type: "object", fields, offset, length }, fields);
      },
      onArrayBegin(offset, length) {
        const items: Input[] = [];
        begin({ type: "array", items, offset, length }, items);
      },
      onObjectEnd: () => void open.pop(),
      onArrayEnd: () => void open.pop(),
      onObjectProperty(value, offset, length) {
        name = { value, offset, length };
        const parent = open.at(-1);
        if (parent instanceof Map && parent.has(value))
          throw new InputError(name, text("“{0}” occurs more than once.", value));
      },
      onLiteralValue(value: unknown, offset, length) {
        if (typeof value === "string") add({ type: "string", value, offset, length });
        else if (typeof value === "boolean") add({ type: "boolean", value, offset, length });
        else if (value === null) add({ type: "null", offset, length });
        else add({ type: "number", digits: source.slice(offset, offset + length), offset, length });
      },
      onError(code, offset, length) {
        throw new InputError({ offset, length }, syntaxError(printParseErrorCode(code)));
      },
    },
    { allowTrailingComma: true },
  );
  return top[0] ?? { type: "null", offset: 0, length: 0 };
}

const EXPECTED_SIGNS: Readonly<Record<string, string>> = {
  ColonExpected: ":",
  CommaExpected: ",",
  CloseBraceExpected: "}",
  CloseBracketExpected: "]",
  UnexpectedEndOfString: '"',
  UnexpectedEndOfComment: "*/",
};

function syntaxError(code: string): Text {
  const sign = EXPECTED_SIGNS[code];
  if (sign) return text("Invalid JSON: {0} is missing.", sign);
  if (code === "ValueExpected") return text("Invalid JSON: a value is missing.");
  if (code === "InvalidSymbol" || code === "PropertyNameExpected")
    return text("Invalid JSON: names and strings need double quotes.");
  return text("Invalid JSON.");
}

/** Strict JSON without spaces or comments. Numbers keep their digits, and fields their order. */
export function compactJson(input: Input): string {
  switch (input.type) {
    case "null":
      return "null";
    case "number":
      return input.digits;
    case "array":
      return `[${input.items.map(compactJson).join(",")}]`;
    case "object":
      return `{${[...input.fields].map(([name, { value }]) => `${JSON.stringify(name)}:${compactJson(value)}`).join(",")}}`;
    default:
      return JSON.stringify(input.value);
  }
}
