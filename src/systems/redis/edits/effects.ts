import { isDeepStrictEqual } from "node:util";
import { chunks } from "../../../core/collections/chunks";
import type { Loss, ValuePreview } from "../../../core/contract/edit";
import { knownLoss, unknownLoss } from "../../../core/edits/edit-plan";
import { compareTexts, listChanges } from "../../../core/edits/value-changes";
import { count, plural, type Text, text } from "../../../core/text";
import { shownKey } from "../../kit/keys/edited-key";
import { keyValue } from "../../kit/names/name-address";
import { overwriteLoss } from "../../kit/overwrite";
import type { WrittenBytes } from "../../kit/read-back";
import { type ComparedBytes, MAX_NEIGHBORS } from "../../kit/usual-format";
import { ifUnavailable, numberIn } from "../client/replies";
import { scoreText } from "../values/json-text";
import type { KeyReader } from "../values/key-reader";
import type { StoredEntry } from "../values/stored-entry";
import { compareLists, findOnlyChange } from "./list-changes";
import { compareNames } from "./neighbors";
import { type Stored, storedText } from "./stored";
import type { Value } from "./value";

export const OVERWRITES_LATER = text(
  "Another client has changed this value since you read it. What it writes there until you confirm is overwritten, too.",
);

type Collection = Exclude<Value, { type: "string" | "ReJSON-RL" }>;

const isCollection = (value: Value): value is Collection => value.type !== "string" && value.type !== "ReJSON-RL";

/** A field with its value, a member with its score, or an element alone. */
type Entry = readonly [name: Buffer, content?: Buffer | number];

function listEntries(value: Collection): readonly Entry[] {
  if (value.type === "hash") return value.fields;
  return value.type === "zset" ? value.members : value.items.map((item) => [item]);
}

interface Difference {
  readonly deleted: readonly Entry[];
  readonly written: readonly { readonly entry: Entry; readonly old: Entry | undefined }[];
}

function difference(before: readonly Entry[], after: readonly Entry[]): Difference {
  // A list can hold the same element several times.
  const unmatched = Map.groupBy(before, ([name]) => name.toString("latin1"));
  const written = after.flatMap((entry) => {
    const old = unmatched.get(entry[0].toString("latin1"))?.pop();
    return old && isDeepStrictEqual(old, entry) ? [] : [{ entry, old }];
  });
  return { deleted: [...unmatched.values()].flat(), written };
}

/** The parts of a value that are new, changed or deleted. */
export function writtenParts(key: Buffer, after: Value, before?: Value): readonly (WrittenBytes | ValuePreview)[] {
  const [label, source] = [text("Value"), keyValue(key)];
  if (after.type === "ReJSON-RL") {
    const isChanged = before?.type === after.type && before.json !== after.json;
    const changes = isChanged ? listChanges(Buffer.from(before.json), Buffer.from(after.json)) : undefined;
    return [{ label, text: after.json.replace(/\r?\n\s*/g, " "), changes }];
  }
  if (after.type === "string")
    return [{ label, source, bytes: after.bytes, replaces: before?.type === "string" ? before.bytes : undefined }];
  if (after.type === "list" && before?.type === "list") {
    const { deleted, written } = compareLists(before.items, after.items);
    // The question names the element if there is only one.
    const isNamed = findOnlyChange(before.items, after.items) !== undefined;
    return [
      ...deleted.map((bytes) => previewDeleted([bytes])),
      ...written.map(({ index, ...part }) => ({
        ...part,
        source,
        label: part.replaces && !isNamed ? text("Element {0}", `${index}`) : label,
      })),
    ];
  }
  const { deleted, written } = difference(
    before && isCollection(before) ? listEntries(before) : [],
    listEntries(after),
  );
  const parts = written.map(({ entry: [name, content], old }): WrittenBytes | ValuePreview => {
    if (content === undefined) return { label, source, bytes: name };
    if (typeof content === "number")
      return typeof old?.[1] === "number"
        ? previewScore(name, old[1], content)
        : { label: text("Member with score {0}", scoreText(content)), source, bytes: name };
    const replaces = Buffer.isBuffer(old?.[1]) ? old[1] : undefined;
    return { label: text("Field {0}", shownKey(name)), source, bytes: content, replaces };
  });
  return [...deleted.map(previewDeleted), ...parts];
}

const previewScore = (member: Buffer, before: number, after?: number): ValuePreview => ({
  label: text("Score of {0}", shownKey(member)),
  text: "",
  changes: [{ before: scoreText(before), after: after === undefined ? undefined : scoreText(after) }],
});

function previewDeleted([name, content]: Entry): ValuePreview {
  if (typeof content === "number") return previewScore(name, content);
  const label = content ? text("Field {0}", shownKey(name)) : text("Value");
  return { label, text: "", changes: [compareTexts(content ?? name, undefined)] };
}

/**
 * The new entries of a collection with the stored ones that they should resemble.
 * @param stored all stored entries, or a sample
 * @param isSaved true: `writtenParts` has compared the overwritten fields
 */
function compareEntries(key: Buffer, after: Collection, stored: readonly Entry[], isSaved: boolean): ComparedBytes[] {
  const isHash = after.type === "hash";
  const getValue = ([name, content]: Entry): Buffer => (Buffer.isBuffer(content) ? content : name);
  const sample = stored.slice(0, MAX_NEIGHBORS);
  const neighbors = sample.map(getValue);
  const written = difference(stored, listEntries(after)).written.filter(({ old }) => !old || !isSaved);
  const added = written.filter(({ old }) => isHash && !old).map(({ entry: [name] }) => name);
  return [
    ...compareNames(
      key,
      added.slice(0, 1),
      sample.map(([name]) => name),
    ),
    ...written.map(({ entry, old }) => ({
      label: isHash ? text("Field {0}", shownKey(entry[0])) : text("Value"),
      source: keyValue(key),
      bytes: getValue(entry),
      replaces: old && getValue(old),
      neighbors,
    })),
  ];
}

export function compareSaved(key: Buffer, after: Value, before: Value): readonly ComparedBytes[] {
  if (!isCollection(after) || !isCollection(before)) return [];
  const compared = compareEntries(key, after, listEntries(before), true);
  if (after.type !== "list" || before.type !== "list") return compared;
  // `writtenParts` compares a changed element with the one that it replaces.
  const changed = compareLists(before.items, after.items).written.filter(({ replaces }) => replaces);
  return compared.filter(({ bytes }) => !changed.some((element) => element.bytes.equals(bytes)));
}

/** @param sample of the replaced collection, which has the same type */
export function compareReplaced(key: Buffer, after: Value, sample: readonly StoredEntry[]): readonly ComparedBytes[] {
  if (!isCollection(after)) return [];
  const stored = sample.flatMap(({ name, content }): Entry[] => {
    if (typeof content === "number") return [];
    return [after.type === "hash" ? [name, content] : [after.type === "list" ? content : name]];
  });
  return compareEntries(key, after, stored, false);
}

/** What saving a document destroys; both versions are known in full. */
export function saveLoss(before: Value, after: Value): Loss {
  if (!isCollection(before))
    return overwriteLoss(Buffer.byteLength(before.type === "string" ? before.bytes : before.json));
  if (before.type === "list" && after.type === "list") {
    const { deleted, written } = compareLists(before.items, after.items);
    return entryLoss("list", before.items.length, deleted.length, written.filter(({ replaces }) => replaces).length);
  }
  const entries = listEntries(before);
  const { deleted, written } = difference(entries, isCollection(after) ? listEntries(after) : []);
  return entryLoss(before.type, entries.length, deleted.length, written.filter(({ old }) => old).length);
}

/** What replacing a value of any size destroys. Asks the server about the new entries instead of reading the old ones. */
export async function replacementLoss(reader: KeyReader, stored: Stored, after: Value): Promise<Loss> {
  const { type, length } = stored;
  const everything = text("Deletes the current value ({0}).", storedText(stored));
  if (length === undefined) return unknownLoss(everything, text("The server does not report its length to this user."));
  if (type === "string") return overwriteLoss(length);
  if (type !== after.type || !isCollection(after) || after.type === "list") return knownLoss(everything);
  const kept = await countExisting(reader, LOOKUP[after.type], listEntries(after)).catch(ifUnavailable);
  if (kept === undefined) return knownLoss(everything);
  return entryLoss(after.type, length, length - kept, after.type === "set" ? 0 : kept);
}

/** SMISMEMBER and ZMSCORE need Redis 6.2, and HMGET would transfer the values. */
const LOOKUP = { hash: "HEXISTS", set: "SISMEMBER", zset: "ZSCORE" } as const;
const BATCH_SIZE = 1_000;

async function countExisting(reader: KeyReader, command: string, entries: readonly Entry[]): Promise<number> {
  let existing = 0;
  for (const batch of chunks(entries, BATCH_SIZE)) {
    const replies = await reader.askAll(batch.map(([name]) => [command, name]));
    existing += replies.filter((reply) => (command === LOOKUP.zset ? reply !== null : numberIn(reply) === 1)).length;
  }
  return existing;
}

function entryLoss(type: Collection["type"], total: number, deleted: number, overwritten: number): Loss {
  const share = (part: number): Text => {
    if (type === "hash") return plural(total, "{1} of 1 field", "{1} of {0} fields", count(part));
    if (type === "list") return plural(total, "{1} of 1 element", "{1} of {0} elements", count(part));
    return plural(total, "{1} of 1 member", "{1} of {0} members", count(part));
  };
  return knownLoss(
    ...(deleted > 0 ? [text("Deletes {0}.", share(deleted))] : []),
    ...(overwritten > 0 ? [text("Overwrites {0}.", share(overwritten))] : []),
  );
}
