// Chooses the values that a scan needs the walker to find.

import {
  type Batch,
  type LeafVector,
  type ScanRequest,
  type SearchedVector,
  type Vector,
  WHOLE_CELL,
} from "../../column-scan";
import { buildListLeaf, findListRoute, type ListRoute } from "../../list-paths";
import { type AvroMeaning, getPlainLayout } from "../../schemas/avro-layout";
import { buildAbsentLeaf, ENTRY_NAMES, findLeafText, findMember } from "../../struct-paths";
import { mayShow, type ScalarKind } from "../../value-letters";
import { findItems, isList, STEP_TREE, skipNull } from "./lists";
import { buildVector, type Records } from "./vectors";
import { NOWHERE, type Step } from "./walker";

const SCALARS: Readonly<Partial<Record<AvroMeaning["kind"], ScalarKind>>> = {
  integer: "integer",
  float: "float",
  double: "float",
  decimal: "decimal",
  uuid: "uuid",
  date: "time",
  time: "time",
  timestamp: "time",
  "local-timestamp": "time",
};

type Build<T> = (records: Records) => T;

export class AvroPlan {
  /** the steps that need `starts` */
  readonly marked = new Set<Step>();
  private readonly columns: readonly Build<Vector>[];
  private readonly searched: readonly Build<SearchedVector>[] | undefined;

  constructor(
    readonly fields: readonly Step[],
    { columns, paths, text }: ScanRequest,
  ) {
    this.columns = columns.map((column) => this.planColumn(fields[column] as Step, paths?.get(column) ?? WHOLE_CELL));
    if (text !== undefined)
      this.searched = [
        (records) => buildRecordVector(records, text),
        ...fields.flatMap((field, column) => this.planSearch(field, column, text) ?? []),
      ];
  }

  buildVectors(records: Records): Pick<Batch, "vectors" | "searched"> {
    return {
      vectors: this.columns.map((build) => build(records)),
      searched: this.searched?.map((build) => build(records)),
    };
  }

  private mark(field: Step): Step {
    const step = skipNull(field);
    this.marked.add(step);
    return step;
  }

  private planColumn(field: Step, paths: readonly string[]): Build<Vector> {
    const step = this.mark(field);
    const leaves = paths.flatMap((path) => {
      const route = findListRoute(STEP_TREE, step, path);
      const build = route ? this.planList(route) : this.planLeaf(step, path);
      return build ? { path, build } : [];
    });
    return (records) => {
      const found = new Map<string, LeafVector>();
      for (const { path, build } of leaves) {
        const vector = build(records);
        if (vector) found.set(path, vector);
      }
      return found.get("") ?? { ...buildVector(step, records), leaves: found.size > 0 ? found : undefined };
    };
  }

  private planList(route: ListRoute<Step>): Build<LeafVector | undefined> {
    const outer = route.types.slice(0, route.types.findIndex(isList) + 1);
    for (const step of outer) this.mark(step);
    return (records) => {
      const items = findItems(route, records);
      if (!items?.endsAtList) return items && buildListLeaf(items);
      return { ...buildMember(outer.at(-2), outer.at(-1) as Step, records), items };
    };
  }

  private planLeaf(parent: Step, path: string): Build<LeafVector> | undefined {
    const members = STEP_TREE.listMembers(parent);
    const found = members && findMember(members, path);
    if (typeof found !== "object") return found && (({ count }) => buildAbsentLeaf(count));
    const step = this.mark(found.member.type);
    if (found.rest !== "") return this.planLeaf(step, found.rest);
    return step.inner.length > 0 ? undefined : (records) => buildMember(parent, step, records);
  }

  /** Undefined if a cell can only have the text where the bytes of its record do. */
  private planSearch(field: Step, column: number, wanted: string): Build<SearchedVector> | undefined {
    const steps = listSteps(skipNull(field));
    const isNested = steps.length > 1 || getPlainLayout(skipNull(field).read)?.kind === "record";
    const text = isNested ? findLeafText(wanted, steps.flatMap(listNames)) : wanted;
    const isInBytes = text !== undefined && !steps.some((step) => mayEncode(step, text));
    if (isInBytes && !isNested) return undefined;
    const step = this.mark(field);
    return (records) => ({
      ...buildVector(step, records),
      column,
      prefilter: isInBytes ? { text, leaves: [buildRecordVector(records, text)] } : undefined,
    });
  }
}

function buildMember(parent: Step | undefined, step: Step, records: Records): LeafVector {
  const starts = parent?.starts?.subarray(0, records.count);
  const isAbsent = starts?.includes(NOWHERE) ? (at: number) => starts[at] === NOWHERE : undefined;
  return { ...buildVector(step, records), isAbsent };
}

/** Whole records. One that its bytes do not rule out counts as having the text. */
const buildRecordVector = ({ count, ranges }: Records, text: string): Vector => ({
  values: { count, text: ranges, value: () => text },
});

const listSteps = (step: Step): readonly Step[] => [step, ...step.inner.flatMap(listSteps)];

function listNames({ read }: Step): readonly string[] {
  const layout = getPlainLayout(read);
  return layout?.kind === "record" ? layout.fields.map(({ name }) => name) : layout?.kind === "map" ? ENTRY_NAMES : [];
}

/** Whether a value can show a text that is not in its bytes, apart from its names and the values inside it. */
function mayEncode({ read }: Step, text: string): boolean {
  const layout = getPlainLayout(read);
  if (!layout) return true;
  const { kind, meaning } = layout;
  if (layout.kind === "enum") return layout.symbols.some((symbol) => symbol.toLowerCase().includes(text));
  if (kind === "boolean") return mayShow("boolean", text);
  if (!meaning) return kind === "sized" || kind === "fixed";
  return meaning.kind !== "string" && meaning.kind !== "null" && mayShow(SCALARS[meaning.kind], text);
}
