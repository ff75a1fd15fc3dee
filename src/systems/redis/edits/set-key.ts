import { isDeepStrictEqual } from "node:util";
import { child } from "../../../core/address";
import type { Answers, EditInput, EditOutcome } from "../../../core/contract/edit";
import { knownLoss, NO_OUTCOME, ONLY_ADDS } from "../../../core/edits/edit-plan";
import { noUndo } from "../../../core/edits/undo";
import { Failure, isFailure } from "../../../core/failure";
import { duration, size, type Text, text, verbatim } from "../../../core/text";
import { type CheckedDraft, type EditDraft, invalid, missing, required } from "../../kit/edits";
import { changedMeanwhile, gone, keyChanged, shownKey } from "../../kit/keys/edited-key";
import { keyNameInput, ttlInput, VALUE_INPUT } from "../../kit/keys/inputs";
import { requireTtl, ttlProblem } from "../../kit/keys/ttl";
import { keyValue } from "../../kit/names/name-address";
import { type ComparedBytes, MAX_COMPARED_BYTES } from "../../kit/usual-format";
import type { Command } from "../allowed";
import { bytesIn, ifUnavailable, textIn } from "../client/replies";
import { type RedisEditContext, resolveSpace } from "../keys/edit-context";
import type { KeyTarget } from "../keys/target";
import { inTransaction, MAX_ATTEMPTS } from "../transactions/transaction";
import { foreseeEvictionBy } from "../transfer/eviction";
import { PlannedKeys } from "../transfer/planned-keys";
import { isCollection, isWritable, type WritableType } from "../values/types";
import { creation } from "./commands";
import { createReader, type RedisEditKind, requireKey } from "./context";
import { compareReplaced, replacementLoss, writtenParts } from "./effects";
import { fieldTtlEffects, readFieldTtls, restoreFieldTtls } from "./field-ttls";
import { compareNewKey, type KeyNeighbors, sampleEntries } from "./neighbors";
import { readStored, remainingTtl, type Stored, storedText } from "./stored";
import { measureKeys } from "./undo/saved-keys";
import { saveReplaced } from "./undo/whole-keys";
import { parseValue, type Value } from "./value";

/** largest number of bytes in one transaction */
const MAX_CONTENT_BYTES = 64 * 1024 * 1024;

const TYPES: readonly { readonly value: WritableType; readonly detail: Text }[] = [
  { value: "string", detail: text("The content as is.") },
  { value: "hash", detail: text("JSON: an object of strings, {0}", '{ "field": "value" }') },
  { value: "list", detail: text("JSON: an array of strings, {0}", '["first", "second"]') },
  { value: "set", detail: text("JSON: an array of strings, {0}", '["one", "other"]') },
  { value: "zset", detail: text("JSON: an array of members, {0}", '[{ "member": "m", "score": 1 }]') },
];

const JSON_TYPE = { value: "ReJSON-RL", detail: text("Any JSON document.") } as const;

/** @param current the type that comes first, which Enter accepts */
function typeInput(current: string): EditInput {
  const first = [...TYPES, JSON_TYPE].filter(({ value }) => value === current);
  const types = [...first, ...TYPES.filter(({ value }) => value !== current)];
  return {
    name: "type",
    type: "choice",
    label: text("Type"),
    fallback: types[0]?.value,
    options: types.map(({ value, detail }) => ({ value, label: verbatim(value), detail })),
  };
}

/** Creates a key. If the name is taken, the plan says so and replaces its value. */
export const keySetting: RedisEditKind = {
  async form(context, targets) {
    return [
      keyNameInput(resolveSpace(targets, context).prefix),
      typeInput("string"),
      VALUE_INPUT,
      ttlInput(ttlProblem),
    ];
  },

  async draft(context, targets, answers) {
    return writePlan(
      context,
      { ...resolveSpace(targets, context), key: Buffer.from(required(answers, "name")) },
      answers,
    );
  },
};

/** Replaces the whole value of the selected key. */
export const valueReplacement: RedisEditKind = {
  async form(context, targets) {
    const target = requireKey(targets);
    const stored = await readStored(createReader(context, target));
    if (!stored) throw gone(target.key);
    return [
      typeInput(stored.type),
      { ...VALUE_INPUT, help: text("Replaces the whole value ({0}).", storedText(stored)) },
    ];
  },

  draft: async (context, targets, answers) => writePlan(context, requireKey(targets), answers),
};

async function writePlan(
  context: RedisEditContext,
  target: Pick<KeyTarget, "db" | "database" | "key">,
  answers: Answers,
): Promise<EditDraft<RedisEditContext>> {
  const { db, database, key } = target;
  const name = shownKey(key);
  const type = required(answers, "type");
  if (!isWritable(type)) throw invalid(text("Redis has no type {0}.", type));
  const content = answers.value;
  if (!(content instanceof Uint8Array)) throw missing("value");
  if (content.length > MAX_CONTENT_BYTES) throw tooLarge(content.length);
  const value = parseValue(type, content);
  const ttl = answers.ttl ? requireTtl(required(answers, "ttl")) : undefined;
  const planned = await PlannedKeys.read(context, [target]);
  const before = await readStored(createReader(context, target));
  // Redis does not roll a transaction back: JSON.SET could reject the document after DEL has run.
  if (before && type === "ReJSON-RL" && before.type !== type) throw changedMeanwhile(key);
  const expires = before && (await remainingTtl(createReader(context, target))) !== undefined;
  // Servers with HSCAN NOVALUES include all that have a time to live per field.
  const keptFields =
    before?.type === "hash" && value.type === "hash" && context.opened.namesOnly
      ? value.fields.map(([name]) => name)
      : [];
  const fieldTtls = await readFieldTtls(createReader(context, target), keptFields);
  const neighbors = before ? undefined : await compareNewKey(context, target, type, typeof ttl === "number");
  return {
    question: before ? text("Replace the value of {0}?", name) : text("Create the key {0}?", name),
    ...(before && { undo: await measureKeys(context, [target], "swapped") }),
    destroys: before ? await replacementLoss(createReader(context, target), before, value) : ONLY_ADDS,
    sideLosses: await foreseeEvictionBy(context, target, content.length),
    sideEffects: [
      ...(before && before.type !== type ? [text("Its type changes from {0} to {1}.", before.type, type)] : []),
      ...fieldTtlEffects(fieldTtls),
      ...(neighbors?.sideEffects ?? []),
    ],
    writes: writtenParts(key, value),
    compared: await compareWithStored(context, target, value, before, neighbors),
    warnings: [
      ...(db === 0 ? [] : [text("Database {0}.", `${db}`)]),
      ttl === undefined ? (expires ? text("It keeps its time to live.") : ENDLESS) : lifeWords(ttl),
    ],
    detail: [],
    button: before ? text("Replace") : text("Create Key"),
    async run(context, _progress, copy) {
      const saved = copy && before && (await saveReplaced(context, copy, target, value, { ttl, fieldTtls }));
      const assertAsPlanned = async () => {
        await saved?.assertUnchanged([target]);
        const [[verdict], stored] = await Promise.all([
          planned.compare(context, [target], { known: saved, keepsExpiry: ttl === undefined }),
          readStored(createReader(context, target)),
        ]);
        if (verdict !== (before ? "matches" : "gone") || !isDeepStrictEqual(stored, before))
          throw changedMeanwhile(key);
      };
      try {
        return await write(context, assertAsPlanned);
      } catch (error) {
        if (!before || !isFailure(error) || error.code !== "changed" || error.unconfirmed) throw error;
        const fix = text("“Continue…” replaces it anyway.");
        return { ...NO_OUTCOME, failed: [new Failure({ ...error, fix })], rest: draftAnyway(before) };
      }
    },
  };

  /** @param check rejects if the key must not be written */
  async function write(context: RedisEditContext, check: () => Promise<void>, attempts?: number): Promise<EditOutcome> {
    const reader = createReader(context, target);
    const prepare = async (): Promise<readonly Command[]> => {
      await check();
      const left = ttl ?? (before && (await remainingTtl(reader))) ?? "none";
      const expiry: readonly Command[] = left === "none" ? [] : [["PEXPIRE", key, `${left}`]];
      const clear: readonly Command[] = before && type !== "string" && type !== "ReJSON-RL" ? [["DEL", key]] : [];
      const ofFields = restoreFieldTtls(key, await readFieldTtls(reader, keptFields));
      return [...clear, ...creation(key, value), ...expiry, ...ofFields];
    };
    await inTransaction(context, db, key, prepare, attempts);
    const done = before ? text("Saved {0}.", name) : text("The key {0} was created.", name);
    return { ...keyChanged(context, target, done), reveal: child(database, key) };
  }

  /** For a key that never rests. One that is gone or has another type is still left alone. */
  function draftAnyway(old: Stored): CheckedDraft<RedisEditContext> {
    return {
      question: text("Replace the value of {0}?", name),
      undo: noUndo(text("Another client writes faster than a copy can be saved.")),
      destroys: knownLoss(text("Overwrites the value, with all that another client writes until then.")),
      sideEffects: [],
      writes: [],
      warnings: [],
      detail: [],
      button: text("Replace Anyway"),
      run(context) {
        const assertSameType = async () => {
          if (textIn(await createReader(context, target).ask("TYPE")) !== old.type) throw changedMeanwhile(key);
        };
        return write(context, assertSameType, MAX_ATTEMPTS);
      },
    };
  }
}

async function compareWithStored(
  context: RedisEditContext,
  target: Pick<KeyTarget, "db" | "key">,
  value: Value,
  before: Stored | undefined,
  neighbors: KeyNeighbors | undefined,
): Promise<readonly ComparedBytes[]> {
  const isSameType = before?.type === value.type;
  if (value.type !== "string")
    return isSameType && isCollection(value.type)
      ? compareReplaced(target.key, value, await sampleEntries(context, target, value.type))
      : compareReplaced(target.key, value, neighbors?.entries ?? []);
  const replaces = isSameType
    ? await createReader(context, target).ask("GETRANGE", "0", `${MAX_COMPARED_BYTES}`).then(bytesIn, ifUnavailable)
    : undefined;
  return [
    { label: text("Value"), bytes: value.bytes, source: keyValue(target.key), replaces, neighbors: neighbors?.values },
  ];
}

const ENDLESS = text("It will never expire.");

const lifeWords = (ttl: number | "none"): Text =>
  ttl === "none" ? ENDLESS : text("It will expire in {0}.", duration(ttl));

const tooLarge = (length: number): Failure =>
  new Failure({
    code: "tooLarge",
    what: text("The value is {0}; at most {1} can be written at once.", size(length), size(MAX_CONTENT_BYTES)),
    fix: text("Write it with redis-cli: {0}", "redis-cli -x SET <key> < <file>"),
  });
