import { shown } from "../../../../core/bytes";
import type { Answers, EditInput } from "../../../../core/contract/edit";
import { Failure } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { checked, type EditDraft, invalid, unsure } from "../../../kit/edits";
import { keyChanged, shownKey } from "../../../kit/keys/edited-key";
import { keyValue } from "../../../kit/names/name-address";
import { findMissingNames } from "../../../kit/usual-format";
import { withFallback } from "../../client/refusals";
import { arrayIn, bytesIn, pairsIn } from "../../client/replies";
import type { RedisEditContext } from "../../keys/edit-context";
import type { KeyTarget } from "../../keys/target";
import type { KeyReader } from "../../values/key-reader";
import type { StoredEntry } from "../../values/stored-entry";
import { type EntryId, entryIdIn, formatEntryId, parseIdTime } from "../../values/stream-ids";
import { streamIn } from "../../values/xinfo";
import { createReader } from "../context";
import { compareNames, sampleEntries } from "../neighbors";
import { parseFields } from "../value";
import { assertType, entryName } from "./edited-entry";

/** The IDs of a stream. Redis accepts only IDs above the last one, even after that entry is deleted. */
interface StreamIds {
  readonly last: EntryId;
  /** "clock": Redis chooses them · "first", "second": producers choose them, and count in that part */
  readonly kind: "clock" | "first" | "second";
}

const firstPart = (id: EntryId): bigint => id >> 64n;

const readLastId = (reader: KeyReader): Promise<EntryId> =>
  withFallback(
    reader.ask("XINFO", "STREAM").then((reply) => streamIn(reply).lastGenerated),
    async () => {
      const [newest] = arrayIn(await reader.ask("XREVRANGE", "+", "-", "COUNT", "1"));
      return newest ? entryIdIn(arrayIn(newest)[0]) : 0n;
    },
  );

const isFromClock = (last: EntryId): boolean => last === 0n || parseIdTime(last) !== undefined;

async function readIds(reader: KeyReader, newest: readonly StoredEntry[]): Promise<StreamIds> {
  const last = await readLastId(reader);
  const ids = newest.map(({ name }) => entryIdIn(name));
  if (isFromClock(last) && !areWholeSeconds(ids)) return { last, kind: "clock" };
  return { last, kind: countsInSecondPart(ids) || firstPart(last) === 0n ? "second" : "first" };
}

/** Whether the IDs are times that producers chose, such as the start of each minute. The next may already be past. */
function areWholeSeconds(ids: readonly EntryId[]): boolean {
  const times = [...new Set(ids.map(firstPart))];
  return times.length > 1 && times.every((time) => time % 1_000n === 0n);
}

/** Whether most IDs share their first part with the one before. A single `2-1` after `2-0` may be from Add Entry. */
function countsInSecondPart(ids: readonly EntryId[]): boolean {
  const repeats = ids.length - new Set(ids.map(firstPart)).size;
  return repeats * 2 >= ids.length && ids.filter((id) => BigInt.asUintN(64, id) > 0n).length > 1;
}

/** Undefined unless the text is `5-1`, or `5` for `5-0`. */
function parseId(typed: string): EntryId | undefined {
  const [, first, second = "0"] = /^(\d{1,20})(?:-(\d{1,20}))?$/.exec(typed.trim()) ?? [];
  if (first === undefined || BigInt(first) >> 64n || BigInt(second) >> 64n) return undefined;
  return (BigInt(first) << 64n) + BigInt(second);
}

function buildIdInputs({ last, kind }: StreamIds): readonly EditInput[] {
  if (kind === "clock") return [];
  const [lastId, next] = [formatEntryId(last), formatEntryId(last + 1n)];
  return [
    {
      name: "id",
      type: "text",
      label: text("ID"),
      help:
        kind === "first"
          ? text("Producers choose this stream's IDs. Leave it empty for the lowest free ID, now {0}.", next)
          : text(
              "Producers choose this stream's IDs, and the last is {0}. Any new ID may be one that they need.",
              lastId,
            ),
      optional: kind === "first",
      check: (typed) =>
        (parseId(typed) ?? 0n) > last ? undefined : text("must be an ID above {0}, such as {1}", lastId, next),
    },
  ];
}

/** Asks for the ID unless Redis can choose it. */
export const readIdInputs = async (context: RedisEditContext, target: KeyTarget): Promise<readonly EditInput[]> =>
  buildIdInputs(await readIds(createReader(context, target), await sampleEntries(context, target, "stream")));

export async function addStreamEntry(
  context: RedisEditContext,
  target: KeyTarget,
  json: Buffer,
  answers: Answers,
): Promise<Omit<EditDraft<RedisEditContext>, "destroys" | "detail" | "button">> {
  const { key } = target;
  const fields = parseFields(json);
  const newest = await sampleEntries(context, target, "stream");
  const ids = await readIds(createReader(context, target), newest);
  if (ids.kind === "second" && !answers.id)
    throw invalid(
      text("The entry needs an ID."),
      text("Producers count in the second part of this stream's IDs, so any new ID may be one that they need."),
    );
  const id = ids.kind === "clock" ? undefined : parseId(checked(answers, buildIdInputs(ids), "id"));
  const entries = newest.map((entry) => pairsIn(entry.fields ?? []));
  const stored = entries.flat();
  const listNames = (pairs: typeof fields) => pairs.map(([name]) => shown(name));
  const lacking = findMissingNames(listNames(fields), entries.map(listNames));
  return {
    question: text("Add an entry to {0}?", shownKey(key)),
    writes: fields.map(([name, bytes]) => ({
      label: text("Field {0}", shownKey(name)),
      source: keyValue(key),
      bytes,
      neighbors: stored.filter(([other]) => other.equals(name)).map(([, value]) => value),
    })),
    compared: compareNames(
      key,
      fields.slice(0, 1).map(([name]) => name),
      stored.map(([name]) => name),
    ),
    sideEffects: [
      ...blockedIdEffects(ids, id),
      ...(lacking.length
        ? [text("It lacks fields that all the newest entries have: {0}", shownKey(Buffer.from(lacking.join(", "))))]
        : []),
      text("Consumers of the stream will get it."),
    ],
    summary: describeId(ids, id),
    async run(context) {
      const reader = createReader(context, target);
      // XADD would create a missing stream, and NOMKSTREAM needs Redis 6.2.
      await assertType(reader, "stream");
      const last = await readLastId(reader);
      if (ids.kind === "clock" ? !isFromClock(last) : id !== undefined && id <= last) throw lastIdChanged(key, last);
      const reply = await reader
        .ask("XADD", ids.kind === "clock" ? "*" : formatEntryId(id ?? last + 1n), ...fields.flat())
        .catch((error: unknown) => Promise.reject(unsure(error, shownKey(key))));
      return keyChanged(context, target, text("Added {0}.", entryName({ type: "stream", key, name: bytesIn(reply) })));
    },
  };
}

function blockedIdEffects({ last, kind }: StreamIds, id: EntryId | undefined): readonly Text[] {
  if (id === undefined || (kind === "first" && firstPart(id) === firstPart(last))) return [];
  return [
    text(
      "Redis will reject all IDs up to {0}, even if this entry is deleted. Producers that continue from {1} will fail.",
      formatEntryId(id),
      formatEntryId(last),
    ),
  ];
}

function describeId({ last, kind }: StreamIds, id: EntryId | undefined): Text {
  if (id !== undefined) return text("ID: {0}.", formatEntryId(id));
  return kind === "clock"
    ? text("Redis chooses the ID by its clock, and accepts no lower ID afterwards.")
    : text("It gets the lowest free ID, now {0}, so that producers can continue to count.", formatEntryId(last + 1n));
}

const lastIdChanged = (key: Buffer, last: EntryId): Failure =>
  new Failure({
    code: "changed",
    what: text("Nothing was added: the last ID of {0} is now {1}.", shownKey(key), formatEntryId(last)),
    fix: text("Refresh, review the change, and try again."),
  });
