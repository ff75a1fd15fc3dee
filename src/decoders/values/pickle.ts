import { Decimal, type Decoded, Tagged } from "../../core/values/decoded";
import type { Budget } from "../budget";
import { KNOWN, MAPS, uuidFromState } from "./pickle-known";
import { Global, type Pickled, PickledMap, PickledObject, type PickledSet, runPickle } from "./pickle-machine";

/** The structure of a Python pickle. Nothing is imported and nothing is called: `os.system("rm")` is shown as it stands. */
export function decodePickle(bytes: Uint8Array, budget: Budget): Decoded {
  return new Shown(budget).value(runPickle(bytes, budget));
}

class Shown {
  /** What is shared stays shared, and what leads back to itself ends. */
  private readonly known = new Map<Pickled, Decoded>();

  constructor(private readonly budget: Budget) {}

  readonly value = (value: Pickled): Decoded => {
    if (typeof value !== "object" || value === null || value instanceof Uint8Array || value instanceof Decimal)
      return value;
    const known = this.known.get(value);
    if (known !== undefined) return known;
    return this.budget.nest(this.collection, value);
  };

  private readonly collection = (value: Pickled[] | PickledMap | PickledSet | Global | PickledObject): Decoded => {
    if (value instanceof Global) return new Tagged("class", value.name);
    if (value instanceof PickledObject) return this.made(value);
    if (value instanceof PickledMap) return this.map(value.entries, this.keep(value, new Map()));
    if (Array.isArray(value)) return this.list(value, this.keep(value, []));
    const items: Decoded[] = [];
    const set = this.keep(value, new Tagged(value.kind, items));
    this.list(value.items, items);
    return set;
  };

  private keep<T extends Decoded>(value: Pickled, shown: T): T {
    this.known.set(value, shown);
    return shown;
  }

  private list(values: readonly Pickled[], into: Decoded[]): Decoded[] {
    for (const value of values) into.push(this.value(value));
    return into;
  }

  private map(entries: readonly (readonly [Pickled, Pickled])[], into: Map<Decoded, Decoded>): Map<Decoded, Decoded> {
    for (const [key, value] of entries) into.set(this.value(key), this.value(value));
    return into;
  }

  /** An object by the name of what makes it, with what belongs to it: arguments, attributes, or entries. */
  private made(made: PickledObject): Decoded {
    const { by, given } = withoutHelpers(made);
    const { items, entries, state } = made;
    const name = by instanceof Global ? by.name : "call";
    if (items.length === 0 && entries.length === 0 && state === undefined) {
      const values: Decoded[] = [];
      const shown = this.keep(made, new Tagged(name, values));
      this.list(given, values);
      const known = KNOWN.get(name)?.(values);
      return known === undefined ? shown : this.keep(made, known);
    }
    if (name === "collections.deque" && state === undefined) return this.list(items, this.keep(made, []));
    const fields = new Map<Decoded, Decoded>();
    if (MAPS.has(name) && state === undefined) return this.map(entries, this.keep(made, fields));
    const shown = this.keep(made, new Tagged(name, fields));
    if (state instanceof PickledMap && given.length + items.length + entries.length === 0) {
      this.map(state.entries, fields);
      return name === "uuid.UUID" ? this.keep(made, uuidFromState(fields) ?? shown) : shown;
    }
    if (given.length) fields.set("arguments", this.list(given, []));
    if (items.length) fields.set("items", this.list(items, []));
    if (entries.length) fields.set("entries", this.map(entries, new Map()));
    if (state !== undefined) fields.set("state", this.value(state));
    return shown;
  }
}

/** Old protocols make objects by functions of `copyreg`, which get the class as their first argument. */
function withoutHelpers({ by, given }: PickledObject): { readonly by: Pickled; readonly given: readonly Pickled[] } {
  const all = Array.isArray(given) ? given : [given];
  if (by instanceof Global && /^copy_?reg\._reconstructor$/.test(by.name)) return { by: all[0] ?? by, given: [] };
  return { by, given: all };
}
