import { clip } from "../../../../core/bytes";
import { chosenBy } from "../../../../core/collections/group-by";
import { type Entry, type EntryContent, listContents } from "../../../../core/contract/entries";
import { coverageOf, gap } from "../../../../core/coverage";
import { count, plural, size, type Text, text, timestamp, verbatim } from "../../../../core/text";
import type { EntriesSnapshot } from "../../../../features/entries/entry-list";
import type { Field } from "../../../../observer/exports/csv";
import type { ExportedRows } from "../../../../observer/exports/exported-rows";
import type { Section } from "../../../../webview/panel/protocol/sections";
import type { Details, RowView } from "../../frame/kind";
import { MAX_CODE_LENGTH, TableWriter } from "../../frame/table-writer";
import { isPartial, listActions, parseIdTime, progressText } from "./entry-rows";

const MAX_FIELD_SECTIONS = 100;

export const GONE = text("This row is no longer in the table.");

export function entryDetails(snapshot: EntriesSnapshot, id: string, { reader }: RowView): Details {
  const entry = snapshot.entries.find((one) => one.rowId === id);
  const write = new TableWriter(reader);
  // The ID of a row is a digest, which is no title.
  if (!entry)
    return {
      title: "",
      actions: [],
      sections: [{ kind: "sentences", id: "gone", lines: [{ text: write.say(GONE) }] }],
    };
  const { name, value, fields = [], score, position, expiresAt } = entry;
  const main = value ?? name;
  const at = parseIdTime(entry);
  const facts = write.facts("facts", [
    [text("Time"), at === undefined ? undefined : timestamp(at)],
    [text("Rank"), score === undefined || position === undefined ? undefined : count(position)],
    [text("Score"), score === undefined ? undefined : verbatim(score)],
    [text("Expires"), typeof expiresAt === "number" ? timestamp(expiresAt) : expiresAt && text("unknown")],
    [
      text("Fields not shown"),
      fields.length > MAX_FIELD_SECTIONS ? count(fields.length - MAX_FIELD_SECTIONS) : undefined,
    ],
  ]);
  const shown = fields.slice(0, MAX_FIELD_SECTIONS);
  const short = shown.filter(([, content]) => isShortText(content));
  return {
    title: snapshot.type === "list" ? write.say(text("Element {0}", entry.id)) : clip(name?.text ?? entry.id, 200),
    actions: listActions(entry, snapshot),
    sections: [
      facts,
      ...(main ? buildSections("value", value ? text("Value") : text("Member"), main, write) : []),
      write.facts(
        "fields",
        short.map(([field, content]) => [verbatim(clip(field.text, 200)), verbatim(content.text)]),
      ),
      ...shown
        .filter((pair) => !short.includes(pair))
        .flatMap(([field, content], at) =>
          buildSections(`field ${at}`, verbatim(clip(field.text, 200)), content, write),
        ),
    ],
  };
}

/** Whether a value fits one line beside its name. */
const isShortText = ({ text, format, problem }: EntryContent): boolean =>
  !format && !problem && /^[^\s{[].{0,60}$/.test(text);

function buildSections(id: string, title: Text, content: EntryContent, write: TableWriter): readonly Section[] {
  const { text: written, format, problem, isTruncated } = content;
  const plain = write.code(id, title, written);
  const note = [format ?? (plain.isJson && "JSON"), write.say(size(content.size))].filter(Boolean).join(" · ");
  const code = { ...plain, note };
  const notes = [
    ...(problem ? [problem] : []),
    ...(isTruncated || written.length > MAX_CODE_LENGTH ? [text("Too large to be shown here in full.")] : []),
  ];
  const exact = { ...plain, id: `${id} exact`, title: write.say(text("Exact Text")), collapsed: true };
  return [
    ...notes.map(
      (note, at): Section => ({
        kind: "sentences",
        id: `${id} ${at}`,
        lines: [{ text: write.say(note), tone: "warning" }],
      }),
    ),
    code,
    ...(code.isJson && !format && code.code !== written ? [{ ...exact, code: clip(written, MAX_CODE_LENGTH) }] : []),
  ];
}

/** Pairs, since a stream entry may have a field twice. */
const listPairs = ({ fields = [] }: Entry): readonly (readonly string[])[] =>
  fields.map((pair) => pair.map(({ text }) => text));

/** The text that “Copy Value” copies; undefined if only its beginning is known. */
export function copiedValue(entry: Entry): string | undefined {
  if (isTruncated(entry)) return undefined;
  const members = listPairs(entry).map((pair) => pair.map((part) => JSON.stringify(part)).join(": "));
  return (entry.value ?? entry.name)?.text ?? `{${members.join(", ")}}`;
}

const isTruncated = (entry: Entry): boolean => listContents(entry).some((content) => content?.isTruncated);

type Exported = Readonly<Record<string, (entry: Entry) => Field>>;

const NAME: Exported[string] = ({ name }) => name?.text;
const POSITION: Exported[string] = ({ position }) => position;
const VALUE: Exported = { value: ({ value }) => value?.text, format: ({ value }) => value?.format };

const EXPIRY: Exported = {
  expires: ({ expiresAt }) => (typeof expiresAt === "number" ? new Date(expiresAt).toJSON() : expiresAt),
};

const EXPORTED: Readonly<Record<EntriesSnapshot["type"], Exported>> = {
  hash: { field: NAME, ...VALUE },
  list: { index: POSITION, ...VALUE },
  set: { member: NAME, format: ({ name }) => name?.format },
  zset: {
    rank: POSITION,
    member: NAME,
    score: ({ score }) => (Number.isFinite(Number(score)) ? Number(score) : score),
  },
  stream: { id: ({ id }) => id, fields: (entry) => JSON.stringify(listPairs(entry)) },
};

export function exportedEntries(snapshot: EntriesSnapshot, ids: readonly string[]): ExportedRows {
  const { type, warning } = snapshot;
  const entries = chosenBy(ids, snapshot.entries, ({ rowId }) => rowId);
  const hasExpiry = entries.some(({ expiresAt }) => expiresAt !== undefined);
  const columns = Object.entries(hasExpiry ? { ...EXPORTED[type], ...EXPIRY } : EXPORTED[type]);
  const truncated = entries.filter(isTruncated).length;
  const isPart = ids.length > 1 && isPartial(snapshot);
  const coverage = coverageOf(
    entries.length,
    isPart ? gap(text("These are only the loaded rows ({0}).", progressText(snapshot) ?? "")) : undefined,
    truncated
      ? gap(
          plural(
            truncated,
            "1 value is too large for the table, and is incomplete.",
            "{0} values are too large for the table, and are incomplete.",
          ),
        )
      : undefined,
    warning && gap(warning),
  );
  return {
    coverage,
    fromReplica: snapshot.origin?.isReplica,
    header: columns.map(([name]) => name),
    lines: entries.map((entry) => columns.map(([, read]) => read(entry))),
    json: entries.map((entry) => ({
      ...Object.fromEntries(columns.map(([name, read]) => [name, read(entry)])),
      ...(entry.fields && { fields: listPairs(entry) }),
    })),
  };
}
