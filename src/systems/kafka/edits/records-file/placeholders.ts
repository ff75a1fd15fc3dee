// Finds the placeholders in the strings of a JSON value, and fills them in.
import { text } from "../../../../core/text";
import type { Input, InputField } from "../../../../decoders/encode/json-input";
import { InputError, type Problems, type Span } from "../../../../decoders/encode/problems";
import { type Placeholder, parsePlaceholder } from "./placeholder-values";

/** The values of one record, in the order of `Placeholders.all`. */
export type PlaceholderValues = readonly string[];

/** Literal texts, and the indexes of the values between them. */
export type Segments = readonly (string | number)[];

/** A JSON value that may have placeholders. */
export interface InputTemplate {
  readonly source: Input;
  readonly isConstant: boolean;
  /** True if the name of a field has a placeholder. `fill` then throws an `InputError` if two names become equal. */
  readonly hasVariableNames: boolean;
  fill(values: PlaceholderValues): Input;
}

/** The escape of two braces, or the start of a placeholder. Of three braces, the first is plain text. */
const OPENING = /\{\{\{\{|\{\{(?!\{)(?:([^{}]*)\}\})?/g;

/** Makes a text stand for itself. */
export const escapePlaceholders = (plain: string): string => plain.replaceAll("{{", "{{{{");

export function joinSegments(segments: Segments, values: PlaceholderValues): string {
  let joined = "";
  for (const segment of segments) joined += typeof segment === "string" ? segment : values[segment];
  return joined;
}

const isLiteral = (segments: Segments): boolean => segments.every((segment) => typeof segment === "string");

/** The placeholders of one record. Each is listed once, so it has the same value in the key, the headers and the value. */
export class Placeholders {
  readonly all: Placeholder[] = [];
  private readonly indexes = new Map<string, number>();

  constructor(private readonly problems: Problems) {}

  compile(source: Input): InputTemplate {
    const template = this.compileByType(source);
    if (!template.isConstant) return template;
    const constant = this.problems.catch(() => template.fill([])) ?? source;
    return { ...template, fill: () => constant };
  }

  private compileByType(source: Input): InputTemplate {
    const { offset, length } = source;
    if (source.type === "string") {
      const segments = this.split(source.value, source);
      const [first] = segments;
      const isNumber = segments.length === 1 && typeof first === "number" && this.all[first]?.isNumeric;
      const fill: InputTemplate["fill"] = isNumber
        ? (values) => ({ type: "number", digits: joinSegments(segments, values), isQuoted: true, offset, length })
        : (values) => ({ type: "string", value: joinSegments(segments, values), offset, length });
      return { source, isConstant: isLiteral(segments), hasVariableNames: false, fill };
    }
    if (source.type === "array") {
      const items = source.items.map((item) => this.compile(item));
      return {
        source,
        isConstant: items.every(({ isConstant }) => isConstant),
        hasVariableNames: items.some(({ hasVariableNames }) => hasVariableNames),
        fill: (values) => ({ type: "array", items: items.map((item) => item.fill(values)), offset, length }),
      };
    }
    if (source.type !== "object") return { source, isConstant: true, hasVariableNames: false, fill: () => source };
    const members = [...source.fields].map(([key, { name, value }]) => ({
      name,
      key: this.split(key, name),
      value: this.compile(value),
    }));
    return {
      source,
      isConstant: members.every(({ key, value }) => isLiteral(key) && value.isConstant),
      hasVariableNames: members.some(({ key, value }) => !isLiteral(key) || value.hasVariableNames),
      fill(values) {
        const fields = new Map<string, InputField>();
        for (const { name, key, value } of members) {
          const filled = joinSegments(key, values);
          if (fields.has(filled)) throw new InputError(name, text("“{0}” occurs more than once.", filled));
          fields.set(filled, { name, value: value.fill(values) });
        }
        return { type: "object", fields, offset, length };
      },
    };
  }

  private split(typed: string, span: Span): Segments {
    if (!typed.includes("{{")) return [typed];
    const segments: (string | number)[] = [];
    let end = 0;
    for (const { 0: whole, 1: expression, index } of typed.matchAll(OPENING)) {
      const meaning = whole === "{{{{" ? "{{" : this.problems.catch(() => this.add(expression, span));
      segments.push(typed.slice(end, index), meaning ?? whole);
      end = index + whole.length;
    }
    return [...segments, typed.slice(end)].filter((segment) => segment !== "");
  }

  private add(typed: string | undefined, span: Span): number {
    if (typed === undefined)
      throw new InputError(
        span,
        text("Close the placeholder with {0}, or write {1} for two opening braces.", "}}", "{{{{"),
      );
    const expression = typed.trim().replace(/\s+/g, " ");
    const placeholder = parsePlaceholder(expression);
    if (!("generate" in placeholder)) throw new InputError(span, placeholder);
    const index = this.indexes.get(expression) ?? this.all.push(placeholder) - 1;
    this.indexes.set(expression, index);
    return index;
  }
}
