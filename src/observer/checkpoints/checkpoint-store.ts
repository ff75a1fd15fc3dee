import { randomUUID } from "node:crypto";
import { access, mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import * as v from "valibot";
import { type Address, formatAddress } from "../../core/address";
import { errorMessage, Failure } from "../../core/failure";
import { groupBy } from "../../core/group-by";
import { isRecord } from "../../core/is-record";
import { text, verbatim } from "../../core/text";
import { tryParse } from "../../systems/kit/transfer/lines";
import { removeLeftovers, withTemporaryFolder } from "../transfer/temporary-folder";
import { type Checkpoint, type CheckpointContent, type CheckpointManifest, manifestSchema } from "./checkpoint";

/** Number of restores whose undo copies a workspace keeps. All attempts at one restore count as one. */
const MAX_RESTORES = 5;
const MANIFEST = "checkpoint.json";
/** An empty file in an undo copy, until its restore has succeeded. It is written first, so that it outlasts a crash. */
const UNFINISHED = "unfinished";
const FOLDER_NAME = /^[\da-f-]{36}$/;

export const getPartFile = (folder: string, index: number): string => join(folder, `${index}.jsonl`);

/**
 * The checkpoints of all windows, in a folder each. A folder appears whole, by a rename, and its data never changes, so
 * windows need no lock.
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
    // They hold data too, and no list would offer to delete them.
    await removeLeftovers(this.root);
    const names = await readdir(this.root).catch((error: unknown) =>
      isRecord(error) && error.code === "ENOENT" ? [] : this.fail(error),
    );
    for (const name of names.filter((one) => FOLDER_NAME.test(one))) {
      const folder = join(this.root, name);
      const json = await readFile(join(folder, MANIFEST), "utf8").catch(() => "");
      const { success, output } = v.safeParse(manifestSchema, tryParse(json.trim()));
      if (success) checkpoints.push({ ...output, id: name, folder });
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
  add(
    kind: Pick<CheckpointManifest, "isUndo" | "restored" | "firstCopy">,
    write: (folder: string) => Promise<CheckpointContent>,
  ): Promise<Checkpoint> {
    return this.withDraft(async (draft) => {
      const manifest = {
        version: 1,
        savedAt: Date.now(),
        ...kind,
        workspace: this.workspace,
        ...(await write(draft)),
      } as const;
      const stored = {
        ...manifest,
        parts: manifest.parts.map(toStoredPart),
        omitted: manifest.omitted.map(toStoredPart),
      };
      const id = randomUUID();
      const folder = join(this.root, id);
      if (kind.isUndo) await writeFile(join(draft, UNFINISHED), "", { mode: 0o600 }).catch(this.fail);
      await writeFile(join(draft, MANIFEST), JSON.stringify(stored), { mode: 0o600, flush: true }).catch(this.fail);
      await rename(draft, folder).catch(this.fail);
      return { ...manifest, id, folder };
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

  /** The undo copy of the first attempt, if this workspace's last restore was of this checkpoint and has not succeeded. */
  async findFirstAttempt({ id }: Checkpoint): Promise<Checkpoint | undefined> {
    const copies = await this.listUndoCopies();
    const first = copies.find((one) => one.id === (copies[0] && getRestoreId(copies[0])));
    if (first?.restored !== id) return undefined;
    return access(join(first.folder, UNFINISHED)).then(
      () => first,
      () => undefined,
    );
  }

  /** Ends the attempts at a restore, so that the next one counts by itself. */
  async finish(firstAttempt: Checkpoint): Promise<void> {
    await rm(join(firstAttempt.folder, UNFINISHED), { force: true }).catch(this.fail);
  }

  /** Deletes the undo copies of this workspace's oldest restores, unless one of them is `kept`. */
  async prune(kept: Checkpoint): Promise<void> {
    const restores = [...groupBy(await this.listUndoCopies(), getRestoreId)];
    for (const [id, copies] of restores.slice(MAX_RESTORES))
      if (id !== getRestoreId(kept)) for (const { folder } of copies) await this.delete(folder);
  }

  private async listUndoCopies(): Promise<readonly Checkpoint[]> {
    return (await this.list()).checkpoints.filter((one) => one.isUndo && this.isOwn(one));
  }

  private readonly fail = (error: unknown): never => {
    const what = text("The folder of checkpoints, {0}, cannot be used.", this.root);
    throw new Failure({ code: "unavailable", what, why: verbatim(errorMessage(error)) });
  };
}

/** The same for the undo copies of all attempts at one restore. */
const getRestoreId = ({ id, firstCopy = id }: Checkpoint): string => firstCopy;

const toStoredPart = (part: { readonly places: readonly Address[] }) => ({
  ...part,
  places: part.places.map(formatAddress),
});
