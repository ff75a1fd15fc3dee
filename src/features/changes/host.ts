import type { Address } from "../../core/address";
import type { ListStore } from "../../core/collections/list-store";
import type { ChangeSource } from "../../core/contract/changes";
import type { ValueDecoder } from "../../core/contract/decoding";
import type { JobQueueSource } from "../../core/contract/job-queues";
import type { LagSource } from "../../core/contract/lag";
import type { LockSource } from "../../core/contract/locks";
import type { SearchSource } from "../../core/contract/search";
import type { Session, System } from "../../core/contract/system";
import type { Mask } from "../masking/mask";
import type { Change, MarkedItem } from "./change";
import type { MarkedDocuments, ReadValues } from "./change-values";
import type { ValueFormats } from "./formats";

/** Runs one call on a source of a connection, under its deadline. Rejects with a `Failure` if it has no such source. */
type WithSource<Source> = <T>(
  address: Address,
  signal: AbortSignal,
  call: (source: Source, signal: AbortSignal) => Promise<T>,
) => Promise<T>;

/**
 * The servers, decoders, settings and stores that marks and their checks use. Marks with the same host object share the
 * findings and shapes of earlier runs.
 */
export interface ChangesHost {
  readonly withChanges: WithSource<ChangeSource>;
  readonly withJobQueues: WithSource<JobQueueSource>;
  readonly withLag: WithSource<LagSource>;
  readonly withLocks: WithSource<LockSource>;
  readonly find: Session["find"];
  readonly searchStep: SearchSource["search"];
  /** The system of a connection. It is undefined if the settings no longer have that connection. */
  findSystem(address: Address): Pick<System, "id" | "offers" | "loadMembers"> | undefined;
  /** The servers of a connection as text. A run is compared only with earlier runs on the same servers. */
  endpoint(address: Address): string | undefined;

  readonly formats: ValueFormats;
  /** The decoder of a connection, or else one with the rules of its profile. */
  getDecoder(address: Address, signal: AbortSignal): Promise<ValueDecoder>;
  /** Returns a function that decodes changes as a user sees them or, with a mask, as an agent does. */
  createChangeReader(mark: MarkedDocuments, mask?: Mask): ReadValues;

  /** The raw value of `clusterObserver.findings` in each scope, with the most specific last. */
  readFindingSettings(): readonly unknown[];
  /** Keeps the findings of a run for the next one. Without it, they stay in memory. */
  readonly findingStore?: ListStore<unknown>;
  /** Keeps the shapes of runs for the next ones. Without it, they stay in memory. */
  readonly runStore?: ListStore<unknown>;
  /** Returns the recorder for the names in a place, or undefined if its connection has none. */
  createNameRecorder(place: Address): MarkedNames | undefined;
}

/** Receives the names that a mark reads anyway, so that the editor can recognize them in code without a request. */
export interface MarkedNames {
  addMarked(items: Iterable<MarkedItem>, takenAt: number): void;
  addChanges(changes: readonly Change[], comparedAt: number): void;
}
