import type { DecodingProblem } from "../../../core/contract/decoding";
import { text } from "../../../core/text";
import { type Decoded, Tagged } from "../../../core/values/decoded";
import type { Budget } from "../../budget";
import { type Entries, withEntry } from "../entries";
import { isJavaStream, javaObjects } from "../java";
import { KryoInput, likelyStrings } from "./input";
import { NULLABLE_SCALARS, REGISTERED, SCALARS } from "./scalars";

/**
 * A value of Kryo 5 as Redisson configures it: with class names, and without references.
 * @param problems gets the class at which reading stopped; the value then ends with the remaining bytes
 */
export function decodeKryo(bytes: Uint8Array, budget: Budget, problems: DecodingProblem[] = []): Decoded {
  const input = new KryoInput(bytes, budget);
  const graph = new ObjectGraph(input);
  const value = graph.classAndObject();
  input.end();
  if (graph.stopped) problems.push(graph.stopped);
  return value;
}

/** What stands for a class: null, a name, or the ID of a registered class. */
const NULL = 0;
const NAME = 1;
const FIRST_ID = 2;

/** How the bytes would name their class. An ID is a single byte, which proves little. */
export function kryoEvidence(bytes: Uint8Array): "name" | "id" | undefined {
  const first = bytes[0] ?? NULL;
  if (first === NAME) return bytes[1] === 0 ? "name" : undefined;
  return REGISTERED[first - FIRST_ID] ? "id" : undefined;
}

/** An array, a class in a package, or a capitalized one without a package. */
const CLASS_NAME = /^(\[+([BCDFIJSZ]|L[\w$.]+;)|[a-z]\w*\.[\p{L}\w$.]{2,}|[A-Z][a-z][\w$]{2,})$/u;
const MAX_CLASS_NAME_LENGTH = 1_024;

/** "sorted": a comparator follows the size; "nonNull": no flag for null items; a number: a fixed, unwritten size */
type Layout = "sized" | "sorted" | "nonNull" | 0 | 1;

const layouts = (layout: Layout, ...names: readonly string[]) =>
  names.map((name) => [`java.util.${name}`, layout] as const);

const COLLECTIONS: ReadonlyMap<string, Layout> = new Map([
  ...layouts("sized", "ArrayList", "LinkedList", "ArrayDeque", "Vector", "Stack", "HashSet", "LinkedHashSet"),
  ...layouts("sized", "Arrays$ArrayList", "concurrent.CopyOnWriteArrayList", "concurrent.CopyOnWriteArraySet"),
  ...layouts("sized", "concurrent.ConcurrentLinkedQueue", "concurrent.LinkedBlockingQueue"),
  ...layouts(
    "nonNull",
    ...["List12", "ListN", "SubList", "Set12", "SetN"].map((name) => `ImmutableCollections$${name}`),
  ),
  ...layouts("sorted", "TreeSet", "PriorityQueue"),
  ...layouts(0, "Collections$EmptyList", "Collections$EmptySet"),
  ...layouts(1, "Collections$SingletonList", "Collections$SingletonSet"),
]);

const MAPS: ReadonlyMap<string, Layout> = new Map([
  ...layouts("sized", "HashMap", "LinkedHashMap", "Hashtable", "Properties", "concurrent.ConcurrentHashMap"),
  ...layouts("sized", "ImmutableCollections$Map1", "ImmutableCollections$MapN"),
  ...layouts("sorted", "TreeMap", "concurrent.ConcurrentSkipListMap"),
  ...layouts(0, "Collections$EmptyMap"),
  ...layouts(1, "Collections$SingletonMap"),
]);

/** The class of the items; null if each item names its own. */
const ARRAYS: ReadonlyMap<string, string | null> = new Map([
  ["[I", "int"],
  ["[J", "long"],
  ["[S", "short"],
  ["[F", "float"],
  ["[D", "double"],
  ["[Z", "boolean"],
  ["[C", "char"],
  ["[Ljava.lang.String;", "String"],
  ["[Ljava.lang.Object;", null],
]);

/** Redisson leaves these to Java's serialization. All of them share one stream, so only the first has its header. */
const JAVA_SERIALIZED = /^java\.util\.(Collections\$(Unmodifiable|Synchronized|Checked)|EnumMap$)/;

const unread = (count: number) => new Tagged("unread", count);

class ObjectGraph {
  /** Set at an unknown class. Its fields have neither names, types nor an end, so nothing behind it can be located. */
  stopped?: DecodingProblem;
  private readonly names: string[] = [];
  private nextJavaObject?: () => Decoded;

  constructor(private readonly input: KryoInput) {}

  readonly classAndObject = (): Decoded => {
    const name = this.className();
    return name === null ? null : this.object(name);
  };

  private className(): string | null {
    const { input, names } = this;
    const { at } = input;
    const id = input.varInt();
    if (id === NULL) return null;
    if (id !== NAME) return REGISTERED[id - FIRST_ID] ?? `class ${id - FIRST_ID}`;
    const index = input.varInt();
    const known = names[index];
    if (known) return known;
    const name = index === names.length && input.string();
    if (!name || name.length > MAX_CLASS_NAME_LENGTH || !CLASS_NAME.test(name)) throw input.error(at);
    names.push(name);
    return name;
  }

  private object(name: string, mayBeNull = false): Decoded {
    const { input } = this;
    const layout = COLLECTIONS.get(name) ?? MAPS.get(name);
    const hasNullMarker = SCALARS.has(name) || typeof layout === "number" || JAVA_SERIALIZED.test(name);
    if (mayBeNull && hasNullMarker && !input.boolean()) return null;
    const scalar = SCALARS.get(name) ?? NULLABLE_SCALARS.get(name);
    if (scalar) return scalar(input);
    return input.budget.nest(() => {
      if (layout !== undefined) return MAPS.has(name) ? this.map(layout) : this.collection(layout);
      const item = ARRAYS.get(name);
      return item === undefined ? this.other(name) : this.array(item);
    });
  }

  private array(item: string | null): Decoded {
    const size = this.input.length();
    return size === null ? null : this.items(size, item ? () => this.object(item) : this.classAndObject);
  }

  private collection(layout: Layout): Decoded {
    if (typeof layout === "number") return this.items(layout, this.classAndObject);
    const [isOneClass, size] = this.input.flaggedLength();
    if (size === null) return null;
    const comparator = layout === "sorted" ? this.classAndObject() : null;
    if (comparator !== null) return [new Tagged("comparator", comparator), unread(size)];
    if (!isOneClass) return this.items(size, this.classAndObject);
    const name = this.className();
    if (name === null) return this.items(size, () => null);
    const hasNulls = layout !== "nonNull" && this.input.boolean();
    return this.items(size, () => this.object(name, hasNulls));
  }

  private items(size: number, read: () => Decoded): Decoded[] {
    this.input.budget.spend(size);
    const items: Decoded[] = [];
    while (items.length < size && !this.stopped) items.push(read());
    if (items.length < size) items.push(unread(size - items.length));
    return items;
  }

  private map(layout: Layout): Decoded {
    const size = typeof layout === "number" ? layout : this.input.length();
    if (size === null) return null;
    const comparator = layout === "sorted" ? this.classAndObject() : null;
    if (comparator !== null) return [new Tagged("comparator", comparator), unread(size)];
    this.input.budget.spend(size * 2);
    let entries: Entries = new Map();
    for (let left = size; left > 0; left--) {
      if (this.stopped) return withEntry(entries, "$unread", left);
      entries = withEntry(entries, this.classAndObject(), this.stopped ? unread(1) : this.classAndObject());
    }
    return entries;
  }

  private other(name: string): Decoded {
    const { input } = this;
    const { at } = input;
    if (isJavaStream(input.bytes.subarray(at))) {
      this.nextJavaObject = javaObjects(input);
      return this.nextJavaObject();
    }
    if (this.nextJavaObject && JAVA_SERIALIZED.test(name)) return this.nextJavaObject();
    const why = text("Kryo does not store the field names and types of {0}. The rest is shown as bytes.", name);
    this.stopped = { format: "kryo", why, at };
    const bytes = input.take(input.left);
    return new Tagged(
      name,
      new Map<Decoded, Decoded>([
        ["likelyStrings", likelyStrings(bytes)],
        ["bytes", bytes],
      ]),
    );
  }
}
