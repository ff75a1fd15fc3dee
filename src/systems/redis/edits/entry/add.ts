import type { Answers, EditInput, EditOutcome } from "../../../../core/contract/edit";
import type { CollectionType } from "../../../../core/contract/entries";
import { NO_LOSS } from "../../../../core/edit-plan";
import { count, type Text, text, verbatim } from "../../../../core/text";
import { type EditDraft, required, requiredContent, unsure } from "../../../kit/edits";
import { gone, keyChanged, shownKey } from "../../../kit/keys/edited-key";
import { VALUE_INPUT } from "../../../kit/keys/inputs";
import { keyValue } from "../../../kit/names/name-address";
import { withEviction } from "../../../kit/overwrite";
import type { WrittenBytes } from "../../../kit/read-back";
import type { Command } from "../../allowed";
import { bytesIn, numberIn, type Reply } from "../../client/replies";
import type { KeyTarget } from "../../tree/target";
import { createReader, type RedisEditContext, type RedisEditKind, requireKey } from "../context";
import { mayEvict } from "../stored";
import { parseFields } from "../value";
import {
  assertAbsent,
  assertType,
  changeChecked,
  collectionType,
  databaseLine,
  entryChanged,
  entryName,
} from "./edited-entry";
import { parseScore, SCORE_INPUT } from "./score";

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

interface Addition extends Pick<EditDraft<RedisEditContext>, "question" | "run"> {
  readonly writes: readonly WrittenBytes[];
  readonly sideEffects?: readonly Text[];
}

/** Adds one entry to an existing collection. It never overwrites one. */
export const entryAddition: RedisEditKind = {
  form: async (context, targets) => INPUTS[await collectionType(createReader(context, requireKey(targets)))],

  async draft(context, targets, answers) {
    const target = requireKey(targets);
    const type = await collectionType(createReader(context, target));
    const value = Buffer.from(requiredContent(answers, VALUE_INPUT.name));
    const addition =
      type === "list"
        ? addElement(target, value, required(answers, "end") === "head")
        : type === "stream"
          ? addStreamEntry(target, value)
          : await addNamed(context, target, type, value, answers);
    return {
      sideEffects: [],
      ...addition,
      destroys: withEviction(NO_LOSS, await mayEvict(context, target.db, target.key, value.length)),
      detail: [databaseLine(target, type)],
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
  return {
    question: text("Add {0}?", entryName(entry)),
    writes: [{ label, source: keyValue(key), bytes: value }],
    async run(context) {
      await changeChecked(context, entry, async () => [command]);
      return entryChanged(context, target, entry.name, text("Added {0}.", entryName(entry)));
    },
  };
}

function addElement(target: KeyTarget, value: Buffer, isAtHead: boolean): Addition {
  const name = shownKey(target.key);
  return {
    question: isAtHead
      ? text("Add an element at the beginning of {0}?", name)
      : text("Add an element at the end of {0}?", name),
    writes: [{ label: text("Value"), source: keyValue(target.key), bytes: value }],
    sideEffects: [text("If the list is a queue, a consumer may take the element at once.")],
    async run(context) {
      const length = numberIn(await append(context, target, isAtHead ? "LPUSHX" : "RPUSHX", value));
      if (length === 0) throw gone(target.key);
      return keyChanged(context, target, text("Added an element to {0}. Length: {1}.", name, count(length)));
    },
  };
}

function addStreamEntry(target: KeyTarget, json: Buffer): Addition {
  const { key } = target;
  const fields = parseFields(json);
  return {
    question: text("Add an entry to {0}?", shownKey(key)),
    writes: fields.map(([name, bytes]) => ({ label: text("Field {0}", shownKey(name)), source: keyValue(key), bytes })),
    sideEffects: [text("Consumers of the stream will get it.")],
    async run(context): Promise<EditOutcome> {
      // XADD would create a missing stream, and NOMKSTREAM needs Redis 6.2.
      await assertType(createReader(context, target), "stream");
      const name = bytesIn(await append(context, target, "XADD", "*", ...fields.flat()));
      return keyChanged(context, target, text("Added {0}.", entryName({ type: "stream", key, name })));
    },
  };
}

const append = (context: RedisEditContext, target: KeyTarget, ...command: Command): Promise<Reply> =>
  createReader(context, target)
    .ask(...command)
    .catch((error: unknown) => Promise.reject(unsure(error, shownKey(target.key))));
