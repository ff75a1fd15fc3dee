import { hash } from "node:crypto";
import { child } from "../../../core/address";
import type { ImportInput, RestoreInput } from "../../../core/contract/transfer";
import { plural, text } from "../../../core/text";
import type { EditDraft } from "../../kit/edits";
import { DigestMap } from "../../kit/transfer/digest-map";
import type { RedisEditContext } from "../keys/edit-context";
import { checkKeys, type LineAction } from "./check-keys";
import type { KeyLine } from "./key-line";
import type { KeyWriter } from "./key-writer";
import { readKeyLines } from "./read-key-lines";
import { runWrites } from "./run-writes";
import { writeLines } from "./write-lines";

/** Plans to write the saved keys that differ from the current ones, and then to delete the new ones. */
export async function draftRestore(
  context: RedisEditContext,
  { places, saved, current }: RestoreInput,
): Promise<EditDraft<RedisEditContext>> {
  const { opened, signal } = context;
  const findDatabase = (line: KeyLine) => line.db ?? opened.home;
  const [before, now] = [
    await digestKeys(saved, findDatabase, signal),
    await digestKeys(current, findDatabase, signal),
  ];
  const decideOne = (line: KeyLine): LineAction => {
    const digest = now(line);
    return digest === undefined ? "add" : digest === before(line) ? undefined : "replace";
  };
  const keys = await checkKeys(context, saved, { findDatabase, decide: async (lines) => lines.map(decideOne) });
  const { plan } = keys;
  const isNew = (line: KeyLine) => isEnd(line) && before(line) === undefined;
  let kept = 0;
  for await (const lines of readKeyLines(current, signal))
    for (const line of lines.filter(isNew))
      if (saved.summary?.complete) plan.add("delete", findDatabase(line), line.key);
      else kept++;
  const limits = [
    kept > 0 &&
      plural(
        kept,
        "1 key that may be new is kept, since the checkpoint has a gap.",
        "{0} keys that may be new are kept, since the checkpoint has a gap.",
      ),
    !current.summary?.complete && text("Keys whose current values could not be saved stay as they are."),
  ];
  const described = plan.describe();
  return {
    ...described,
    question: plural(plan.total, "Restore 1 key?", "Restore {0} keys?"),
    detail: [...described.detail, ...(keys.hasTtls ? [text("TTLs count from the restore.")] : [])],
    sideEffects: [...keys.warnings, ...limits.filter((limit) => limit !== false)],
    writes: [],
    button: text("Restore"),
    run(applying, progress) {
      const feed = async (writer: KeyWriter, flush: () => Promise<void>) => {
        if (plan.written) await writeLines(applying, keys, writer, flush);
        if (plan.counts.delete === 0) return;
        for await (const lines of readKeyLines(current, applying.signal)) {
          for (const line of lines.filter(isNew)) writer.remove(findDatabase(line), line.key);
          await flush();
        }
      };
      const changed = places
        .slice(0, 1)
        .flatMap((place) => [...plan.databases].map((db) => child({ ...place, path: [] }, `${db}`)));
      const advice = text("No key is half written. To continue, restore the checkpoint again.");
      return runWrites(applying, { total: plan.total, changed, advice, feed }, progress);
    },
  };
}

const isEnd = ({ more, discard }: KeyLine): boolean => !more && !discard;

/** Returns a lookup for 52 bits of the digest of each complete key. Those of keys with a TTL are NaN, and so always differ. */
async function digestKeys(
  input: ImportInput,
  findDatabase: (line: KeyLine) => number,
  signal: AbortSignal,
): Promise<(line: KeyLine) => number | undefined> {
  const digests = new DigestMap();
  let digest = "";
  let expires = false;
  for await (const lines of readKeyLines(input, signal))
    for (const line of lines) {
      const own = hash("sha256", line.bytes);
      digest = line.isFirst ? own : hash("sha256", digest + own);
      expires = (expires && !line.isFirst) || line.ttlMs !== undefined || line.fieldTtls !== undefined;
      if (isEnd(line))
        digests.add(line.key, expires ? Number.NaN : Number.parseInt(digest.slice(0, 13), 16), findDatabase(line));
    }
  return (line) => digests.get(line.key, findDatabase(line));
}
