import type { Address } from "../../core/address";
import { TABLE_FORMATS } from "../../decoders/file-kind";
import { type Chain, compileRules, type DecodeRules, parseChain } from "../../decoders/rule";
import { formatStep, optionValues } from "../../decoders/text-options";
import type { Sessions } from "../sessions";

/** The rule of `decode` for a file of a cluster; undefined if there is none. */
export async function ruleAt(
  address: Address,
  rules: DecodeRules,
  sessions: Sessions,
  signal: AbortSignal,
): Promise<Chain | undefined> {
  const compiled = compileRules(rules);
  if (compiled.length === 0) return undefined;
  const range = { offset: 0, length: 1 };
  const { source } = await sessions.read(address, range, signal);
  const rule = source && compiled.find(({ matches }) => matches(source) === "yes");
  return rule && parseChain(rule.written);
}

/**
 * The rule for a directory or a local file. Only rules for paths with text options count: the others were written for
 * topics, keys or single files of a cluster.
 */
export function textRuleAt(path: string, rules: DecodeRules): Chain | undefined {
  return compileRules(rules)
    .filter(({ pattern, matches }) => pattern.startsWith("/") && matches({ name: path, role: "value" }))
    .map(({ written }) => parseChain(written))
    .find(({ options }) => options);
}

/** The path by which rules name a file or directory of a cluster. */
export const rulePath = ({ path }: Address): string => `/${path.join("/")}`;

/** Whether the format is one of tables. */
export const isTableChain = ({ format, schema }: Chain): boolean =>
  !schema && TABLE_FORMATS.some(({ id }) => id === format);

/** The format in the form that `openTable` takes. */
export const tableFormats = ({ packed, format, options = {} }: Chain): readonly string[] => [
  ...packed,
  ...(format === undefined ? [] : [formatStep(format, optionValues(options))]),
];

/** Whether a name is that of a data file, or of a part or partition as Spark and Hive write them. */
export const isDataName = (name: string): boolean =>
  /^part-|^\d+_\d+|=/.test(name) ||
  TABLE_FORMATS.some(({ endings }) => endings.some((ending) => `${name.toLowerCase()}.`.includes(`.${ending}.`)));
