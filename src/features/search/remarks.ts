import type { SearchFilter, TableRemark } from "../../core/contract/search";
import { english, joinSentences, render, type Text, text } from "../../core/text";
import { type DecimalMark, findDecimalMark, isAmbiguousNumber } from "../../core/values/number-format";
import type { Field } from "./fields";

const MAX_SENTENCES = 6;

/** A column that a query reads. */
export interface UsedColumn extends Pick<Field, "asNumber"> {
  readonly name: string;
}

/** One paragraph of the distinct hints; undefined if there is none. */
export function joinHints(hints: readonly (Text | undefined)[]): Text | undefined {
  const distinct = [
    ...new Map(hints.flatMap((hint) => (hint ? [[render(hint, english()), hint] as const] : []))).values(),
  ];
  if (distinct.length > MAX_SENTENCES)
    distinct.splice(MAX_SENTENCES, distinct.length, text("Further remarks are left out."));
  return distinct.length > 0 ? distinct.reduce(joinSentences) : undefined;
}

export function explainFields(fields: readonly Field[]): Text | undefined {
  const identify = ({ inValue, name, part }: Field) => inValue?.id ?? name ?? part;
  const findTestedType = (field: Field) =>
    fields.find((other) => (other.testedType ?? "null") !== "null" && identify(other) === identify(field))?.testedType;
  return joinHints([
    ...fields.flatMap((field) => [field.explain?.(findTestedType(field)), field.zoneGuess?.explain()]),
    ...fields.map(({ uncompared }) => uncompared?.explain()),
  ]);
}

/** Joins two copies of a condition that each test a part of the rows, so that neither judges a field by its part alone. */
export function shareMetKinds(fields: readonly Field[], copies: readonly Field[] = []): void {
  for (const [at, { uncompared }] of copies.entries()) {
    const met = fields[at]?.uncompared?.met;
    if (uncompared && met) uncompared.met = met;
  }
}

/** The remarks that matter to a query. */
export function selectRemarks(
  remarks: readonly TableRemark[],
  used: readonly UsedColumn[],
  decimal: DecimalMark | undefined,
): readonly Text[] {
  const numeric = used.filter(({ asNumber }) => asNumber !== undefined);
  const operands = decimal === "comma" ? numeric.map(({ asNumber = "" }) => asNumber).filter(isAmbiguousNumber) : [];
  return [
    ...operands.map((operand) =>
      text("In a condition, {0} has a decimal point. For thousands, write {1}.", operand, operand.replace(".", "")),
    ),
    ...remarks
      .filter(
        ({ numbersIn }) => numbersIn === undefined || numeric.some(({ name }) => name.trim() === numbersIn.trim()),
      )
      .filter(({ timesIn }) => timesIn === undefined || used.some(({ name }) => `${name}.`.startsWith(`${timesIn}.`)))
      .filter(({ typesIn }) => typesIn === undefined || used.length === 0 || used.some(({ name }) => name === typesIn))
      .map((remark) => remark.text),
  ];
}

/** Wraps a filter so that it also explains what its conditions have met, and what was assumed about the files of its rows. */
export function trackRemarks(
  filter: SearchFilter,
  fields: readonly Field[],
  explainKey?: () => Text | undefined,
): SearchFilter {
  const used = fields.map(({ inValue, asNumber }) => ({ name: inValue?.id ?? "", asNumber }));
  const sentences = new Map<string, Text>();
  const seen = new WeakSet<readonly TableRemark[]>();
  // Files are read concurrently, so the order of their arrival differs from run to run.
  const listSorted = () => [...sentences.keys()].sort();
  return {
    ...filter,
    remarkOnText: used.some(({ name, asNumber }) => name && asNumber === undefined)
      ? (sentence) => void sentences.set(render(sentence, english()), sentence)
      : undefined,
    matches(item) {
      if (item.remarks && !seen.has(item.remarks)) {
        seen.add(item.remarks);
        for (const one of selectRemarks(item.remarks, used, findDecimalMark(item.shape)))
          sentences.set(render(one, english()), one);
        for (const surplus of listSorted().slice(MAX_SENTENCES + 1)) sentences.delete(surplus);
      }
      return filter.matches(item);
    },
    explainAbsentFields: (hasHits) =>
      joinHints([
        filter.explainAbsentFields?.(hasHits),
        explainKey?.(),
        explainFields(fields),
        ...listSorted().map((key) => sentences.get(key)),
      ]),
  };
}

export const foldName = (name: string): string => name.toLowerCase().replace(/\s|(?<=.)[-_]/g, "");

/** Whether two names differ, but only in case and separators: `userId`, `user_id`. */
export const isRespelled = (one: string, other: string): boolean => one !== other && foldName(one) === foldName(other);
