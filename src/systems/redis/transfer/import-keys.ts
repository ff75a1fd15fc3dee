import type { Address } from "../../../core/address";
import type { ImportInput, ImportOptions } from "../../../core/contract/transfer";
import { formatReason, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { type EditDraft, invalid } from "../../kit/edits";
import { badLine } from "../../kit/transfer/lines";
import { type RedisEditContext, resolveSpace } from "../keys/edit-context";
import { checkKeys, type KeyRules, type LineAction } from "./check-keys";
import { findExisting } from "./existing-keys";
import { toImportDraft } from "./import-draft";
import type { KeyLine } from "./key-line";
import { writeLines } from "./write-lines";

export async function draftImport(
  context: RedisEditContext,
  target: Address,
  input: ImportInput,
  options: ImportOptions,
): Promise<EditDraft<RedisEditContext>> {
  const { db } = resolveSpace([target], context);
  const findDatabase = target.path.length ? requireOneDatabase(input, db) : (line: KeyLine) => line.db ?? db;
  const decide = async (lines: readonly KeyLine[]) => {
    const actions = new Array<LineAction>(lines.length).fill("add");
    const lineAt = (at: number) => lines[at] as KeyLine;
    for (const [own, indexes] of Map.groupBy(lines.keys(), (at) => findDatabase(lineAt(at)))) {
      const found = await findExisting(
        context,
        own,
        indexes.map((at) => lineAt(at).key),
      );
      indexes.forEach((index, at) => {
        const exists = found[at];
        if (isFailure(exists)) throw badLine(input, lineAt(index).number, formatReason(exists));
        if (exists) actions[index] = options.replace ? "replace" : "skip";
      });
    }
    return actions;
  };
  const keys = await checkKeys(context, input, { findDatabase, decide });
  const ttlsFrom = options.copiedFrom && input.summary?.exportedAt;
  const ttlRule = ttlsFrom ? text("Keys expire when their originals do.") : text("TTLs count from the import.");
  return toImportDraft(context, target, {
    plan: keys.plan,
    bytes: keys.bytes,
    warnings: keys.warnings,
    notes: keys.hasTtls ? [ttlRule] : [],
    isCopy: options.copiedFrom !== undefined,
    feed: (applying, writer, flush) => writeLines(applying, { ...keys, triesScript: true }, writer, flush, ttlsFrom),
  });
}

/** Merging databases would mix keys that only share their names. */
function requireOneDatabase(input: ImportInput, db: number): KeyRules["findDatabase"] {
  let first: number | undefined;
  return (line) => {
    first ??= line.db;
    if (line.db === undefined || line.db === first) return db;
    throw invalid(
      text("{0} has keys of several databases.", input.name),
      text("Choose the connection as the target, so that each key keeps its database."),
    );
  };
}
