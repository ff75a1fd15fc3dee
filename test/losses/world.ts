import type { CutProxy } from "../support/cut-proxy";
import type { Random } from "../support/random";
import type { Snapshot } from "./snapshot";

export type SystemName = "redis" | "kafka" | "mongodb" | "hdfs";

/** `main` has the data, `copy` receives copies and imports, and `proof` shows what an export contains. */
export type Area = "main" | "copy" | "proof";

/**
 * Where the second client writes. Each level includes the one before.
 * beside: to a place of its own · inside: to its own members of large collections · shifting: also to the ends of a queue
 */
export type Activity = "idle" | "beside" | "inside" | "shifting";

/** Starts a fault, and returns the function that ends it. */
export type StartFault = (random: Random) => Promise<() => Promise<unknown>>;

/** One system with its usual client. It knows nothing about the product. */
export interface World {
  readonly system: SystemName;
  /** items: imports and restores write whole items · log: imports append · files: checkpoints have no contents */
  readonly kind: "items" | "log" | "files";
  /** The fields of a connection that leads through `proxy`. */
  readonly connection: object;
  readonly proxy: CutProxy;
  /** `evicting` is a cache near its limit, which deletes data when memory is needed. */
  readonly faults: Readonly<Partial<Record<"denied" | "full" | "evicting", StartFault>>>;
  /** The path of an area below the connection. */
  locate(area: Area): readonly string[];
  /** The path of a group in `main` that a restore can leave out: `BUSY` or `QUIET`. */
  locateGroup(name: string): readonly string[];
  /** Replaces all data with new data in `main`. */
  fill(random: Random): Promise<void>;
  /** Changes `main`, as a run of the user's program does. */
  change(random: Random, present: Snapshot): Promise<void>;
  /** One round of the second client's writes to `main`. */
  writeBusy(random: Random, activity: Activity): Promise<void>;
  read(area: Area): Promise<Snapshot>;
  /** Deletes these items, or all. */
  remove(area: Area, names?: readonly string[]): Promise<void>;
  stop(): Promise<void>;
}

/** The names of the items that belong to a Kafka group begin with this. No export has them. */
export const OFFSET = "offset of ";

/** The names of the large collections that the second client writes into begin with this. */
export const LIVE = "live:";

/** The names of files that a run has renamed end with this. */
export const RENAMED = ".renamed";

/** The sorted set that must be readable however busy it is. */
export const LEADERBOARD = `${LIVE}board`;
