import type { Random } from "../support/random";
import { PADDED_NUMBER } from "./values";

/** A line of `search --values --jsonl`. */
export interface Hit {
  readonly uri: string;
  readonly entry?: object;
  readonly row?: { readonly index: number };
  readonly key?: unknown;
  readonly value?: unknown;
  readonly headers?: unknown;
}

export interface Condition {
  readonly flags: readonly string[];
  /** other flags that mean the same */
  readonly synonym?: readonly string[];
  /** an item that shows the wanted value, and so has to be found */
  readonly witness?: Hit;
  /** a field to count by */
  readonly by: string;
}

type Scalar = string | number | boolean | null;

interface Leaf {
  readonly hit: Hit;
  readonly path: string;
  readonly value: Scalar;
}

/** The scalars of a value that have a simple path and can be typed. */
function listLeaves(hit: Hit, value: unknown, path: string): Leaf[] {
  // A list in a list may be a pair of a map, whose key is no value.
  if (Array.isArray(value)) return value.flatMap((item) => (Array.isArray(item) ? [] : listLeaves(hit, item, path)));
  if (typeof value === "object" && value !== null)
    return Object.entries(value).flatMap(([name, item]) =>
      /^(?!base64)(?:[a-z]\w*|\$decoded|\$json)$/i.test(name) ? listLeaves(hit, item, `${path}.${name}`) : [],
    );
  const canBeTyped = typeof value !== "string" || /^(?!\s)[^\p{Cc}*?\ufeff\ufffd]{1,60}(?<!\s)$/u.test(value);
  // `JSON.parse` has rounded such a number.
  const isRounded = typeof value === "number" && /\d{15}/.test(`${value}`.replace(".", ""));
  return canBeTyped && !isRounded && value !== undefined ? [{ hit, path, value: value as Scalar }] : [];
}

const quote = (value: Scalar): string => JSON.stringify(value);

/** `--where` cannot ask for the text `true` or `1500` as such. */
const isTypedAsText = (value: Scalar): boolean =>
  typeof value !== "string" || !/^(?:null|true|false|-?[\d.]+)$/.test(value);

const KINDS: readonly ((leaf: Leaf, other: Leaf, random: Random) => Omit<Condition, "by"> | false)[] = [
  ...["boolean", "number", "string", "object"].map(
    (type) =>
      ({ hit, path, value }: Leaf) =>
        typeof value === type &&
        isTypedAsText(value) && {
          flags: ["--where", `${path}=${value}`],
          synonym: value === PADDED_NUMBER ? undefined : ["--expression", `${path} = ${quote(value)}`],
          witness: hit,
        },
  ),
  ({ hit, value }) => typeof value === "string" && { flags: [`--text=${value}`], witness: hit },
  ({ path }) => ({ flags: [`--text=${path.split(".").at(-1)}`] }),
  ({ hit, value }) => typeof value === "boolean" && { flags: [`--text=${value}`], witness: hit },
  ({ hit, path, value }) => value !== null && { flags: ["--where", `${path}~${`${value}`.slice(0, 4)}`], witness: hit },
  ({ hit, path, value }) =>
    typeof value === "string" && { flags: ["--expression", `${path} contains ${quote(value)}`], witness: hit },
  ({ hit, path, value }) =>
    typeof value === "number" && { flags: ["--expression", `${path} >= ${value}`], witness: hit },
  ({ path, value }, other, random) => {
    const test = random.pick([`!= ${quote(value)}`, `= ${quote(value)}`, "is text", "is null", "is not number", ""]);
    const joint = random.pick(["and", "or", "and not"]);
    return { flags: ["--expression", `${path} ${test} ${joint} ${other.path} = ${quote(other.value)}`] };
  },
];

/** Conditions that match values whose bytes lack the typed text: it has escapes, or is a time in another form. */
export const RESPELLED_CONDITIONS: readonly (readonly string[])[] = [
  ['--text="Z\\xc3\\xbcrich"'],
  ["--text='Oslo'"],
  ["--text=1968-09"],
  ["--text=[ 'gift', 'rush' ]"],
  ["--where", "value.took=90m"],
  ["--expression", "value.took > 9:00"],
];

export const KIND_COUNT = KINDS.length;

/** Conditions on what the items show, of each kind in turn. A kind is left out if no item suits it. */
export function drawConditions(hits: readonly Hit[], random: Random, rounds: number): readonly Condition[] {
  const leaves = hits.map((hit) => [
    ...listLeaves(hit, hit.value, "value"),
    ...(hit.headers ? listLeaves(hit, hit.key, "key") : []),
    // A path does not lead into a header.
    ...listLeaves(hit, hit.headers, "headers").filter(({ path }) => path.split(".").length === 2),
  ]);
  const holders = leaves.filter(({ length }) => length > 0);
  // The item comes first, so that a few large samples do not supply most conditions.
  const draw = () => random.pick(random.pick(holders));
  return Array.from({ length: rounds }, () => KINDS)
    .flat()
    .flatMap((kind) => {
      for (let attempt = 0; attempt < 200; attempt++) {
        const condition = kind(draw(), draw(), random);
        if (condition) return { ...condition, by: draw().path };
      }
      return [];
    });
}
