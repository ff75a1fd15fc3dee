import { getOrCreate } from "../../../core/collections/group-by";
import { toWildcard } from "../../../core/names/name-patterns";
import type { CellType } from "../cell-types";
import type { Change } from "../change";
import type { ScanTimes } from "../compare";
import type { Consumption } from "../consumption";
import { countMessages } from "../queue-counters";
import { type Cell, CLASS, type FlatValue, TIMESTAMP } from "../rules/wrong-values/flat-value";
import { type FormerNames, hideSecrets } from "./hidden-names";
import type { SplitPattern } from "./patterns";
import { type SeenShape, toExampleId } from "./run-shapes";
import {
  addRanges,
  type CountName,
  exactly,
  type FieldShape,
  type Range,
  SIGNS,
  type ValueType,
  withoutStrayZero,
  ZERO,
} from "./shape";
import { TtlCollector } from "./ttl";

/** The paths of a value that has no fields, and of the size of a file. */
const [VALUE, SIZE] = ["(value)", "(size)"];
/** Stands for the consumers of a queue, which have no group. */
const CONSUMERS = "(consumers)";
/** More fields than this are data that was not recognized. */
const MAX_FIELDS = 300;

const TYPES: Readonly<Record<Exclude<CellType, "number" | "absent">, ValueType>> = {
  null: "null",
  empty: "empty text",
  placeholder: "placeholder",
  boolean: "boolean",
  string: "text",
  dateText: "ISO date",
  date: "BSON date",
  objectId: "ObjectId",
  uuid: "UUID",
  binary: "binary",
  list: "empty list",
  object: "empty object",
};

function toSign(amount: number, isDecimal = false): ValueType {
  const kind = isDecimal ? "decimal" : "number";
  return amount > 0 ? `positive ${kind}` : amount < 0 ? `negative ${kind}` : "zero";
}

export const generalizePath = (path: string): string => path.split(".").map(toWildcard).join(".");

/** The path of a cell without secrets. An e-mail address has dots too, so only the parents tell where a name begins. */
function hideInPath({ owner, path, parent }: Cell): string {
  const outer = parent && parent !== path ? owner.fields.get(parent) : undefined;
  if (!outer) return hideSecrets(path);
  const [name, separator] = [path.slice(outer.path.length + 1), path.charAt(outer.path.length)];
  return hideInPath(outer) + separator + hideSecrets(name);
}

interface SeenField {
  readonly path: string;
  readonly types: Set<ValueType>;
  /** The number of values that have it, and the number of the last of them. */
  count: number;
  lastValue: number;
  /** True: one of its numbers was stored as a number, and not as text. */
  hasTypedNumber: boolean;
}

/** Collects the shape of one pattern. It keeps no value, so any number of them can pass through it. */
export class ShapeBuilder {
  hasUnreadValues = false;
  private readonly changes: Change[] = [];
  private readonly counts = new Map<CountName, Range>();
  private readonly consumed = new Map<string, Range>();
  private readonly types = new Set<string>();
  private readonly ttls: TtlCollector;
  private readonly fields = new Map<string, SeenField>();
  /** The same by the paths of cells, which may have IDs. */
  private readonly fieldsByCell = new Map<string, SeenField>();
  private readonly examples = new Map<string, Change>();
  private values = 0;

  constructor(
    private readonly pattern: SplitPattern & Pick<SeenShape, "namedPattern">,
    times: ScanTimes,
    private readonly formerNames?: FormerNames,
  ) {
    this.ttls = new TtlCollector(times);
  }

  addChange(change: Change): void {
    const { before, after, record } = change;
    this.changes.push(change);
    this.count(record?.isTombstone ? "tombstones" : after ? "written" : "deleted", exactly(1));
    this.types.add((after ?? before)?.type ?? "");
    this.ttls.add(change);
    const messages = countMessages(change);
    if (messages !== undefined)
      this.counts.set("messages", addRanges(this.counts.get("messages") ?? ZERO, exactly(messages)));
    if (after?.type !== "file" || after.size === undefined) return;
    this.values++;
    this.addField(SIZE, toSign(after.size));
  }

  count(name: CountName, amount: Range): void {
    if (amount.max) this.counts.set(name, addRanges(this.counts.get(name) ?? ZERO, amount));
  }

  addConsumption({ group, consumed, isExact }: Consumption): void {
    const name = group === undefined ? CONSUMERS : toWildcard(hideSecrets(group));
    if (group !== undefined) this.formerNames?.note(toWildcard(group), name);
    const amount = { min: isExact ? Number(consumed) : 0, max: Number(consumed) };
    if (amount.max) this.consumed.set(name, addRanges(this.consumed.get(name) ?? ZERO, amount));
  }

  /** Only fields without further fields count, so an object or list appears only if it is empty. */
  addValue({ cells, isCut }: FlatValue): void {
    if (isCut) {
      this.hasUnreadValues = true;
      return;
    }
    this.values++;
    let parents: ReadonlySet<string | undefined> | undefined;
    for (const cell of cells) {
      const { path, type } = cell;
      // Each record has a timestamp, so only an impossible one gets a line.
      if (path === TIMESTAMP && Number(cell.content) <= 0) this.addField(path, toSign(Number(cell.content)));
      if (type === "absent" || path === TIMESTAMP || path.endsWith(CLASS)) continue;
      if (type === "object" || type === "list") {
        parents ??= new Set(cells.map(({ parent }) => parent));
        if (parents.has(path)) continue;
      }
      this.addField(
        path || VALUE,
        type === "number" ? toSign(Number(cell.content), cell.isDecimal) : TYPES[type],
        cell,
      );
    }
  }

  finish(): SeenShape {
    const { counts, consumed, hasUnreadValues, values } = this;
    const toShape = ({ count, ...field }: SeenField): FieldShape => ({
      types: withoutStrayZero(listTypes(field)),
      presence: count === values ? "all" : "some",
      count,
    });
    return {
      ...this.pattern,
      ...this.ttls.finish(),
      counts,
      consumed,
      types: this.types.size ? [...this.types] : undefined,
      fields: values ? new Map([...this.fields].map(([path, field]) => [path, toShape(field)])) : undefined,
      changes: [this.changes],
      examples: this.examples,
      hasUnreadValues,
    };
  }

  private addField(path: string, type: ValueType, cell?: Cell): void {
    const field = this.fieldsByCell.get(path) ?? this.findField(path, cell);
    if (!field) return;
    if (!field.types.has(type)) this.examples.set(toExampleId(field.path, type), this.changes.at(-1) as Change);
    field.types.add(type);
    field.hasTypedNumber ||= cell?.type === "number" && !cell.isUntyped;
    if (field.lastValue !== this.values) field.count++;
    field.lastValue = this.values;
  }

  private findField(own: string, cell?: Cell): SeenField | undefined {
    const path = generalizePath(cell?.path ? hideInPath(cell) : own);
    this.formerNames?.note(generalizePath(own), path);
    if (this.fields.size === MAX_FIELDS && !this.fields.has(path)) {
      this.hasUnreadValues = true;
      return undefined;
    }
    const create = (): SeenField => ({ path, types: new Set(), count: 0, lastValue: 0, hasTypedNumber: false });
    const field = getOrCreate(this.fields, path, create);
    if (this.fieldsByCell.size < MAX_FIELDS) this.fieldsByCell.set(own, field);
    return field;
  }
}

/** Where everything is stored as text, one of many random IDs can look like a number. */
const listTypes = ({ types, hasTypedNumber }: Pick<SeenField, "types" | "hasTypedNumber">): readonly ValueType[] =>
  [...types].filter((type) => hasTypedNumber || !types.has("text") || !SIGNS.includes(type));
