import { type Address, child } from "../../../../core/address";
import { utf8 } from "../../../../core/bytes";
import type { EditInput } from "../../../../core/contract/edit";
import { ANY_VERSION } from "../../../../core/contract/entries";
import { NO_LOSS, oldValueLoss } from "../../../../core/edits/edit-plan";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { type EditDraft, invalid, requiredContent } from "../../../kit/edits";
import { shownKey } from "../../../kit/keys/edited-key";
import { VALUE_INPUT } from "../../../kit/keys/inputs";
import { keyValue } from "../../../kit/names/name-address";
import { lineBreakChange, overwriteLoss } from "../../../kit/overwrite";
import type { RedisEditContext } from "../../keys/edit-context";
import { foreseeEvictionBy } from "../../transfer/eviction";
import { computeVersion, shortestScore } from "../../values/entry-target";
import type { FieldValue } from "../../values/hash-fields";
import { notePinnedSave, parseAnchor } from "../../values/pinned-elements";
import { createReader, type RedisEditKind } from "../context";
import { OVERWRITES_LATER } from "../effects";
import { fieldTtlEffects, readFieldTtls } from "../field-ttls";
import { measureEntry } from "../undo/deleted-entries";
import { undoOfEntries } from "../undo/entries";
import { assertAbsent, type EditedEntry, entryName, readEdited } from "./edited-entry";
import { replaceJsonField } from "./json-field";
import { replaceEntry } from "./replace";
import { parseScore, SCORE_INPUT, timeUnitEffects } from "./score";

type Draft = EditDraft<RedisEditContext>;

/** Changes the value of a field or an element, the score of a member, or a member of a set. */
export const entryChange: RedisEditKind = {
  async form(context, targets) {
    const { type, name, content } = await readEdited(context, targets);
    if (type === "stream") throw immutable();
    if (type === "zset") return [{ ...SCORE_INPUT, fallback: shortestScore(`${content}`) }];
    return [type === "set" ? { ...prefilled(name), label: text("Member") } : prefilled(content)];
  },

  async draft(context, targets, answers) {
    const entry = await readEdited(context, targets);
    if (entry.type === "zset") return withOverwrite(entry, scorePlan(entry, parseScore(answers)));
    const value = Buffer.from(requiredContent(answers, VALUE_INPUT.name));
    const { path } = answers;
    const build = (old: FieldValue) => {
      if (!Array.isArray(path)) return value;
      if (typeof old === "number") throw immutable();
      return replaceJsonField(old, path, value.toString());
    };
    if (entry.type === "set") return memberPlan(context, entry, build(entry.name));
    return withOverwrite(entry, await valuePlan(context, entry, build, Array.isArray(path)));
  },
};

/** Saves the document of a field or an element. */
export async function saveEntryPlan(
  context: RedisEditContext,
  address: Address,
  content: Uint8Array,
  loaded: Uint8Array,
): Promise<Draft> {
  const { index, surroundings, pin } = parseAnchor(address.part);
  const own = computeVersion(Buffer.from(loaded));
  const target = index ? child({ ...address, path: address.path.slice(0, -1) }, index) : address;
  const entry = await readEdited(context, [{ ...target, part: surroundings ? `${own}@${surroundings}` : own }]);
  const build = () => Buffer.from(content);
  return {
    ...(await valuePlan(context, entry, build)),
    button: text("Save"),
    run: (context, _progress, copy) =>
      replaceEntry(context, entry, build, copy, ({ name, version }) => {
        if (pin) notePinnedSave({ ...address, part: pin }, { name, version });
      }),
  };
}

/** Enough for the 2,000 characters of a cell. */
const MAX_PREFILLED_BYTES = 6_000;

/** An input box drops line breaks, so other values are replaced by text, a file or the content of an editor. */
function prefilled(content: FieldValue): EditInput {
  const current = typeof content !== "number" && content.length <= MAX_PREFILLED_BYTES ? utf8(content) : undefined;
  if (current === undefined || /[\p{Cc}\u2028\u2029]/u.test(current)) return VALUE_INPUT;
  return { ...VALUE_INPUT, type: "text", fallback: current };
}

/** @param build makes the new value from the stored one, for the plan and again for the write */
async function valuePlan(
  context: RedisEditContext,
  entry: EditedEntry,
  build: (old: FieldValue) => Buffer,
  isOneField = false,
): Promise<Draft> {
  const { type, key, name, content } = entry;
  if (type !== "hash" && type !== "list") throw immutable();
  const old = typeof content === "number" ? undefined : content;
  const fields = type === "hash" ? [name] : [];
  const value = build(content);
  const overwritten = isOneField
    ? oldValueLoss(text("Overwrites one field of its JSON."))
    : overwriteLoss(old?.length ?? Number(content));
  const loss = old?.equals(value) && entry.version !== ANY_VERSION ? NO_LOSS : overwritten;
  return {
    question: text("Change {0}?", entryName(entry)),
    destroys: loss,
    sideLosses: await foreseeEvictionBy(context, entry, value.length),
    sideEffects: [
      ...(old ? lineBreakChange(old, value) : []),
      ...fieldTtlEffects(await readFieldTtls(createReader(context, entry), fields)),
    ],
    writes: [{ label: text("Value"), source: keyValue(key), bytes: value, replaces: old }],
    detail: [],
    button: text("Change"),
    undo: undoOfEntries(measureEntry(entry) + value.length),
    run: (context, _progress, copy) => replaceEntry(context, entry, build, copy),
  };
}

function scorePlan(entry: EditedEntry, score: string): Draft {
  const { content } = entry;
  return {
    question: text("Change the score of {0}?", entryName(entry)),
    destroys: oldValueLoss(text("Overwrites the score {0}.", shortestScore(`${content}`))),
    sideEffects: timeUnitEffects(score, [content.toString()]),
    writes: [{ label: text("Score"), text: score, changes: [{ before: shortestScore(`${content}`), after: score }] }],
    detail: [],
    button: text("Change"),
    undo: undoOfEntries(measureEntry(entry)),
    run: (context, _progress, copy) => replaceEntry(context, entry, () => Buffer.from(score), copy),
  };
}

async function memberPlan(context: RedisEditContext, entry: EditedEntry, member: Buffer): Promise<Draft> {
  const { key, name } = entry;
  if (member.equals(name)) throw invalid(text("There is nothing to change."));
  await assertAbsent(createReader(context, entry), { ...entry, name: member });
  const loss = oldValueLoss(text("Replaces the member {0}.", shownKey(name)));
  return {
    question: text("Change {0}?", entryName(entry)),
    destroys: loss,
    sideLosses: await foreseeEvictionBy(context, entry, member.length),
    sideEffects: [],
    writes: [{ label: text("Member"), source: keyValue(key), bytes: member, replaces: name }],
    detail: [],
    button: text("Change"),
    undo: undoOfEntries(name.length + member.length),
    run: (context, _progress, copy) => replaceEntry(context, entry, () => member, copy),
  };
}

/** Says so if the plan does not compare the entry with what the user has seen. */
function withOverwrite(entry: EditedEntry, draft: Draft): Draft {
  if (entry.version !== ANY_VERSION) return draft;
  return {
    ...draft,
    question: text("Overwrite another client's change to {0}?", entryName(entry)),
    sideEffects: [OVERWRITES_LATER, ...draft.sideEffects],
    button: text("Overwrite"),
  };
}

const immutable = (): Failure => new Failure({ code: "unsupported", what: text("This entry cannot be changed.") });
