// Values that differ only in when they were written. Readings, views and heartbeats do so too, so the rule needs a field
// that otherwise identifies one value.

import { getOrCreate } from "../../../../core/collections/group-by";
import { toMainTopic } from "../../../../core/frameworks/dead-letters";
import { isIdentifier } from "../../../../core/names/name-patterns";
import { count, text } from "../../../../core/text";
import { MINUTE_MS } from "../../../../core/time-units";
import { formatName } from "../../names";
import { REPEATING_TOPIC } from "../duplicate-record";
import { MIN_SIBLINGS } from "../evidence";
import { type Cell, type FlatValue, HEADER, KEY, TIMESTAMP } from "./flat-value";
import { namesKind } from "./kinds";
import { type Fault, isLog, mayRepeat, nameFields, type RunTime, type Siblings, toWords } from "./siblings";
import { isTime, readTime } from "./times";

/** Names of IDs of something that happens once, unlike those of a user or a sensor. No structure tells them apart. */
const ONE_TIME_ID =
  /(?:^| )(?:order|purchase|payment|invoice|charge|refund|transfer|transaction|tx|txn|booking|reservation|event|message|request|idempotency)(?: (?:id|no|number|key|ref))?$/;
/** Names of places for observations, which may repeat whatever they are about. */
const OBSERVATIONS =
  /(?:^| )(?:(?:page)?view(?:ed)?|click|visit|reading|metric|telemetry|sensor|poll|progress|attempt|snapshot|recent|access)s?(?: |$)/;
export const MAX_COPIES = 3;
const MIN_DISTINCT = 5;

/** The values with one content, in the order of writing. */
type Copies = [FlatValue, ...FlatValue[]];

/** Whether the values of a place are expected to occur once. */
export const isRepeatSuspect = (type: string, subject: string): boolean =>
  mayRepeat(type) &&
  !REPEATING_TOPIC.test(subject) &&
  toMainTopic(subject) === subject &&
  !OBSERVATIONS.test(toWords(subject.replaceAll(".", " ")));

export const isNewObject = ({ previous, isCut, fields }: FlatValue): boolean =>
  !previous && !isCut && fields.get("")?.type === "object";

/** Whether a field may differ between the copies of a value. */
export const mayBeIncidental = (cell: Cell, run: RunTime): boolean =>
  cell.path === TIMESTAMP || cell.path.startsWith(HEADER) || isGenerated(cell) || isWriteTime(cell, run);

export const namesOneTimeId = (path: string): boolean => ONE_TIME_ID.test(toWords(path));

export function* findRepeatedValues(siblings: Siblings): Iterable<Fault | undefined> {
  const { type, subject, columns, run } = siblings;
  if (!isRepeatSuspect(type, subject)) return;
  const written = siblings.written.filter(isNewObject);
  if (written.length <= MIN_SIBLINGS) return;
  const incidental = new Set<string>();
  for (const [path, column] of columns) {
    const cells = column.written.filter(({ owner, content }) => !owner.previous && content !== undefined);
    if (
      path === TIMESTAMP ||
      path.startsWith(HEADER) ||
      (cells.length && (areGenerated(cells) || cells.every((cell) => isWriteTime(cell, run))))
    )
      incidental.add(path);
    yield;
  }
  const toContent = ({ cells, change }: FlatValue): string => {
    // The same element in the lists of two users is no repetition.
    const parts: Cell["content"][] = [change.name.path, change.record?.attempt];
    for (const { path, content } of cells) if (!incidental.has(path)) parts.push(path, content);
    return parts.join("\0");
  };
  const contents = new Map<string, FlatValue[]>();
  const fingerprints = new Set<unknown>();
  for (const [at, value] of written.entries()) {
    if (at % 100 === 0) yield;
    // Records with equal bytes are judged by `findDuplicateRecords`.
    const fingerprint = value.change.record?.fingerprint;
    if (!fingerprint || !fingerprints.has(fingerprint)) getOrCreate(contents, toContent(value), () => []).push(value);
    fingerprints.add(fingerprint);
  }
  // A consumer that resumes too early repeats a few older records. A test that runs again repeats most, and is correct.
  const older = Map.groupBy(siblings.older, toContent);
  const resumed = [...older].filter(([content]) => contents.has(content));
  if (type !== "list" && isLog(type) && resumed.length * 3 <= Math.min(older.size, contents.size))
    for (const [content, [value]] of resumed) contents.get(content)?.unshift(value as FlatValue);
  const all = [...contents.values()] as Copies[];
  const repeated = all.filter((copies) => copies.length > 1);
  const [example] = repeated;
  if (!example || all.length < MIN_SIBLINGS || repeated.some((copies) => copies.length > MAX_COPIES)) return;

  const cells = [...example[0].fields.values()].filter(
    ({ path, content }) => content !== undefined && !incidental.has(path),
  );
  const id = yield* findIdentity(siblings, cells, all, older.size < siblings.older.length);
  if (!id) return;
  const differs = (path: string) =>
    repeated.some((copies) =>
      copies.some(({ fields }) => fields.get(path)?.content !== copies[0].fields.get(path)?.content),
    );
  const paths = [...incidental].filter((path) => path !== TIMESTAMP && !path.startsWith(HEADER) && differs(path));
  const changes = repeated.flatMap((copies) => copies.slice(1).map(({ change }) => change));
  const which = text("{0} is {1}", nameFields([id.path]), formatName(`${id.content}`));
  const what =
    changes.length === 1
      ? text("A new entry of {0} repeats another one", subject)
      : type === "record"
        ? text("{0} new records of {1} repeat others", count(changes.length), subject)
        : text("{0} new entries of {1} repeat others", count(changes.length), subject);
  yield {
    rule: "duplicate-record",
    symptom: { kind: "repeat", paths: [], odd: "" },
    changes,
    describe: () =>
      paths.length
        ? text("{0}, except for {1} (for example, where {2}).", what, nameFields(paths), which)
        : text("{0} (for example, where {1}).", what, which),
  };
}

/**
 * The field that shows that each content should occur once.
 * @param cells of a repeated value
 * @param isHabit whether the older values repeat each other too
 */
function* findIdentity(
  { type, run, written, older }: Siblings,
  cells: readonly Cell[],
  all: readonly Copies[],
  isHabit: boolean,
): Generator<undefined, Cell | undefined> {
  const labels = cells.filter(({ path }) => namesKind(path));
  if (labels.some(({ content }) => OBSERVATIONS.test(toWords(`${content}`)) || REPEATING_TOPIC.test(`${content}`)))
    return undefined;
  const read = ({ fields }: FlatValue, path: string) => fields.get(path)?.content;
  const peers = all.filter(([value]) => labels.every(({ path, content }) => read(value, path) === content));
  const countContents = (path: string, among: readonly Copies[]) =>
    new Set(among.map(([value]) => read(value, path))).size;
  const isRare = all.filter((copies) => copies.length > 1).length * 3 <= all.length;
  for (const cell of cells) {
    const { path, content } = cell;
    yield;
    const words = toWords(path);
    const isId =
      cell.type === "number"
        ? path === KEY || /(?:^| )(?:id|no|number)$/.test(words) || ONE_TIME_ID.test(words)
        : /^\S{1,100}$/.test(`${content}`) && (isIdentifier(`${content}`) || /^\D+\d$/.test(`${content}`));
    if (!isId || /[*[]/.test(path) || cell.type === "dateText" || cell.type === "date") continue;
    const isUnique = countContents(path, all) === all.length;
    if (ONE_TIME_ID.test(words)) {
      if (isUnique) return cell;
      // An order has one event of each type, but may return to an earlier state, or report the same one again.
      const history = written.filter((value) => read(value, path) === content);
      const next = history[history.indexOf(cell.owner) + 1];
      const isEvent = labels.some((label) => !/stat(?:e|us)$/i.test(label.path));
      const isSentTwice = next && labels.every((label) => read(next, label.path) === label.content);
      if (isEvent && isSentTwice && peers.length >= MIN_SIBLINGS && countContents(path, peers) === peers.length)
        return cell;
    } else if (isUnique && !isHabit && all.length >= MIN_DISTINCT) {
      // Two logins of a user are alike. The same amount twice is less likely, and so is the same document without a time.
      const isEntity =
        type === "document" &&
        !cell.owner.cells.some((other) => isTime(other, run.to) && !/creat|updat|import/i.test(other.path));
      const hasDetail = cells.some(
        (other) =>
          `${other.content}` !== `${content}` &&
          (isEntity || (other.type === "number" && !/(?:^| )p?id$|^key$/.test(toWords(other.path)))) &&
          countContents(other.path, all) * 2 > all.length,
      );
      const wasUnique =
        older.length >= 2 * MIN_DISTINCT && new Set(older.map((value) => read(value, path))).size === older.length;
      const isFromThisRun = written.includes(cell.owner);
      if (hasDetail && isFromThisRun && (isRare || isEntity || wasUnique)) return cell;
    }
  }
  return undefined;
}

/** An ID that a driver or a producer makes up for each write: an ObjectId, or the UUID of an envelope. */
const isGenerated = ({ path, type, content }: Cell): boolean =>
  path === "_id"
    ? type === "objectId" || type === "uuid"
    : type === "string" && /^(?:event|message)_?id$/i.test(path) && /^[\da-f-]{32,36}$/.test(`${content}`);

/** If such an ID occurs twice, it came with the input. */
const areGenerated = (cells: readonly Cell[]): boolean =>
  cells.every(isGenerated) && new Set(cells.map(({ content }) => content)).size === cells.length;

function isWriteTime(cell: Cell, { from, to }: RunTime): boolean {
  const time = readTime(cell, to);
  const isInRun = (ms: number) => ms >= from - MINUTE_MS && ms <= to + MINUTE_MS;
  // A time without a zone is read as local, but may be in UTC.
  return isInRun(time) || (cell.type === "dateText" && isInRun(time - new Date(to).getTimezoneOffset() * MINUTE_MS));
}
