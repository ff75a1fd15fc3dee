import { type Address, formatAddress } from "../../../core/address";
import type { ImportInput, ImportOptions } from "../../../core/contract/transfer";
import { formatReason, hasCode, isFailure } from "../../../core/failure";
import { plural, type Text, text } from "../../../core/text";
import { type EditDraft, invalid } from "../../kit/edits";
import { badLine } from "../../kit/transfer/lines";
import { refusalText } from "../client/refusals";
import { type RedisEditContext, resolveSpace } from "../keys/edit-context";
import { TEMPORARY_MARK } from "../permits/imports";
import { findExisting } from "../transfer/existing-keys";
import { toImportDraft } from "../transfer/import-draft";
import { KeyPlan } from "../transfer/key-plan";
import { sendPipeline } from "../transfer/pipeline";
import { listFeatures } from "../transfer/target-features";
import { showName } from "../values/byte-text";
import { type CheckedCommands, checkFile } from "./check-file";
import { IGNORED } from "./other-commands";
import { ADD, REPLACE, writeCommandFile } from "./write-file";

const MAX_BATCH_KEYS = 2_000;

/**
 * Plans the import of a file for redis-cli. Each key gets, as a whole, the value that the commands would leave in an empty
 * database, so that a second import doubles nothing.
 */
export async function planCommandFile(
  context: RedisEditContext,
  target: Address,
  input: ImportInput,
  { replace = false }: ImportOptions,
): Promise<EditDraft<RedisEditContext>> {
  const { signal } = context;
  const { db } = resolveSpace([target], context);
  const checked = await checkFile(input, db, signal);
  const { keys, selections, bytes } = checked;
  for (const [selected, line] of selections)
    if (selected !== db && target.path.length > 0)
      throw badLine(
        input,
        line,
        text(
          "It leaves db{0}. To allow that, choose the connection as the target: {1}",
          `${db}`,
          formatAddress({ ...target, path: [] }),
        ),
      );
  if (keys.size === 0) throw invalid(text("{0} has no command that writes a key.", input.name));
  await assertSupported(context, input, checked);
  const { plan, actions } = await decideKeys(context, input, checked, replace);
  return toImportDraft(context, target, {
    plan,
    bytes: Math.ceil((bytes * plan.written) / keys.size),
    warnings: listWarnings(checked, plan),
    notes: listNotes(checked, plan),
    feed(applying, writer, flush) {
      writer.report.skipped += plan.counts.skip;
      return writeCommandFile({ input, db, keys, actions }, writer, flush, applying.signal);
    },
  });
}

async function assertSupported(
  { opened: { deployment, identity, home }, signal }: RedisEditContext,
  input: ImportInput,
  { firstLines }: CheckedCommands,
): Promise<void> {
  const fieldTtlLine = firstLines.get("HEXPIRE") ?? firstLines.get("HPEXPIRE");
  if (fieldTtlLine && !listFeatures(identity).hasFieldTtls)
    throw badLine(input, fieldTtlLine, text("TTLs of hash fields need Redis 7.4 or Valkey 9."));
  const jsonLine = firstLines.get("JSON.SET");
  if (!jsonLine) return;
  const [probe] = await sendPipeline(deployment, home, [["JSON.GET", TEMPORARY_MARK]], signal);
  if (isFailure(probe) && probe.code === "unsupported")
    throw badLine(input, jsonLine, text("It is a JSON key, but {0}.", refusalText("JSON.SET", probe)));
}

async function decideKeys(
  context: RedisEditContext,
  input: ImportInput,
  { keys, selections }: CheckedCommands,
  replace: boolean,
) {
  const plan = new KeyPlan();
  const actions = new Uint8Array(keys.size);
  for (let next = 0; next < keys.size;) {
    const page: number[] = [];
    for (; next < keys.size && page.length < MAX_BATCH_KEYS; next++) if (keys.types[next] !== 0) page.push(next);
    for (const [db, indexes] of Map.groupBy(page, (index) => keys.dbs[index] as number)) {
      const names = indexes.map((index) => keys.name(index));
      const found = await findExisting(context, db, names).catch((error: unknown) => {
        const line = selections.get(db);
        throw line && isFailure(error) && hasCode(error, "notFound") ? badLine(input, line, error.what) : error;
      });
      names.forEach((name, at) => {
        const exists = found[at];
        if (isFailure(exists)) throw invalid(text("{0} cannot be imported.", showName(name)), formatReason(exists));
        plan.add(exists ? (replace ? "replace" : "skip") : "add", db, name);
        if (!exists || replace) actions[indexes[at] as number] = exists ? REPLACE : ADD;
      });
    }
    await plan.readReplaced(context);
  }
  return { plan, actions };
}

function listWarnings(
  {
    keys,
    firstLines,
    commentLine,
    splitValueLine,
    bareReturnLine,
    damagedLine,
    invisible,
    nonUtf8Line,
  }: CheckedCommands,
  plan: KeyPlan,
): Text[] {
  const empty = keys.size - plan.total;
  return [
    empty > 0 &&
      plural(
        empty,
        "The file deletes, expires or never creates the key {1}. It stays as it is on the server.",
        "The file deletes, expires or never creates {0} keys, such as {1}. They stay as they are on the server.",
        showName(keys.name(keys.types.indexOf(0))),
      ),
    commentLine !== undefined &&
      text("Line {0} seems to end with a comment, which is written as data, as redis-cli would.", `${commentLine}`),
    bareReturnLine !== undefined &&
      text(
        "Line {0} has a carriage return outside of quotes, which separates words as a space does. To end the line there, write a line feed. To keep it in a value, write \\r between double quotes.",
        `${bareReturnLine}`,
      ),
    splitValueLine !== undefined &&
      text(
        "Line {0} seems to have a value with spaces, which becomes several, as in redis-cli. Put it in straight quotes.",
        `${splitValueLine}`,
      ),
    damagedLine !== undefined &&
      text("Line {0} has the character U+FFFD. The program that wrote it may have lost bytes.", `${damagedLine}`),
    invisible !== undefined && text("The name of the key in line {0} has {1}.", `${invisible.line}`, invisible.name),
    nonUtf8Line !== undefined &&
      text(
        "Line {0} is not UTF-8, and its bytes are written as they are. If it is text, save the file as UTF-8.",
        `${nonUtf8Line}`,
      ),
    firstLines.has("MULTI") && text("Keys appear one by one, also those between MULTI and EXEC."),
  ].filter((line) => line !== false);
}

function listNotes({ firstLines }: CheckedCommands, { counts }: KeyPlan): Text[] {
  const ignored = [...firstLines.keys()].filter((name) => IGNORED.has(name));
  return [
    counts.skip > 0 && text("No command runs for a skipped key, not even DEL."),
    counts.replace > 0 && text("A replaced key keeps nothing of its old value or TTL, unlike with redis-cli."),
    ignored.length > 0 && text("Commands that change no key are left out: {0}.", ignored.join(", ")),
  ].filter((line) => line !== false);
}
