// Applies the rules of this folder, and turns their faults into one finding for each cause.
import { getOrCreate } from "../../../../core/collections/group-by";
import { text } from "../../../../core/text";
import type { Change } from "../../change";
import type { Finding, FindingItem } from "../../finding";
import { buildFinding, hasAny, nameItems } from "../evidence";
import { findChangedKeys } from "./changed-key";
import { findChangedTypes } from "./changed-type";
import { findMissingValues, findPrintedValues } from "./missing-value";
import { findRepeatedValues } from "./repeated-value";
import { type Fault, indexColumns, nameFields, type Siblings, type Symptom, type ValueRule } from "./siblings";
import { findVanishedFields } from "./vanished-field";
import { findWrongTimes } from "./wrong-time";

/** Causes come before their effects: a printed object also has another type. */
export const FIELD_RULES: readonly ValueRule[] = [
  findPrintedValues,
  findMissingValues,
  findChangedTypes,
  findVanishedFields,
  findChangedKeys,
  findWrongTimes,
];
const RULES: readonly ValueRule[] = [...FIELD_RULES, findRepeatedValues];

export function* findFaults(values: Omit<Siblings, "columns">, rules = RULES): Iterable<Fault | undefined> {
  const siblings = { ...values, columns: yield* indexColumns(values) };
  for (const rule of rules) yield* rule(siblings);
}

interface Cause {
  readonly fault: Fault;
  readonly changes: Set<Change>;
  readonly paths: Set<string>;
  readonly shapes: Set<string>;
}

const MAX_STORED_PATHS = 50;
/** These have a sentence about one field, and name further ones after it. */
const PER_FIELD: ReadonlySet<Symptom["kind"]> = new Set(["type", "placeholder", "printed", "unit"]);

/** What has a finding already. */
export interface Reported {
  /** The items with a placeholder in their name. */
  readonly misnamed: ReadonlySet<FindingItem>;
  /** The open findings of earlier runs. */
  readonly earlier: readonly Pick<Finding, "subject" | "symptom">[];
}

/** A run that corrects a mistake differs from what the faulty run has left, and must not be blamed for that. */
function undoes({ kind, odd, usual, paths }: Symptom, earlier: Finding["symptom"]): boolean {
  if (earlier?.kind !== kind) return false;
  const old = earlier as Symptom;
  if (kind === "key") return old.paths[0] !== paths[0];
  return (
    old.odd === usual && old.usual === odd && (kind === "absent" || paths.every((path) => old.paths.includes(path)))
  );
}

export function* toFindings(
  subject: string,
  faults: Iterable<Fault | undefined>,
  { misnamed, earlier }: Reported,
): Generator<void, Finding[]> {
  const causes = new Map<string, Cause>();
  for (const fault of faults) {
    yield;
    if (!fault || earlier.some((old) => old.subject === subject && undoes(fault.symptom, old.symptom))) continue;
    const { kind, odd, usual, paths, shapes = [] } = fault.symptom;
    const key = `${fault.rule} ${kind} ${odd} ${PER_FIELD.has(kind) ? usual : ""}`;
    // One undefined variable spoils a name, a key and a field.
    const isLoss = fault.rule === "missing-value" || kind === "key" || (kind === "absent" && !odd) || odd === "null";
    const explains = ([other, cause]: readonly [string, Cause]) =>
      other !== key &&
      (paths.some((path) => cause.paths.has(path)) || (isLoss && cause.fault.rule === "missing-value")) &&
      fault.changes.every((change) => cause.changes.has(change));
    if ([...causes].some(explains) || (isLoss && fault.changes.every((change) => misnamed.has(change)))) continue;
    const cause = getOrCreate(
      causes,
      key,
      (): Cause => ({ fault, changes: new Set(), paths: new Set(), shapes: new Set() }),
    );
    for (const change of fault.changes) cause.changes.add(change);
    for (const path of paths) cause.paths.add(path);
    for (const shape of shapes) cause.shapes.add(shape);
  }
  return [...causes.values()].flatMap(({ fault, ...cause }) => {
    const isPerField = PER_FIELD.has(fault.symptom.kind);
    const [changes, paths] = [[...cause.changes], [...cause.paths].slice(0, MAX_STORED_PATHS)];
    const named = isPerField ? [...new Set(fault.changes)] : changes;
    if (!hasAny(changes) || !hasAny(named)) return [];
    const first = fault.describe(nameItems(named), nameFields(isPerField ? fault.symptom.paths : paths));
    const sentence =
      isPerField && paths.length > 1 ? text("{0} Also affected: {1}.", first, nameFields(paths.slice(1))) : first;
    const finding = buildFinding(fault.rule, sentence, changes, undefined, subject);
    // A repetition is there for as long as its copies are, which needs no symptom.
    if (fault.symptom.kind === "repeat") return finding;
    return { ...finding, symptom: { ...fault.symptom, paths, shapes: [...cause.shapes].slice(0, MAX_STORED_PATHS) } };
  });
}
