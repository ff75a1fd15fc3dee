// Chooses the values that a scan needs the walker to find.

import {
  type Batch,
  type LeafVector,
  type ScanRequest,
  type SearchedVector,
  type Vector,
  WHOLE_CELL,
} from "../../column-scan";
import { type AvroMeaning, getPlainLayout, listPlainFields } from "../../schemas/avro-layout";
import { buildAbsentLeaf, ENTRY_NAMES, findLeafText, findMember } from "../../struct-paths";
import { mayShow, type ScalarKind } from "../../value-letters";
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
      const build = this.planLeaf(step, path);
      return build ? { path, build } : [];
    });
    return (records) => ({
      ...buildVector(step, records),
      leaves: leaves.length > 0 ? new Map(leaves.map(({ path, build }) => [path, build(records)])) : undefined,
    });
  }

  private planLeaf(parent: Step, path: string): Build<LeafVector> | undefined {
    const members = listPlainFields(parent.read)?.map(({ name }, index) => ({
      name,
      step: parent.inner[index] as Step,
    }));
    const found = members && findMember(members, path);
    if (typeof found !== "object") return found && (({ count }) => buildAbsentLeaf(count));
    const step = this.mark(found.member.step);
    if (found.rest !== "") return this.planLeaf(step, found.rest);
    if (step.inner.length > 0) return undefined;
    return (records) => {
      const starts = parent.starts?.subarray(0, records.count);
      const isAbsent = starts?.includes(NOWHERE) ? (at: number) => starts[at] === NOWHERE : undefined;
      return { ...buildVector(step, records), isAbsent };
    };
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

/** The other branch of a union with null, and otherwise the step itself. */
function skipNull(step: Step): Step {
  if (getPlainLayout(step.read)?.kind !== "union") return step;
  const [only, other] = step.inner.filter(({ read }) => getPlainLayout(read)?.meaning?.kind !== "null");
  return only && !other ? only : step;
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
