import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { EditPlan, RestorePlan } from "../../src/core/contract/edit";
import type { ImportInput } from "../../src/core/contract/transfer";
import { RestoreGroups } from "../../src/core/edits/restore-groups";
import type { Selection } from "../../src/observer/edits/transfer/export-items";
import { exportToFile } from "../../src/observer/edits/transfer/export-items";
import { openImportFile } from "../../src/observer/edits/transfer/import-file";
import type { Observer } from "../../src/observer/observer";
import { NEVER } from "./session";

type Applicable = Pick<EditPlan, "apply">;

export const applyPlan = async (plan: Applicable | Promise<Applicable>) => (await plan).apply(() => {}, NEVER);

/** Exports and other inputs, in a folder that is deleted after the suite. */
export function useExportFiles(getObserver: () => Observer) {
  let folder: string;
  let files = 0;
  before(async () => {
    folder = await mkdtemp(join(tmpdir(), "export-files-"));
  });
  after(() => rm(folder, { recursive: true, force: true }));

  async function create(write: (path: string) => Promise<unknown>): Promise<ImportInput> {
    const path = join(folder, `${files++}.jsonl`);
    await write(path);
    return openImportFile(path, NEVER);
  }
  const save = (selection: Selection) =>
    create((path) => exportToFile(getObserver(), selection, path, undefined, NEVER));

  return {
    save,
    toInput: (content: string | Buffer) => create((path) => writeFile(path, content)),
    /** The part of a restore that writes, without the undo copy and the check. */
    async planRestore(places: Selection["places"], saved: ImportInput): Promise<RestorePlan> {
      const current = await save({ places, isCheckpoint: true });
      const source = await getObserver().withEdits(places[0], NEVER, async ({ restore }) => restore ?? assert.fail());
      const identity = await source.identify(NEVER);
      return source.plan({ places, saved, current, identity, groups: new RestoreGroups() }, NEVER);
    },
  };
}
