// Tells a mistake from a value of another kind: another event type, state or version, or an optional field.
import { type Cell, FIELD_NAME, type FlatValue } from "./flat-value";
import { toWords } from "./siblings";

/** Whether a field is named like one that says what kind of value it belongs to. */
export const namesKind = (path: string): boolean =>
  /(?:^| )(?:type(?: id)?|kind|event(?: name)?|action|op|status|state|class)$/.test(toWords(path));

/** A plain `version` often counts the updates of one item. That only makes a rule silent. */
const namesVersion = (path: string): boolean => /(?:^| )(?:version|schema)$/.test(toWords(path)) || path === "v";

const MAX_KINDS = 12;
const MAX_COMPARED = 200;

const isLabel = ({ type, content }: Cell): boolean =>
  type === "boolean" || (type === "string" && /^\/?\p{L}[\p{L}._:/ -]{0,80}(?:(?<=v|V)\d)?$/u.test(`${content}`));

/** An even sample. */
export const spread = <T>(all: readonly T[], max = MAX_COMPARED): readonly T[] =>
  all.length <= max ? all : Array.from({ length: max }, (_, at) => all[Math.floor((at * all.length) / max)] as T);

/**
 * The fields whose few values separate two groups, such as `type` or `status`.
 * @param except the paths that are being judged
 */
function findLabels(odd: readonly FlatValue[], usual: readonly FlatValue[], except: readonly string[]): string[] {
  const groups = [spread(odd), spread(usual)] as const;
  const separates = ([path, cell]: readonly [string, Cell]): boolean => {
    if (path === FIELD_NAME || except.some((one) => path === one || path.startsWith(`${one}.`))) return false;
    const isNamed = namesKind(path) || namesVersion(path);
    if (!isNamed && !isLabel(cell)) return false;
    // A list of payments or blocks has a kind in each element, which says nothing about fields outside of it.
    if (path.includes("[]")) {
      if (!isNamed || !except.some((one) => one.startsWith(`${cell.parent}.`))) return false;
      return groups.flat().some(({ cells }) => cells.some((one) => one.path === path && one.content !== cell.content));
    }
    const read = ({ fields }: FlatValue) => fields.get(path)?.content;
    const [own, others] = [new Set(groups[0].map(read)), new Set(groups[1].map(read))];
    if ([...own].some((content) => others.has(content))) return false;
    if (isNamed || cell.type === "boolean") return true;
    return (
      !others.has(undefined) &&
      others.size <= Math.min(MAX_KINDS, Math.max(1, usual.length / 2)) &&
      own.size <= MAX_KINDS
    );
  };
  return [...(odd[0]?.fields ?? [])]
    .slice(0, MAX_COMPARED)
    .filter(separates)
    .map(([path]) => path);
}

/** The odd values that no label sets apart from the usual ones. */
export function* dropOtherKinds(
  odd: readonly FlatValue[],
  usual: readonly FlatValue[],
  except: readonly string[],
): Generator<undefined, FlatValue[]> {
  const kept: FlatValue[][] = [];
  for (const same of Map.groupBy(odd, ({ shape }) => shape).values()) {
    if (!findLabels(same, usual, except).length) kept.push(same);
    yield;
  }
  return kept.flat();
}

/**
 * A stricter test, for the same content in another spelling. A label such as `channel` then more likely names the
 * faulty code path, so it counts only if it is a version, or if the values differ in further fields.
 */
export function isOtherSchema(
  odd: readonly FlatValue[],
  usual: readonly FlatValue[],
  except: readonly string[],
): boolean {
  const labels = findLabels(odd, usual, except);
  if (!labels.length) return false;
  // In pairs of a name and a `value`, the name decides the type.
  if (labels.some(namesVersion) || except.some((path) => /(?:value|^old|^new|^from|^to)$/.test(toWords(path))))
    return true;
  const toRest = (value: FlatValue) =>
    value
      .listChildren("")
      .filter((path) => !except.includes(path))
      .sort()
      .join();
  const known = new Set(spread(usual).map(toRest));
  return !spread(odd).some((value) => known.has(toRest(value)));
}

const MIN_OLDER = 5;
const MAX_CHANCE = 0.06;

/** Whether something is so frequent among the written values that the older ones would show it, if it were usual. */
export const isNewHabit = (odd: number, written: number, older: number): boolean =>
  older >= MIN_OLDER && (1 - odd / (written + 2)) ** older < MAX_CHANCE;
