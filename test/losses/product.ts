// All calls of the product, and all that is read from its sentences. The other files know only these types.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Address, child, root } from "../../src/core/address";
import type { EditOutcome, EditPlan, EditStep } from "../../src/core/contract/edit";
import { gapText } from "../../src/core/coverage";
import { NO_OUTCOME } from "../../src/core/edits/edit-plan";
import { isFailure } from "../../src/core/failure";
import { inEnglish } from "../../src/core/text";
import { applyRestore } from "../../src/observer/edits/checkpoints/apply-restore";
import type { Checkpoint } from "../../src/observer/edits/checkpoints/checkpoint";
import { CheckpointStore } from "../../src/observer/edits/checkpoints/checkpoint-store";
import { listDifferences, planRestore } from "../../src/observer/edits/checkpoints/plan-restore";
import { type CheckpointCall, saveCheckpoint } from "../../src/observer/edits/checkpoints/save-checkpoint";
import { planFileCopy } from "../../src/observer/edits/transfer/copy-files";
import { withCopyPlan } from "../../src/observer/edits/transfer/copy-items";
import { exportToFile } from "../../src/observer/edits/transfer/export-items";
import { openImportFile } from "../../src/observer/edits/transfer/import-file";
import { planImport } from "../../src/observer/edits/transfer/plan-import";
import type { Observer } from "../../src/observer/observer";
import { createPlainObserver } from "../../src/observer/plain-host";
import { namespaceAt } from "../../src/systems/kit/names/name-address";
import { QUIET } from "./snapshot";
import type { SystemName } from "./world";

export interface Place {
  readonly system: SystemName;
  readonly path: readonly string[];
}

/** A failure that the product has explained, instead of an export, a checkpoint or a plan. Any other error is a crash. */
export class Refusal {
  constructor(readonly message: string) {}
}

export interface Export {
  readonly file: string;
  readonly gaps: readonly string[];
  /** The members of Redis hashes, sets and sorted sets that the file has twice. An import would hide that. */
  readonly repeated: readonly string[];
}

/** A checkpoint or an undo copy. */
export interface Saved {
  readonly id: string;
  readonly isUndo: boolean;
  /** The gaps of each system that it has a part for. */
  readonly gaps: ReadonlyMap<string, readonly string[]>;
}

export interface Plan {
  /** true: it says that something is deleted or overwritten */
  readonly announcesLoss: boolean;
  /** true: it says that some items of the source, or of the present state, could not be read */
  readonly hasGap: boolean;
  /** The sentences that name what stays as it is. */
  readonly kept: readonly string[];
  /** The systems in which the table of a restore has the quiet group, so that the user could choose. */
  readonly withQuiet?: readonly string[];
  /** @param onWrite is called when the writes begin, and perhaps again */
  apply(onWrite: () => void): Promise<Report>;
}

/** A figure is absent if the system's reports do not have it. */
export type Counts = Readonly<Partial<Record<"added" | "replaced" | "deleted" | "appended", number>>>;

export interface Report {
  readonly done: readonly string[];
  readonly failed: readonly string[];
  readonly left: readonly string[];
  /** true: the only failures are conflicts in a unique index or with a write since the plan, which no fault has caused */
  readonly hasOnlyConflicts: boolean;
  /** true: some writes got no response */
  readonly isUnconfirmed: boolean;
  /** false: it says that nothing can have been written */
  readonly mayHaveWritten: boolean;
  readonly counts: Readonly<Record<SystemName, Counts>>;
  /** true: it has failed, or advises another attempt */
  readonly isUnfinished: boolean;
  /** The ID of the undo copy that it advises for going back. */
  readonly advisedCopy?: string;
}

/** Lends the function that plans an edit. The plan can be applied until `use` ends. */
export type Edit = <T>(use: (plan: () => Promise<Plan | Refusal>) => Promise<T>) => Promise<T>;

/** The number of restores whose undo copies are kept. */
export const KEPT_RESTORES = 5;

/** Whether an item is one that a write builds before it renames it. A failed write may leave it. */
export const isTemporary = (name: string): boolean =>
  name.includes(":cluster-observer-import:") || name.endsWith(".part");

/** Whether one of these sentences names an item. The shortest names occur in any sentence. */
export const isNamed = (sentences: readonly string[], name: string): boolean =>
  name.length > 4 && sentences.some((sentence) => sentence.includes(name));

const PROFILE = "losses";
/** A path that ends with an empty name is a prefix. */
function toAddress({ system, path }: Place): Address {
  const top = root(PROFILE, system);
  return path.at(-1) === "" ? namespaceAt(child(top, ...path.slice(0, -2)), path.at(-2) ?? "") : child(top, ...path);
}

const ignore = (): void => {};

/** One window of the editor, with its stored checkpoints. */
export class Product {
  private readonly folder = mkdtempSync(join(tmpdir(), "cluster-observer-losses-"));
  private readonly store = new CheckpointStore(join(this.folder, "checkpoints"), { id: PROFILE, name: PROFILE });
  private observer: Observer;
  private cancellation = new AbortController();
  private exports = 0;

  constructor(private readonly connections: readonly object[]) {
    this.observer = this.connect();
  }

  /** Opens new sessions, so that the next step does not depend on when the old ones recover from a cut. */
  async reconnect(): Promise<void> {
    await this.observer.dispose();
    this.observer = this.connect();
    this.cancellation = new AbortController();
  }

  /** Cancels the running call, and all others until `reconnect`. */
  cancel(): void {
    this.cancellation.abort();
  }

  async close(): Promise<void> {
    await this.observer.dispose();
    rmSync(this.folder, { recursive: true, force: true });
  }

  export(place: Place): Promise<Export | Refusal> {
    const file = join(this.folder, `export-${this.exports++}.jsonl`);
    return orRefusal(async () => {
      const selection = { places: [toAddress(place)], allowTrace: true } as const;
      const { gaps } = await exportToFile(this.observer, selection, file, undefined, this.signal);
      return {
        file,
        gaps: gaps.map(gapText).map(inEnglish),
        repeated: place.system === "redis" ? listRepeated(file) : [],
      };
    });
  }

  import({ file }: Export, target: Place, replace: boolean): Edit {
    const plan = async () =>
      planImport(this.observer, toAddress(target), await openImportFile(file, this.signal), { replace }, this.signal);
    return (use) => use(() => readTransferPlan(this.signal, plan));
  }

  copy(source: Place, target: Place, replace: boolean): Edit {
    const { observer } = this;
    if (source.system === "hdfs") {
      const parent = toAddress({ ...target, path: target.path.slice(0, -1) });
      return (use) =>
        use(() =>
          readTransferPlan(this.signal, () =>
            planFileCopy(observer, [toAddress(source)], parent, { replace }, this.signal),
          ),
        );
    }
    const selection = { places: [toAddress(source)], allowTrace: true } as const;
    return (use) =>
      withCopyPlan(observer, selection, toAddress(target), { replace }, (planner) =>
        use(() => readTransferPlan(this.signal, () => planner(ignore, this.signal))),
      );
  }

  save(places: readonly Place[]): Promise<Saved | Refusal> {
    return orRefusal(async () => toSaved(await saveCheckpoint(this.call, places.map(toAddress), async () => true)));
  }

  /** What “Restore Checkpoint…” lists, the newest first. */
  async list(): Promise<readonly Saved[]> {
    return (await this.store.list()).checkpoints.map(toSaved);
  }

  /**
   * @param excluded the places that the settings exclude
   * @param leavesOutQuiet what the user chooses for the quiet group in the table; undefined: nothing
   */
  restore({ id }: Saved, excluded: readonly Place[], leavesOutQuiet: boolean | undefined): Edit {
    const plan = async (): Promise<Plan> => {
      const checkpoint = (await this.store.list()).checkpoints.find(({ folder }) => folder === id);
      if (!checkpoint) throw new Error("The checkpoint is no longer listed.");
      // The server is the same, but a fault may hide its identity.
      const options = { excluded: excluded.map(toAddress), acceptServer: async () => true };
      const planned = await planRestore(this.call, checkpoint, options);
      const quiet = planned.parts.flatMap(({ part, differences }) =>
        differences.all.flatMap(({ group }) => (group.name.includes(QUIET) ? { group, part } : [])),
      );
      for (const { group } of quiet) group.isLeftOut = leavesOutQuiet ?? group.isLeftOut;
      const differences = listDifferences(planned).filter(({ group }) => !group.isLeftOut);
      const gaps = planned.parts.flatMap((part) => part.gaps);
      return {
        announcesLoss: differences.some(({ action }) => action !== "add" && action !== "keep"),
        hasGap: gaps.length > 0,
        withQuiet: quiet.map(({ part }) => part.places[0].connection),
        kept: [
          ...gaps,
          ...differences.flatMap(({ action, items }) => (action === "keep" ? items.map(({ name }) => name) : [])),
        ],
        apply: async (onWrite) => {
          let advisedCopy: string | undefined;
          const apply: EditPlan["apply"] = async (progress) => {
            const outcome = await applyRestore({ ...this.call, progress }, planned);
            if (outcome.state !== "restored") advisedCopy = outcome.firstCopy?.folder;
            return outcome;
          };
          // Only the steps of the writes have a fraction.
          const report = await applyPlan({ apply }, this.signal, ({ fraction }) => fraction !== undefined && onWrite());
          return { ...report, advisedCopy };
        },
      };
    };
    return (use) => use(() => orRefusal(plan));
  }

  private get signal(): AbortSignal {
    return this.cancellation.signal;
  }

  private get call(): CheckpointCall {
    return { observer: this.observer, store: this.store, progress: ignore, signal: this.signal };
  }

  private connect(): Observer {
    const profiles = [{ name: PROFILE, access: "edit", connections: this.connections }];
    return createPlainObserver({ profiles, timeoutMs: 120_000 });
  }
}

async function orRefusal<T>(call: () => Promise<T>): Promise<T | Refusal> {
  try {
    return await call();
  } catch (error) {
    if (isFailure(error)) return new Refusal(error.message);
    throw error;
  }
}

const toSaved = ({ folder, isUndo, parts }: Checkpoint): Saved => ({
  id: folder,
  isUndo,
  gaps: new Map(parts.map(({ places, gaps }) => [places[0].connection, gaps])),
});

const readTransferPlan = (signal: AbortSignal, makePlan: () => Promise<EditPlan>): Promise<Plan | Refusal> =>
  orRefusal(async () => {
    const plan = await makePlan();
    return {
      announcesLoss: plan.destroys.kind !== "nothing",
      hasGap: plan.sideEffects.some((line) => inEnglish(line).startsWith("The export lacks")),
      kept: [],
      apply(onWrite) {
        onWrite();
        return applyPlan(plan, signal, ignore);
      },
    };
  });

async function applyPlan(
  plan: Pick<EditPlan, "apply">,
  signal: AbortSignal,
  progress: (step: EditStep) => void,
): Promise<Report> {
  const {
    done,
    warnings = [],
    failed,
    left,
    changed,
  } = await plan.apply(progress, signal).catch((error: unknown): EditOutcome => {
    if (!isFailure(error)) throw error;
    return { ...NO_OUTCOME, failed: [error] };
  });
  const isUnconfirmed = failed.some(({ unconfirmed }) => unconfirmed);
  return {
    done: [...done, ...warnings].map(inEnglish),
    failed: failed.map(({ message }) => message),
    left: left.map(inEnglish),
    hasOnlyConflicts: failed.every(({ message }) => /unique index|the plan has changed/.test(message)),
    isUnconfirmed,
    isUnfinished:
      failed.length > 0 || left.some((line) => inEnglish(line).includes("remove the cause and restore again")),
    mayHaveWritten: changed.length > 0 || isUnconfirmed,
    counts: readCounts(done.map(inEnglish).join("\n")),
  };
}

function readCounts(done: string): Report["counts"] {
  const sum = (pattern: RegExp): number =>
    [...done.replace(/(?<=\d),(?=\d)/g, "").matchAll(pattern)]
      .flatMap((match) => match.slice(1))
      .reduce((total, figure) => total + Number(figure), 0);
  const countKeys = (verb: string) => sum(new RegExp(`(\\d+) keys? (?:was|were) ${verb}`, "g"));
  const countDocuments = (verb: string) => sum(new RegExp(`${verb} (\\d+)(?: of \\d+)? documents?`, "g"));
  return {
    redis: { added: countKeys("added"), replaced: countKeys("replaced"), deleted: countKeys("deleted") },
    mongodb: {
      added: countDocuments("Added"),
      replaced: countDocuments("Replaced"),
      deleted: countDocuments("Deleted"),
    },
    kafka: { appended: sum(/Sent (\d+)/g) },
    hdfs: { deleted: sum(/Moved (\d+) file/g) + sum(/Moved (?:\d+ files? and )?(\d+) director/g) },
  };
}

function listRepeated(file: string): readonly string[] {
  const seen = new Set<string>();
  const repeated: string[] = [];
  for (const line of readFileSync(file, "utf8").split("\n").filter(Boolean)) {
    const { key, type, value }: { key?: unknown; type?: string; value?: unknown[] } = JSON.parse(line);
    if (type !== "hash" && type !== "set" && type !== "zset") continue;
    for (const element of value ?? []) {
      const member = JSON.stringify([key, Array.isArray(element) ? element[0] : element]);
      if (seen.has(member)) repeated.push(member);
      seen.add(member);
    }
  }
  return repeated;
}
