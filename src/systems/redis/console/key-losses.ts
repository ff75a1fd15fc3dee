// Finds the existing keys that the console's writes would destroy as a whole, and the work that they take from a stream's group.
// Each line is checked against the keys as they are now, and what several lines remove from one key is added up.

import { withoutCutCharacter } from "../../../core/binary/utf8-character";
import { clip, isReadable, shown } from "../../../core/bytes";
import { chunks } from "../../../core/collections/chunks";
import { getOrCreate } from "../../../core/collections/group-by";
import { hasCode } from "../../../core/failure";
import { inEnglish, plural, type Text, text } from "../../../core/text";
import { shownKey } from "../../kit/keys/edited-key";
import { bytesIn, ifUnavailable, numberIn } from "../client/replies";
import type { ByteString } from "../command-files/split-line";
import { readStored, type Stored, storedText } from "../edits/stored";
import { fromLatin1 } from "../values/entries";
import type { KeyReader } from "../values/key-reader";
import type { ConsoleCall } from "./call";
import { type Describe, destroysValue, EMPTIES, listThreats, MAY_EMPTY, type Threat } from "./loss-rules";

const MAX_BATCH_READS = 500;
/** Characters of a string that the confirmation shows. */
const PREVIEW_LENGTH = 60;

/** The commands that count the elements of a module's value. JSON.ARRLEN fails if the document is no array. */
const MODULE_LENGTHS: Readonly<Record<string, string>> = { "ReJSON-RL": "JSON.ARRLEN", vectorset: "VCARD" };

const UNCHECKED: Describe = (key, content) =>
  text("Can destroy data in {0} ({1}). The console could not check that.", key, content);

export interface KeyLoss {
  readonly key: ByteString;
  readonly what: Text;
  /** True if the whole value is lost, and not only a part, a group or the time to live. */
  readonly isWhole: boolean;
}

/** The threats by the present name of their key, which an earlier line may rename. */
function groupThreats(calls: readonly ConsoleCall[]): ReadonlyMap<ByteString, readonly Threat[]> {
  const threats = new Map<ByteString, Threat[]>();
  const origins = new Map<ByteString, readonly ByteString[]>();
  const findOrigins = (key: ByteString) => origins.get(key) ?? [key];
  const added = new Map<ByteString, number>();
  for (const call of calls) {
    const [source = "", destination = ""] = call.args;
    if (call.name === "XADD") added.set(source, (added.get(source) ?? 0) + 1);
    for (const threat of listThreats(call, added.get(source) ?? 0))
      for (const origin of findOrigins(threat.key)) getOrCreate(threats, origin, () => []).push(threat);
    if (!call.name.startsWith("RENAME") || source === destination) continue;
    origins.set(destination, [...new Set([...findOrigins(destination), ...findOrigins(source)])]);
    // RENAMENX may leave its source in place.
    if (call.name === "RENAME") origins.set(source, []);
  }
  return threats;
}

/** Reads only the keys that a line can destroy. */
export async function findLosses(calls: readonly ConsoleCall[], read: (key: Buffer) => KeyReader): Promise<KeyLoss[]> {
  const losses = await mapInChunks([...groupThreats(calls)], async ([key, threats]) =>
    (await describeLosses(read(fromLatin1(key)), threats)).map((loss) => ({ key, ...loss })),
  );
  return losses.flat();
}

async function mapInChunks<T, R>(items: readonly T[], read: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (const part of chunks(items, MAX_BATCH_READS)) results.push(...(await Promise.all(part.map(read))));
  return results;
}

async function describeLosses(reader: KeyReader, threats: readonly Threat[]): Promise<readonly Omit<KeyLoss, "key">[]> {
  const stored = await readStored(reader).catch((error: unknown) =>
    hasCode(error, "denied") ? null : Promise.reject(error),
  );
  // A user who may only write can still run the line.
  if (stored === null) return [{ what: UNCHECKED(shownKey(reader.key), text("type unknown")), isWhole: false }];
  const losses = stored ? await judgeThreats(reader, stored, threats) : [];
  if (!stored || !losses.length) return [];
  const value = stored.type === "string" ? await previewString(reader) : undefined;
  const content = value ? text("{0}: {1}", storedText(stored), value) : storedText(stored);
  // A stream that loses its entries keeps its groups.
  const entries =
    stored.type === "stream" &&
    stored.length &&
    plural(stored.length, "stream with 1 entry", "stream with {0} entries");
  const described = losses.map((describe) => ({
    what: describe(shownKey(reader.key), ([EMPTIES, MAY_EMPTY].includes(describe) && entries) || content),
    isWhole: destroysValue(describe),
  }));
  return [...new Map(described.map((one) => [inEnglish(one.what), one])).values()];
}

/** The losses that happen to one existing key, in the order of the lines. */
async function judgeThreats(reader: KeyReader, stored: Stored, all: readonly Threat[]): Promise<readonly Describe[]> {
  const threats = all.filter(({ types }) => types?.includes(stored.type) ?? true);
  const counting = threats.some(({ types }) => types) && MODULE_LENGTHS[stored.type];
  const length = counting ? await reader.ask(counting).then(numberIn, judgeError) : stored.length;
  const atMost = threats.reduce((sum, threat) => sum + (threat.atMost ?? Number.POSITIVE_INFINITY), 0);
  if (length !== undefined && atMost < length) return [];
  const effects = await mapInChunks(threats, async ({ measure }) =>
    measure ? Promise.resolve(measure(reader, stored.type, length)).catch(judgeError) : true,
  );
  let left = length;
  return threats.flatMap(({ describe }, at) => {
    const effect = effects[at];
    if (effect === true) return describe;
    if (effect === false || effect === 0) return [];
    if (effect === undefined || left === undefined) return UNCHECKED;
    const before = left;
    left -= Math.min(left, Math.max(0, typeof effect === "number" ? effect : effect(left)) || 0);
    if (before === 0 || left > 0) return [];
    // Several lines may remove the same elements, so their sum is only an upper limit.
    return before === length ? describe : MAY_EMPTY;
  });
}

/** What the user may not read is unknown. A wrong type or bound fails the line itself, which then removes nothing. */
function judgeError(error: unknown): 0 | undefined {
  if (hasCode(error, "denied") || hasCode(error, "unsupported")) return undefined;
  if (hasCode(error, "notFound") || hasCode(error, "unknown")) return 0;
  throw error;
}

/** The beginning of a string, if that is text. */
async function previewString(reader: KeyReader): Promise<string | undefined> {
  const bytes = await reader.ask("GETRANGE", "0", `${4 * PREVIEW_LENGTH}`).then(bytesIn, ifUnavailable);
  const whole = bytes?.subarray(0, withoutCutCharacter(bytes));
  return whole && isReadable(whole) ? clip(shown(whole), PREVIEW_LENGTH) : undefined;
}
