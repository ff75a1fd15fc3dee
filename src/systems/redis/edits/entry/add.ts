import type { Answers, EditInput } from "../../../../core/contract/edit";
import type { CollectionType } from "../../../../core/contract/entries";
import { ONLY_ADDS } from "../../../../core/edits/edit-plan";
import { count, type Text, text, verbatim } from "../../../../core/text";
import { type EditDraft, required, requiredContent, unsure } from "../../../kit/edits";
import { gone, keyChanged, shownKey } from "../../../kit/keys/edited-key";
import { VALUE_INPUT } from "../../../kit/keys/inputs";
import { missingTtlEffects } from "../../../kit/keys/neighbors";
import { keyValue } from "../../../kit/names/name-address";
import type { Command } from "../../allowed";
import { knowsFieldTtls } from "../../client/identity";
import { numberIn, type Reply } from "../../client/replies";
import type { RedisEditContext } from "../../keys/edit-context";
import type { KeyTarget } from "../../keys/target";
import { foreseeEvictionBy } from "../../transfer/eviction";
import { readTtls } from "../../values/field-ttls";
import { createReader, type RedisEditKind, requireKey } from "../context";
import { compareNames, listValues, sampleEntries } from "../neighbors";
import { addStreamEntry, readIdInputs } from "./add-to-stream";
import { assertAbsent, changeCollection, collectionType, entryChanged, entryName } from "./edited-entry";
import { parseScore, SCORE_INPUT, timeUnitEffects } from "./score";

const MEMBER_INPUT: EditInput = { ...VALUE_INPUT, label: text("Member") };

const INPUTS: Readonly<Record<CollectionType, readonly EditInput[]>> = {
  hash: [
    { name: "field", type: "text", label: text("Field"), check: (name) => (name ? undefined : text("is empty")) },
    VALUE_INPUT,
  ],
  list: [
    {
      name: "end",
      type: "choice",
      label: text("Position"),
      fallback: "tail",
      options: [
        { value: "tail", label: text("At the End"), detail: verbatim("RPUSH") },
        { value: "head", label: text("At the Beginning"), detail: verbatim("LPUSH") },
      ],
    },
    VALUE_INPUT,
  ],
  set: [MEMBER_INPUT],
  zset: [MEMBER_INPUT, SCORE_INPUT],
  stream: [
    {
      ...VALUE_INPUT,
      label: text("Fields and Values"),
      help: text("JSON: an object of strings, {0}", '{ "field": "value" }'),
    },
  ],
};

type Addition = Omit<EditDraft<RedisEditContext>, "destroys" | "button" | "detail">;

/** Adds one entry to an existing collection. It never overwrites one. */
export const entryAddition: RedisEditKind = {
  async form(context, targets) {
    const target = requireKey(targets);
    const type = await collectionType(createReader(context, target));
    return [...INPUTS[type], ...(type === "stream" ? await readIdInputs(context, target) : [])];
  },

  async draft(context, targets, answers) {
    const target = requireKey(targets);
    const type = await collectionType(createReader(context, target));
    const value = Buffer.from(requiredContent(answers, VALUE_INPUT.name));
    const addition: Addition =
      type === "list"
        ? await addElement(context, target, value, required(answers, "end") === "head")
        : type === "stream"
          ? await addStreamEntry(context, target, value, answers)
          : await addNamed(context, target, type, value, answers);
    return {
      ...addition,
      destroys: ONLY_ADDS,
      sideLosses: await foreseeEvictionBy(context, target, value.length),
      detail: [],
      button: text("Add"),
    };
  },
};

async function addNamed(
  context: RedisEditContext,
  target: KeyTarget,
  type: "hash" | "set" | "zset",
  value: Buffer,
  answers: Answers,
): Promise<Addition> {
  const { key } = target;
  const entry = { ...target, type, name: type === "hash" ? Buffer.from(required(answers, "field")) : value };
  const score = type === "zset" ? parseScore(answers) : undefined;
  await assertAbsent(createReader(context, target), entry);
  const [command, label]: readonly [Command, Text] =
    type === "hash"
      ? [["HSET", key, entry.name, value], text("Value")]
      : score === undefined
        ? [["SADD", key, value], text("Member")]
        : [["ZADD", key, score, value], text("Member with score {0}", score)];
  const sample = await sampleEntries(context, target, type);
  const names = type === "hash" ? sample.map(({ name }) => name) : [];
  const ttls = knowsFieldTtls(context.opened.identity) ? await readTtls(createReader(context, target), names) : [];
  const scores = type === "zset" ? sample.map(({ content }) => content.toString()) : [];
  return {
    question: text("Add {0}?", entryName(entry)),
    writes: [{ label, source: keyValue(key), bytes: value, neighbors: listValues(type, sample) }],
    compared: compareNames(key, [entry.name], names),
    sideEffects: [...missingTtlEffects(ttls ?? []), ...(score ? timeUnitEffects(score, scores) : [])],
    async run(context) {
      await changeCollection(context, entry, (reader) => assertAbsent(reader, entry).then(() => [command]));
      return entryChanged(context, target, entry.name, text("Added {0}.", entryName(entry)));
    },
  };
}

async function addElement(
  context: RedisEditContext,
  target: KeyTarget,
  value: Buffer,
  isAtHead: boolean,
): Promise<Addition> {
  const neighbors = listValues("list", await sampleEntries(context, target, "list", isAtHead));
  const name = shownKey(target.key);
  return {
    question: isAtHead
      ? text("Add an element at the beginning of {0}?", name)
      : text("Add an element at the end of {0}?", name),
    writes: [{ label: text("Value"), source: keyValue(target.key), bytes: value, neighbors }],
    sideEffects: [text("If the list is a queue, a consumer may take the element at once.")],
    async run(context) {
      const length = numberIn(await append(context, target, isAtHead ? "LPUSHX" : "RPUSHX", value));
      if (length === 0) throw gone(target.key);
      return keyChanged(context, target, text("Added an element to {0}, which now has {1}.", name, count(length)));
    },
  };
}

const append = (context: RedisEditContext, target: KeyTarget, ...command: Command): Promise<Reply> =>
  createReader(context, target)
    .ask(...command)
    .catch((error: unknown) => Promise.reject(unsure(error, shownKey(target.key))));
