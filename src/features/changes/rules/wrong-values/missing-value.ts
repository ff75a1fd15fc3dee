import { getOrCreate, largestGroup } from "../../../../core/collections/group-by";
import { quote } from "../../../../core/failure";
import { isIdentifier } from "../../../../core/names/name-patterns";
import { type Text, text } from "../../../../core/text";
import { formatName } from "../../names";
import { findPrintedForm, type Placeholder } from "../../placeholders";
import { MIN_SIBLINGS } from "../evidence";
import { type Cell, FIELD_NAME, KEY } from "./flat-value";
import { type Fault, listChanges, type Siblings, type Sides, toWords } from "./siblings";

/** Fields that quote what went wrong, or what somebody has typed. */
const QUOTING =
  /(?:^|[^a-z])(?:err(?:or)?s?|exception|stack|trace(?:back)?|reason|raw|query|input|repr|logs?)(?![a-z])/;
const ERROR_MESSAGE = /error|exception|cannot|failed|invalid (?!date)|expected|undefined (?:is|method|variable)/i;
const TEMPLATE = /templ|tpl|pattern|format|route|config|i18n|locale|translation/i;

const isQuoting = (path: string): boolean => QUOTING.test(path.split(".").map(toWords).join(" "));

/** Finds `undefined` and its kind in fields, members and the keys of records. */
export function* findMissingValues(siblings: Siblings): Iterable<Fault | undefined> {
  for (const [path, column] of siblings.columns) {
    yield;
    const suspects = column.written.filter((cell) => cell.placeholder && isWritten(cell));
    if (!suspects.length || isQuoting(path)) continue;
    for (const cells of Map.groupBy(suspects, ({ placeholder }) => placeholder?.kind).values()) {
      const odd = selectMistakes(siblings, column, cells);
      const placeholder = odd[0]?.placeholder;
      if (!placeholder) continue;
      const token = quote(formatName(placeholder.token));
      yield {
        rule: placeholder.kind === "object" && path !== KEY && path !== FIELD_NAME ? "undecodable" : "missing-value",
        symptom: { kind: "placeholder", paths: [path], odd: placeholder.kind },
        changes: listChanges(odd),
        describe: (items, fields) => text("In {0}, {1} contains {2}.", items, fields, token),
      };
    }
  }
}

/** An update of one field is not to blame for the others. */
function isWritten(cell: Cell): boolean {
  const { previous } = cell.owner;
  if (!previous) return true;
  const listOld = () => new Set(previous.cells.filter(({ content }) => typeof content === "string").map(toCellId));
  return !getOrCreate(oldTexts, previous, listOld).has(toCellId(cell));
}

const oldTexts = new WeakMap<Cell["owner"], ReadonlySet<string>>();

const toCellId = ({ path, content }: Cell): string => `${path.length} ${path}${content}`;

/** @param cells of one path, with placeholders of one kind */
function selectMistakes(
  { subject, type }: Siblings,
  { written, older }: Sides<Cell>,
  cells: readonly Cell[],
): readonly Cell[] {
  const { path, placeholder } = cells[0] as Cell;
  const { kind } = placeholder as Placeholder;
  const isProse = (cell: Cell) =>
    cell.type !== "placeholder" && `${cell.content}`.replace(cell.placeholder?.token ?? "", "").includes(" ");
  const words = cells.filter((cell) => !isProse(cell));
  // People write about `undefined` too, but only a program does so again and again after the same words.
  const sentences = largestGroup(
    cells.filter((cell) => isProse(cell) && !ERROR_MESSAGE.test(`${cell.content}`) && !isQuoting(subject)),
    (cell) =>
      `${cell.content}`.split(" ").length === 2
        ? ""
        : `${cell.content}`.slice(0, cell.placeholder?.at).replace(/\d+/g, "").slice(-8),
  );
  const generated = sentences.length >= MIN_SIBLINGS ? sentences : [];
  if (kind === "missing" || kind === "object") return [...words, ...generated];
  if (older.some((cell) => cell.placeholder?.kind === kind)) return [];
  if (path === KEY) return kind === "braces" ? words.filter(({ content }) => !/\d/.test(`${content}`)) : words;
  if (kind !== "null") {
    // A template that is stored or sent with its variables is filled in later.
    const isFilledLater = ({ owner, placeholder: own }: Cell) =>
      owner.cells.some(
        (cell) => cell.parent && (toWords(cell.path) === toWords(own?.token ?? "") || own?.token.startsWith("%")),
      );
    const unfilled = [...generated, ...words.filter((cell) => kind === "template" || cell.type === "placeholder")];
    const same = largestGroup(unfilled, ({ content }) => content);
    const isStored =
      TEMPLATE.test(`${subject} ${path}`) ||
      !same[0] ||
      same[0].placeholder?.token.startsWith("{{") ||
      isFilledLater(same[0]);
    return same.length >= MIN_SIBLINGS && !isStored ? same : [];
  }
  // A cache notes a miss in this way.
  if (path === "" && (type === "string" || type === "item")) return [];
  // `None` is an answer among words, but not among numbers, times or IDs. A bare `null` may be JSON.
  const peers = [...older, ...written].filter(
    (cell) => !cell.placeholder && cell.content !== undefined && cell.content !== "",
  );
  const isExpected = peers.length
    ? peers.every(
        (cell) => cell.type !== "string" || (isIdentifier(`${cell.content}`) && !`${cell.content}`.includes(" ")),
      )
    : /(?:^| )id$/.test(toWords(path));
  const isMeant = ({ content, isUntyped, parent }: Cell) =>
    `${content}`.endsWith("Infinity") ||
    (content === "null" && isUntyped && parent !== undefined && older.length < MIN_SIBLINGS);
  const greetings = generated.filter(({ content }) => /^\p{Lu}\p{L}+ (?:None|null)(?:[,!]|$)/u.test(`${content}`));
  return [
    ...(isExpected ? words.filter((cell) => !isMeant(cell) && !`${cell.content}`.startsWith("{")) : []),
    ...greetings,
  ];
}

const INVALID_JSON = text("invalid JSON");

/** Valid JSON in a place without types has been decoded, so what still looks like it is invalid. */
export function describePrinted({ type, isUntyped, content, path, parent }: Cell): Text | undefined {
  if (type !== "string" || !isUntyped || typeof content !== "string" || (path && parent === undefined))
    return undefined;
  return (
    findPrintedForm(content) ??
    (/^\[?\{"[^\n]*: ?(?:NaN|-?Infinity|undefined|None)[,}]/.test(content) ? INVALID_JSON : undefined)
  );
}

/** Finds values that were printed instead of serialized, unless older ones show that their readers expect it. */
export function* findPrintedValues({ columns, subject }: Siblings): Iterable<Fault | undefined> {
  for (const [path, { written, older }] of columns) {
    yield;
    const odd = written.filter(describePrinted);
    const form = odd[0] && describePrinted(odd[0]);
    if (!form || older.some(describePrinted) || isQuoting(`${subject}.${path}`)) continue;
    yield {
      rule: "undecodable",
      symptom: { kind: "printed", paths: [path], odd: "" },
      changes: listChanges(odd),
      describe: (items, fields) => text("In {0}, {1} is {2}.", items, fields, form),
    };
  }
}
