// What the classes of Java, Python and PHP, and the type information of Jackson and .NET, stand for. Documents and the API show them as
// they are stored, while conditions and measures take their content.
import { type Decoded, Tagged } from "../../core/values/decoded";
import { openJacksonTime, openPandasTimedelta, openPandasTimestamp, openTimeDelta } from "./wrapped-times";

type Fields = ReadonlyMap<Decoded, Decoded>;
type OpenObject = (fields: Fields) => Decoded | undefined;
type OpenCall = (given: readonly Decoded[]) => Decoded | undefined;

const field =
  (name: string): OpenObject =>
  (fields) =>
    fields.get(name);

/** The objects that a class has written by itself, without the blocks and marks before and after them. */
const written =
  (start: number, end?: number): OpenObject =>
  (fields) => {
    const objects = fields.get("written");
    return Array.isArray(objects) ? objects.slice(start, end) : undefined;
  };

/** A Vector also writes its unused capacity. */
function openVector(fields: Fields): Decoded | undefined {
  const items = fields.get("elementData");
  return Array.isArray(items) ? items.slice(0, Number(fields.get("elementCount"))) : undefined;
}

function openCalendar(fields: Fields): Decoded | undefined {
  const time = fields.get("time");
  return typeof time === "number" ? (new Date(time).toJSON() ?? undefined) : undefined;
}

/** The serialized forms of the JDK that the decoder shows as objects. The first pattern that fits counts. */
const JAVA_CLASSES: readonly (readonly [RegExp, OpenObject])[] = [
  [/\.Atomic(?:Integer|Long|Reference)$|\.LongAdder\$SerializationProxy$/, field("value")],
  [/\.AtomicBoolean$/, (fields) => fields.get("value") === 1],
  [/\.URI$/, field("string")],
  [/\.Currency$/, field("currencyCode")],
  [/\.GregorianCalendar$/, openCalendar],
  [/\.(?:Vector|Stack)$/, openVector],
  [/\.Collections\$Empty(?:List|Set)$/, () => []],
  [/\.Collections\$Singleton(?:List|Set)$/, (fields) => [fields.get("element") ?? null]],
  [/\.Collections\$SingletonMap$/, (fields) => new Map([[fields.get("k") ?? null, fields.get("v") ?? null]])],
  [/\.Collections\$(?:Synchronized|Unmodifiable|Checked)\w*Map$/, field("m")],
  [/\.Collections\$(?:Synchronized|Unmodifiable|Checked)\w+$/, field("c")],
  [/\.CopyOnWriteArraySet$/, field("al")],
  [/\.(?:CopyOnWriteArrayList|PriorityQueue)$/, written(1)],
  [/\.(?:ConcurrentLinked(?:Queue|Deque)|LinkedBlocking(?:Queue|Deque))$/, written(0, -1)],
  [/\.EnumSet\$SerializationProxy$/, field("elements")],
];

/** The collections of PHP. Those of its standard library write their flags first, and then their items. */
const PHP_CLASSES: readonly (readonly [RegExp, OpenObject])[] = [
  [/^(?:ArrayObject|ArrayIterator|Spl(?:DoublyLinkedList|Queue|Stack))$/, (fields) => fields.get(1)],
  [/^Illuminate\\(?:Support|Database\\Eloquent)\\Collection$/, field("items")],
  [/^Doctrine\\Common\\Collections\\ArrayCollection$/, field("elements")],
];

/** PHP writes the case of an enum after its class: `App\Status:Paid`. */
const openPhpEnum = (written: Decoded | undefined): string | undefined =>
  typeof written === "string" ? /^[^\s:]+:([^\s:]+)$/.exec(written)?.[1] : undefined;

/** The items of a list that .NET has written with its ID or type: `{ "$id": "2", "$values": […] }`. */
function openDotNetList(fields: Fields): Decoded | undefined {
  const items = fields.size <= 3 ? fields.get("$values") : undefined;
  return Array.isArray(items) ? items : undefined;
}

const GO_NULLABLE_FIELDS = ["String", "Int64", "Int32", "Int16", "Byte", "Float64", "Bool", "Time", "V"];

/** The nullable types of Go's database/sql, such as `{ "String": "", "Valid": false }`. */
function openGoNullable(fields: Fields): Decoded | undefined {
  const isValid = fields.size === 2 ? fields.get("Valid") : undefined;
  const name = typeof isValid === "boolean" ? GO_NULLABLE_FIELDS.find((one) => fields.has(one)) : undefined;
  return name && (isValid ? fields.get(name) : null);
}

const PYTHON_CALLS = new Map<string, OpenCall>([
  ["datetime.timedelta", openTimeDelta],
  ["pandas._libs.tslibs.timedeltas._timedelta_unpickle", openPandasTimedelta],
  ["pandas._libs.tslibs.timestamps._unpickle_timestamp", openPandasTimestamp],
  ["django.utils.safestring.SafeString", ([content]) => content],
]);

/** The classes that Jackson names before a scalar. Other names are left alone, since a plain list may begin with one. */
const JACKSON_SCALAR =
  /^java\.(?:lang\.(?:Long|Integer|Short|Byte|Float|Double|Character|StringBu\w+)|(?:math|sql|time|net|util)\.(?!\S*(?:Exception|Error)$)[\w.$]+)$/;
/** The classes that it names before a list or a map, including arrays such as `[J`. */
const JACKSON_COLLECTION =
  /^(?:(?:java\.util|com\.google\.common\.collect|org\.hibernate\.collection|kotlin\.collections)\.[\w.$]+|\[+(?:[ZSIJFD]|L[\w.$]+;))$/;

const JACKSON_TIMES: readonly string[] = ["java.time.LocalDate", "java.time.LocalDateTime"];

/** The content of `["java.util.ArrayList", […]]` or `["java.lang.Long", 5]`. */
function openTypedArray([name, content]: readonly Decoded[]): Decoded | undefined {
  if (typeof name !== "string" || (typeof content === "string" && content.startsWith("java."))) return undefined;
  if (Array.isArray(content) && JACKSON_TIMES.includes(name)) return openJacksonTime(content);
  const isCollection = Array.isArray(content) || content instanceof Map;
  return (isCollection && JACKSON_COLLECTION.test(name)) || JACKSON_SCALAR.test(name) ? content : undefined;
}

/** What a wrapper stands for, which may be another wrapper. Undefined for any other value. */
export function openWrapper(value: Decoded): Decoded | undefined {
  if (Array.isArray(value)) return value.length === 2 ? openTypedArray(value) : undefined;
  // A generated document has a tag around text as a field.
  if (value instanceof Map) {
    if (value.size === 1 && value.has("$enum")) return openPhpEnum(value.get("$enum"));
    return openDotNetList(value) ?? openGoNullable(value);
  }
  if (!(value instanceof Tagged)) return undefined;
  const { tag, value: content } = value;
  if (typeof content === "string") return tag === "enum" ? openPhpEnum(content) : undefined;
  if (Array.isArray(content)) return PYTHON_CALLS.get(tag)?.(content) ?? openPhpObject(tag, readPairs(content));
  if (!(content instanceof Map)) return undefined;
  return tag.startsWith("java.") ? openObject(JAVA_CLASSES, tag, content) : openPhpObject(tag, content);
}

const openObject = (classes: typeof JAVA_CLASSES, name: string, fields: Fields): Decoded | undefined =>
  classes.find(([pattern]) => pattern.test(name))?.[1](fields);

const openPhpObject = (name: string, fields: Fields | undefined) => fields && openObject(PHP_CLASSES, name, fields);

/** The map that a generated document has as pairs of `key` and `value`, since its keys are no text. */
export function readPairs(list: readonly Decoded[]): Fields | undefined {
  const isPair = (item: Decoded): item is Map<Decoded, Decoded> =>
    item instanceof Map && item.size === 2 && item.has("key") && item.has("value");
  if (!list.length || !list.every(isPair)) return undefined;
  return new Map(list.map((pair) => [pair.get("key") ?? null, pair.get("value") ?? null]));
}

/**
 * The attributes of a pickled object that has them below `state`: a model of Django, which also has `arguments`, or a
 * class with `__slots__`, whose state is a pair of its dictionary and its slots.
 */
export function readPickledState({ value: content }: Tagged): Fields | undefined {
  if (!(content instanceof Map)) return undefined;
  const state = content.get("state");
  const hasArguments = Array.isArray(content.get("arguments"));
  if (content.size !== (hasArguments ? 2 : 1)) return undefined;
  if (state instanceof Map) return hasArguments ? state : undefined;
  if (!Array.isArray(state) || state.length !== 2) return undefined;
  const [dictionary, slots] = state;
  if (!(slots instanceof Map)) return undefined;
  return dictionary instanceof Map ? new Map([...dictionary, ...slots]) : dictionary === null ? slots : undefined;
}

/** The most wrappers and tags around a value, which may contain itself. */
const MAX_WRAPPERS = 6;

/** A value without its wrappers, and without the names of its format and class. */
export function openWrappers(wrapped: Decoded): Decoded {
  let value = wrapped;
  for (let left = MAX_WRAPPERS; left > 0 && typeof value === "object"; left--) {
    const inner = value instanceof Tagged ? (openWrapper(value) ?? value.value) : openWrapper(value);
    if (inner === undefined) break;
    value = inner;
  }
  return value;
}

/** The content of an object whose class we do not know: its fields, or the arguments of its constructor. */
export function readUnknownObject(wrapped: Decoded): Decoded | undefined {
  let value = wrapped;
  for (let left = MAX_WRAPPERS; left > 0 && value instanceof Tagged; left--) {
    if (openWrapper(value) !== undefined) return undefined;
    const { tag, value: content } = value;
    // The tag of a format may end with the name of a schema, after a space.
    if (/^[\w$]+\.\S+$/.test(tag) && (content instanceof Map || Array.isArray(content))) return content;
    value = content;
  }
  return undefined;
}
