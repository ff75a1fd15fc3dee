import { randomUUID } from "node:crypto";
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import * as v from "valibot";
import { type Address, formatAddress } from "../../core/address";
import { errorMessage, Failure } from "../../core/failure";
import { isRecord } from "../../core/is-record";
import { text, verbatim } from "../../core/text";
import { tryParse } from "../../systems/kit/transfer/lines";
import { withTemporaryFolder } from "../transfer/temporary-folder";
import { type Checkpoint, type CheckpointContent, type CheckpointManifest, manifestSchema } from "./checkpoint";

/** Number of undo copies that a workspace keeps. */
const MAX_UNDO_COPIES = 5;
const MANIFEST = "checkpoint.json";
const FOLDER_NAME = /^[\da-f-]{36}$/;

export const getPartFile = (folder: string, index: number): string => join(folder, `${index}.jsonl`);

/**
 * The checkpoints of all windows, in a folder each. A folder appears whole, by a rename, and never changes, so windows
 * need no lock.
 */
export class CheckpointStore {
  constructor(
    private readonly root: string,
    readonly workspace: CheckpointManifest["workspace"],
  ) {}

  /** This workspace's come first, the newest on top. `unreadable` are damaged, or of a newer version. */
  async list(): Promise<{ readonly checkpoints: readonly Checkpoint[]; readonly unreadable: readonly string[] }> {
    const checkpoints: Checkpoint[] = [];
    const unreadable: string[] = [];
    const names = await readdir(this.root).catch((error: unknown) =>
      isRecord(error) && error.code === "ENOENT" ? [] : this.fail(error),
    );
    for (const name of names.filter((one) => FOLDER_NAME.test(one))) {
      const folder = join(this.root, name);
      const json = await readFile(join(folder, MANIFEST), "utf8").catch(() => "");
      const { success, output } = v.safeParse(manifestSchema, tryParse(json.trim()));
      if (success) checkpoints.push({ ...output, folder });
      else unreadable.push(folder);
    }
    checkpoints.sort(
      (one, other) => Number(this.isOwn(other)) - Number(this.isOwn(one)) || other.savedAt - one.savedAt,
    );
    return { checkpoints, unreadable };
  }

  isOwn({ workspace }: Checkpoint): boolean {
    return workspace.id === this.workspace.id;
  }

  /** @param write puts the exports into a folder; if it rejects, nothing is kept */
  add(isUndo: boolean, write: (folder: string) => Promise<CheckpointContent>): Promise<Checkpoint> {
    return this.withDraft(async (draft) => {
      const manifest = {
        version: 1,
        savedAt: Date.now(),
        isUndo,
        workspace: this.workspace,
        ...(await write(draft)),
      } as const;
      const stored = {
        ...manifest,
        parts: manifest.parts.map(toStoredPart),
        omitted: manifest.omitted.map(toStoredPart),
      };
      const folder = join(this.root, randomUUID());
      await writeFile(join(draft, MANIFEST), JSON.stringify(stored), { mode: 0o600, flush: true }).catch(this.fail);
      await rename(draft, folder).catch(this.fail);
      return { ...manifest, folder };
    });
  }

  /** Lends a private folder that is not listed. */
  async withDraft<T>(use: (folder: string) => Promise<T>): Promise<T> {
    await mkdir(this.root, { recursive: true, mode: 0o700 }).catch(this.fail);
    return withTemporaryFolder(use, this.root);
  }

  async delete(folder: string): Promise<void> {
    await rm(folder, { recursive: true, force: true, maxRetries: 3 }).catch(this.fail);
  }

  /** Deletes this workspace's oldest undo copies, but none of `kept`. */
  async prune(...kept: readonly Checkpoint[]): Promise<void> {
    const copies = (await this.list()).checkpoints.filter((one) => one.isUndo && this.isOwn(one));
    for (const { folder } of copies.slice(MAX_UNDO_COPIES))
      if (!kept.some((one) => one.folder === folder)) await this.delete(folder);
  }

  private readonly fail = (error: unknown): never => {
    const what = text("The folder of checkpoints, {0}, cannot be used.", this.root);
    throw new Failure({ code: "unavailable", what, why: verbatim(errorMessage(error)) });
  };
}

const toStoredPart = (part: { readonly places: readonly Address[] }) => ({
  ...part,
  places: part.places.map(formatAddress),
});
