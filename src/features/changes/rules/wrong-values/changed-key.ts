import { count, text } from "../../../../core/text";
import { isNearlyAll, MIN_SIBLINGS } from "../evidence";
import { type FlatValue, KEY } from "./flat-value";
import { dropOtherKinds, isNewHabit } from "./kinds";
import { type Fault, nameFields, type Siblings } from "./siblings";

const hasKey = ({ fields }: FlatValue): boolean => fields.has(KEY) && fields.get(KEY)?.type !== "empty";

/**
 * Whether a record has the expected key; undefined if it lacks the field that the key is made of.
 * @param source that field; `KEY` if any key will do
 */
export function isKeyedBy(value: FlatValue, source: string): boolean | undefined {
  if (source === KEY) return hasKey(value);
  const content = value.fields.get(source)?.content;
  return content === undefined || content === "" ? undefined : `${content}` === `${value.fields.get(KEY)?.content}`;
}

/** Finds records without the usual key, which land in other partitions and lose their order. */
export function* findChangedKeys({ type, written, older }: Siblings): Iterable<Fault | undefined> {
  const usual = older.length ? older : written.filter(hasKey);
  if (type !== "record" || usual.length < MIN_SIBLINGS || !usual.every(hasKey)) return;
  const sources = [...(usual[0]?.fields.keys() ?? [])].filter(
    (path) => path !== KEY && usual.every((value) => isKeyedBy(value, path)),
  );
  const [source = KEY] = sources;
  const unlike = written.filter(
    (value) => isKeyedBy(value, source) === false && !sources.some((path) => isKeyedBy(value, path)),
  );
  const odd = yield* dropOtherKinds(unlike, usual, [KEY]);
  const isKeyless = !odd.some(hasKey);
  const isEvident =
    isNewHabit(odd.length, written.length, older.length) ||
    (isKeyless && source !== KEY && isNearlyAll(usual.length, odd.length));
  if (!odd.length || !isEvident) return;
  const others = count(usual.length);
  yield {
    rule: "changed-shape",
    symptom: { kind: "key", paths: [source], odd: "" },
    changes: odd.map(({ change }) => change),
    describe: (items) =>
      isKeyless
        ? text("Missing from {0}, but present in {1} others: {2}.", items, others, nameFields([KEY]))
        : text(
            "In {0}, the key differs from {1}, which is the key of {2} others.",
            items,
            nameFields([source]),
            others,
          ),
  };
}
