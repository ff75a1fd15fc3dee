import { hash } from "node:crypto";
import { child } from "../../../core/address";
import type { RestoreInput } from "../../../core/contract/restore";
import type { ImportInput } from "../../../core/contract/transfer";
import { toWarnings } from "../../../core/edits/edit-plan";
import { plural, text } from "../../../core/text";
import type { RestoreDraft } from "../../kit/edits";
import { dropSharedLines } from "../../kit/transfer/shared-lines";
import type { RedisEditContext } from "../keys/edit-context";
import { compareKeys, type KeyComparison } from "./compare-keys";
import { foreseeEviction, readInfos, waitForRoom } from "./eviction";
import { hasMore, type KeyLine } from "./key-line";
import type { KeyWriter } from "./key-writer";
import { readKeyLines } from "./read-key-lines";
import { runWrites } from "./run-writes";
import { warnOfTimeSeries } from "./target-features";
import { writeLines } from "./write-lines";

/** The run IDs of the primaries. A server has no ID that outlasts its process. */
export async function identifyServer({ opened, signal }: RedisEditContext): Promise<string | undefined> {
  const ids = (await readInfos(opened, "server", signal)).map(({ facts }) => facts.get("run_id"));
  return ids.includes(undefined) ? undefined : hash("sha256", ids.sort().join());
}

/** Plans to delete the new keys, and to write the saved ones that differ. */
export async function draftRestore(
  context: RedisEditContext,
  whole: RestoreInput,
): Promise<RestoreDraft<RedisEditContext>> {
  const { opened, signal } = context;
  const input = await dropSharedLines(whole, signal, hasMore);
  const comparison = await compareKeys(context, input);
  const { differences, needs, kept, databases, deletedSeries, deletedBytes } = comparison;
  const total = differences.count("delete", "replace", "add", "expire");
  const needed = { keys: differences.count("replace", "add"), bytes: needs.bytes - deletedBytes };
  const room = await foreseeEviction(opened, needed, signal);
  return {
    differences,
    sideLosses: room.sideLosses,
    warnings: [
      ...toWarnings("loss", warnOfTimeSeries(needs.timeSeries + deletedSeries)),
      ...toWarnings("warning", [
        kept > 0 &&
          plural(
            kept,
            "1 key that may be new is kept, since the checkpoint has a gap.",
            "{0} keys that may be new are kept, since the checkpoint has a gap.",
          ),
        ...room.warnings,
        room.sideLosses.length + room.warnings.length > 0 &&
          differences.count("replace") > 0 &&
          text("If there is no room for both values, the keys to replace are deleted first."),
      ]),
      ...toWarnings("note", [
        ...(await needs.check(context, input.saved)),
        (needs.hasTtls || differences.count("expire") > 0) && text("TTLs count from the restore."),
      ]),
    ],
    run(applying, progress) {
      const changed = input.places
        .slice(0, 1)
        .flatMap((place) => [...databases].map((db) => child({ ...place, path: [] }, `${db}`)));
      const feed = (writer: KeyWriter, flush: () => Promise<void>) =>
        writeKeys(applying, input, comparison, writer, flush);
      return runWrites(applying, { total, changed, planned: comparison.planned, feed }, progress);
    },
  };
}

/** Deleting comes first, because a server that the run has filled accepts nothing else. */
async function writeKeys(
  context: RedisEditContext,
  { saved, current }: RestoreInput,
  { differences, actions, deletions, needs }: KeyComparison,
  writer: KeyWriter,
  flush: () => Promise<void>,
): Promise<void> {
  const { opened, signal } = context;
  const findDatabase = (line: KeyLine) => line.db ?? opened.home;
  const forEachKey = async (input: ImportInput, queue: (line: KeyLine, index: number) => void) => {
    let index = 0;
    for await (const lines of readKeyLines(input, signal)) {
      for (const line of lines) if (line.isFirst) queue(line, index++);
      await flush();
    }
    await writer.finish();
  };
  if (deletions.has("delete"))
    await forEachKey(current, (line, index) => deletions.at(index) && writer.remove(findDatabase(line), line.key));
  if (actions.has("expire"))
    await forEachKey(saved, (line, index) => {
      if (actions.at(index) !== "expire") return;
      writer.setTtl(findDatabase(line), line.key, line.ttlMs, () => {
        actions.set(index, "add");
      });
    });
  if (!actions.has("add", "replace")) return;
  const hasRoom = () => waitForRoom(opened, differences.count("replace", "add"), needs.bytes, signal);
  // A new value is built beside the old one. Where both do not fit, the old one goes first: the undo copy has it.
  if (!(await hasRoom()) && actions.has("replace")) {
    await forEachKey(
      saved,
      (line, index) => actions.at(index) === "replace" && writer.clear(findDatabase(line), line.key),
    );
    await hasRoom();
  }
  await writeLines(context, { input: saved, findDatabase, actions, triesScript: true }, writer, flush);
}
