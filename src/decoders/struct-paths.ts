import { type LeafVector, NULL_SLOT } from "./column-scan";

interface Named {
  readonly name: string;
}

/** Names that make a path read their struct in another way: as a list, a reference or Protobuf's `Any`. */
const SPECIAL_NAME = /^(?:\d+|\$reference|@type)$/;

/**
 * The member of a struct with which a path of `ScanRequest.paths` starts, and the path below it. A name may have dots.
 * "absent" if there is none, and undefined if only the whole struct tells what the path means.
 */
export function findMember<Member extends Named>(
  members: readonly Member[],
  path: string,
): { readonly member: Member; readonly rest: string } | "absent" | undefined {
  const [member, other] = members.filter(({ name }) => `${path}.`.startsWith(`.${name}.`));
  if (path === "" || other || members.some(({ name }) => SPECIAL_NAME.test(name))) return undefined;
  return member ? { member, rest: path.slice(member.name.length + 1) } : "absent";
}

const NO_VALUES = { count: 0, value: () => null };

/** A leaf that none of `count` rows has. */
export const buildAbsentLeaf = (count: number): LeafVector => ({
  values: NO_VALUES,
  slots: new Int32Array(count).fill(NULL_SLOT),
  isAbsent: () => true,
});

/** The names that the JSON of a map has if its keys are not distinct strings. */
export const ENTRY_NAMES: readonly string[] = ["key", "value"];

/** The punctuation of JSON, and the letter whose lower case depends on its neighbors. */
const BOUNDARY = /[[\]{}":,\\σς]/;
/** What may be the end of an escape, such as `\n` or `\u001f`. */
const ESCAPE_END = /^(?:[nrt]|u?0{0,2}[01]?[\da-f]?)/;

/** Whether a search may read a name as a number or a time, or as the type of its value, such as `$numberLong`. */
export const mayBeValueName = (name: string): boolean => /^(?:\$(?:number|date)|-?\d+[-/年.e])/i.test(name);

/**
 * Text that some leaf contains whenever the JSON of its struct or list contains `text`, both in lower case.
 * @param names The names of the members at all depths.
 */
export function findLeafText(text: string, names: readonly string[]): string | undefined {
  if (/^-?\d/.test(text) && names.some(mayBeValueName)) return undefined;
  const layout = ["null", ...names].map((name) => JSON.stringify(name).toLowerCase());
  const [longest] = text
    .split(BOUNDARY)
    .filter((piece) => !layout.some((word) => word.includes(piece)))
    .map((piece) => piece.replace(ESCAPE_END, ""))
    .sort((one, other) => other.length - one.length);
  return longest || undefined;
}
