import type { Candidates } from "../../core/contract/constraint";
import type { SearchedItem, SearchLiteral, Undecided } from "../../core/contract/search";
import type { Decoded } from "../../core/values/decoded";
import type { Field, FieldValues } from "./fields";
import { readTested } from "./partial-values";
import { isSerialized } from "./serialized-scalar";

/** Three-valued logic, as in SQL: `not` keeps an undecided result, and only a deciding operand overrides it. */
export type Truth = boolean | Undecided;

export interface Condition {
  /** Bytes that every matching item contains. */
  readonly literal?: SearchLiteral;
  /** The fields that the condition reads. */
  readonly fields: readonly Field[];
  /** The structure of the condition, for a caller that tests whole columns. */
  readonly form:
    | ValueTest
    | { readonly not: Condition }
    | { readonly operands: readonly Condition[]; readonly deciding: boolean };
  holds(item: SearchedItem): Promise<Truth>;
  /** The result by the fields inside the value alone; undefined if they do not decide it. */
  holdsFor(value: Decoded): boolean | undefined;
}

export interface ValueTest {
  readonly field: Field;
  readonly test: (value: Decoded) => Truth;
  readonly next?: SearchLiteral["next"];
  readonly outline?: Outline;
}

/** What a test gives for most values, so that they need not be decoded. */
export interface Outline {
  /** The results for numbers, and for text that is a plain decimal number. */
  readonly number?: Span;
  /**
   * The results for ISO 8601 times, in milliseconds since 1970. A time without a zone counts as UTC.
   * `nanos` has the operand's digits after the milliseconds.
   */
  readonly time?: Span & { readonly nanos?: number };
  /** Whether null passes. Set if the test notes what it meets, and so must not be asked just to find that out. */
  readonly passesNull?: boolean;
  /** Whether a list passes by itself, apart from its items. Absent if that depends on the list. */
  readonly passesList?: boolean;
  /** The only text that passes. */
  readonly text?: string;
  /** The values that may pass or be undecided, for a server that filters. Without it, any value may. */
  readonly candidates?: Candidates;
  /** What the test does, for an engine that must do the same. Equality has only its `candidates`. */
  readonly comparison?:
    | { readonly kind: "order"; readonly text: string }
    | { readonly kind: "contains"; readonly texts: readonly string[]; readonly matchCase: boolean }
    /** The result depends only on the value's type, and on whether it is null, false or empty. */
    | { readonly kind: "type" };
}

/** The results below and above a range. Within it, the test decides. */
export interface Span {
  readonly from: number;
  readonly to: number;
  readonly below: boolean;
  readonly above: boolean;
}

const negate = (truth: Truth): Truth => (typeof truth === "boolean" ? !truth : truth);

export const not = (condition: Condition): Condition => ({
  fields: condition.fields,
  form: { not: condition },
  holds: async (item) => negate(await condition.holds(item)),
  holdsFor(value) {
    const truth = condition.holdsFor(value);
    return truth === undefined ? undefined : !truth;
  },
});

export const anyOf = (conditions: readonly Condition[]): Condition => combine(conditions, true);

export const allOf = (conditions: readonly Condition[]): Condition => ({
  ...combine(conditions, false),
  literal: conditions.find(({ literal }) => literal)?.literal,
});

/**
 * Combines conditions with `or` (true) or `and` (false).
 * @param deciding The result of one operand that decides the whole.
 */
function combine(conditions: readonly Condition[], deciding: boolean): Condition {
  const [first, second] = conditions;
  if (first && !second) return first;
  return {
    fields: conditions.flatMap(({ fields }) => fields),
    form: { operands: conditions, deciding },
    async holds(item) {
      let result: Truth = !deciding;
      for (const condition of conditions) {
        const truth = await condition.holds(item);
        if (truth === deciding) return deciding;
        if (typeof truth !== "boolean") result = truth;
      }
      return result;
    },
    holdsFor(value) {
      let result: boolean | undefined = !deciding;
      for (const condition of conditions) {
        const truth = condition.holdsFor(value);
        if (truth === deciding) return deciding;
        if (truth === undefined) result = undefined;
      }
      return result;
    },
  };
}

/**
 * A condition that holds if any value of the field passes the test.
 * @param findsInside See `readTested`.
 */
export function anyValue(
  field: Field,
  test: (value: Decoded) => Truth,
  next?: SearchLiteral["next"],
  outline?: Outline,
  findsInside?: boolean,
): Condition {
  const { part, inValue } = field;
  const decide = ({ values, unread }: FieldValues): Truth => {
    let result: Truth = unread ?? false;
    for (const value of values) {
      const truth = test(value);
      if (truth === true) return true;
      result ||= truth;
    }
    return result;
  };
  return {
    literal: next && part && { next, parts: [part] },
    fields: [field],
    form: { field, test, next, outline },
    holds: async (item) => decide(await readTested(field, item, findsInside)),
    holdsFor(value) {
      const found = inValue?.read(value);
      // Whether such a text stands for its content depends on the item.
      const truth = found && !found.values.some(isSerialized) ? decide(found) : undefined;
      return typeof truth === "boolean" ? truth : undefined;
    },
  };
}

/** The result for all rows that share the known fields of `row`. Undefined if it depends on others, or cannot be decided. */
export async function decideByKnownFields(
  condition: Condition,
  isKnown: (field: Field) => boolean,
  row: SearchedItem,
): Promise<boolean | undefined> {
  const { form } = condition;
  if ("not" in form) {
    const truth = await decideByKnownFields(form.not, isKnown, row);
    return truth === undefined ? undefined : !truth;
  }
  if ("operands" in form) {
    let result: boolean | undefined = !form.deciding;
    for (const operand of form.operands) {
      const truth = await decideByKnownFields(operand, isKnown, row);
      if (truth === form.deciding) return truth;
      if (truth === undefined) result = undefined;
    }
    return result;
  }
  const truth = isKnown(form.field) ? await condition.holds(row) : undefined;
  return typeof truth === "boolean" ? truth : undefined;
}
