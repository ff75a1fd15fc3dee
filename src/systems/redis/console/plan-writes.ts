// An import builds each key from nothing. That equals what Redis would do only for a new key, or after SET or DEL.
import { type Address, child } from "../../../core/address";
import type { ConsoleLine } from "../../../core/contract/console";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { Answers, EditPlan } from "../../../core/contract/edit";
import type { ImportInput } from "../../../core/contract/transfer";
import { Failure, isFailure } from "../../../core/failure";
import { plural, type Text, text } from "../../../core/text";
import { type EditDraft, invalid } from "../../kit/edits";
import { badLine } from "../../kit/transfer/lines";
import { checkFile } from "../command-files/check-file";
import { draftCommands } from "../command-files/plan";
import type { ByteString } from "../command-files/split-line";
import type { KeyStep } from "../command-files/steps";
import { planAsImport, redisEdits } from "../edits/source";
import { type RedisEditContext, resolveSpace } from "../keys/edit-context";
import { findExisting } from "../transfer/existing-keys";
import { toImportDraft } from "../transfer/import-draft";
import type { RedisTree } from "../tree/redis-tree";
import { showName } from "../values/byte-text";
import { parseLine } from "./parse-line";
import { USE_TABLE } from "./refusals";

type LineStep = KeyStep & { readonly line: number };

const INPUT_NAME = "Redis Console";
const MAX_STEPS = 10_000;

export async function planWrites(
  tree: RedisTree,
  decoder: ValueDecoder | undefined,
  database: Address,
  lines: readonly ConsoleLine[],
  signal: AbortSignal,
): Promise<EditPlan> {
  const steps = lines.flatMap(parseSteps);
  if (steps.length === 0) throw invalid(NO_CHANGE);
  if (steps.length > MAX_STEPS)
    throw invalid(text("These are too many writes for the console. Import them as a file."));
  const targets = [...new Set(steps.map(({ key }) => key))].map((key) => child(database, Buffer.from(key, "latin1")));
  const planEdit = async (id: string, answers: Answers): Promise<EditPlan> => {
    const plan = await redisEdits(tree, decoder).plan(id, targets, answers, signal);
    // In the tree, the selected row shows the database.
    return { ...plan, detail: [text("Database {0}.", database.path.join()), ...plan.detail] };
  };
  if (steps.every(({ kind }) => kind === "delete")) return planEdit("delete", {});
  const [ttl, ...otherTtls] = new Set(steps.map(toTypedTtl));
  if (ttl && otherTtls.length === 0) return planEdit("setTtl", { ttl });
  return planAsImport(tree, decoder, signal, (context) => draftWrites(context, database, lines, steps));
}

const NO_CHANGE = text("These lines would change no key.");

function parseSteps({ number, text: line }: ConsoleLine): readonly LineStep[] {
  const parsed = parseLine(line);
  if (parsed.kind === "blank") return [];
  if (parsed.kind === "write") return parsed.steps.map((step) => ({ ...step, line: number }));
  throw badLine(
    { name: INPUT_NAME },
    number,
    parsed.kind === "refused" ? parsed.problem.message : text("It writes no key."),
  );
}

/** The answer to “Set Time to Live…” that does the same as a step, if there is one. */
function toTypedTtl(step: KeyStep): string | undefined {
  if (step.kind !== "expire" || step.conditions.length > 0) return undefined;
  const { expiry } = step;
  if (!expiry) return "none";
  return expiry.isAbsolute || expiry.ms <= 0 ? undefined : `${expiry.ms}ms`;
}

/** Whether the result of a step is the same whatever the key held. */
const discardsValue = (step: KeyStep | undefined): boolean =>
  step?.kind === "delete" || (step?.kind === "set" && !step.condition && !step.returnsOld && step.expiry !== "keep");

async function draftWrites(
  context: RedisEditContext,
  database: Address,
  lines: readonly ConsoleLine[],
  steps: readonly LineStep[],
): Promise<EditDraft<RedisEditContext>> {
  const { db } = resolveSpace([database], context);
  const firstSteps = new Map<ByteString, LineStep>();
  for (const step of steps) if (!firstSteps.has(step.key)) firstSteps.set(step.key, step);
  const found = await findExisting(context, db, [...firstSteps.keys()]);
  const denied = found.find(isFailure);
  if (denied) throw denied;
  const existing = [...firstSteps.values()].filter((_, at) => found[at]);
  const partial = existing.find((step) => !discardsValue(step));
  if (partial) throw refuseChange(partial);

  const input = toInput(lines);
  const checked = await checkFile(input, db, context.signal);
  const removed = existing.find(({ key }) => checked.keys.types[checked.keys.locate(db, key)] === 0);
  if (removed)
    throw new Failure({
      code: "unsupported",
      what: text("Deleting {0} cannot be combined with other writes.", showName(removed.key)),
      fix: text("Nothing was written. Run DEL by itself."),
    });
  // A key that another client has created since the check is skipped.
  const planned = await draftCommands(context, input, db, checked, (key) => discardsValue(firstSteps.get(key)));
  const { written, counts } = planned.plan;
  if (written === 0) throw invalid(NO_CHANGE);
  const notes = [
    counts.replace > 0 && text("A replaced key keeps nothing of its old value or TTL."),
    written > 1 && text("The keys are written one by one, not atomically."),
  ].filter((note) => note !== false);
  return {
    ...toImportDraft(context, database, { ...planned, notes }),
    question: plural(written, "Write 1 key in {1}?", "Write {0} keys in {1}?", `db${db}`),
    button: text("Write"),
    skipsExisting: false,
    writes: lines.map((line) => ({ label: text("Line {0}", `${line.number}`), text: line.text })),
  };
}

const refuseChange = (step: LineStep): Failure =>
  new Failure({
    code: "unsupported",
    what: text("Line {0} depends on the existing key {1}, so nothing was written.", `${step.line}`, showName(step.key)),
    why: text("The console only creates, replaces and deletes whole keys."),
    fix: suggestEdit(step),
  });

function suggestEdit(step: KeyStep): Text {
  if (step.kind === "expire")
    return text("Run EXPIRE or PERSIST by itself and without options, or use “Set Time to Live…”.");
  if (step.kind === "change" && (step.rules.group || step.rules.content === "hyperLogLog"))
    return text("Use redis-cli for this change.");
  const hasEntries = step.kind === "change" && step.type !== "string" && step.type !== "ReJSON-RL";
  return hasEntries ? USE_TABLE : text("Use “Edit…” on the key, which keeps its time to live.");
}

/** A file in which each line keeps its number. */
function toInput(lines: readonly ConsoleLine[]): ImportInput {
  const padded = lines.map(({ number, text: line }, at) => {
    const skipped = Math.max(0, number - 1 - (lines[at - 1]?.number ?? 0));
    return `${"\n".repeat(skipped)}${line}\n`;
  });
  return {
    name: INPUT_NAME,
    async *readChunks() {
      yield Buffer.from(padded.join(""));
    },
    async *readLines() {
      yield lines.map((line) => ({ number: line.number, bytes: Buffer.from(line.text) }));
    },
  };
}
