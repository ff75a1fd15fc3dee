import type { FileCopySource } from "../../../core/contract/file-copy";
import type { ExportSource } from "../../../core/contract/transfer";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { type HdfsEditOptions, hdfsEdits } from "../edits/source";

export const hdfsExports = (options: HdfsEditOptions): ExportSource => ({
  async *read({ places, isCheckpoint }, signal) {
    if (!isCheckpoint)
      throw new Failure({
        code: "unsupported",
        what: text("HDFS files cannot be exported."),
        fix: text("Use “Download…” in the editor, or “hdfs dfs -get”."),
      });
    yield* (await import("./list-places")).listPlaces(options, places, signal);
  },
});

export const hdfsFileCopy = (options: HdfsEditOptions): FileCopySource => ({
  list: async (sources, signal) => (await import("./source-files")).listSourceFiles(options, sources, signal),
  async plan(directory, tree, chosen, signal) {
    const copy = (await import("./copy")).copying(tree, chosen);
    return hdfsEdits(options, { copy }).plan("copy", [directory], {}, signal);
  },
});
