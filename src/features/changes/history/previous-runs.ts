// The shape of the last run of each launch, task or agent, which the next one is compared with.
import { hash } from "node:crypto";
import * as v from "valibot";
import { type Address, formatAddress } from "../../../core/address";
import { getOrCreate } from "../../../core/collections/group-by";
import type { ListStore } from "../../../core/collections/list-store";
import { readPlain, toPlain } from "../baseline/plain";
import type { RunShapes } from "../baseline/run-shapes";
import type { Baseline } from "../baseline/shape";
import { toBaseline } from "../baseline/update";
import type { ChangesHost } from "../host";

const MAX_RUNS = 20;

/** The stored format. Later versions must still read it. */
const STORED_RUN = v.object({
  /** The digest of the run's name, its places and their servers. */
  id: v.string(),
  /** The content of a baseline's file. */
  baseline: v.unknown(),
  gaps: v.pipe(
    v.array(v.object({ place: v.string(), affects: v.picklist(["all", "written", "consumed"]) })),
    v.readonly(),
  ),
});

type StoredRun = v.InferOutput<typeof STORED_RUN>;

const inMemory = new WeakMap<ChangesHost, ListStore<unknown>>();

function createMemoryStore(): ListStore<unknown> {
  let runs: readonly unknown[] = [];
  return {
    load: () => runs,
    async store(all) {
      runs = all;
    },
  };
}

export class PreviousRuns {
  private readonly store: ListStore<unknown>;
  /** As they were at the mark, so that a second comparison does not take the first for an earlier run. */
  private readonly earlier: readonly StoredRun[];

  constructor(
    private readonly host: ChangesHost,
    private readonly places: readonly Address[],
  ) {
    this.store = host.runStore ?? getOrCreate(inMemory, host, createMemoryStore);
    this.earlier = this.load();
  }

  /** Undefined if there was no such run, or if it cannot be read. */
  find(name: string): Baseline | undefined {
    const stored = this.earlier.find(({ id }) => id === this.toId(name));
    let isValid = true;
    const baseline = readPlain(stored?.baseline, () => {
      isValid = false;
    });
    return stored && isValid ? { ...baseline, gaps: stored.gaps } : undefined;
  }

  async save(name: string, run: RunShapes): Promise<void> {
    const own: StoredRun = { id: this.toId(name), baseline: toPlain(toBaseline(run)), gaps: run.gaps };
    await this.store.store([own, ...this.load().filter(({ id }) => id !== own.id)].slice(0, MAX_RUNS));
  }

  private toId(name: string): string {
    const places = this.places.map((address) => `${formatAddress(address)} ${this.host.endpoint(address)}`);
    return hash("sha256", JSON.stringify([name, ...places.sort()]), "base64url").slice(0, 16);
  }

  private load(): readonly StoredRun[] {
    const stored = this.store.load();
    return (Array.isArray(stored) ? stored : []).filter((one) => v.is(STORED_RUN, one));
  }
}
