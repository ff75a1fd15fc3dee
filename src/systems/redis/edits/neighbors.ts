// Reads what is stored next to a new entry or key. The edit is possible without it, so a refused read is no failure.
import type { CollectionType } from "../../../core/contract/entries";
import { hasCode, isFailure } from "../../../core/failure";
import { count, type Text, text, verbatim } from "../../../core/text";
import { javaString } from "../../../decoders/values/java-string";
import { findPrefix, listNeighbors, missingTtlEffects } from "../../kit/keys/neighbors";
import { keyValue } from "../../kit/names/name-address";
import { type ComparedBytes, MAX_COMPARED_BYTES, MAX_NEIGHBORS, MIN_NEIGHBORS } from "../../kit/usual-format";
import type { Command } from "../allowed";
import { ifRefused } from "../client/refusals";
import { bytesIn, numberIn, type Reply, textIn } from "../client/replies";
import type { RedisEditContext } from "../keys/edit-context";
import type { KeyTarget } from "../keys/target";
import { elementsAtOnce, type KeyReader } from "../values/key-reader";
import { readPage } from "../values/pages";
import type { StoredEntry } from "../values/stored-entry";
import { listStored } from "../values/stored-entry";
import { isCollection } from "../values/types";
import { createReader } from "./context";
import { readStored } from "./stored";

/** A few entries of a collection: the newest of a stream, and those at the end of a list unless `atHead`. */
export async function sampleEntries(
  context: RedisEditContext,
  target: Pick<KeyTarget, "db" | "key">,
  type: CollectionType,
  atHead = false,
): Promise<readonly StoredEntry[]> {
  const reader = createReader(context, target);
  try {
    const limit = Math.min(MAX_NEIGHBORS, await readBatchSize(reader));
    const isDescending = type !== "list" || !atHead;
    const page = await readPage(reader, {
      type,
      count: limit,
      isDescending,
      omitsLongFields: context.opened.namesOnly,
    });
    return listStored(page, isDescending).slice(0, MAX_NEIGHBORS);
  } catch (error) {
    return hasCode(error, "tooLarge") ? [] : (ifRefused(error) ?? []);
  }
}

const readBatchSize = async (reader: KeyReader): Promise<number> =>
  elementsAtOnce(reader, (await readStored(reader))?.length);

/** The values, elements or members of a sample. */
export const listValues = (type: CollectionType, entries: readonly StoredEntry[]): readonly Buffer[] =>
  entries
    .map(({ name, content }) => (type === "set" || type === "zset" ? name : content))
    .filter((value) => typeof value !== "number");

/** Names of new fields, to be compared with the existing ones. */
export const compareNames = (key: Buffer, names: readonly Buffer[], neighbors: readonly Buffer[]): ComparedBytes[] =>
  names.map((bytes) => ({
    label: text("Field name"),
    bytes,
    source: { ...keyValue(key), role: "header" },
    neighbors,
  }));

export interface KeyNeighbors {
  readonly sideEffects: readonly Text[];
  /** the beginnings of the neighbors' strings */
  readonly values: readonly Buffer[];
  /** some entries of one neighbor that is a collection */
  readonly entries: readonly StoredEntry[];
}

/** How a new key differs from the others of its namespace. */
export async function compareNewKey(
  context: RedisEditContext,
  { db, key }: Pick<KeyTarget, "db" | "key">,
  type: string,
  expires: boolean,
): Promise<KeyNeighbors> {
  const { opened, delimiter, signal } = context;
  const prefix = findPrefix(key, delimiter);
  const keys = await listNeighbors(context, prefix, () => context.readNames(db));
  if (keys.length === 0) return { sideEffects: await javaNameEffects(context, db, prefix), values: [], entries: [] };
  const askEach = async ([name, ...args]: Command): Promise<readonly Reply[]> => {
    const commands = keys.map((key) => ({ key, command: [name, key, ...args] as const }));
    const outcomes = await opened.deployment.batch(db, commands, signal);
    return outcomes.flatMap((outcome) => (isFailure(outcome) ? [] : [outcome]));
  };
  const types = (await askEach(["TYPE"])).map(textIn).filter((name) => name !== "none");
  const usual = types.length >= MIN_NEIGHBORS && new Set(types).size === 1 ? types[0] : undefined;
  const readsValues = context.mayTouch && types.every((name) => name === type);
  const [first] = keys;
  return {
    sideEffects: [
      ...(usual && usual !== type
        ? [
            text(
              "Its type is {0}, but all {1} neighbors that were checked have the type {2}.",
              verbatim(type),
              count(types.length),
              verbatim(usual),
            ),
          ]
        : []),
      ...(expires ? [] : missingTtlEffects((await askEach(["PTTL"])).map(numberIn))),
    ],
    entries: readsValues && first && isCollection(type) ? await sampleEntries(context, { db, key: first }, type) : [],
    values:
      readsValues && type === "string" ? (await askEach(["GETRANGE", "0", `${MAX_COMPARED_BYTES}`])).map(bytesIn) : [],
  };
}

/** The beginning of a serialized Java string, before its length. */
const JAVA_STRING = Buffer.from("aced000574", "hex");

/** Spring's default RedisTemplate serializes key names, and never finds a key whose name is plain text. */
async function javaNameEffects(context: RedisEditContext, db: number, prefix: Buffer): Promise<readonly Text[]> {
  if (prefix.length === 0) return [];
  const flat = { ...context, delimiter: new Uint8Array() };
  const names = await listNeighbors(flat, JAVA_STRING, () => context.readNames(db));
  if (!names.some((name) => javaString(name)?.startsWith(prefix.toString()))) return [];
  return [text("The names of its neighbors are Java objects, so their program will not find this key.")];
}
