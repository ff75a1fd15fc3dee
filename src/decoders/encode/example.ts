import { shown } from "../../core/bytes";
import { quoteForEditor } from "../../core/json/json-escapes";
import { Budget } from "../budget";

/** A value to start from, with hints about its type. */
export interface Example {
  /** The value as JSON, or the fields of an object, or the items of an array. */
  readonly value: string | ReadonlyMap<string, Example> | readonly Example[];
  readonly comment?: string;
  /** True for a field that is written as a comment, such as the other members of a oneof. */
  readonly isDisabled?: boolean;
}

/** Limits an example: a schema may contain itself, and ten levels with ten fields each would never end. */
export class ExampleLimit {
  private fieldsLeft = 2_000;
  private readonly budget = new Budget({ time: 2_000 });
  private readonly open = new Set<unknown>();

  /** Returns undefined instead of expanding a type inside itself or beyond the limits. */
  expand(type: unknown, fieldCount: number, make: () => Example): Example | undefined {
    this.budget.checkTime();
    if (this.open.has(type) || this.open.size >= 20 || fieldCount >= this.fieldsLeft) return undefined;
    this.fieldsLeft -= fieldCount + 1;
    this.open.add(type);
    try {
      return make();
    } finally {
      this.open.delete(type);
    }
  }
}

/** The lines of JSON with comments, each value followed by a comma except the last. */
export function exampleLines(example: Example, head = "", comma = ""): readonly string[] {
  const { value, comment, isDisabled } = example;
  // A line break in a name of the schema must not end the comment.
  const note = comment ? ` // ${shown(comment)}` : "";
  const lines =
    typeof value === "string" ? textLines(head + value + comma, note) : nestedLines(value, head, comma, note);
  return isDisabled ? lines.map((line) => `// ${line}`) : lines;
}

const textLines = (json: string, note: string): readonly string[] =>
  json.split("\n").map((line, index) => (index ? line : line + note));

function nestedLines(value: Exclude<Example["value"], string>, head: string, comma: string, note: string): string[] {
  const [open, close] = "get" in value ? "{}" : "[]";
  const children: (readonly [string, Example])[] =
    "get" in value
      ? [...value].map(([name, field]) => [`${quoteForEditor(name)}: `, field])
      : value.map((item) => ["", item]);
  if (!children.length) return [`${head}${open}${close}${comma}${note}`];
  const last = children.findLastIndex(([, child]) => !child.isDisabled);
  const inner = children.flatMap(([name, child], index) => exampleLines(child, name, index === last ? "" : ","));
  return [`${head}${open}${note}`, ...inner.map((line) => `  ${line}`), `${close}${comma}`];
}

export const BYTES_EXAMPLE = '{ "base64": "" }';
export const UUID_EXAMPLE = '"00000000-0000-0000-0000-000000000000"';
